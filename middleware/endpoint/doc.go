// Package endpoint is net/http middleware for the header Idempotency-Key. It is for every user with an HTTP API. Most
// programs reach it through App.Idempotent of package [github.com/sekali-mq/sekali/router/service], and import it for
// [Config], [KeepRefusal] and [Rollback].
//
// # Guarantee
//
// The key, the handler's writes, its outbox messages and the response commit in one transaction, and nothing reaches
// the client before that. A retry gets the stored response, and the handler does not run.
//
// A status of 400 or above, or a panic, rolls back and frees the key, unless [KeepRefusal] makes a 4xx final. So do
// a gRPC error, status 307 or 308 within the service, and [Rollback].
//
// The handler can run more than once before a commit, so it must have no effect outside of the transaction.
//
// # Use without package service
//
// Open the store in the database of the inbox:
//
//	responses, err := endpoint.Open(ctx, db) // after endpoint.Migrate
//	...
//	idempotent, err := responses.Middleware(ctx, box, endpoint.Config{Caller: accountID, FinishWithin: 30 * time.Second})
//	...
//	mux.Handle("POST /orders", authenticate(idempotent(createOrder)))
//
// The handler passes r.Context() to repositories on [inbox.Inbox.DB] or pgxinbox.DB, or to [inbox.Tx]. Keep
// authentication outside of the middleware, because a replay skips everything inside.
//
// The keys are claims of the consumer [Config.Name]. Call [inbox.Inbox.Purge] for it daily, which deletes the
// responses, too. After that, a key counts as new.
//
// # Statuses of the middleware
//
//	400   the key is missing or malformed, or the body is incomplete
//	403   the request has no caller
//	409   a request with this key is in flight: retry with the same key
//	410   the key was processed, and its response was erased
//	413   the body exceeds Config.MaxBody
//	422   the key was used for another request
//	500   the response exceeds Config.MaxResponse, or another fault that the log names
//	503   the database is unavailable, the outcome is unknown, or the consumer is paused: retry with the same key
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/http.md
package endpoint
