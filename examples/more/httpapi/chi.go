package httpapi

import (
	"net/http"

	"github.com/go-chi/chi/v5"
)

// ChiRoute adds the route. Authentication comes first, so that it also guards a replay.
func ChiRoute(router chi.Router, authenticate, idempotent func(http.Handler) http.Handler, create http.HandlerFunc) {
	router.With(authenticate, idempotent).Post("/shops/{shop}/orders", create)
}
