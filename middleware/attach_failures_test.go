package middleware_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAPoisonedMessageIsALetterThatIsSafeToRedrive(t *testing.T) {
	for name, declaresQueue := range map[string]bool{"with a poison queue": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			if declaresQueue {
				s.declare("poison")
			}
			in := s.attach(service.Config{})
			poison, err := stock.PoisonQueue(in.events, "poison") // the outbox must let it pass
			s.must(err)
			in.router.AddMiddleware(poison, retry, in.Middleware)

			var tries atomic.Int64
			in.handle("stock", "orders", func(msg *message.Message) error {
				if err := in.write(msg); err != nil && tries.Add(1) <= 3 {
					return err
				}
				return nil
			})
			in.handle("mail", "orders", func(msg *message.Message) error {
				_ = in.write(msg)
				return nil
			})
			in.start()

			s.send("orders", "broken")
			letters, judged := in.letters(1)
			if l := letters[0]; l.Consumer != "stock" || l.Attempts != 3 || judged[0].Verdict != dlq.New {
				t.Errorf("the letter is of %q, has %d attempts, and the verdict %s", l.Consumer, l.Attempts, judged[0].Verdict)
			}
			if declaresQueue {
				headers := testkit.Take(t, s.raw, poisonQueue).Headers
				run, _ := wire.ParsePoisonedRun(fmt.Sprint(headers[wire.HeaderPoisonedRun]))
				if headers[stock.ReasonForPoisonedKey] != errBroken.Error() || run.Key != "broken" || !run.ClaimedAt.Equal(letters[0].ClaimedAt) {
					t.Errorf("the copy has the headers %v, and the letter was claimed at %s", headers, letters[0].ClaimedAt)
				}
			}

			in.redrive()
			s.awaitRows("effects", 2)
			s.wantBooks("mail broken, stock broken")
		})
	}
}

func TestMessagesWaitDuringAPause(t *testing.T) {
	s := newShop(t)
	first := s.asInTheREADME(service.Config{})
	first.handle("stock", "orders", first.write)
	stop := first.start()
	first.pause("stock", true)
	stop()

	in := s.asInTheREADME(service.Config{})
	in.handle("stock", "orders", in.write)
	in.start()
	s.send("orders", "1", "2")
	s.awaitDepth("orders_stock", 2)
	s.wantBooks("")

	in.pause("stock", false)
	s.awaitEffect("2")
	s.wantBooks("stock 1, stock 2")
	s.wantNothingPoisoned()
}

func TestMessagesWaitDuringAnOutageOfTheDatabase(t *testing.T) {
	s := newShop(t)
	database := s.cutDatabase()
	in := s.asInTheREADME(service.Config{})
	var cut sync.Once
	in.handle("stock", "orders", func(msg *message.Message) error {
		cut.Do(func() { database.Fail("", faultdb.ErrLost) }) // so the handler gets the error, too
		return in.write(msg)
	})
	in.start()

	s.send("orders", "1", "2", "3")
	s.log.Line(t, "consumer paused")
	database.Set(faultdb.Faults{})

	s.awaitRows("effects", 3)
	s.wantBooks("stock 1, stock 2, stock 3")
	s.wantNothingPoisoned()
}

// Without Retry, no second try shows the outage before PoisonQueue gets the error.
func TestAnOutageIsNoticedBehindAnErrorThatHidesItsCause(t *testing.T) {
	for name, work := range map[string]func(*instance, *message.Message) error{
		"write": (*instance).write,
		"publish": func(in *instance, msg *message.Message) error {
			return errors.Join(in.emit("reserved", msg), in.write(msg))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.declare("poison", "reserved")
			in := s.attach(service.Config{})
			in.router.AddMiddleware(in.poison(), in.Middleware)
			var cut sync.Once
			in.handle("stock", "orders", func(msg *message.Message) error {
				cut.Do(func() { s.endConnectionOf(in, msg) })
				if work(in, msg) != nil {
					return errors.New("the order was not saved")
				}
				return nil
			})
			in.start()

			s.send("orders", "1")
			s.awaitEffect("1")
			s.wantNothingPoisoned()
			if s.log.Count("configuration error") > 0 {
				t.Error("the log blames the configuration")
			}
		})
	}
}

