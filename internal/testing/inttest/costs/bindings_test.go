//go:build !race

package costs

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// boundService is a service with an Exchange, whose requests to RabbitMQ are counted.
type boundService struct {
	*meter

	broker       string
	startTimeout time.Duration
	bindTime     time.Duration // that the broker takes for a binding
	declarations atomic.Int64  // until it consumes; after that, it repeats its bindings now and then
	isConsuming  atomic.Bool
}

func newBoundService(t *testing.T) *boundService {
	s := &boundService{meter: newMeter(t, postgres)}
	direct := testkit.NewVirtualHost(t)
	server := address.FindStringSubmatch(direct)[1]
	proxy := faultproxy.NewIntercepting(t, server, faultproxy.AMQP, func(r faultproxy.Request) faultproxy.Decision {
		isBinding := strings.HasPrefix(r.Name, "queue.bind")
		if r.Name == "basic.consume shop" {
			s.isConsuming.Store(true)
		}
		if (isBinding || strings.HasPrefix(r.Name, "exchange.")) && !s.isConsuming.Load() {
			s.declarations.Add(1)
		}
		if isBinding {
			time.Sleep(s.bindTime)
		}
		return faultproxy.Decision{}
	})
	s.broker = strings.Replace(direct, server, proxy.Addr(), 1)

	return s
}

// start runs a service with so many routing keys, and stops it. It returns the round trips of the start.
func (s *boundService) start(keys int) (toBroker, toDatabase int) {
	config := service.Config{
		Name: "shop", Exchange: "events", Queue: "shop",
		Migrate: true, Keep: 30 * service.Day, KeepSent: service.Day, Logger: new(testkit.Log).Logger(),
	}
	config.Router.StartTimeout = s.startTimeout
	app, err := service.Open(s.Context(), pginbox.Database(s.pool, pginbox.Config{}), s.broker, config)
	s.must(err)
	defer app.Close()

	for n := range keys {
		topic := service.Topic[int]{Name: fmt.Sprint("order.", n)}
		service.Handle(app, topic, func(context.Context, int) error { return nil }, service.Options{})
	}
	toDatabase = s.tripsOf(func() { s.must(app.Start(s.Context())) })
	s.must(app.Ready())

	return int(s.declarations.Load()), toDatabase
}

func TestARoutingKeyTakesTwoRoundTripsAtTheStart(t *testing.T) {
	t.Parallel()
	const keys, forTheExchange = 60, 3
	const mostToDatabase = 300 // measured: 143, whatever the number of keys
	s := newBoundService(t)

	toBroker, toDatabase := s.start(keys)
	t.Logf("%d routing keys: %d round trips to the broker, and %d to the database", keys, toBroker, toDatabase)
	if toBroker > 2*keys+forTheExchange || toDatabase > mostToDatabase {
		t.Errorf("want at most %d and %d", 2*keys+forTheExchange, mostToDatabase)
	}
	if n := s.count("SELECT count(*) FROM sekali_subscriptions WHERE topic <> ''"); n != keys {
		t.Errorf("%d subscriptions are recorded, want %d", n, keys)
	}
}
