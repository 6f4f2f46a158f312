package returns

import (
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	leaves = "gives its messages back"
	stays  = "keeps its messages"
)

var (
	quorum       = amqp.Table{"x-queue-type": "quorum"}
	quorumSingle = amqp.Table{"x-queue-type": "quorum", "x-single-active-consumer": true}
	classic      = amqp.Table{"x-queue-type": "classic"}
	classicOne   = amqp.Table{"x-queue-type": "classic", "x-single-active-consumer": true}
)

// leaveSoon shortens letter.LeaveAfter for a test that is not parallel. A busy machine still answers in that time.
func leaveSoon(t *testing.T) {
	was := letter.LeaveAfter
	letter.LeaveAfter = 3 * time.Second
	t.Cleanup(func() { letter.LeaveAfter = was })
}

func silence(s *shop) func() {
	s.proxy.BlackHole()
	return s.proxy.Heal
}

// holdDuring begins a trouble, and returns when the running instance has prefetched few messages.
func (s *shop) holdDuring(trouble trouble) (end func()) {
	end = trouble(s)
	s.send(orders, few)
	testkit.Until(s, "the instance has the messages", func() bool { return s.queue(orders).Messages == 0 })
	return end
}

// standBy consumes as another instance would, but settles nothing.
func (s *shop) standBy() (*amqp.Channel, <-chan amqp.Delivery) {
	ch := testkit.Channel(s, s.broker)
	s.must(ch.Qos(few, 0, false))
	deliveries, err := ch.Consume(orders, "", false, false, false, false, nil)
	s.must(err)
	return ch, deliveries
}

// takeFew waits until the other instance has all messages, and returns their bodies.
func (s *shop) takeFew(deliveries <-chan amqp.Delivery) (bodies []string) {
	for range few {
		select {
		case d := <-deliveries:
			bodies = append(bodies, string(d.Body))
		case <-time.After(testkit.Patience):
			s.Fatalf("the other instance has only %v", bodies)
		}
	}
	return bodies
}

func TestAnInstanceWithoutItsDatabaseGivesItsMessagesBackInOrder(t *testing.T) {
	leaveSoon(t)

	for name, c := range map[string]struct {
		program program
		queue   amqp.Table
		trouble trouble
	}{
		"service/refused":           {asService, quorum, outage},
		"service/silent":            {asService, quorum, silence},
		"service/read-only":         {asService, quorumSingle, readOnly},
		"service/classic":           {asService, classic, silence},
		"lanes/silent":              {concurrently(asApplication), quorumSingle, silence},
		"watermill lanes/classic":   {concurrently(asApplication), classicOne, silence},
		"watermill lanes/refused":   {asApplication, classicOne, outage},
		"watermill lanes/read-only": {asApplication, quorumSingle, readOnly},
	} {
		t.Run(name, func(t *testing.T) {
			longOnly(t, name)
			t.Parallel()
			s := newShop(t)
			s.replaceQueue(c.queue)
			i := s.start(c.program)
			end := s.holdDuring(c.trouble)
			other, deliveries := s.standBy()

			if got := s.takeFew(deliveries); !slices.IsSorted(got) {
				t.Errorf("the other instance got %v", got)
			}
			if i.ready() == nil {
				t.Error("the service is ready, but processes nothing")
			}

			s.must(other.Close())
			end()
			s.wantAll(orders, few)
			s.wantOrder()
			testkit.Until(t, "it is ready", func() bool { return i.ready() == nil })
		})
	}
}

func TestAnInstanceKeepsItsMessagesWhereLeavingCouldLoseThem(t *testing.T) {
	leaveSoon(t)

	for name, c := range map[string]struct {
		queue amqp.Table
		alone bool
	}{
		"expiring queue":     {queue: amqp.Table{"x-queue-type": "classic", "x-expires": 600_000}},
		"low delivery limit": {queue: amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 3}},
		"last consumer":      {queue: quorum, alone: true}, // no one would take its messages over
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.replaceQueue(c.queue)
			s.start(asService)
			end := s.holdDuring(outage)
			if !c.alone {
				s.standBy()
			}

			s.log.Line(t, stays)
			end()
			s.wantAll(orders, few)
			s.wantReturns(0)
			s.wantOrder()
		})
	}
}

