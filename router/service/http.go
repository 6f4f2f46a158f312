package service

import (
	"fmt"
	"net/http"
	"path"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/servicelink"
)

// Handler serves a readiness probe at "ready" below any path that ends with a slash. The probe needs no login.
//
// All other requests go to the web console, which [github.com/sekali-mq/sekali/dlq/console.For] returns. If console is nil,
// they are refused, and the program does not link the console.
//
//	mux.Handle("/sekali/", app.Handler(nil))                         // only the probe
//	mux.Handle("/sekali/", app.Handler(console.For(app, authorize))) // the probe and the web console
func (a *App) Handler(console http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case path.Base(r.URL.Path) == "ready":
			a.serveReady(w)
		case console == nil:
			http.Error(w, "the console is off: pass console.For(app, authorize) to app.Handler", http.StatusForbidden)
		default:
			console.ServeHTTP(w, r)
		}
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

// consoleLink is embedded under a name that is not exported.
type consoleLink = private.Link[*servicelink.Parts]

// linkConsole lets console.For find the service's parts. Close closes that console before the parts that it uses.
func (a *App) linkConsole() {
	parts := &servicelink.Parts{
		Letters: a.letters, Outbox: a.outbox, Calls: a.ledger, Order: a.order, Broker: a.broker, Logger: a.config.Logger,
		Attach: a.attach,
	}
	a.consoleLink = private.To(parts)
	a.closers = append(a.closers, parts)
}
