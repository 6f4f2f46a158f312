package artemis_test

import (
	"database/sql"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/router/artemis"
)

// databases gives each service its own database. In a shared one, two services on one queue would take each other's
// retries, which the router refuses.
func databases(t *testing.T) func(service string) *sql.DB {
	var mu sync.Mutex
	byService := make(map[string]*sql.DB)

	return func(service string) *sql.DB {
		mu.Lock()
		defer mu.Unlock()

		if byService[service] == nil {
			byService[service], _ = testinbox.New(t, "sqlite")
			testkit.Must(t, sqlqueue.Migrate(t.Context(), byService[service]))
		}
		return byService[service]
	}
}

func TestConformance(t *testing.T) {
	for name, pubSub := range map[string]bool{"queues": false, "topics": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := brokertest.Config{Address: brokertest.ParentAddress(), AckTimeout: 100 * time.Millisecond}
			switch {
			case c.Address != "":
			case testkit.Size(false, true):
				server := testkit.Start(t, "artemis")
				c.Address, c.Stop, c.Start = server.URL(), server.Kill, server.Start
			default:
				c.Address = testkit.ArtemisURL(t)
			}
			databaseOf := databases(t)

			brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
				transport := connect(t, c.Address, artemis.Config{Service: service, PubSub: pubSub})
				b, err := sqlqueue.Open(t.Context(), databaseOf(service), transport, sqlqueue.Config{})
				testkit.Must(t, err)

				return b
			}, c)
		})
	}
}
