package service

import (
	"errors"
	"fmt"
	"net/http"
	"path"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/operate/visit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/calls"
)

var errConsoleOff = errors.New("the console is off: pass an authorize function to app.Handler")

// Handler serves the web console below any path that ends with a slash, and a readiness probe at "ready" below it.
//
// authorize returns the name of the operator, or an error to refuse the request. It guards reading, too, because
// dead letters hold customers' data. With a name and [console.ErrViewer], the user may read, and change nothing. If
// authorize is nil, only the probe is served. The probe needs no authorization.
func (a *App) Handler(authorize func(r *http.Request) (operator string, err error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path.Base(r.URL.Path) == "ready" {
			a.serveReady(w)
			return
		}
		if authorize == nil {
			http.Error(w, errConsoleOff.Error(), http.StatusForbidden)
			return
		}

		visit.Console(a.console, visit.Visit{Authorize: authorize}).ServeHTTP(w, r)
	})
}

// serveReady does not show the cause, which can quote a message.
func (a *App) serveReady(w http.ResponseWriter) {
	if a.Ready() != nil {
		http.Error(w, "not ready: see the log", http.StatusServiceUnavailable)
		return
	}

	fmt.Fprintln(w, "ready")
}

func (a *App) openConsole() (err error) {
	c := console.Config{Broker: port.DepthsOf(a.broker), Publisher: port.Queues(a.broker)}
	c.Outboxes, c.Logger = []console.Outbox{a.outbox}, a.config.Logger
	c.Authorize = func(*http.Request) (string, error) { return "", errConsoleOff } // each Handler brings its own
	c.Calls = []*calls.Ledger{a.ledger}
	c.Order = append(c.Order, a.order)

	if a.console, err = console.New(a.letters, c); err == nil {
		a.closers = append(a.closers, a.console)
	}

	return err
}
