package main

import (
	"database/sql"
	"net/http"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestTheServiceBooksOnceWhatTheLoopDoubles(t *testing.T) {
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
	payments := service.Topic[payment]{Name: "payments"}
	setUp := func(app *service.App, _ *sql.DB) http.Handler {
		service.Handle(app, payments, payAfter(app.DB(), func() {}), service.Options{})
		return nil
	}
	shop := servicetest.New(t, testkit.Postgres(t), pginbox.Database, tables, service.Config{Name: "shop"}, setUp)
	shop.Deliver(t, servicetest.Send(payments, payment{ID: 1, Cents: 100}))
}

func TestMissingServersAreNamed(t *testing.T) {
	t.Setenv(postgresVariable, "postgres://localhost/x")
	t.Setenv(rabbitVariable, "")
	if _, err := run(t.Context(), options{payments: 60}); err == nil || !strings.Contains(err.Error(), rabbitVariable) {
		t.Errorf("got %v", err)
	}
}
