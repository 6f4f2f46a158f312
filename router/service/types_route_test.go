package service_test

import (
	"context"
	"fmt"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// typedShop has three types of events in one queue. The key of each is its order, so the events of an order collide.
type typedShop struct {
	*storedShop

	app *service.App
}

func newTypedShop(t *testing.T, typeFrom string) typedShop {
	s := newStoredShop(t)
	s.config.NoDeclare = true
	testkit.Declare(t, s.raw, nil, "stock")

	app := s.open()
	for i, kind := range []string{"placed", "paid", "shipped"} {
		testkit.Must(t, s.raw.QueueBind("stock", kind, "amq.direct", false, nil))
		topic := service.Topic[orderEvent]{Name: "stock", Type: kind, TypeFrom: typeFrom}
		service.Handle(app, topic, func(ctx context.Context, e orderEvent) error {
			return s.book(ctx, orderEvent{e.Order, i + 1})
		}, service.Options{Key: "json:/order", Lane: "json:/order"})
	}
	start(t, app)

	return typedShop{s, app}
}

func (s typedShop) sendAs(kind, body string) {
	s.publish("amq.direct", kind, amqp.Publishing{Headers: amqp.Table{"kind": kind}, Body: []byte(body)})
}

func (s typedShop) wantConflicts(n int) {
	s.Helper()
	s.await(n, "sekali_dead_letters")

	var anyOrder dlq.Order
	for letter, err := range s.app.Letters().Each(s.Context(), dlq.Filter{}, anyOrder) {
		testkit.Must(s, err)
		judged, err := s.app.Letters().Judge(s.Context(), letter)
		testkit.Must(s, err)
		if judged[0].Verdict != dlq.Conflict {
			s.Errorf("the letter %q is judged %+v", letter.Error, judged[0])
		}
	}
}

func TestEqualBodiesOfDifferentTypesUnderOneKeyAreConflicts(t *testing.T) {
	t.Parallel()
	for _, typeFrom := range []string{"header:amqp-routing-key", "header:kind"} {
		t.Run(typeFrom, func(t *testing.T) {
			t.Parallel()
			const body = `{"order":"a"}`
			s := newTypedShop(t, typeFrom)

			s.failing.Store(orderEvent{"a", 1}, nil)
			s.sendAs("placed", body)
			s.await(1, "sekali_queued")
			s.sendAs("placed", body)
			s.sendAs("paid", body) // no copy of the retry in front of it
			s.await(2, "sekali_queued")
			s.repair()
			s.wantConflicts(1)

			s.sendAs("placed", body)
			s.sendAs("shipped", body) // no copy of the first letter
			s.wantConflicts(2)
			s.wantEffects("a1")
		})
	}
}

func TestADiscardDropsOnlyTheStoredCopiesOfItsType(t *testing.T) {
	t.Parallel()
	const body = `{"order":"a","n":"no number"}`
	s := newTypedShop(t, "header:amqp-routing-key")

	s.sendAs("placed", body)
	s.await(1, "sekali_queued") // the hold
	s.sendAs("placed", body)
	s.sendAs("paid", body)
	s.await(3, "sekali_queued")

	_, err := s.app.Letters().Discard(t.Context(), dlq.Filter{Key: "a"}, byAda)
	testkit.Must(t, err)
	s.await(2, "sekali_dead_letters")
	s.await(1, "sekali_queued") // nothing waits behind the letter of "paid"
}

func TestAClaimWithoutItsRoutingKeyStillTellsCopiesFromOtherBodies(t *testing.T) {
	t.Parallel()
	// The hashes that earlier releases store for this body, and compare after a rollback.
	const (
		body        = `{"order":"a"}`
		fingerprint = "014b4bc0ddb4f9595f5449fa8d27064648"
		content     = "02b039656a03333bd70093745a667388e3014271d8889b3334aa0b1050d84cc6009c"
	)
	s := newTypedShop(t, "header:amqp-routing-key")

	s.sendAs("placed", body)
	s.wantEffects("a1")
	var stored string
	testkit.Must(t, s.db.QueryRow("SELECT encode(fingerprint, 'hex') || ' ' || encode(content_print, 'hex') FROM processed_messages").Scan(&stored))
	testkit.Says(t, stored, fingerprint+" "+content)

	testkit.Exec(t, s.db, fmt.Sprintf("UPDATE processed_messages SET content_print = decode('%s', 'hex')", content))
	s.sendAs("placed", body)
	s.sendAs("placed", `{"order":"a","n":2}`)
	s.wantConflicts(1)
	s.wantEffects("a1")
}