// endConnectionOf lets the server end the connection of a handler that is running.
func (s *shop) endConnectionOf(in *instance, msg *message.Message) {
	var backend int
	s.must(in.DB().QueryRowContext(msg.Context(), "SELECT pg_backend_pid()").Scan(&backend))
	testkit.Exec(s, s.books, fmt.Sprintf("SELECT pg_terminate_backend(%d)", backend))
	s.awaitRows(fmt.Sprint("pg_stat_activity WHERE pid = ", backend), 0)
}

func TestRetryAndPoisonQueueSeeOnlyTheErrorsOfTheHandler(t *testing.T) {
	s := newShop(t)
	seen := make(chan error, 100)
	in := s.asInTheREADME(service.Config{}, around(func(_ *message.Message, next func() error) error {
		err := next()
		if err != nil {
			seen <- err
		}
		return err
	}))
	var hopeless, early atomic.Int64
	in.handle("stock", "orders", func(msg *message.Message) error {
		switch body := string(msg.Payload); {
		case body == "hopeless":
			hopeless.Add(1)
			return service.Permanent(errBroken)
		case body == "early" && early.Add(1) == 1:
			return service.RetryAfter(errBroken, 20*time.Millisecond)
		case body == "unwanted":
			return service.Skip
		}
		return in.write(msg)
	})
	in.start()

	s.send("orders", "1", "early", "unwanted", "hopeless")
	s.publish("orders", client.Publishing{MessageId: "1", Body: []byte("a conflict")})
	s.publish("orders", client.Publishing{Body: []byte("no key")})
	in.letters(3)
	s.awaitEffect("early")

	s.wantBooks("stock 1, stock early")
	s.awaitDepth(poisonQueue, 1)
	if hopeless.Load() != 1 || len(seen) != 3 {
		t.Errorf("a permanent error ran %d times, and the middleware saw %d errors; want 1, and that error thrice", hopeless.Load(), len(seen))
	}
}

func TestWhatFallsOutOfTheChainIsAStoredRetry(t *testing.T) {
	s := newShop(t)
	c := service.Config{Lane: service.NoLane}
	c.Router.Stack.Delays = []time.Duration{time.Millisecond}
	in := s.attach(c)
	in.router.AddMiddleware(retry, in.Middleware)
	attempts := make(chan int, 10)
	in.handle("stock", "orders", func(msg *message.Message) error {
		attempts <- inbox.Attempt(msg.Context())
		if err := in.write(msg); err != nil || len(attempts) > 3 {
			return err
		}
		return errBroken
	})
	in.start()

	s.send("orders", "1")
	s.awaitEffect("1")
	s.wantBooks("stock 1")
	if got := []int{<-attempts, <-attempts, <-attempts, <-attempts}; !slices.Equal(got, []int{1, 1, 1, 2}) {
		t.Errorf("the tries have the attempts %v", got)
	}
}

func TestAPoisonedMessageIsNeverRetriedEvenIfAllFail(t *testing.T) {
	testkit.FullOnly(t) // the circuit breaker lets the last ones pass slowly
	s := newShop(t)
	in := s.asInTheREADME(service.Config{})
	var tries atomic.Int64
	in.handle("stock", "orders", func(*message.Message) error {
		tries.Add(1)
		return errBroken
	})
	in.start()

	sent := 0
	send := func() {
		sent++
		s.send("orders", strconv.Itoa(sent))
		s.awaitRows("sekali_dead_letters", sent)
	}
	for s.log.Count("all became dead letters") == 0 {
		send()
	}
	send()

	if copies := testkit.Depth(t, s.raw, poisonQueue); copies != sent || tries.Load() != int64(3*sent) {
		t.Errorf("%d messages have %d copies and %d tries", sent, copies, tries.Load())
	}
}

