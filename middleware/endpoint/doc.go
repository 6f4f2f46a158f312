// Package endpoint is net/http middleware for the header Idempotency-Key. You need it if clients or webhook senders retry
// requests that must take effect once. Get the middleware from App.Idempotent of package
// [github.com/sekali-mq/sekali/router/service], and import this package for [Config], [KeepRefusal] and [Rollback].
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
// # Keys and equal requests
//
// A key has 1 to 255 printable ASCII characters, quoted or bare. If a request has no key, but a header that looks like one,
// the log has a warning. Sekali does not record the key rule of an endpoint, so nothing stops a change of [Config.Key] that
// gives a retry another key. Add new sources at the end of the rule, as in "header:Idempotency-Key,
// header:X-Idempotency-Key".
//
// A body is compared as JSON only if it has a JSON media type. Other formats, such as XML and Protobuf, are compared as
// bytes. If a release changes the results of [Config.Fingerprint], retries of earlier requests get status 422.
// [Store.Middleware] lists the differences between requests that are ignored, and the headers that are stored.
//
// # gRPC and redirects
//
// A Grpc-Status other than 0 counts as the matching 4xx or 5xx. Connect streams, and gRPC-Web in text form or with
// compressed trailers, report a failure only in the body, so call [Rollback] there.
//
// A 307 or 308 to the same host or path rolls back, so that its target can use the key, unless you call [KeepRefusal]. A
// 301, 302 or 303 commits. So move a route with 308.
//
// # Client timeouts
//
// A handler goes on for [Config.FinishWithin] after its client has left. A cancellation without a cause counts as a client
// that left. These requests roll back nevertheless:
//
//   - A request that passes the deadline of its context or the inbox's Deadline, or that the server cancels with a cause.
//   - A request without a key, which [Config.Optional] allows, and a request whose handler has not started.
//   - An abandoned request, if the middleware is already finishing 100 of them. Each holds a database connection, so the
//     size of the pool is a limit, too.
//
// The log names the cause of an interrupted handler, at most once a minute.
//
// # Operations
//
// "sekali explain" and "sekali erase" take the key of a request as CALLER/KEY, see [Key].
//
// The consumer's history counts server errors as failures. Pass your error to [Rollback] to record it there. A 4xx counts as
// a failure only if Config.Key or Config.KeyFunc is set and finds no key.
//
// GET and the other safe methods still pass during a pause or a disaster recovery. Without package service, stop the other
// requests yourself during a recovery, or refuse them in [Config.Admit].
//
// # Use without package service
//
// Open the store in the database of the inbox:
//
//	responses, err := endpoint.Open(ctx, db) // after endpoint.Migrate
//	...
//	idempotent, err := responses.Middleware(ctx, box, endpoint.Config{Caller: accountID})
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

// Each consumer registers the rule by which it reads keys. All HTTP endpoints register the same rule, whatever they
// declare, because every release of Sekali recognises an endpoint by it.
//
// The caller is not hashed in the stored key, so that operators can type that key to look it up.
