package calls

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/callanswer"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// This file decides which key a request leaves with. A key that the handler has declared is never replaced. A stored
// key goes only to an equal request, or to the one request of its Step or of a call with OneRequest. Any other request
// is new only if all stored ones have been accounted for.

// ErrSecondRequest means that Transport did not send a request, because it would share its key with another one.
var ErrSecondRequest = errors.New("a second, different request needs a key of its own: " +
	"make it with calls.Step, or with calls.Harmless if it changes nothing")

const changedAdvice = "set OneRequest if the handler makes only one, or else give each request a calls.Step or a " +
	"StableKey that is the same in every attempt"

var (
	errUnknownKey = errors.New("the request is not repeated: the provider may have seen it with another key")
	errChanged    = fmt.Errorf("%w; %s", errUnknownKey, changedAdvice)
)

// named reports whether the handler has said that the scope of s has one request.
func (a *attempt) named(s *send) bool { return s.step != a.row.key || a.caller.config.OneRequest }

// sole reports whether OneRequest applies to s.
func (a *attempt) sole(s *send) bool { return s.step == a.row.key && a.caller.config.OneRequest }

// withKey reports whether a request of this attempt has left with the key, and has a property.
func (a *attempt) withKey(key string, is func(*send) bool) bool {
	return slices.ContainsFunc(a.sends, func(e *send) bool { return e.key == key && is(e) })
}

// inherited reports whether an earlier attempt has sent the key.
func (a *attempt) inherited(key string) bool {
	return slices.ContainsFunc(a.earlier, func(k callanswer.SentKey) bool { return k.Key == key })
}

// unspent reports whether the key was sent, and the provider has seen no request with it.
func (a *attempt) unspent(key string) bool {
	return !a.inherited(key) && !a.row.journal.Unrecorded &&
		a.withKey(key, (*send).turnedAway) && !a.withKey(key, func(e *send) bool { return !e.turnedAway() })
}

// undecided reports whether a request with the key may have taken effect, and none has succeeded.
func (a *attempt) undecided(key string) bool {
	open := func(e *send) bool {
		return e.inDoubt() || e.status == http.StatusConflict || e.status == http.StatusRequestTimeout
	}
	return !a.withKey(key, (*send).succeeded) && (a.inherited(key) || a.withKey(key, open))
}

// chooseKey returns the key of a request to a provider that remembers keys.
func (a *attempt) chooseKey(s *send) (string, error) {
	a.warnOfTwins(s)
	for _, choose := range []func(*send) (string, error){a.keyOfRepeat, a.keyOfRetry, a.keyOfEarlierAttempt} {
		if key, err := choose(s); key != "" || err != nil {
			return key, err
		}
	}

	if a.row.journal.Unrecorded && !a.asReleased(s) && !s.declared {
		return "", errUnknownKey
	}
	return a.newKey(s), nil
}

// warnOfTwins reports a request that equals an answered one. It may be a poll, or a second item that gets lost.
func (a *attempt) warnOfTwins(s *send) {
	twin := func(e *send) bool {
		return e.step == s.step && e.digest == s.digest && e.succeeded() && e.status != http.StatusAccepted
	}
	if !s.declared && !s.redirect && !a.sole(s) && slices.ContainsFunc(a.sends, twin) && a.caller.warned.First("twins") {
		a.caller.config.Logger.WarnContext(a.ctx, "a call makes two equal requests, which can count as one: "+
			"give each its own calls.Step, or set OneRequest if the second is a repeat", "consumer", a.consumer)
	}
}

// keyOfRepeat handles a request that comes with the same key as another one of this attempt, or also without one.
func (a *attempt) keyOfRepeat(s *send) (string, error) {
	for _, e := range slices.Backward(a.sends) {
		retry := s.mayRetry(e) && s.host == e.host
		switch {
		case cmp.Or(s.own, s.step) != cmp.Or(e.own, e.step):
		case s.digest == e.digest, s.redirect, retry && (s.own != "" || a.named(s) || a.unspent(e.key)):
			return e.key, nil
		case retry && a.undecided(e.key):
			return "", errChanged
		case s.host == e.host:
			return "", inbox.Permanent(ErrSecondRequest)
		}
	}
	return "", nil
}

// keyOfRetry handles a request that follows a failed one of this attempt with another key. Some clients make a new key
// for each of their retries.
func (a *attempt) keyOfRetry(s *send) (string, error) {
	for _, e := range slices.Backward(a.sends) {
		if e.step != s.step {
			continue
		}

		retry, equal := s.mayRetry(e) && !a.withKey(e.key, (*send).succeeded), s.digest == e.digest
		switch {
		case retry && !s.declared && (equal || a.sole(s) && s.host == e.host && (a.undecided(e.key) || a.unspent(e.key))):
			return e.key, nil
		case retry && a.undecided(e.key) && (equal || !s.declared):
			return "", ErrSecondRequest // the next attempt may succeed with both
		case a.sole(s) && !a.unspent(e.key):
			return "", inbox.Permanent(ErrSecondRequest)
		}
	}
	return "", nil
}

// keyOfEarlierAttempt returns the stored key of a request, or "" if the request is new.
func (a *attempt) keyOfEarlierAttempt(s *send) (string, error) {
	wanted := cmp.Or(s.own, s.step)
	if a.withKey(wanted, func(e *send) bool { return e.host == s.host }) {
		return "", errChanged // another request was mistaken for this one
	}

	var equal, alike, doubtful []callanswer.SentKey
	for _, k := range a.earlier {
		taken := slices.IndexFunc(a.sends, func(e *send) bool { return e.leftAs(k) })
		sameScope := k.Step == s.step && strings.EqualFold(k.Header, s.header)

		switch {
		case s.own == k.Key && strings.EqualFold(k.Header, s.header):
			return k.Key, nil
		case taken >= 0:
			if e := a.sends[taken]; e.digest != k.Digest && e.own != k.Key && a.contradicts(s, k) {
				return "", errChanged
			}
		case k.Digest == s.digest && sameScope && !s.declared:
			equal = append(equal, k)
		case k.Digest == s.digest: // it would leave with a second key
			doubtful = append(doubtful, k)
		case s.declared && k.Declared && !a.sole(s):
		case sameScope && k.Endpoint == s.endpoint && a.named(s) && !s.declared:
			alike = append(alike, k)
		case k.Step == s.step, k.Step == a.row.key && k.Endpoint == s.endpoint:
			doubtful = append(doubtful, k)
		}
	}

	switch {
	case len(equal) > 0:
		return equal[0].Key, nil
	case len(alike) == 1:
		return alike[0].Key, nil
	case len(alike)+len(doubtful) > 0:
		return "", errChanged
	}
	return "", nil
}

// contradicts reports whether s shows that the Step of k has not always the same one request.
func (a *attempt) contradicts(s *send, k callanswer.SentKey) bool {
	return s.digest == k.Digest || s.step == k.Step && s.endpoint == k.Endpoint
}
