package returns

import (
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// backlog is more than any prefetch of these tests.
	backlog = 50
	// pauseTakes is how long instances may take to notice a pause.
	pauseTakes = 11 * time.Second

	keepsPrefetched = "keeps its prefetched messages"
)

// pauseRunning pauses a consumer that runs, and then sends the backlog. It makes the test parallel, so that the cases
// of a test wait for their pauses together.
func (s *shop) pauseRunning() (resume func()) {
	resume = pause(s)
	noticed := time.Now().Add(pauseTakes)
	s.Parallel()
	time.Sleep(time.Until(noticed))

	s.send(orders, backlog)
	return resume
}

// status returns what operators see of the queue.
func (s *shop) status() queues.Queue {
	letters, err := dlq.Open(s.Context(), s.books, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": s.admin}})
	s.must(err)
	conn := s.connect()
	defer conn.Close()

	all, err := private.Of(letters).Queues(s.Context(), conn)
	s.must(err)
	return queues.Queue{Status: all[0]}
}

func TestAPauseLeavesAllMessagesInTheQueue(t *testing.T) {
	t.Parallel()
	quorum := amqp.Table{"x-queue-type": "quorum"} // before RabbitMQ 4, it has no limit, and puts nacked messages last
	classic := amqp.Table{"x-queue-type": "classic"}
	single := amqp.Table{"x-queue-type": "quorum", "x-single-active-consumer": true}
	classicSingle := amqp.Table{"x-queue-type": "classic", "x-single-active-consumer": true}

	for name, c := range map[string]struct {
		program     program
		args        amqp.Table
		concurrency int
		instances   int
		long        bool
	}{
		"service/own queue":          {asService, nil, 1, 1, false},
		"service/concurrent":         {asService, quorum, 4, 2, false},
		"service/single active":      {asService, single, 1, 2, false},
		"application/lanes":          {asApplication, quorum, 4, 1, false},
		"service/quorum":             {asService, quorum, 1, 1, true},
		"service/classic":            {asService, classic, 1, 1, true},
		"service/classic single":     {asService, classicSingle, 1, 2, true},
		"application/quorum":         {asApplication, quorum, 1, 1, true},
		"application/classic":        {asApplication, classic, 4, 1, true},
		"application/single active":  {asApplication, single, 4, 4, true},
		"application/classic single": {asApplication, classicSingle, 4, 4, true},
	} {
		t.Run(name, func(t *testing.T) {
			if c.long && testkit.Size(true, false) {
				t.Skip("it needs the tag long")
			}
			s := newShop(t)
			s.replaceQueue(c.args)
			s.concurrency = c.concurrency
			for range c.instances {
				s.start(c.program)
			}
			resume := s.pauseRunning()

			var q amqp.Queue
			left := testkit.Poll(testkit.Patience, func() bool {
				q = s.queue(orders)
				return q.Consumers == 0 && q.Messages == backlog
			})
			if !left {
				t.Fatalf("the queue has %d of %d messages, and %d consumers", q.Messages, backlog, q.Consumers)
			}

			resume()
			s.wantAll(orders, backlog)
			if name != "service/concurrent" {
				s.wantOrder()
			}
		})
	}
}

// The retry waits for the resume with the only worker, so no message of the queue gets far enough to notice the pause.
func TestAPauseLeavesAllMessagesInTheQueueBesideAStoredRetry(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'not now'; END $$")
	s.exec("CREATE TRIGGER refuse BEFORE INSERT ON effects FOR EACH ROW EXECUTE FUNCTION refuse()")
	s.start(asApplication)
	s.send(orders, 1)
	s.log.Line(t, "will be tried again")

	resume := pause(s)
	s.log.Line(t, "consumer paused by an operator")
	testkit.Until(t, "the consumer has left", func() bool { return s.queue(orders).Consumers == 0 })
	s.send(orders, backlog)
	testkit.Until(t, "all messages are in the queue", func() bool {
		q := s.queue(orders)
		return q.Consumers == 0 && q.Messages == backlog
	})
	if s.tap.Redeliveries.Load() > 0 {
		t.Error("the paused consumer has come back")
	}

	s.exec("DROP FUNCTION refuse CASCADE")
	resume()
	s.wantAll(orders, backlog)
	s.wantOrder()
}

func TestAPausedConsumerStaysWhereLeavingIsNotSafe(t *testing.T) {
	t.Parallel()
	quorumWith := func(name string, value any) amqp.Table {
		return amqp.Table{
			"x-queue-type": "quorum", "x-dead-letter-exchange": "", "x-dead-letter-routing-key": deadLetters, name: value,
		}
	}

	for name, c := range map[string]struct {
		program program
		prepare func(s *shop)
		sign    string // in the log when the consumer has decided
	}{
		"expiring":  {asService, func(s *shop) { s.replaceQueue(quorumWith("x-expires", 600_000)) }, keepsPrefetched},
		"low limit": {asService, func(s *shop) { s.replaceQueue(quorumWith("x-delivery-limit", 3)) }, keepsPrefetched},
		"unknown queue": {asService, func(s *shop) {
			s.noDeclare = true
			s.tap = testkit.NewTap(s, testkit.NewUser(s, s.broker, "^$", ".*", ".*"))
		}, keepsPrefetched},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			c.prepare(s)
			s.start(c.program)
			resume := s.pauseRunning()

			s.log.Line(t, c.sign)
			testkit.Until(t, "status says that messages are held", func() bool { return s.status().HoldsPrefetched() })

			resume()
			s.wantAll(orders, backlog)
			s.wantReturns(0)
			s.wantOrder()
		})
	}
}

// After two returns, messages run alone. The one that waits would then return to a place behind the others.
func TestAPauseKeepsTheOrderOfMessagesThatRunAlone(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.noDeclare = true
	s.send(orders, few)
	s.returnAll(orders, few, 2)

	repair := badDeploy(s)
	s.start(asService)
	s.log.Line(t, "consumer paused")
	resume := pause(s)
	testkit.Until(t, "the consumer has stayed or left", func() bool {
		return s.log.Count(keepsPrefetched)+s.log.Count("not consuming") > 0
	})

	repair()
	resume()
	s.wantAll(orders, few)
	s.wantOrder()
}