func TestTheRoutersTimeoutEndsAHandler(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{}, stock.Timeout(time.Millisecond))
	in.handle("stock", "orders", func(msg *message.Message) error {
		<-msg.Context().Done()
		return msg.Context().Err()
	})
	in.start()

	s.send("orders", "1")
	letters, _ := in.letters(1)
	testkit.Says(t, letters[0].Error, context.DeadlineExceeded.Error())
}

func TestTheRetryOfOneHandlerNeedsTheMarkAgain(t *testing.T) {
	s := newShop(t)
	patient := stock.Retry{MaxRetries: 9, InitialInterval: time.Millisecond}.Middleware
	refused := s.asInTheREADME(service.Config{})
	refused.handle("stock", "orders", refused.write).AddMiddleware(patient)
	refused.wantRefusal(`["stock"]`, "Retry cannot repeat", "again after it")

	in := s.asInTheREADME(service.Config{})
	var tries atomic.Int64
	in.handle("stock", "orders", func(msg *message.Message) error {
		if err := in.write(msg); err != nil || tries.Add(1) == 8 {
			return err
		}
		return errBroken
	}).AddMiddleware(patient, in.Middleware)
	in.start()

	s.send("orders", "1")
	s.awaitEffect("1")
	s.wantBooks("stock 1")
	s.wantNothingPoisoned()
}

func TestAStopDuringTheWaitOfRetryPoisonsNothing(t *testing.T) {
	s := newShop(t)
	s.declare("poison")
	in := s.attach(service.Config{})
	waiting := make(chan struct{}, 1)
	in.router.AddMiddleware(in.poison(), stock.Retry{MaxRetries: 1, InitialInterval: time.Hour, MaxInterval: time.Hour}.Middleware)
	in.router.AddMiddleware(around(func(_ *message.Message, next func() error) error {
		defer close(waiting)
		return next()
	}), in.Middleware)
	in.handle("stock", "orders", in.write)
	stop := in.start()

	s.send("orders", "broken")
	receive(s, waiting)
	stop()

	s.awaitDepth("orders_stock", 1)
	s.wantNothingPoisoned()
}

func TestMiddlewareBeforeTheMarkCannotLoseAMessage(t *testing.T) {
	for name, c := range map[string]struct {
		middleware func(msg *message.Message, next func() error) error
		letter     string
	}{
		"hides the error": {letter: errBroken.Error(), middleware: func(_ *message.Message, next func() error) error {
			_ = next()
			return nil
		}},
		"refuses": {letter: "not signed", middleware: func(*message.Message, func() error) error { return errors.New("not signed") }},
		"replaces the context": {letter: "replaced the context", middleware: func(msg *message.Message, next func() error) error {
			msg.SetContext(context.Background())
			return next()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			in := s.asInTheREADME(service.Config{}, around(c.middleware))
			in.handle("stock", "orders", in.write)
			in.start()

			s.send("orders", "broken")
			letters, judged := in.letters(1)
			testkit.Says(t, letters[0].Error, c.letter)
			if judged[0].Verdict != dlq.New {
				t.Errorf("the verdict is %s: %s", judged[0].Verdict, judged[0].Why)
			}
			s.wantBooks("")
		})
	}
}

func TestAFilterBeforeTheMarkLeavesNoClaim(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{}, around(func(msg *message.Message, next func() error) error {
		if string(msg.Payload) == "unwanted" {
			return nil
		}
		return next()
	}))
	in.handle("stock", "orders", in.write)
	in.start()

	s.publish("orders", client.Publishing{MessageId: "1", Body: []byte("unwanted")})
	s.send("orders", "1")
	s.publish("orders", client.Publishing{MessageId: "1", Body: []byte("unwanted")})
	s.publish("orders", client.Publishing{Body: []byte("unwanted")})
	s.send("orders", "2")

	s.awaitEffect("2")
	s.wantBooks("stock 1, stock 2")
	s.wantNothingPoisoned()
}

