package main

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"log"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

//go:embed schema.sql
var schema string

// Order is the body of most messages.
type Order struct {
	ID       string `json:"id"`
	Item     string `json:"item"`
	Quantity int    `json:"quantity"`
	Cents    int    `json:"cents"`
	Email    string `json:"email"`
}

// Each part of the shop has a queue. Several types can share one.
var (
	reserve = service.Topic[Order]{Name: "stock", Type: "reserve"}
	release = service.Topic[Order]{Name: "stock", Type: "release", EventID: releaseID}

	reserved = service.Topic[Order]{Name: "orders", Type: "reserved"}
	soldOut  = service.Topic[Order]{Name: "orders", Type: "sold-out"}
	charged  = service.Topic[Charge]{Name: "orders", Type: "charged"}
	overdue  = service.Topic[Order]{Name: "orders", Type: "overdue"}

	charge = service.Topic[Order]{Name: "payments.charge"}
	refund = service.Topic[Order]{Name: "payments.refund"}
	mail   = service.Topic[Mail]{Name: "mail", EventID: mailID}

	noAnswer = service.Topic[struct{}]{}
)

// The refusal or the timeout causes these events, whichever comes first. After a restore with KeepSent that may be the
// other one, so their IDs come from the order, and not from the cause.
func releaseID(o Order) string { return "release-" + o.ID }
func mailID(m Mail) string     { return "outcome-" + m.OrderID } // an order gets one mail

// tenantHeader follows from the request to every message that it causes.
const tenantHeader = "Tenant"

func config() service.Config {
	return service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day,
		Propagate:  []string{tenantHeader},
		Middleware: []service.Middleware{service.MiddlewareFunc(requireTenant)},
		Hooks:      inbox.Hooks{Done: logDuplicate},
	}
}

// logDuplicate shows what is otherwise silent. In production, a metric does that: see package sekaliprom.
func logDuplicate(_ context.Context, e inbox.Event) {
	if e.Outcome == inbox.Duplicate {
		log.Printf("skipped a duplicate in %s", e.Claim.Consumer)
	}
}

func requireTenant(ctx context.Context, _ service.Incoming, next func(context.Context) error) error {
	if tenant(ctx) == "" {
		return service.Permanent(errors.New("the message has no tenant"))
	}
	return next(ctx)
}

func tenant(ctx context.Context) string { return service.Header(ctx, tenantHeader) }

type settings struct {
	paymentsURL string
	smtpAddress string
	payWithin   time.Duration
}

type shop struct {
	settings

	app *service.App
	db  *sql.DB // joins the transaction of a message or a request
}

// newShop adds all handlers to the app.
func newShop(app *service.App, with settings) *shop {
	s := &shop{settings: with, app: app, db: app.DB()}
	o := service.Options{Concurrency: 8}

	service.Handle(app, reserve, s.reserve, o)
	service.Handle(app, release, s.release, o)

	service.Handle(app, reserved, s.requestPayment, o)
	service.Handle(app, soldOut, s.reject, o)
	service.Handle(app, charged, s.settle, o)
	service.Handle(app, overdue, s.expire, o)

	provider := service.CallConfig{Remembers: service.Day, OnlyTransport: true, Timeout: 5 * time.Second}
	service.HandleCall(app, charge, charged, s.charge, provider, o)
	service.HandleCall(app, refund, noAnswer, s.refund, provider, o)
	service.HandleCall(app, mail, noAnswer, s.sendMail, service.CallConfig{MayRepeat: true, Timeout: 5 * time.Second}, o)

	return s
}

// changes runs a statement, and reports whether it changed a row.
func (s *shop) changes(ctx context.Context, query string, args ...any) (bool, error) {
	result, err := s.db.ExecContext(ctx, query, args...)
	if err != nil {
		return false, err
	}
	n, err := result.RowsAffected()

	return n > 0, err
}
