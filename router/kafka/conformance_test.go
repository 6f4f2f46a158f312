package kafka

import (
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
)

func TestConformance(t *testing.T) {
	t.Parallel()

	var c brokertest.Config
	url, dsn, isChild := strings.Cut(brokertest.ParentAddress(), " ") // a killed consumer shares the positions
	switch {
	case isChild:
	case testkit.Size(false, true):
		server := testkit.Start(t, "kafka")
		url, c.Stop, c.Start = server.URL(), server.Kill, server.Start
	default:
		url = consumerCluster(t)
	}
	if !isChild {
		dsn = testinbox.NewSource(t, "sqlite")
	}

	query := "?start=oldest"
	if !testing.Short() {
		c.Address, c.AckTimeout, query = url+" "+dsn, 100*time.Millisecond, query+"&session_timeout=4s"
	}
	db := testinbox.Open(t, "sqlite", dsn)
	testkit.Must(t, sqlqueue.Migrate(t.Context(), db))

	brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
		if strings.HasSuffix(t.Name(), "/DelayedMessageWaits") {
			testkit.FullOnly(t) // it waits for five seconds
		}

		return consumerBroker(t, db, url+query, service)
	}, c)
}
