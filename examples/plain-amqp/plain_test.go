package main

import (
	"context"
	"database/sql"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

func TestThreeLinesMakeTheLoopIdempotent(t *testing.T) {
	testkit.Postgres(t)
	testkit.RabbitMQ(t)
	after, err := run(t.Context(), options{payments: 60})
	if err != nil {
		t.Fatal(err)
	}
	if !after.correct() || after.sent != 81 || after.bookings != 60 {
		t.Errorf("after: %+v", after)
	}
	before, err := run(t.Context(), options{payments: 60, before: true})
	if err != nil {
		t.Fatal(err)
	}
	if before.correct() || before.doubled < 20 || before.lost > 0 {
		t.Errorf("the loop as it was does not show why: %+v", before)
	}
}

// Whatever happens to the connection, the payment is booked once.
func TestPaymentIsBookedOnce(t *testing.T) {
	shop := sekalitest.New(t, testkit.Postgres(t), pginbox.Migrate, pginbox.Open, tables)
	d := amqp.Delivery{MessageId: "payment-1", Body: []byte(`{"id": 1, "cents": 100}`)}
	sekalitest.Once(t, shop, d, func(*sql.DB) func(context.Context, amqp.Delivery) error { return payAfter(func() {}) })
}

func TestMissingServersAreNamed(t *testing.T) {
	t.Setenv(postgresVariable, "postgres://localhost/x")
	t.Setenv(rabbitVariable, "")
	if _, err := run(t.Context(), options{payments: 60}); err == nil || !strings.Contains(err.Error(), rabbitVariable) {
		t.Errorf("got %v", err)
	}
}
