package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/router/service"
)

// idempotentEndpoint adds an endpoint that answers with the name of the build that ran its handler.
func idempotentEndpoint(app *service.App) (request func(key string)) {
	idempotent := app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "north" }})
	h := idempotent(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		insert := fmt.Sprintf("INSERT INTO requests VALUES ('%s')", r.Header.Get("Idempotency-Key"))
		if err := exec(r.Context(), insert); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		fmt.Fprint(w, *build)
	}))

	return func(key string) {
		req := httptest.NewRequest(http.MethodPost, "/orders", strings.NewReader(`{"price":1.50}`))
		req.Header.Set("Content-Type", "application/json")
		req.Header.Set("Idempotency-Key", key)

		res := httptest.NewRecorder()
		h.ServeHTTP(res, req)
		fmt.Println("response", key, res.Code, res.Body)
	}
}
