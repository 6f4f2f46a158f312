package calls

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
)

// unseen has the running attempts, with Remembers or OnlyTransport, that have made no request through a Transport yet.
// A request without a context may belong to any of them. The values are channels that close when the attempt leaves.
var unseen sync.Map

// expectsKeys reports whether a call may be repeated only with keys that the ledger knows.
func (c Config) expectsKeys() bool { return c.Remembers > 0 && !c.StableKey && !c.MayRepeat }

func (a *attempt) watch() {
	if config := a.caller.config; config.expectsKeys() || config.OnlyTransport {
		unseen.Store(a, make(chan struct{}))
	}
}

func (a *attempt) unwatch() {
	v, _ := unseen.LoadAndDelete(a)
	if left, ok := v.(chan struct{}); ok {
		close(left)
	}
}

// stray handles a request that has no handler's context. While a call without a recorded request is repeated, a write
// waits until that handler has shown that the request is not its own.
func stray(req *http.Request) error {
	for k := range unseen.Range {
		a, _ := k.(*attempt)
		if err := a.mayHaveSent(); err != nil {
			return err
		}
	}
	if isRead(req) {
		return nil
	}

	suspects := make(map[*attempt]chan struct{})
	for k, v := range unseen.Range {
		a, _ := k.(*attempt)
		if !a.caller.config.expectsKeys() {
			continue
		}
		if _, key := keyHeader(req.Header, a.caller.config.Header); strings.Contains(key, a.current().key) {
			a.unanswered.Add(1) // its resends are not counted
			return nil
		}
		suspects[a], _ = v.(chan struct{})
	}

	var refusal error
	for a, left := range suspects {
		a.strayed.Store(true)
		if r := a.current(); !r.first && len(r.journal.Sent) == 0 && !a.disowns(req, left) {
			refusal = errUnknownKey
		}
	}
	return refusal
}

// mayHaveSent commits that the call no longer counts as one without a request.
func (a *attempt) mayHaveSent() error {
	a.mu.Lock()
	defer a.mu.Unlock()

	j := a.row.journal
	if !j.Idle || errors.Is(a.ctx.Err(), context.Canceled) { // the handler has returned
		return nil
	}

	j.Idle, j.Doubted = false, true
	a.strayed.Store(true)
	if err := a.store(j); err != nil && !errors.Is(a.ctx.Err(), context.Canceled) {
		return fmt.Errorf("the request has no context, and may belong to a running call: %w", err)
	}
	return nil
}

// disowns waits until the handler goes on without the request. If it does not, its call is not repeated.
func (a *attempt) disowns(req *http.Request, left <-chan struct{}) bool {
	select {
	case <-left:
		return true
	case <-a.ctx.Done():
		if errors.Is(a.ctx.Err(), context.Canceled) {
			return true
		}
	case <-req.Context().Done():
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.refusal = errUnknownKey
	return false
}

func (a *attempt) current() row {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.row
}

// isStrayToken recognises the token request of a library that has a context of its own. It reads no stream.
func isStrayToken(req *http.Request) bool {
	if req.GetBody == nil {
		return false
	}
	body, err := peek(req)
	return err == nil && isTokenRequest(req, body)
}
