package main

import (
	"database/sql"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

func TestEveryOrderTakesEffectOnceOnWatermillAMQP(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	r, err := sell(t.Context(), 60)
	if err != nil {
		t.Fatal(err)
	}
	if !r.correct() || r.sent != 81 || r.processed != 60 || r.lostAcks < 10 {
		t.Errorf("report: %+v", r)
	}
}

// Which deliveries lose their ack depends on how the two instances interleave.
func TestEachLostAckOfADeadLetterAllowsOneCopy(t *testing.T) {
	var s shop
	handle := s.loseAcks()(func(*message.Message) ([]*message.Message, error) { return nil, nil })
	for _, body := range []string{"{no order", `{"id": 1}`, "{no order"} {
		for range 5 {
			_, _ = handle(message.NewMessage("", []byte(body)))
		}
	}

	r := report{duplicates: 1, letters: 3, lostLetterAcks: int(s.lostLetterAcks.Load())}
	if s.lostAcks.Load() != 3 || !r.correct() {
		t.Errorf("%d acks lost, report: %+v", s.lostAcks.Load(), r)
	}
}

// Whatever happens to the connection, the order is reserved once.
func TestOrderIsReservedOnce(t *testing.T) {
	shops := sekalitest.New(t, testkit.Postgres(t), pginbox.Migrate, pginbox.Open, tables)
	msg := message.NewMessage("order-1", []byte(`{"id": 1, "item": "lamp"}`))
	sekalitest.Once(t, shops, msg, func(*sql.DB) message.NoPublishHandlerFunc { return new(shop).reserve })
}

func TestMissingServersAreNamed(t *testing.T) {
	t.Setenv(postgresVariable, "postgres://localhost/x")
	t.Setenv(rabbitVariable, "")
	if _, err := sell(t.Context(), 60); err == nil || !strings.Contains(err.Error(), rabbitVariable) {
		t.Errorf("got %v", err)
	}
}

// The check can fail.
func TestFaultsAreNoticed(t *testing.T) {
	good := report{duplicates: 1, letters: 1}
	for name, spoil := range map[string]func(*report){
		"lost": func(r *report) { r.lost = 1 }, "doubled": func(r *report) { r.doubled = 1 },
		"left": func(r *report) { r.left = 1 }, "no letter": func(r *report) { r.letters = 0 },
		"extra letter": func(r *report) { r.letters = 2 }, "lost letter": func(r *report) { r.lostLetterAcks = 1 },
	} {
		bad := good
		if spoil(&bad); bad.correct() || !good.correct() {
			t.Errorf("%s: not noticed", name)
		}
	}
}
