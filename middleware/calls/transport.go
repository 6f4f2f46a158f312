package calls

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"time"
)

// Transport is an http.RoundTripper for handlers of calls. The request needs the context of the handler, see For.
//
// If the service remembers keys, Transport sends the key in Config.Header. If the request has a key already, that one
// is stored first, and sent with each equal request of later attempts. A request that changes needs Step,
// Config.OneRequest or Config.StableKey. A second, different request needs its own key, or Step.
//
// If the service ignores keys, Transport lets neither the client nor net/http repeat a request that may have taken
// effect. Without a Base, each request has a connection of its own then, because a kept one can be closed just when
// the request is sent. Config.MayRepeat lifts both restrictions.
//
// An error is marked with NotMade if none of the handler's requests has had a connection. If the handler fails after
// a response with Retry-After, the next attempt waits so long.
//
// If the key cannot be stored, the request is not sent. That costs no attempt, and does not open the circuit breaker.
//
// # Clients and SDKs
//
//   - If the client signs its key, give it [Key].
//   - If it drops the context, make the client in the handler, with [Transport.For].
//   - If it cannot use Transport, send Key yourself. Or set Config.StableKey, and send a key that is the same in every
//     attempt.
//   - If it makes a second request, give that request a [Step], or a key of its own.
//   - If it logs in or searches by POST, use [Harmless].
//   - If it retries by itself, you need do nothing. Without Remembers or MayRepeat, Transport refuses to repeat a POST after
//     a lost response or a 5xx, and a GET after a lost response. PUT and DELETE can repeat.
//   - If it causes an effect by GET, and the handler makes other requests, give that GET a Step. Otherwise they share a key.
//
// # Keys of a retry
//
// With Remembers, each request is compared with the requests of earlier attempts. Headers are not compared. The first rule
// that matches applies:
//
//  1. A request that has [Key], or its own key with StableKey, is sent with that key.
//  2. A request that equals an earlier one in method, URL and body gets the earlier key.
//  3. A request to the endpoint (method, host and path) of an earlier one gets the earlier key if it has the same Step, or
//     with OneRequest.
//  4. A request that follows after all earlier requests were sent again gets a key of its own.
//  5. A request with a new Step gets a key of its own, unless an earlier request to its endpoint had no Step.
//  6. Any other request is not sent. A search then decides, or the call is uncertain.
//
// A request that equals an earlier one, but has another Step or declared key, is not sent until the earlier request was sent
// again. Where you declare nothing, Sekali infers a few facts, see docs/design/adr/0017-declared-facts.md.
type Transport struct {
	// Base makes the requests. A transport that sets keys or retries goes around this one. Defaults to
	// http.DefaultTransport, or to a copy of it that keeps no connections.
	Base http.RoundTripper
}

// For returns a transport whose requests belong to the handler with this context. Use it with SDKs that do not pass
// a context on, and make their client in the handler.
func (t Transport) For(ctx context.Context) http.RoundTripper { return bound{t, ctx} }

type bound struct {
	transport Transport
	ctx       context.Context //nolint:containedctx // in place of the request's
}

// RoundTrip implements http.RoundTripper.
func (b bound) RoundTrip(req *http.Request) (*http.Response, error) {
	s, own := scopeOf(b.ctx), scopeOf(req.Context())
	if own.key != "" || s.key == "" {
		return b.transport.RoundTrip(req)
	}

	s.harmless = s.harmless || own.harmless
	ctx, cancel := context.WithCancel(s.in(req.Context()))
	context.AfterFunc(b.ctx, cancel)
	return b.transport.roundTrip(req.WithContext(ctx), true)
}

// initialTransport serves if http.DefaultTransport leads back to a Transport.
var initialTransport = http.DefaultTransport

func (t Transport) base(s scope) http.RoundTripper {
	if t.Base != nil {
		return t.Base
	}

	base := http.DefaultTransport
	if s.nested {
		base = initialTransport
	}
	if standard, ok := base.(*http.Transport); ok && s.attempt != nil && s.attempt.caller.config.sendsOnce() {
		standard = standard.Clone()
		standard.DisableKeepAlives = true
		return standard
	}
	return base
}

