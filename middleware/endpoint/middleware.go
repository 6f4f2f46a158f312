package endpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

type middleware struct {
	Config

	store *Store
	inbox *inbox.Inbox

	abandoned                chan struct{} // has an element for each abandoned request that is running
	keyWarning, endedWarning throttle
}

// Middleware registers the consumer Config.Name in box, and returns middleware that makes requests idempotent.
// GET, HEAD, OPTIONS and TRACE pass through. Put authentication and authorization outside of it: a replay skips all
// that is inside.
//
// # Requests
//
// A key is quoted, as in the IETF's draft "The Idempotency-Key HTTP Header Field", or bare, as Stripe's clients send
// it: "a1" and a1 are one key. The request's events have a hash of [Key] as their cause and correlation ID.
//
// A retry must have the same method, path, query, media type and body. JSON is compared by value. The order of
// differently named query and form fields does not count, nor do the boundary of a multipart body, other headers and
// the host, compression with gzip or deflate, and percent-encoding. Config.Key and Config.Fingerprint declare other
// rules. After a rollback, the key is free for any content.
//
// A copy of a request in flight waits 250 ms, without a connection, before it gets status 409. If the first request is
// in another process, one copy at a time waits in the database: 250 ms on PostgreSQL, 1 s on MySQL and MariaDB, and up
// to LockWait on SQLite.
//
// After a deadlock or serialization failure, the handler runs again with a fresh request and response, for up to
// 10 s. If the reply to COMMIT is lost, the key is claimed again, which shows whether to replay or to run.
//
// # Responses
//
// The handler's headers and trailers are stored, except for Set-Cookie, which only the first response has. Those of
// outer middleware are set anew. The handler sees "Accept-Encoding: identity", because a retry may accept less. Flush
// and 1xx statuses send nothing, Hijack is not supported, and http.ResponseController sets the connection's deadlines.
//
// # Frameworks
//
// Inside Echo and Gin, a handler that writes nothing is rolled back with status 500. Inside another framework it
// commits, and an error that is written afterwards is logged. A recoverer inside the middleware would hide a panic that
// follows a status of success. If a route is wrapped twice with the same Caller, the outer middleware stores the
// response, and its Fingerprint and FinishWithin apply. Behind Fiber's adaptor.HTTPMiddleware, requests get status 500.
//
// # Operations
//
// Hooks see each transaction as processed, duplicate, conflict (422), later (409), failed, or unclaimed (a 4xx that
// rolled back, or a request without a key). Requests do not affect readiness. In the history, a request that ends with
// a server error, a panic or the end of its context is one failure. A pause and a refusal by Config.Admit are none.
func (s *Store) Middleware(ctx context.Context, box *inbox.Inbox, c Config) (func(http.Handler) http.Handler, error) {
	const op = "make an idempotent endpoint"
	if box == nil {
		return nil, driver.ConfigErrorf(op, "the inbox is nil: open it first")
	}

	named := c.Name != ""
	c, err := c.withDefaults(private.Of(box).Service())
	if err != nil {
		return nil, driver.ConfigErrorf(op, "%w", err)
	}

	report, err := s.db.Writable(ctx, responsesTable) // not in Open, which operators call, too
	if err != nil {
		return nil, fmt.Errorf("%s: %w", op, err)
	}
	if err := report.Err(); err != nil {
		return nil, driver.ConfigErrorf(op, "%w", err)
	}

	if !named {
		if err := checkDefaultName(ctx, op, box, c.Name); err != nil {
			return nil, err
		}
	}
	if err := box.Register(ctx, inbox.Consumer{Name: c.Name, KeyRule: identity.RequestRule}); err != nil {
		return nil, fmt.Errorf("%s: %w", op, err)
	}

	m := &middleware{Config: c, store: s, inbox: box, abandoned: make(chan struct{}, maxAbandoned)}
	return func(next http.Handler) http.Handler {
		inFiber := wrappedByFiber()
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { m.serveHTTP(w, r, next, inFiber) })
	}, nil
}

