package service_test

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	orderPaid      = service.Topic[Order]{Name: "orders", Type: "paid"}
	orderCancelled = service.Topic[Order]{Name: "orders", Type: "cancelled"}
)

func TestEachTypeOfAQueueReachesItsHandler(t *testing.T) {
	testkit.FullOnly(t)
	onEachBroker(t, func(t *testing.T, broker string, c service.Config) {
		e := openEffects(t, broker, c)
		service.Handle(e.App, orderPaid, e.writes("ship"), service.Options{})
		service.Handle(e.App, orderCancelled, e.writes("refund"), service.Options{})
		start(t, e.App)

		e.inTx(func(ctx context.Context) error {
			return errors.Join(orderPaid.Publish(ctx, e.App, Order{ID: "1"}), orderCancelled.Publish(ctx, e.App, Order{ID: "2"}))
		})
		e.raw("orders", `{"id":"3"}`, rabbit.MetadataType, "returned")
		e.raw("orders", `{"id":"4"}`)

		testkit.Says(t, e.ends(2, "ship 1", "refund 2"), `the type "returned"`, "IgnoreOtherTypes", "has no type", "TypeFrom",
			"JMSType", "header amqp-type")
	})
}

func TestATypeInMetadataKeepsOtherTypesFromTheHandler(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	paid := service.Topic[Order]{Name: "orders", Metadata: map[string]string{rabbit.MetadataType: "paid"}}
	service.Handle(e.App, paid, e.writes("ship"), service.Options{})
	start(t, e.App)

	e.raw("orders", `{"id":"1"}`, rabbit.MetadataType, "paid")
	e.raw("orders", `{"id":"2"}`, rabbit.MetadataType, "cancelled")
	e.raw("orders", `{"id":"3"}`)

	testkit.Says(t, e.ends(1, "ship 1", "ship 3"), `the type "cancelled"`)
}

func TestAHandlerWithoutATypeGetsOnlyMessagesWithoutOneBesideTypedHandlers(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	service.Handle(e.App, service.Topic[Order]{Name: "orders"}, e.writes("old"), service.Options{})
	service.Handle(e.App, orderPaid, e.writes("ship"), service.Options{})
	start(t, e.App)

	e.raw("orders", `{"id":"1"}`)
	e.raw("orders", `{"id":"2"}`, rabbit.MetadataType, "paid")
	e.raw("orders", `{"id":"3"}`, rabbit.MetadataType, "cancelled")

	e.ends(1, "old 1", "ship 2")
}

func TestIgnoredTypesNeedNoKeyAndUseUpTheirNumber(t *testing.T) {
	testkit.FullOnly(t)
	onEachBroker(t, func(t *testing.T, broker string, c service.Config) {
		log := new(testkit.Log)
		c.Logger = log.Logger()
		e := openEffects(t, broker, c)
		o := service.Options{Key: "json:/id", IgnoreOtherTypes: true, Order: &order.Config{FromZero: true}}
		service.Handle(e.App, orderPaid, e.writes("ship"), o)
		service.Handle(e.App, orderCancelled, e.writes("refund"), o)
		start(t, e.App)

		events := [][2]string{{"paid", `{"id":"a"}`}, {"viewed", `{}`}, {"cancelled", `{"id":"b"}`}}
		for n, event := range slices.Backward(events) {
			e.raw("orders", event[1], rabbit.MetadataType, event[0], order.GroupHeader, "7", order.NumberHeader, strconv.Itoa(n))
		}
		e.raw("orders", `{"id":"c"}`)

		got, causes := e.settled(2, 1)
		if want := []string{"ship a", "refund b"}; !slices.Equal(got, want) {
			t.Errorf("effects %q, want %q", got, want)
		}
		testkit.Says(t, causes, "has no type")
		log.Line(t, "are ignored", "type=viewed")
	})
}

func TestTypesWithEqualKeysAndBodiesAreNeverTakenForCopies(t *testing.T) {
	t.Parallel()
	for _, from := range []string{"", "header:task", "header:__TypeId__"} {
		t.Run("from "+from, func(t *testing.T) {
			e := openEffects(t, service.InProcess, service.Config{})
			paid, cancelled := orderPaid, orderCancelled
			paid.TypeFrom, cancelled.TypeFrom = from, from
			service.Handle(e.App, paid, e.writes("ship"), byID)
			service.Handle(e.App, cancelled, e.writes("refund"), byID)
			start(t, e.App)

			header := rabbit.MetadataType
			if from != "" {
				header = from[len("header:"):]
			}
			e.raw("orders", `{"id":"1","item":"a"}`, header, "paid")
			e.raw("orders", `{"item":"a", "id":"1"}`, header, "paid")
			e.raw("orders", `{"id":"1","item":"a"}`, header, "cancelled")
			e.inTx(func(ctx context.Context) error { return cancelled.Publish(ctx, e.App, Order{ID: "2"}) })

			testkit.Says(t, e.ends(1, "ship 1", "refund 2"), "processed before with other content")
		})
	}
}

