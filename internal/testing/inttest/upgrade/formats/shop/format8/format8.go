// Package format8 has three programs on RabbitMQ, which store what no earlier recording has:
//
//   - [Stock] has lanes: retries and holds in a table, their leases, and the handlers of its release.
//   - [Till] gets compressed messages, whose claims and calls have aliases.
//   - [Desk] is a Watermill application on package sekaliamqp, with events that no queue took.
package format8

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/router/service"
)

// Columns are those of the table "applied", which has the effects of all three programs.
const Columns = "account VARCHAR(50), id VARCHAR(50), turn INTEGER"

// instance is what the programs share.
type instance struct {
	*shop.Shop
	App *service.App

	t testing.TB
}

// open starts on the tables as they are. The shop must be connected.
func open(t testing.TB, base *shop.Shop, brokerURL string, c service.Config) instance {
	t.Helper()
	c.Name = "shop"
	c.Logger = slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
	c.Router.Stack.InPlace = time.Millisecond
	c.Router.StartTimeout = shop.StartTimeout

	app, err := service.Open(t.Context(), base.ForService(), brokerURL, c)
	shop.Must(t, err)
	t.Cleanup(func() { app.Close() })

	return instance{Shop: base, App: app, t: t}
}

// Run runs the instance until stop is called.
func (s instance) Run() (stop func()) { return format3.Run(s.t, s.App) }

// DeclareQueue creates a queue, as its owner would.
func (s instance) DeclareQueue(name string) {
	s.t.Helper()
	_, err := s.Channel.QueueDeclare(name, true, false, false, false, nil)
	shop.Must(s.t, err)
}

// Applied returns the effects by account, and then in their order.
func (s instance) Applied() []string {
	s.t.Helper()
	return s.Column(s.t, "SELECT id FROM applied ORDER BY account, turn")
}

// Letter returns the only dead letter that the filter selects.
func (s instance) Letter(f dlq.Filter) *dlq.Letter {
	s.t.Helper()
	var ids []int64
	for l, err := range s.Letters.Each(s.t.Context(), f, dlq.OldestFirst) {
		shop.Must(s.t, err)
		ids = append(ids, l.ID)
	}
	if len(ids) != 1 {
		s.t.Fatalf("got the dead letters %v; want one", ids)
	}

	l, err := s.Letters.Get(s.t.Context(), ids[0])
	shop.Must(s.t, err)

	return l
}

// addEffect numbers the effects of each account.
func (s instance) addEffect(ctx context.Context, account, id string) error {
	var turn int
	err := s.App.DB().QueryRowContext(ctx, "SELECT count(*) FROM applied WHERE account = '"+account+"'").Scan(&turn)
	if err != nil {
		return err
	}
	_, err = s.App.DB().ExecContext(ctx, fmt.Sprintf("INSERT INTO applied VALUES ('%s', '%s', %d)", account, id, turn))

	return err
}