func TestRetryRepeatsOrderedHandlersAndCalls(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{Handlers: map[string]service.HandlerConfig{
		"stock": {Options: service.Options{Order: &order.Config{Group: "header:order", Number: "header:number"}}},
		"pay":   {Call: &service.CallConfig{Remembers: time.Hour}},
	}})

	var failed sync.Map
	failsOnce := func(what string) error {
		if _, again := failed.LoadOrStore(what, true); again {
			return nil
		}
		return errBroken
	}
	ran := make(chan string, 10)
	keys := make(chan string, 10)
	in.handle("stock", "orders", func(msg *message.Message) error {
		ran <- string(msg.Payload)
		return errors.Join(in.write(msg), failsOnce(string(msg.Payload)))
	})
	in.handle("pay", "payments", func(msg *message.Message) error {
		keys <- calls.Key(msg.Context())
		return failsOnce("pay")
	})
	in.start()

	for _, n := range []string{"2", "1"} {
		s.publish("orders", client.Publishing{MessageId: n, Body: []byte(n), Headers: client.Table{"order": "a", "number": n}})
	}
	s.send("payments", "p")

	if first, second := receive(s, keys), receive(s, keys); first == "" || first != second {
		t.Errorf("the tries of the call have the keys %q and %q", first, second)
	}
	s.awaitEffect("2")
	if got := []string{<-ran, <-ran, <-ran, <-ran}; !slices.Equal(got, []string{"1", "1", "2", "2"}) {
		t.Errorf("the tries were %q", got)
	}
	s.wantBooks("stock 1, stock 2")
	s.wantNothingPoisoned()
}

func TestTheStartRefusesWhatWouldLoseMessages(t *testing.T) {
	s := newShop(t)
	logging := around(func(_ *message.Message, next func() error) error { return next() })
	in := s.asInTheREADME(service.Config{}, logging)

	quorum := s.config("quorum")
	quorum.Queue.Arguments = client.Table{"x-queue-type": "quorum"}
	in.router.AddConsumerHandler("quorum", "orders", open(s, amqp.NewSubscriber, quorum), in.write)
	in.handle("deduplicated", "orders", in.write).AddMiddleware((&stock.Deduplicator{Repository: noKeys{}}).Middleware, in.Middleware)
	in.handle("requeued", "orders", in.write).AddMiddleware((&stock.DelayOnError{}).Middleware, in.Middleware)
	in.router.AddHandler("returns", "orders", in.subscriber("returns"), "done", in.publisher, message.PassthroughHandler)

	in.wantRefusal(`"quorum": watermill-amqp's marshaler`, `["deduplicated"]: Watermill's Deduplicator`,
		`["requeued"]: Watermill's DelayedRequeuer`, `["returns"]: the messages that they return`)
	if n := s.rows("sekali_consumers"); n != 0 {
		t.Errorf("the refused start has registered %d consumers", n)
	}
}

// noKeys is a repository for the Deduplicator. The stock one leaks a goroutine.
type noKeys struct{}

func (noKeys) IsDuplicate(context.Context, string) (bool, error) { return false, nil }

// An error that the filter lets pass becomes a stored retry. On a plain router, it holds up the later messages.
func TestAPoisonQueueWithAFilterDoesNotSettleTheOrder(t *testing.T) {
	s := newShop(t)
	attach := func(c service.Config) *instance {
		in := s.attach(c)
		poison, err := stock.PoisonQueueWithFilter(in.publisher, "poison", func(err error) bool { return errors.Is(err, errBroken) })
		s.must(err)
		in.router.AddMiddleware(poison, retry, in.Middleware)
		in.handle("stock", "orders", in.write)

		return in
	}

	attach(service.Config{}).wantRefusal(`"stock"`, "would overtake", "NoLane")

	attach(service.Config{Lane: service.NoLane}).start()
	s.send("orders", "1")
	s.awaitEffect("1")
}