func TestTypedKeysAndFingerprints(t *testing.T) {
	onEachBroker(t, func(t *testing.T, broker string, c service.Config) {
		type stamped struct{ ID, Item, At string }
		paid := service.Topic[stamped]{Name: "orders", Type: "paid"}

		e := openEffects(t, broker, c)
		service.Handle(e.App, paid, func(ctx context.Context, s stamped) error { return e.write(ctx, "ship", s.ID, s.At) },
			service.Options{
				Concurrency: 1, KeyFunc: paid.KeyBy("order", func(s stamped) string { return s.ID }),
				Fingerprint: paid.FingerprintBy(func(s stamped) any { return s.Item }),
			})
		service.Handle(e.App, orderCancelled, e.writes("refund"), service.Options{
			Concurrency: 1, KeyFunc: orderCancelled.KeyBy("order", func(o Order) string { return o.ID }),
		})
		start(t, e.App)

		for _, event := range [][2]string{
			{"paid", `{"id":"1","item":"lamp","at":"noon"}`},
			{"paid", `{"id":"1","item":"lamp","at":"night"}`},
			{"cancelled", `{"id":"1"}`},
			{"cancelled", `{ "id": "1" }`},
			{"paid", `{"id":"1","item":"desk"}`},
			{"paid", `{"id":7}`},
			{"paid", `{"item":"lamp"}`},
			{"returned", `{"id":"1"}`},
		} {
			e.raw("orders", event[1], rabbit.MetadataType, event[0])
		}

		testkit.Says(t, e.ends(4, "ship 1 noon", "refund 1"), "other content", "decode the body", "blank key", `"returned"`)
	})
}

func TestATopicIsNotPublishedWithoutTheTypeThatItsHandlerReads(t *testing.T) {
	t.Parallel()
	topic := service.Topic[Order]{Name: "orders", Type: "lamp", TypeFrom: "json:/item"}

	_, err := topic.Message(t.Context(), Order{Item: "lamp"})
	testkit.Must(t, err)
	_, err = topic.Message(t.Context(), Order{Item: "desk"})
	mentions(t, err, `json:/item has "desk"`)
}

func TestHandlersThatCannotShareAQueueAreRefused(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	named := func(name, kind string) service.Topic[Order] { return service.Topic[Order]{Name: name, Type: kind} }
	pair := func(name string, second service.Topic[Order], o service.Options) {
		service.Handle(e.App, named(name, "a"), ignore, service.Options{})
		second.Name = name
		service.Handle(e.App, second, ignore, o)
	}

	pair("same", named("", "a"), service.Options{})
	pair("key", named("", "b"), byID)
	pair("attempts", named("", "b"), service.Options{MaxAttempts: 3})
	pair("from", service.Topic[Order]{Type: "b", TypeFrom: "header:task"}, service.Options{})
	pair("rule", service.Topic[Order]{Type: "b", TypeFrom: "task"}, service.Options{})
	pair("both", named("", "b"), service.Options{Key: "json:/id", KeyFunc: inbox.DefaultKey})
	pair("nameless", named("", "b"), service.Options{KeyFunc: placed.KeyBy("", func(Order) string { return "" })})
	service.HandleCall(e.App, named("key", "c"), service.Topic[int]{}, func(context.Context, Order) (int, error) { return 0, nil },
		calls.Config{}, service.Options{})

	mentions(t, e.Run(t.Context()), "its own Type", "the same Key", "the same Order, MaxAttempts", "the same TypeFrom",
		`"rule": TypeFrom`, "set only one", "name is empty", "use another topic")
}

func TestAFingerprintThatJSONCannotSeeIsRefused(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	service.Handle(e.App, placed, e.writes("ship"), service.Options{
		Key: "json:/id", MaxAttempts: 1, Fingerprint: placed.FingerprintBy(func(o Order) any { return struct{ item string }{o.Item} }),
	})
	start(t, e.App)

	e.raw("placed", `{"id":"1","item":"lamp"}`)
	testkit.Says(t, e.ends(1), `export the field "item"`)
}