// RoundTrip implements http.RoundTripper.
func (t Transport) RoundTrip(req *http.Request) (*http.Response, error) {
	return t.roundTrip(req, false)
}

func (t Transport) roundTrip(req *http.Request, adopted bool) (*http.Response, error) {
	s := scopeOf(req.Context())
	base, a := t.base(s), s.attempt
	if s.nested {
		return base.RoundTrip(req)
	}
	s.nested = true
	req = req.Clone(s.in(req.Context()))

	if a == nil {
		if !s.harmless && !isStrayToken(req) {
			if err := stray(req); err != nil {
				return nil, unsent(req, err)
			}
		}
		return base.RoundTrip(req)
	}

	x := &exchange{attempt: a, harmless: s.harmless, announced: !s.harmless && !adopted}
	if err := x.prepare(req, &send{step: s.key, adopted: adopted}); err != nil {
		return nil, unsent(req, a.unconnected(err))
	}
	req.Close = req.Close || t.Base == nil && a.caller.config.sendsOnce()
	return x.run(base, req)
}

// unsent closes the body, as a RoundTripper must.
func unsent(req *http.Request, err error) error {
	if req.Body != nil {
		_ = req.Body.Close()
	}
	return err
}

// unconnected marks the error of a request that was not sent.
func (a *attempt) unconnected(err error) error {
	if a.connected.Load() {
		return err
	}
	return NotMade(err)
}

// exchange is one request of a handler, and its response.
type exchange struct {
	attempt   *attempt
	send      *send // nil for a harmless request
	read      bool
	harmless  bool
	once      bool // it must not be repeated
	announced bool // it counts for attempt.announced
}

func (x *exchange) prepare(req *http.Request, s *send) error {
	if err := req.Context().Err(); err != nil || x.harmless {
		return err
	}
	if req.Header == nil {
		req.Header = make(http.Header)
	}

	body, err := peek(req)
	if x.harmless = isTokenRequest(req, body); err != nil || x.harmless {
		return err
	}

	a := x.attempt
	x.send, x.read, x.once = s, isRead(req), a.caller.config.sendsOnce() && !isIdempotent(req)
	if x.read {
		return a.admitRead(req, s)
	}
	a.unwatch()
	return a.admit(req, body, s)
}

func (x *exchange) run(base http.RoundTripper, req *http.Request) (*http.Response, error) {
	a := x.attempt
	ctx, abort := context.WithCancelCause(req.Context()) // the end of the handler releases it
	w := &wire{exchange: x, abort: abort}
	res, err := base.RoundTrip(req.WithContext(httptrace.WithClientTrace(ctx, w.trace())))
	if err != nil && w.stopped.Load() {
		err = errResend
		if x.read {
			err = errReadRepeated
		}
	}

	_, declared := errors.AsType[notMadeError](err)
	left := err == nil || w.connections.Load() > 0 || !w.traced.Load() && !declared
	if left && !x.harmless {
		a.connected.Store(true)
	}
	if err != nil {
		x.end(0, left, 0)
		if !left {
			err = a.unconnected(err)
		}
		return nil, err
	}

	x.end(res.StatusCode, w.connections.Load() > 1, retryAfter(res.Header))
	if res.Body != nil && res.StatusCode != http.StatusSwitchingProtocols {
		res.Body = watchedBody{res.Body, x}
	}
	return res, nil
}

// end notes a response. The status is 0 if there is none.
func (x *exchange) end(status int, unanswered bool, wait time.Duration) {
	a := x.attempt
	a.mu.Lock()
	defer a.mu.Unlock()

	if at := time.Now().Add(wait); wait > 0 && at.After(a.retryAt) {
		a.retryAt = at
	}
	a.readFailed = (x.harmless || x.read) && (status == 0 || status >= http.StatusBadRequest && status != http.StatusNotFound)
	if x.send != nil {
		x.send.ended, x.send.status, x.send.unanswered = true, status, unanswered
	}
}

// watchedBody makes a response that breaks off count as none.
type watchedBody struct {
	io.ReadCloser

	exchange *exchange
}

// Read implements io.Reader.
func (b watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		b.exchange.end(0, true, 0)
	}
	return n, err
}
