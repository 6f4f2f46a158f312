package service_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// cutMatch reads a topic that may begin with "all " or "rest ".
func cutMatch(topic string) (string, service.Match) {
	choice, name, found := strings.Cut(topic, " ")
	if !found {
		return topic, 0
	}

	return name, map[string]service.Match{"all": service.MatchAll, "rest": service.MatchRest}[choice]
}

// add gives a topic a handler that books its event, and then returns the result of after.
func (s *exchangeShop) add(app *service.App, topic string, after func(context.Context, orderEvent) error) {
	o := s.options
	topic, o.Match = cutMatch(topic)
	service.Handle(app, service.Topic[orderEvent]{Name: topic}, func(ctx context.Context, e orderEvent) error {
		if err := s.bookAs(topic)(ctx, e); err != nil || after == nil {
			return err
		}
		return after(ctx, e)
	}, o)
}

func (s *exchangeShop) matching(topics ...string) *service.App {
	app := s.open()
	for _, topic := range topics {
		s.add(app, topic, nil)
	}

	return app
}

func TestEveryMatchingHandlerRunsOnceInTheOrderOfRegistration(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	start(t, s.matching("rest #", "all order.#", "order.placed", "all order.placed", "all order.#@legacy"))

	s.sendTo("events", "order.placed", "a", 1)
	s.sendTo("events", "order.placed", "a", 1)
	s.sendTo("events", "order.paid", "a", 2)
	s.sendTo("events", "card.refused", "a", 3)
	s.wantEffects("order.#:a1 order.placed:a1 order.placed:a1 #:a2 order.#:a2 #:a3")
}

func TestAnOverlapIsRefusedUntilTheUserHasChosen(t *testing.T) {
	t.Parallel()
	for topics, refusal := range map[string][]string{
		"order.placed, order.#":        {`Match of "order.#"`, `key "order.placed"`, "service.MatchAll", "service.MatchRest"},
		"#, order.*":                   {`Match of "#"`, `key "order.x"`},
		"order.*, *.paid":              {`Match of "*.paid"`, `key "order.paid"`},
		"a.*@other, a.b@other":         {`Match of "a.*@other"`},
		"b, b@events":                  {"already has a handler", "MatchAll"},
		"rest #, rest order.*":         {`handle "order.*"`, "never run"},
		"order.*, rest order.paid":     {`handle "order.paid"`, "never run"},
		"order.*, order.*.*, card.#":   nil,
		"order.*, order.paid@legacy":   nil,
		"order.paid, all #, all #.a":   nil,
		"rest #, order.*":              nil,
		"rest a.*, rest a.b, rest #":   nil,
		"all order.*, rest order.paid": nil,
	} {
		t.Run(topics, func(t *testing.T) {
			t.Parallel()
			app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop", Exchange: "events"})
			for topic := range strings.SplitSeq(topics, ", ") {
				name, match := cutMatch(topic)
				service.Handle(app, service.Topic[Order]{Name: name}, ignore, service.Options{Match: match})
			}

			if refusal == nil {
				start(t, app)
				return
			}
			failsWith(t, app.Start(t.Context()), refusal...)
		})
	}
}

func TestOneHandlersSkipLeavesTheOthers(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	s.options = service.Options{}
	skipping := func(orders string) func(context.Context, orderEvent) error {
		return func(_ context.Context, e orderEvent) error {
			if strings.Contains(orders, e.Order) {
				return inbox.Skip
			}
			return nil
		}
	}
	app := s.open()
	s.add(app, "order.placed", skipping("ac"))
	s.add(app, "all #", skipping("bc"))
	start(t, app)

	for _, order := range []string{"a", "b", "c", "a", "b", "d"} {
		s.sendTo("events", "order.placed", order, 1)
	}
	s.wantEffects("#:a1 order.placed:b1 order.placed:d1 #:d1")
	if claims := count(t, s.db, "processed_messages"); claims != 3 {
		t.Errorf("there are %d claims, want one for each order but c", claims)
	}
}

func TestOneHandlersFailureRollsBackAllAndNamesIt(t *testing.T) {
	t.Parallel()
	audit := service.Options{Match: service.MatchAll, MaxAttempts: 1}
	failing := func(fail func() error) func(*service.App) {
		return func(app *service.App) {
			service.Handle(app, service.Topic[[]byte]{Name: "#"}, func(context.Context, []byte) error { return fail() }, audit)
		}
	}

	for name, c := range map[string]struct {
		add  func(*service.App)
		want string
	}{
		"error":     {failing(func() error { return errNoStock }), `the handler of #: ` + errNoStock.Error()},
		"permanent": {failing(func() error { return service.Permanent(errNoStock) }), `the handler of #: ` + errNoStock.Error()},
		"panic":     {failing(func() error { panic("no audit table") }), "no audit table"},
		"undecodable": {func(app *service.App) {
			service.Handle(app, service.Topic[[]int]{Name: "#"}, func(context.Context, []int) error { return nil }, audit)
		}, `the handler of #`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newExchangeShop(t)
			s.options = service.Options{MaxAttempts: 1}
			app := s.matching("order.placed")
			c.add(app)
			start(t, app)

			s.sendTo("events", "order.placed", "a", 1)
			reason := s.onlyLetter(app).Error
			testkit.Says(t, reason, c.want)
			if strings.Contains(reason, "Savepoint") {
				t.Errorf("the letter blames a savepoint that the user has not made: %s", reason)
			}
			s.await(0, "effects")
		})
	}
}

