package servicetest_test

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestAReferenceThatDiffersBetweenRunsIsNoted(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	random := func(context.Context, string) (string, error) { return rand.Text(), nil }
	errReached := errors.New("the call is reached") // ends Deliver before the slow faults of a call
	at := time.Now().Add(time.Hour)                 // so each run has another delay
	searched := service.CallConfig{
		FindAfter: time.Millisecond,
		FindBy:    service.FindBy(due, settled, func(_ context.Context, o Order) (Order, bool, error) { return o, false, nil }),
	}

	for name, c := range map[string]struct {
		newID         func(ctx context.Context, name string) (string, error)
		keep          time.Duration
		call          service.CallConfig
		atOnce, noted bool
	}{
		"random":            {newID: random, keep: time.Hour, call: searched, atOnce: true, noted: true},
		"random in a timer": {newID: random, keep: time.Hour, call: searched, noted: true},
		"NewID":             {newID: service.NewID, keep: time.Hour, call: searched, atOnce: true},
		"NewID in a timer":  {newID: service.NewID, keep: time.Hour, call: searched},
		"without KeepSent":  {newID: random, call: searched},
		"without FindBy":    {newID: random, keep: time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			setUp := func(app *service.App, _ *sql.DB) http.Handler {
				service.Handle(app, placed, func(ctx context.Context, o Order) (err error) {
					if o.ID, err = c.newID(ctx, "payment"); err != nil {
						return err
					}
					if err = expired.Publish(ctx, app, Order{Item: rand.Text()}); err != nil { // no call gets it
						return err
					}
					if c.atOnce {
						return due.Publish(ctx, app, o)
					}
					return due.PublishAt(ctx, app, at, "charge", o)
				}, service.Options{})

				charge := func(_ context.Context, o Order) (Order, error) { return o, inbox.Permanent(errReached) }
				service.HandleCall(app, due, settled, charge, c.call, service.Options{})
				return nil
			}
			keeping := service.Config{Name: "shop", KeepSent: c.keep}
			shop := servicetest.New(t, "sqlite", sqliteinbox.Database, schema, keeping, setUp)

			r := deliver(t, shop, servicetest.Send(placed, Order{ID: "o-1", Item: "lamp"}))
			passed := r.failure == "" || strings.Contains(r.failure, errReached.Error())
			if !passed || strings.Contains(r.log, "service.NewID") != c.noted {
				t.Fatalf("failure: %s\nlog: %s", r.failure, r.log)
			}
			if c.noted {
				mentions(t, r.log, `"orders.placed": its message for the call "payments.due"`, "in: body.id. ")
			}
		})
	}
}
