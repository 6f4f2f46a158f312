// Package endpoint is net/http middleware for the Idempotency-Key header. The key, the handler's writes, its outbox
// messages and the response commit in one transaction. A retry gets the stored response, and the handler does not run.
//
//	idempotent := app.Idempotent(endpoint.Config{Caller: accountID}) // or Store.Middleware, without package service
//	mux.Handle("POST /orders", authenticate(idempotent(createOrder)))
//
// The handler passes r.Context() to repositories on a joining pool. Nothing reaches the client before the commit.
// A status of 400 or above, or a panic, rolls back and frees the key: see [KeepRefusal]. The handler can run more than
// once before a commit, so it must have no effect outside the transaction.
//
//	400  the key is missing or malformed
//	403  the request has no caller
//	409  a request with this key is in flight
//	410  the key was processed, and its response was erased
//	413  the body exceeds Config.MaxBody
//	422  the key was used for another request
//	503  the database is unavailable, or the outcome is unknown: retry with the same key
//
// See docs/guides/http.md.
package endpoint
