package endpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

type middleware struct {
	Config

	store *Store
	inbox *inbox.Inbox
}

// Middleware registers the consumer Config.Name in box, and returns middleware that makes requests idempotent.
// GET, HEAD, OPTIONS and TRACE pass through. Put authentication and authorization outside of it: a replay skips all
// that is inside.
//
// # Requests
//
// A key is quoted, as in the IETF's draft "The Idempotency-Key HTTP Header Field", or bare, as Stripe's clients send
// it: "a1" and a1 are one key. [Key] is the cause and the correlation ID of the request's events.
//
// A retry must have the same method, path, query, media type and body. JSON is compared by value. The order of
// differently named query and form fields does not count, nor do the boundary of a multipart body, other headers and
// the host. After a rollback, the key is free for any content.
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
// follows a status of success. If a route is wrapped twice with the same Caller, the outer middleware stores the response.
//
// # Operations
//
// Hooks see each transaction as processed, duplicate, conflict (422), later (409), failed, or unclaimed (a 4xx that
// rolled back, or a request without a key). Requests do not affect readiness, and "sekali status" shows the consumer
// only while it is paused.
func (s *Store) Middleware(ctx context.Context, box *inbox.Inbox, c Config) (func(http.Handler) http.Handler, error) {
	const op = "make an idempotent endpoint"
	if box == nil {
		return nil, driver.ConfigErrorf(op, "the inbox is nil: open it first")
	}

	named := c.Name != ""
	c, err := c.withDefaults(box.Service())
	if err != nil {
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

	m := &middleware{Config: c, store: s, inbox: box}
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { m.serve(w, r, next) })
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
		"constant %[3]q", consumers[i].Service, box.Service(), name)
}

func (m *middleware) serve(w http.ResponseWriter, r *http.Request, next http.Handler) {
	switch r.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace:
		next.ServeHTTP(w, r)
		return
	}

	key, ok := m.claimKey(w, r)
	if !ok {
		return
	}
	if outer := runOf(r.Context()); outer != nil && outer.inbox == m.inbox {
		m.serveNested(w, r, next, outer, key)
		return
	}

	x := &exchange{middleware: m, w: w, r: r, next: next, claim: inbox.Claim{Consumer: m.Name, Key: key}}
	if x.body, ok = m.readBody(w, r); !ok {
		return
	}
	if key != "" {
		var err error
		if x.claim.Fingerprint, err = fingerprint(r, x.body); err != nil {
			m.fail(w, r, broken, err)
			return
		}
	}

	x.answer(x.commit())
}

// claimKey returns the Key of a request, or "" if it needs none. Unless ok, it has answered.
func (m *middleware) claimKey(w http.ResponseWriter, r *http.Request) (key string, ok bool) {
	switch key, ok = readKey(r.Header); {
	case !ok:
		m.refuse(w, badKey)
		return "", false
	case key == "" && !m.Optional:
		m.refuse(w, noKey)
		return "", false
	case key == "":
		return "", true
	}

	caller := m.Caller(r)
	switch {
	case strings.TrimSpace(caller) == "":
		m.refuse(w, noCaller)
		return "", false
	case caller == r.Header.Get("Authorization") && strings.Contains(caller, " "):
		m.fail(w, r, broken, errors.New("Caller returned the Authorization header, which would be stored, and changes "+
			"with each new token: return the ID of the account"))
		return "", false
	}

	return Key(caller, key), true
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
func (m *middleware) serveNested(w http.ResponseWriter, r *http.Request, next http.Handler, outer *run, key string) {
	switch {
	case key != outer.claim.Key:
		m.fail(w, r, broken, errors.New("the request is inside another idempotent middleware, with another caller "+
			"or key: wrap each route once, or give both the same Caller"))
	case int64(len(outer.body)) > m.MaxBody:
		m.refuse(w, tooLarge)
	default:
		next.ServeHTTP(w, r)
	}
}
