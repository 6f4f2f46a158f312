package outbox_test

import (
	"context"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func ownersKeepTheirRows(r *rig) {
	services := map[string]*rig{"shop": r.ownedBy("shop"), "billing": r.ownedBy("billing"), "none": r}
	later := time.Now().Add(time.Hour)
	for name, s := range services {
		tx := s.outbox.In(r.db)
		testkit.Must(r, tx.Publish(name, withID("now", name)))
		testkit.Must(r, tx.PublishAt(time.Now().Add(-time.Hour), "due", name, withID("due", name)))
		testkit.Must(r, tx.PublishAt(later, "order-7", name, withID("later", name)))

		retry := withID("retry", name)
		retry.Metadata.Set("sekali-queue", name)
		testkit.Must(r, s.outbox.StoreOldRetry(r.Context(), retry, 0))
	}

	for name, s := range services {
		for _, msg := range s.relayed(3) {
			if string(msg.Payload) != name {
				r.Errorf("%s sent a message of %s", name, msg.Payload)
			}
		}
	}
	r.empty()

	shop := services["shop"].outbox
	_, err := shop.In(r.db).Cancel("order-7")
	wantError(r, err, "Adopt")
	if n, err := shop.Adopt(r.Context(), "none", "billing"); n != 1 || err != nil {
		r.Errorf("adopted %d, %v", n, err)
	}
	for name, want := range map[string]int64{"shop": 2, "billing": 1, "none": 0} {
		if n, err := services[name].outbox.In(r.db).Cancel("order-7"); n != want || err != nil {
			r.Errorf("%s cancelled %d, want %d, %v", name, n, want, err)
		}
	}
}

func TestOtherTopicsNeedAnOwner(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite")
	r.relay(r.target)
	r.write("nowhere", "a")
	r.empty()

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	wantError(t, r.outbox.Relay(ctx, r.publisher(rabbit.PublisherConfig{Topics: rabbit.PubSub("billing")})), "Owner")
}

func TestOwnerSurvivesSettingAside(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	operator := newRig(t, "sqlite")
	shop := operator.ownedBy("shop")
	shop.write("late", "a")
	stop := shop.relay(shop.target)
	shop.empty()
	stop() // or it could send the message by itself, as soon as the queue exists

	if n, err := operator.ownedBy("billing").outbox.CountAside(t.Context()); n != 0 || err != nil {
		t.Errorf("another owner counts %d, %v", n, err)
	}

	shop.queue("late")
	testkit.Must(t, operator.outbox.Retry(t.Context(), note, 1))
	shop.relay(shop.target)
	same(t, "sent", bodies(shop.receive("late", 1)), []string{"a"})
}

func TestAnOwnerMustBeSafeInAStatement(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "sqlite")
	_, err := outbox.Open(t.Context(), r.db, outbox.Config{Owner: "it's"})
	wantError(t, err, "letters")

	nilPayloadStaysNil(r.ownedBy(""))
}
