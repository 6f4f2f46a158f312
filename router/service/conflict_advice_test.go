package service_test

import (
	"context"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheLetterOfAConflictNamesTheRemedy(t *testing.T) {
	t.Parallel()
	const (
		first  = `{"id":"o-1","item":"lamp","sent_at":"2027-01-08T09:00:00Z"}`
		resend = `{"id":"o-1","item":"lamp","sent_at":"2027-01-08T09:00:05Z"}`
		other  = `{"id":"o-1","item":"desk","sent_at":"2027-01-08T09:00:05Z"}`
	)
	orders := service.Topic[Order]{Name: "orders"}

	byID := service.Options{Key: "json:/id"}
	for name, register := range map[string]func(e effects){
		"Handle": func(e effects) { service.Handle(e.App, orders, e.writes("got"), byID) },
		"HandleBatch": func(e effects) {
			service.HandleBatch(e.App, orders, func(ctx context.Context, all []Order) error {
				return e.writes("got")(ctx, all[0])
			}, byID)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := openEffects(t, service.InProcess, service.Config{})
			register(e)
			start(t, e.App)
			e.raw("orders", first)
			e.raw("orders", resend)

			cause := e.ends(1, "got o-1")
			testkit.Says(t, cause, "set Options.Fingerprint with Topic.FingerprintBy", `candidates for the difference are ["sent_at"]`)
			if strings.Contains(cause, "09:00") {
				t.Errorf("the error has a value of the body: %s", cause)
			}
		})
	}

	t.Run("with the remedy", func(t *testing.T) {
		t.Parallel()
		e := openEffects(t, service.InProcess, service.Config{})
		byItem := orders.FingerprintBy(func(o Order) any { return o.Item })
		service.Handle(e.App, orders, e.writes("got"), service.Options{Key: "json:/id", Fingerprint: byItem})
		start(t, e.App)
		e.raw("orders", first)
		e.raw("orders", resend)
		e.raw("orders", other)

		cause := e.ends(1, "got o-1")
		testkit.Says(t, cause, "Options.Fingerprint covers")
		if strings.Contains(cause, "sent_at") {
			t.Errorf("the error blames a member that is not compared: %s", cause)
		}
	})

	t.Run("Watermill", func(t *testing.T) {
		t.Parallel()
		a := newApplication(t, sqlite(t), service.Config{})
		a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
		start(t, a.App)
		for _, body := range []string{first, resend} {
			testkit.Must(t, a.pubSub.Publish("orders", message.NewMessage("1", []byte(body))))
		}

		var cause string
		until(t, "the resend is a letter", func() bool {
			return a.pool.QueryRow("SELECT error_text FROM sekali_dead_letters").Scan(&cause) == nil
		})
		testkit.Says(t, cause, "set Config.Router.Stack.Fingerprint to", `"sent_at"`)
	})
}

func TestTheLetterOfAnOrdersSecondEventNamesBothTypesAndTheRule(t *testing.T) {
	t.Parallel()
	const byRoute = "header:amqp-routing-key"
	placed := service.Topic[orderEvent]{Name: "order.placed"}
	paid := service.Topic[orderEvent]{Name: "order.paid"}
	typed := []service.Topic[orderEvent]{{Name: "orders", Type: placed.Name}, {Name: "orders", Type: paid.Name}}
	keys := []service.Topic[orderEvent]{placed, paid}
	both := `"order.paid", and the first one had "order.placed"`

	for name, c := range map[string]struct {
		exchange, key string
		handled, sent []service.Topic[orderEvent]
		types, joined string
	}{
		"routing keys": {"events", "json:/order", keys, keys, both, "join(json:/order, " + byRoute + ")"},
		"a pattern": {
			"events", "join(json:/order, json:/n), message-id", []service.Topic[orderEvent]{{Name: "order.*"}}, keys, both,
			"join(json:/order, json:/n, " + byRoute + "), join(message-id, " + byRoute + ")",
		},
		"types": {"", "json:/order", typed, typed, both, "join(json:/order, header:amqp-type)"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run := func(key string, letters int) (cause string) {
				db := sqlite(t)
				app := open(t, db, service.InProcess, service.Config{Name: "shop", Exchange: c.exchange})
				for _, topic := range c.handled {
					service.Handle(app, topic, func(context.Context, orderEvent) error { return nil }, service.Options{Key: key})
				}
				start(t, app)
				for _, topic := range c.sent {
					testkit.Must(t, emit(t, app, topic, orderEvent{"a", 1}))
				}

				until(t, "both events are done", func() bool {
					return count(t, db.Pool, "sekali_dead_letters") == letters && count(t, db.Pool, "processed_messages") == 2-letters
				})
				_ = db.Pool.QueryRow("SELECT error_text FROM sekali_dead_letters").Scan(&cause)
				return cause
			}

			testkit.Says(t, run(c.key, 1), c.types, `set Options.Key to "`+c.joined+`"`)
			run(c.joined, 0)
		})
	}
}

func TestTheLetterOfAConflictNamesATypeFromThatTheClaimDoesNotShow(t *testing.T) {
	t.Parallel()
	s := newTypedShop(t, "header:kind")
	s.sendAs("placed", `{"order":"a"}`)
	s.sendAs("paid", `{"order":"a"}`)

	letter := (&exchangeShop{storedShop: s.storedShop}).onlyLetter(s.app)
	testkit.Says(t, letter.Error, `another type than "paid"`, `"join(json:/order, header:kind)"`)
}