func TestEachHandlerHasItsMiddlewareAndTheMessageAsItArrived(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	s.config.Middleware = []service.Middleware{service.MiddlewareFunc(
		func(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
			msg := in.Messages[0]
			if msg.Metadata["seen"] != "" {
				return service.Permanent(errors.New("the message has the changes of another handler"))
			}
			msg.Metadata.Set("seen", in.Topic)
			msg.Payload[len(msg.Payload)-2]++ // the number of the event

			return next(ctx)
		})}
	start(t, s.matching("order.placed", "all #"))

	s.sendTo("events", "order.placed", "a", 1)
	s.wantEffects("order.placed:a2 #:a2")
}

func TestAnAddedHandlerChangesNeitherKeysNorFingerprints(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	events := service.Topic[orderEvent]{Name: "any"}
	s.options = service.Options{
		KeyFunc:     events.KeyBy("event", func(e orderEvent) string { return e.Order }),
		Fingerprint: events.FingerprintBy(func(e orderEvent) any { return e.Order }),
	}
	own := s.options
	stop := start(t, s.matching("order.placed", "card.*"))
	s.sendTo("events", "order.placed", "a", 1)
	s.sendTo("events", "card.refused", "a", 1)
	s.wantEffects("order.placed:a1 card.*:a1")
	stop()

	s.options = service.Options{KeyFunc: events.KeyBy("event", func(e orderEvent) string { return fmt.Sprint(e.N) })}
	app := s.matching("all #")
	s.options = own
	s.add(app, "order.placed", nil)
	s.add(app, "card.*", nil)
	start(t, app)

	s.sendTo("events", "order.placed", "a", 2) // a copy, by its fingerprint
	s.sendTo("events", "card.refused", "a", 1) // the first pattern would give it a new key
	s.sendTo("events", "order.placed", "b", 1)
	s.wantEffects("order.placed:a1 card.*:a1 #:b1 order.placed:b1")
	testkit.Says(t, s.onlyLetter(app).Error, `"#" and "card.*" share the event's claim`)
}

func TestTwoHandlersCannotPublishOneDerivedID(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	s.config.KeepSent = service.Day
	app := s.open()
	notify := func(ctx context.Context, e orderEvent) error {
		return service.Topic[orderEvent]{Name: "mail.send"}.Publish(ctx, app, e)
	}
	s.add(app, "order.placed", notify)
	s.add(app, "all order.#", notify)
	start(t, app)

	s.sendTo("events", "order.placed", "a", 1)
	testkit.Says(t, s.onlyLetter(app).Error, `the handler of order.#`, "Topic.EventID")
}

func TestAnAuditTrailTakesNoEventFromTheNextRelease(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	stopOld := start(t, s.matching("order.placed", "all order.#"))
	start(t, s.matching("order.placed", "all order.#", "order.paid")) // it stands by, because the queue has lanes

	s.sendTo("events", "order.viewed", "a", 1)
	s.sendTo("events", "order.paid", "a", 2)
	s.await(1, "sekali_queued")
	stopOld()
	s.repair()
	s.wantEffects("order.#:a1 order.#:a2 order.paid:a2")
}

// RabbitMQ names the exchange to which an event was published, and not the one whose binding has delivered it.
func TestAnEventThatAnotherExchangePassesOnReachesItsHandlers(t *testing.T) {
	t.Parallel()
	s := newExchangeShop(t)
	s.options.IgnoreOtherTypes = true
	app := s.matching("order.*", "all order.#", "cart.*@checkout", "*.lost@legacy")
	start(t, app)
	testkit.Must(t, s.raw.ExchangeDeclare("till", "fanout", true, false, false, false, nil))
	for _, source := range []string{"checkout", "till"} {
		testkit.Must(t, s.raw.ExchangeBind("events", "#", source, false, nil))
	}

	s.sendTo("till", "order.placed", "a", 1)
	s.sendTo("checkout", "order.paid", "a", 2)
	s.sendTo("checkout", "cart.filled", "a", 3)
	s.wantEffects("order.*:a1 order.#:a1 order.*:a2 order.#:a2 cart.*@checkout:a3")

	s.sendTo("till", "order.lost", "a", 4)
	testkit.Says(t, s.onlyLetter(app).Error, `exchanges ["events" "legacy"]`, `names the exchange "till"`)
}

func TestSeveralHandlersLoseNoUpdateAlthoughOneSkips(t *testing.T) {
	t.Parallel()
	const events = 20
	s := newExchangeShop(t)
	s.config.Concurrency = 4
	s.config.Router.Stack.Delays = []time.Duration{time.Millisecond}
	s.options = service.Options{}
	testkit.Exec(t, s.db, "CREATE TABLE stock (id INT PRIMARY KEY, n INT); INSERT INTO stock VALUES (1, 0)")

	app := s.open()
	increment := func(result error) func(context.Context, orderEvent) error {
		return func(ctx context.Context, _ orderEvent) error {
			var n int
			if err := app.DB().QueryRowContext(ctx, "SELECT n FROM stock WHERE id = 1").Scan(&n); err != nil {
				return err
			}
			_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = $1 WHERE id = 1", n+1)
			return cmp.Or(err, result)
		}
	}
	s.add(app, "all order.#", increment(inbox.Skip))
	s.add(app, "order.placed", increment(nil))
	s.add(app, "all #", increment(nil))
	start(t, app)

	for n := range events {
		s.sendTo("events", "order.placed", "a", n)
	}
	s.await(2*events, "effects")
	if n := testkit.Count(t, s.db, "SELECT n FROM stock"); n != 2*events {
		t.Errorf("the stock is %d, want %d", n, 2*events)
	}
}
