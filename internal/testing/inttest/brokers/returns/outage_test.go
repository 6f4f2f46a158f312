package returns

import (
	"flag"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const few = 5

// A queue without consumers returns nothing, however long the trouble lasts.
func TestALongOutageCostsOneReturn(t *testing.T) {
	shorten(t, &letter.SuspendAfter)

	for name, c := range map[string]struct {
		program     program
		queue       string
		trouble     trouble
		concurrency int
	}{
		"service":             {asService, orders, outage, 1},
		"service/read-only":   {asService, orders, readOnly, 1},
		"service/concurrent":  {asService, orders, outage, 4},
		"watermill":           {asApplication, orders, outage, 1},
		"application":         {asApplication, orders, readOnly, 4},
		"service's collector": {asService, deadLetters, outage, 1},
		"collector":           {asCollector, deadLetters, readOnly, 4},
	} {
		t.Run(name, func(t *testing.T) {
			longOnly(t, name)
			t.Parallel()
			s := newShop(t)
			s.concurrency = c.concurrency
			i := s.start(c.program)
			end := c.trouble(s)
			s.send(c.queue, few)

			testkit.Until(t, "the consumer leaves its queue", func() bool {
				q := s.queue(c.queue)
				return q.Consumers == 0 && q.Messages == few
			})
			if c.queue == orders && i.ready() == nil {
				t.Error("the service is ready, but processes nothing")
			}

			end()
			s.wantAll(c.queue, few)
			s.wantReturns(few)
			if c.concurrency == 1 {
				s.wantOrder()
			}
			testkit.Until(t, "it is ready", func() bool { return i.ready() == nil })
		})
	}
}

func TestAResumedConsumerRunsAtOnceInStatus(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.start(asService).stop()
	resume := pause(s)
	s.start(asService)
	s.send(orders, few)

	letters, err := dlq.Open(t.Context(), s.books, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": s.admin}})
	s.must(err)
	conn := s.connect()
	defer conn.Close()
	status := func() dlq.Status {
		all, err := private.Of(letters).Queues(t.Context(), conn)
		s.must(err)
		return all[0]
	}

	testkit.Until(t, "status shows the instance and its backlog", func() bool {
		q := status()
		return q.State == dlq.PausedByOperator && q.Processes == 1 && q.Broker.Waiting == few
	})
	resume()
	if q := status(); q.State != dlq.Runs {
		t.Errorf("the resumed consumer is %s: %s", q.State, q.Why)
	}
	s.wantAll(orders, few)
	s.wantOrder()
}

var realOutage = flag.Duration("outage", 0, "how long the outages and pauses of TestInRealTime last")

func TestInRealTime(t *testing.T) {
	if *realOutage == 0 {
		t.Skip("set -outage")
	}

	for name, c := range map[string]struct {
		program program
		queue   string
		trouble trouble
		ordered bool
	}{
		"service/pause":  {asService, orders, pause, true},
		"service/outage": {asService, orders, outage, true},
		"collector":      {asService, deadLetters, outage, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.start(c.program)
			end := c.trouble(s)
			time.Sleep(11 * time.Second) // a pause takes effect within 10 s
			s.send(c.queue, few)
			time.Sleep(*realOutage)

			end()
			s.wantAll(c.queue, few)
			s.wantReturns(few)
			if c.ordered {
				s.wantOrder()
			}
		})
	}
}
