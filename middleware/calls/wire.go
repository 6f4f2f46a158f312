package calls

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync/atomic"
)

var errResend = errors.New("the connection broke after the request was sent, so it is not sent again")

// wire watches what net/http does with one request, below any wrappers.
type wire struct {
	exchange *exchange
	abort    context.CancelCauseFunc

	traced      atomic.Bool // a Base that is not of net/http reports nothing
	connections atomic.Int32
	unanswered  atomic.Bool // the request was written, and no response has begun
	stopped     atomic.Bool
}

func (w *wire) trace() *httptrace.ClientTrace {
	return &httptrace.ClientTrace{
		GetConn:              func(string) { w.traced.Store(true) },
		GotConn:              w.connected,
		WroteHeaderField:     w.wroteHeader,
		WroteHeaders:         func() { w.unanswered.Store(true) },
		GotFirstResponseByte: func() { w.unanswered.Store(false) },
	}
}

// connected runs before each write of the request. net/http writes some requests again when a kept connection breaks.
func (w *wire) connected(info httptrace.GotConnInfo) {
	x := w.exchange
	w.connections.Add(1)
	if x.announced {
		x.attempt.announced.Add(1)
	}

	if x.once && w.unanswered.Load() {
		w.stopped.Store(true)
		w.abort(errResend)
		closeUnshared(info.Conn)
	}
}

// closeUnshared keeps HTTP/1 from writing a cancelled request. HTTP/2 checks the context first.
func closeUnshared(conn net.Conn) {
	if secure, ok := conn.(*tls.Conn); !ok || secure.ConnectionState().NegotiatedProtocol != "h2" {
		_ = conn.Close()
	}
}

// wroteHeader notices a Base that replaces the key.
func (w *wire) wroteHeader(name string, values []string) {
	a, s := w.exchange.attempt, w.exchange.send
	if s == nil || s.key == "" || !strings.EqualFold(name, s.header) || slices.Contains(values, strings.TrimSpace(s.key)) {
		return
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.caller.config.StableKey && !slices.ContainsFunc(values, func(v string) bool { return slices.Contains(a.handed, v) }) {
		_ = a.loseTrack("the Base of calls.Transport replaces the key: put that transport around calls.Transport")
	}
}

// noteConnection runs before each request that has the handler's context, with or without Transport.
func (a *attempt) noteConnection(info httptrace.GotConnInfo) {
	a.unanswered.Add(1)
	if !a.caller.config.OnlyTransport || a.announced.Add(-1) >= 0 {
		return
	}
	a.announced.Add(1)

	a.mu.Lock()
	defer a.mu.Unlock()
	if a.loseTrack("OnlyTransport is set, but a request bypassed calls.Transport: use it there, or calls.Harmless") != nil {
		_ = info.Conn.Close()
	}
}

// loseTrack commits that a request leaves with an unknown key, so that the call is not repeated. The caller holds mu.
func (a *attempt) loseTrack(why string) error {
	if c := a.caller.config; !c.MayRepeat && c.FindBy == nil && a.caller.warned.First("untracked") {
		a.caller.config.Logger.WarnContext(a.ctx, "a lost answer makes a call uncertain, because "+why, "consumer", a.consumer)
	}

	j := a.row.journal
	j.Idle, j.Unkeyed = false, true
	err := a.store(j)
	a.row.journal = j
	return err
}
