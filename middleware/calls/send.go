package calls

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ErrSecondRequest means that Transport did not send a request, because it would share its key with another one.
var ErrSecondRequest = errors.New("a second, different request needs a key of its own: " +
	"make it with calls.Step, or with calls.Harmless if it changes nothing")

var (
	errUnknownKey = errors.New("the request is not repeated: the provider may have seen it with another key")
	errNoPromise  = errors.New("the request is not repeated, because it may have taken effect: " +
		"set Remembers if the provider recognises keys")
)

// send is one request that can have an effect.
type send struct {
	step     string // the key of its scope
	host     string
	endpoint string // hash of method, host and path
	digest   string // hash of endpoint, query and body
	header   string
	own      string // the key that it came with
	key      string // the key that it left with
	adopted  bool   // it had no context, see Transport.For

	ended      bool
	status     int
	unanswered bool // at least once, since net/http can resend it
}

func (s *send) succeeded() bool {
	return s.status >= http.StatusOK && s.status < http.StatusTemporaryRedirect
}

func (s *send) inDoubt() bool { return s.unanswered || s.status >= http.StatusInternalServerError }

// retries reports whether s is the client's own retry of an earlier request. It can have a new timestamp.
func (s *send) retries(earlier *send) bool {
	return s.step == earlier.step && s.endpoint == earlier.endpoint && earlier.ended && !earlier.succeeded()
}

// admit gives a request its key and commits that, or refuses the request.
func (a *attempt) admit(req *http.Request, body []byte, s *send) error {
	config := a.caller.config
	s.host, s.endpoint = req.URL.Host, hash(req.Method+" "+req.URL.Host+req.URL.Path)
	s.digest = hash(fmt.Sprintf("%s %q %d %s", s.endpoint, req.URL.RawQuery, req.ContentLength, body))
	s.header, s.own = keyHeader(req.Header, cmp.Or(config.Header, knownHeader(req.URL.Hostname())))

	a.mu.Lock()
	defer a.mu.Unlock()
	if err := cmp.Or(a.refusal, a.ctx.Err()); err != nil {
		return err
	}

	if config.Remembers == 0 {
		a.refusal = a.sendOnce(req, s)
	} else {
		s.key, a.refusal = a.chooseKey(req, s)
	}
	if a.refusal != nil {
		return a.refusal
	}
	err := a.record(req, s)
	if a.unstored = err != nil; a.unstored {
		return fmt.Errorf("store the key of the request: %w", err)
	}

	if config.Remembers > 0 {
		req.Header[s.header] = []string{s.key}
		if config.Header == "" && !strings.EqualFold(s.header, defaultHeader) { // the other header is a guess
			req.Header.Set(defaultHeader, a.defaultKey(s))
		}
	}
	a.sends = append(a.sends, s)
	return nil
}

// defaultKey is the key of the call for the first request, as older releases send it.
func (a *attempt) defaultKey(s *send) string {
	if s.key == a.row.journal.Sent[0].Key {
		return s.step
	}
	return s.key
}

// sendOnce guards a request to a provider that ignores keys.
func (a *attempt) sendOnce(req *http.Request, s *send) error {
	if req.Method == http.MethodPut || req.Method == http.MethodDelete { // idempotent by the rules of HTTP
		return nil
	}
	if slices.ContainsFunc(a.sends, func(e *send) bool { return s.retries(e) && e.inDoubt() }) {
		return errNoPromise
	}
	forbidReplay(req)
	return nil
}

// chooseKey compares a request with the earlier ones of this attempt.
func (a *attempt) chooseKey(req *http.Request, s *send) (string, error) {
	for _, e := range slices.Backward(a.sends) {
		switch {
		case cmp.Or(s.own, s.step) != cmp.Or(e.own, e.step):
		case s.digest == e.digest, s.retries(e), req.Response != nil: // the last is a redirect
			return e.key, nil
		case s.host == e.host:
			return "", inbox.Permanent(ErrSecondRequest)
		}
	}

	// Some clients make a new key for each of their retries.
	for i, e := range slices.Backward(a.sends) {
		answered := slices.ContainsFunc(a.sends[i:], func(l *send) bool { return l.key == e.key && l.succeeded() })
		switch {
		case answered || !s.retries(e) || a.caller.config.StableKey:
		case s.digest == e.digest:
			return e.key, nil
		case e.inDoubt():
			return "", ErrSecondRequest
		}
	}
	return a.storedKey(s)
}

// storedKey compares a request with those of earlier attempts.
func (a *attempt) storedKey(s *send) (string, error) {
	key := cmp.Or(s.own, s.step)
	if slices.ContainsFunc(a.sends, func(e *send) bool { return e.key == key && e.host == s.host }) {
		return "", errUnknownKey // another request was mistaken for this one
	}

	var similar []sentKey
	skipped := false
	for _, k := range a.row.journal.Sent {
		sameHeader := strings.EqualFold(k.Header, s.header)
		switch {
		case k.Key == key && sameHeader:
			return key, nil
		case slices.ContainsFunc(a.sends, func(e *send) bool { return e.key == k.Key }):
		case k.Step == s.step && k.Endpoint == s.endpoint && sameHeader:
			similar = append(similar, k)
		case k.Step == s.step, k.Step == a.row.key && k.Endpoint == s.endpoint:
			skipped = true
		}
	}

	switch i := slices.IndexFunc(similar, func(k sentKey) bool { return k.Digest == s.digest }); {
	case i >= 0:
		return similar[i].Key, nil
	case len(similar) == 1:
		return similar[0].Key, nil
	case len(similar) > 1, skipped:
		return "", errUnknownKey
	case a.row.journal.Unrecorded && !a.asReleased(s) && (s.own == "" || !a.caller.config.StableKey):
		return "", errUnknownKey
	}
	return key, nil
}

// asReleased reports whether an older release sends this request with the same key.
func (a *attempt) asReleased(s *send) bool {
	if s.own != "" {
		return strings.Contains(s.own, a.row.key)
	}
	return s.step == a.row.key && s.header == defaultHeader && !s.adopted
}

// record commits what a request adds to the journal.
func (a *attempt) record(req *http.Request, s *send) error {
	r := a.row
	j := &r.journal
	j.Partial = j.Partial || req.Response == nil && slices.ContainsFunc(a.sends, (*send).succeeded)

	newKey := s.key != "" && !slices.ContainsFunc(j.Sent, func(k sentKey) bool { return k.Key == s.key })
	if newKey {
		j.Keyed, j.Fenced = true, j.Fenced || !a.asReleased(s)
		j.Sent = append(j.Sent, sentKey{Key: s.key, Header: s.header, Step: s.step, Endpoint: s.endpoint, Digest: s.digest})
	}
	if newKey || j.Partial != a.row.journal.Partial {
		if err := a.caller.save(a.ctx, a.caller.ledger.urgent, r); err != nil {
			return err
		}
	}

	a.row = r
	return nil
}
