package returns

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestRestartsLoseNothing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const restarts = 25
	const paused, unstored = "consumer paused", "dead letter could not be stored"

	for name, c := range map[string]struct {
		program   program
		queue     string
		messages  int // a concurrent subscriber spreads its returns over all of them
		trouble   trouble
		sign      string // in the log of an instance that has met the trouble
		untouched bool   // no instance takes a delivery
	}{
		"service/pause":         {asService, orders, 30, pause, paused, true},
		"service/outage":        {asService, orders, 30, outage, paused, true},
		"service/bad deploy":    {asService, orders, 30, badDeploy, paused, false},
		"router/bad deploy":     {asRouter, orders, 30, badDeploy, paused, false},
		"concurrent/bad deploy": {concurrently(asService), orders, 1, badDeploy, paused, false},
		"watermill/pause":       {asApplication, orders, 30, pause, paused, true},
		"watermill/bad deploy":  {asApplication, orders, 12, badDeploy, paused, false},
		"watermill/lanes":       {concurrently(asApplication), orders, 12, badDeploy, paused, false},
		"batches/pause":         {asBatchService, orders, 30, pause, "not consuming", true},
		"collector/outage":      {asCollector, deadLetters, 30, outage, unstored, true},
		"collector/full disk":   {concurrently(asCollector), deadLetters, 1, fullDisk, unstored, false},
	} {
		t.Run(name, func(t *testing.T) {
			longOnly(t, name)
			t.Parallel()
			s := newShop(t)
			s.noDeclare = true
			s.start(c.program).stop()
			end := c.trouble(s)
			s.send(c.queue, c.messages)

			for range restarts {
				before := s.log.Count(c.sign)
				i := s.tryStart(c.program)
				if i.err != nil && !c.untouched {
					t.Fatal(i.err)
				}
				testkit.Until(t, "the instance meets the trouble", func() bool { return i.err != nil || s.log.Count(c.sign) > before })
				i.stop()
				if i.err != nil {
					continue
				}
				if err := <-i.ended; err != nil && strings.Contains(err.Error(), "CloseTimeout") {
					t.Fatalf("a handler that only waits has delayed the stop: %v", err)
				}
			}

			end()
			s.start(c.program)
			s.wantAll(c.queue, c.messages)
			if c.untouched {
				s.wantReturns(0)
			}
			if c.untouched && !s.inBatches {
				s.wantOrder()
			}
		})
	}
}

func TestAPausedServiceStaysOnAQueueThatNeedsItsConsumer(t *testing.T) {
	t.Parallel()
	with := func(name string, value any) amqp.Table {
		return amqp.Table{
			"x-queue-type": "quorum", "x-dead-letter-exchange": "", "x-dead-letter-routing-key": deadLetters, name: value,
		}
	}

	s := newShop(t)
	s.noDeclare = true
	s.start(asService).stop()
	pause(s)
	for name, c := range map[string]struct {
		autoDelete bool
		args       amqp.Table
		consumers  int
	}{
		"classic":                {false, nil, 0},
		"single active consumer": {false, with("x-single-active-consumer", true), 0},
		"auto-delete":            {true, nil, 1},
		"expiring classic":       {false, amqp.Table{"x-expires": 600_000}, 1},
		"expiring quorum":        {false, with("x-expires", 600_000), 1},
	} {
		_, err := s.raw.QueueDelete(orders, false, false, false)
		s.must(err)
		_, err = s.raw.QueueDeclare(orders, true, c.autoDelete, false, false, c.args)
		s.must(err)

		i := s.start(asService)
		if got := s.queue(orders).Consumers; got != c.consumers {
			t.Errorf("%s: %d consumers, want %d", name, got, c.consumers)
		}
		s.must(i.ready())
		i.stop()
	}
}

func TestAPausedServiceLeavesAQueueThatItMayNotDeclare(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.noDeclare = true
	s.tap = testkit.NewTap(t, testkit.NewUser(t, s.broker, "^$", ".*", ".*"))
	s.start(asService).stop()
	end := pause(s)
	s.send(orders, 5)

	s.start(asService)
	if got := s.queue(orders).Consumers; got != 0 {
		t.Errorf("%d consumers, want none", got)
	}

	end()
	s.wantAll(orders, 5)
	s.wantReturns(0)
}
