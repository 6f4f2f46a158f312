package service_test

import (
	"context"
	"database/sql"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/internal/mill"
)

// relayFleet has relays of one outbox with different publishers. It runs in a synctest bubble.
type relayFleet struct {
	t      *testing.T
	pool   *sql.DB
	outbox *outbox.Outbox
	sinks  map[string]*sink
	log    testkit.Log
}

func newRelayFleet(t *testing.T) *relayFleet {
	f := &relayFleet{t: t, pool: sqlite(t).Pool, sinks: map[string]*sink{"web": {}, "worker": {}}}
	f.pool.SetMaxOpenConns(1) // SQLite would wait for its lock in real time
	testkit.Must(t, outbox.Migrate(t.Context(), f.pool))
	f.outbox = f.open()

	return f
}

func (f *relayFleet) open() *outbox.Outbox {
	o, err := outbox.Open(f.t.Context(), f.pool, outbox.Config{Logger: f.log.Logger()})
	testkit.Must(f.t, err)

	return o
}

// start returns when the new relay has asked for the lease.
func (f *relayFleet) start(publishers ...string) (stop func()) {
	host := mill.NewHost(nil, f.log.Logger())
	for _, name := range publishers {
		_, err := host.Publishers.Add(name, f.sinks[name])
		testkit.Must(f.t, err)
	}

	o := f.open()
	ctx, cancel := context.WithCancel(f.t.Context())
	ended := make(chan error, 1)
	go func() { ended <- o.Relay(ctx, port.Topics(mill.NewBroker(host, nil), nil)) }()
	stop = sync.OnceFunc(func() {
		cancel()
		testkit.Must(f.t, <-ended)
	})
	f.t.Cleanup(stop)
	time.Sleep(70 * time.Millisecond) // on the bubble's clock; it also keeps the relays' polls apart

	return stop
}

func (f *relayFleet) publish(publisher, body string) {
	msg := eventIn(f.t.Context(), body)
	msg.Metadata.Set(wire.HeaderSendPublisher, publisher)
	testkit.Must(f.t, f.outbox.In(f.pool).Publish("t", msg))
}

func TestEventsLeaveAlthoughTheLeaderLacksTheirPublisher(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		instances [][]string
		traffic   []string
	}{
		"only the worker publishes": {[][]string{{}, {}, {}, {"worker"}}, []string{"worker"}},
		"the worker has both":       {[][]string{{"web"}, {"web", "worker"}}, []string{"web", "worker"}},
		"each has its own":          {[][]string{{"web"}, {"web"}, {"worker"}}, []string{"web", "worker"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const perSecond, seconds, allowedDelay = 4, 15, 4
				f := newRelayFleet(t)
				for _, publishers := range c.instances {
					f.start(publishers...)
				}

				var bodies []string
				for n := range perSecond * seconds {
					bodies = append(bodies, fmt.Sprint(n))
					for _, publisher := range c.traffic {
						f.publish(publisher, bodies[n])
						if sent := len(f.sinks[publisher].all()); sent < n-perSecond*allowedDelay {
							t.Fatalf("%s has sent %d of %d events", publisher, sent, n)
						}
					}
					time.Sleep(time.Second / perSecond)
				}

				time.Sleep(allowedDelay * time.Second)
				for _, publisher := range c.traffic {
					f.sinks[publisher].has(t, bodies...)
				}
				if f.log.Count("level=WARN")+f.log.Count("level=ERROR") > 0 {
					t.Errorf("the log has complaints:\n%s", &f.log)
				}
			})
		})
	}
}

func TestAnEventWhosePublisherNoInstanceHasIsReportedAndStopsNoOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newRelayFleet(t)
		stop := f.start("web")
		f.publish("worker", "stranded")

		for n := range 8 {
			f.publish("web", fmt.Sprint(n))
			time.Sleep(2 * time.Second)
			target, err := f.outbox.Target(t.Context())
			if sent := len(f.sinks["web"].all()); sent != n+1 || target == "" {
				t.Fatalf("%d of %d events were sent to %q (%v)", sent, n+1, target, err)
			}
		}
		f.log.Line(t, "level=ERROR", "has no publisher", "worker")

		stop()
		if target, err := f.outbox.Target(t.Context()); target != "" || err != nil {
			t.Errorf("after the stop, a relay sends to %q (%v)", target, err)
		}
	})
}

func TestAJobDoesNotLeaveItsEventsToALeaderThatLacksTheirPublisher(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newRelayFleet(t)
		f.sinks["web"].fault = func(string) error { // the leader renews its lease before it sees the job's event
			time.Sleep(2 * time.Second)
			return nil
		}
		f.publish("web", "1")
		f.start("web")

		stop := f.start("worker")
		f.publish("web", "2")
		f.publish("worker", "last")
		stop()
		f.sinks["worker"].has(t, "last")
	})
}