// checkDefaultName refuses a default name that is new beside that of another service, as after a change of the service's name.
func checkDefaultName(ctx context.Context, op string, box *inbox.Inbox, name string) error {
	consumers, err := box.Consumers(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", op, err)
	}

	i := slices.IndexFunc(consumers, func(c inbox.Consumer) bool { return c.Name == identity.EndpointName(c.Service) })
	if i < 0 || slices.ContainsFunc(consumers, func(c inbox.Consumer) bool { return c.Name == name }) {
		return nil
	}

	return driver.ConfigErrorf(op, "service %[1]q has served requests in this database, and service %[2]q would not recognise "+
		"their retries: if they are one service, name it %[1]q again; if they are two, set Name in endpoint.Config to the "+
		"constant %[3]q", consumers[i].Service, private.Of(box).Service(), name)
}

func (m *middleware) serveHTTP(w http.ResponseWriter, r *http.Request, next http.Handler, inFiber bool) {
	switch r.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace:
		next.ServeHTTP(w, r)
		return
	}

	x := &exchange{middleware: m, w: w, r: r, next: next, claim: inbox.Claim{Consumer: m.Name}, inFiber: inFiber}
	if outer := runOf(r.Context()); outer != nil && outer.inbox == m.inbox {
		x.serveNested(outer)
	} else {
		x.serveAndCount()
	}
}

func (x *exchange) serve() {
	if x.inFiber {
		x.fail(broken, errFiber)
		return
	}

	// Only a rule can need the body. Without one, a request that has no key is refused before its upload.
	if x.KeyFunc == nil && !x.setKey() {
		return
	}
	var ok bool
	if x.body, ok = x.readBody(x.w, x.r); !ok || x.KeyFunc != nil && !x.setKey() {
		return
	}
	if x.claim.Key != "" {
		if err := x.identify(); err != nil {
			x.fail(broken, err)
			return
		}
	}

	release := x.outliveClient()
	defer release()
	x.answer(x.commit())
}

// setKey gives the claim its Key, unless the request needs none. Unless ok, it has answered.
func (x *exchange) setKey() (ok bool) {
	read := x.headerKey
	if x.KeyFunc != nil {
		read = x.ruleKey
	}
	key, ok := read()
	if key == "" {
		return ok
	}

	caller := x.Caller(x.r)
	switch {
	case strings.TrimSpace(caller) == "":
		x.refuse(x.w, noCaller)
		return false
	case caller == x.r.Header.Get("Authorization") && strings.Contains(caller, " "):
		x.fail(broken, errors.New("Caller returned the Authorization header, which would be stored, and changes "+
			"with each new token: return the ID of the account"))
		return false
	}

	x.claim.Key = Key(caller, key)
	return true
}

// readBody reads the body before the transaction, so that a slow client holds no connection. Unless ok, it has answered.
func (m *middleware) readBody(w http.ResponseWriter, r *http.Request) (body []byte, ok bool) {
	if r.ContentLength > m.MaxBody {
		m.refuse(w, tooLarge)
		return nil, false
	}
	if r.Body == nil {
		return nil, true
	}

	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, m.MaxBody))
	if _, exceeds := errors.AsType[*http.MaxBytesError](err); exceeds {
		m.refuse(w, tooLarge)
	} else if err != nil {
		m.refuse(w, badBody)
	}

	return body, err == nil
}

// serveNested serves a request whose transaction an outer middleware has begun. That one stores and replays the response.
func (x *exchange) serveNested(outer *run) {
	switch x.body = outer.body; {
	case !x.setKey():
	case x.claim.Key != outer.claim.Key:
		x.fail(broken, errors.New("the request is inside another idempotent middleware, with another caller "+
			"or key: wrap each route once, or give both the same Caller"))
	case int64(len(x.body)) > x.MaxBody:
		x.refuse(x.w, tooLarge)
	default:
		x.next.ServeHTTP(x.w, x.r)
	}

	if x.failure != nil {
		Rollback(x.r.Context(), x.failure) // the outer middleware counts it
	}
}
