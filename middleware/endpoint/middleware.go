package endpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/sekali-mq/sekali/internal/identity"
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
func (s *Store) Middleware(ctx context.Context, box *inbox.Inbox, c Config) (func(http.Handler) http.Handler, error) {
	const op = "make an idempotent endpoint"
	if box == nil {
		return nil, driver.ConfigErrorf(op, "the inbox is nil: open it first")
	}

	c, err := c.withDefaults(box.Service())
	if err != nil {
		return nil, driver.ConfigErrorf(op, "%w", err)
	}
	if err := box.Register(ctx, inbox.Consumer{Name: c.Name, KeyRule: identity.RequestRule}); err != nil {
		return nil, fmt.Errorf("%s: %w", op, err)
	}

	m := &middleware{Config: c, store: s, inbox: box}
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { m.serve(w, r, next) })
	}, nil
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
