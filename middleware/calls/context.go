package calls

import (
	"context"
	"net/http/httptrace"
	"time"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

type contextKey struct{}

// scope is what a context says about the requests that are made with it.
type scope struct {
	attempt  *attempt // nil outside a call
	key      string   // of the call, or of a step
	harmless bool
	nested   bool // a Transport has seen the request already
}

func scopeOf(ctx context.Context) scope {
	s, _ := ctx.Value(contextKey{}).(scope)
	return s
}

func (s scope) in(ctx context.Context) context.Context {
	return context.WithValue(ctx, contextKey{}, s)
}

// Key returns the key of the call that the handler with this context makes. Send it to the other service, as its
// idempotency key or as your reference: the ledger takes a key that was read for one that was sent. Transport sends
// it in Config.Header.
//
// With KeepSent, the key is derived from the database, the consumer, and the message's key and content, and a new key
// after NotMade from the one before. So a rerun after a restore sends the same keys. A key that an SDK makes up is not
// derived, except for that of stripe-go. With FindBy, every call begins with a search until KeepSent has passed
// since the restore.
func Key(ctx context.Context) string {
	s := scopeOf(ctx)
	if s.attempt != nil {
		s.attempt.readKey(s.key)
	}
	return s.key
}

// Step returns the context for one request of a handler, which has a key of its own. The name must be the same in
// every attempt. The request keeps that key even if its body or its place among the others changes.
func Step(ctx context.Context, name string) context.Context {
	s := scopeOf(ctx)
	if s.key == "" {
		return ctx
	}
	s.key = uuid.NewSHA1(uuid.NameSpaceOID, []byte(s.key+"/"+name)).String()
	return s.in(ctx)
}

// Harmless returns the context for a request that changes nothing, such as a login or a search by POST. Transport
// gives it no key, and does not count it. OAuth token requests do not need it. GET, HEAD and OPTIONS need it only
// to be retried without a key after a lost answer, because some providers act on them.
func Harmless(ctx context.Context) context.Context {
	s := scopeOf(ctx)
	if a := s.attempt; a != nil && !s.harmless && !s.nested {
		ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { a.announced.Add(1) }})
	}

	s.harmless = true
	return s.in(ctx)
}

// callContext returns the context for a handler or for Find. Both can finish during a shutdown.
func (m *caller) callContext(ctx context.Context, c inbox.Claim, began time.Time) (context.Context, func()) {
	c.Key = inbox.StoredKey(c.Key)
	ctx = context.WithValue(context.WithoutCancel(ctx), txn.ClaimKey{}, c)
	return context.WithDeadline(ctx, began.Add(m.config.Timeout))
}

// handlerContext adds the call to a context, and counts the requests that net/http makes with it.
func (a *attempt) handlerContext(ctx context.Context) context.Context {
	return httptrace.WithClientTrace(scope{attempt: a, key: a.current().key}.in(ctx), &httptrace.ClientTrace{
		GotConn:              a.noteConnection,
		GotFirstResponseByte: func() { a.unanswered.Add(-1) },
	})
}
