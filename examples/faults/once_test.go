package main

import (
	"database/sql"
	"net/http"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

// Every handler of the shop takes effect once, whatever fails.
func TestEveryHandlerTakesEffectOnce(t *testing.T) {
	for _, c := range append(consumers, shipping) {
		t.Run(c.name, func(t *testing.T) {
			setUp := func(app *service.App, _ *sql.DB) http.Handler {
				new(shop).addHandler(app, c)
				return nil
			}
			tested := servicetest.New(t, "sqlite", sqliteinbox.Database, tables, service.Config{Name: c.name}, setUp)
			tested.Deliver(t, servicetest.Send(c.topic, order{ID: 1, Cents: 100, Currency: "EUR"}))
		})
	}
}