// outlastExpiry gives the work queue an expiry, and returns when a newer queue without a consumer has expired.
func (s *shop) outlastExpiry() {
	s.Helper()
	testkit.SetPolicy(s.T, s.broker, "^(orders|unread)$", `{"expires": 12000}`)
	for range 2 { // the broker looks at each queue on its own tick, so the first one may expire before the work queue would
		testkit.Declare(s, s.raw, quorum, "unread")
		testkit.Until(s, "a newer queue without a consumer has expired", func() bool {
			return !slices.Contains(testkit.Queues(s.T, s.broker), "unread")
		})
	}
}

func TestAQuorumQueueDoesNotExpireAfterAllInstancesHaveLeft(t *testing.T) {
	testkit.FullOnly(t)
	leaveSoon(t)

	for name, c := range map[string]struct {
		queue   amqp.Table
		trouble trouble
		// If another instance has had the messages meanwhile, they have come back twice. They then run alone, which costs one more return.
		otherInstance bool
		mostReturns   int
	}{
		"single active consumer/alone":     {queue: quorumSingle, trouble: outage, mostReturns: few},
		"single active consumer/both left": {queue: quorumSingle, trouble: outage, otherInstance: true, mostReturns: 2 * few},
		"shared/both left":                 {queue: quorum, trouble: outage, otherInstance: true, mostReturns: 2 * few},
		"shared/paused at the start":       {queue: quorum},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.replaceQueue(c.queue)
			first := s.start(asService)

			var end func()
			if c.trouble != nil {
				end = s.holdDuring(c.trouble)
			} else {
				first.stop()
				end = pause(s)
				s.send(orders, few)
				s.start(asService)
			}
			if c.otherInstance {
				other, deliveries := s.standBy()
				s.takeFew(deliveries)
				s.must(other.Close())
			}
			s.log.Line(t, "not consuming until")

			s.outlastExpiry()
			if got := s.queue(orders).Messages; got != few {
				t.Errorf("the queue has %d of %d messages", got, few)
			}

			end()
			s.wantAll(orders, few)
			s.wantOrder()
			s.wantReturns(c.mostReturns)
		})
	}
}

func TestAFlappingDatabaseCostsOneReturn(t *testing.T) {
	leaveSoon(t)
	s := newShop(t)
	s.replaceQueue(classic)
	s.start(asService)

	// The messages must outlast the time between two outages.
	repair := badDeploy(s)
	end := s.holdDuring(outage)
	s.log.Line(t, leaves)
	end()
	testkit.Until(t, "the instance has the messages again", func() bool { return s.tap.Redeliveries.Load() == few })

	end = outage(s)
	s.log.Line(t, stays)
	end()
	repair()
	s.wantAll(orders, few)
	s.wantReturns(few)
}

func TestAnInstanceThatHasCaughtUpLeavesInTheNextOutageToo(t *testing.T) {
	leaveSoon(t)
	s := newShop(t)
	s.replaceQueue(classic)
	s.start(asService)

	end := s.holdDuring(outage)
	s.log.Line(t, leaves)
	end()
	s.wantAll(orders, few)

	end = outage(s)
	s.sendNumber(orders, few+1)
	testkit.Until(t, "it leaves again", func() bool { return s.log.Count(leaves) == 2 })
	end()
	s.wantAll(orders, few+1)
}

func TestASlowHandlerIsNoOutage(t *testing.T) {
	leaveSoon(t)
	s := newShop(t)
	s.replaceQueue(classic)
	s.exec(`CREATE FUNCTION linger() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(6); RETURN NEW; END $$`)
	s.exec("CREATE TRIGGER linger BEFORE INSERT ON effects FOR EACH ROW WHEN (NEW.n = 1) EXECUTE FUNCTION linger()")
	s.start(asService)

	s.send(orders, few)
	s.wantAll(orders, few)
	s.wantReturns(0)
	if n := s.log.Count("consumer paused"); n > 0 {
		t.Errorf("the circuit breaker opened %d times", n)
	}
}

func TestABusyPoolIsNoOutage(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	db := testkit.Pool(t, "postgres", s.dsn)
	box, err := s.openInbox(t.Context(), db)
	s.must(err)
	s.must(box.Register(t.Context(), inbox.Consumer{Name: orders}))

	db.SetMaxOpenConns(1)
	conn, err := db.Conn(t.Context())
	s.must(err)
	const patience = 50 * time.Millisecond
	time.AfterFunc(20*patience, func() { _ = conn.Close() })

	s.must(inboxlink.Of(box).AwaitDatabase(t.Context(), orders, patience))
}
