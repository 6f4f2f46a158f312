package calls

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// nextKey returns the key with which a call begins, or begins anew after the previous key.
//
// With KeepSent, a call that runs again after a restore walks the same chain of keys. The content is a part of each,
// because the key of a purged claim can come again with another request. Providers remember the results, so they must
// never change.
func (m *caller) nextKey(c inbox.Claim, in arrival, previous string) string {
	if !m.link.On() || in.origin == "" {
		return uuid.NewString()
	}

	content := string(identity.PrintsOf(c).Value())
	return identity.Derive(inbox.StoredKey(c.Key), "call", in.origin, m.link.Database, content, previous)
}

// newKey returns the key of a request that no attempt has sent.
//
// With KeepSent, a derived key replaces one that an SDK has just made up, which a restore would lose. Any other key
// stays: it may be signed, or be the ID of a payment that other messages send, too.
func (a *attempt) newKey(s *send) string {
	if !a.caller.link.On() || s.declared || !madeUpSince(s.own, a.row.began) {
		return cmp.Or(s.own, s.step)
	}

	what := s.digest // not its position: the requests of a rerun can come in another order
	if a.named(s) {
		what = s.endpoint
	}
	for n, taken := 0, a.row.journal.Keys(); ; n++ {
		if key := identity.Derive(s.step, "request", what, strconv.Itoa(n)); !slices.Contains(taken, key) {
			return key
		}
	}
}

// stampedKey is the form of stripe-go's keys: the time in nanoseconds, and random characters.
var stampedKey = regexp.MustCompile(`^(\d{19})_[\w-]{6}$`)

// madeUpSince reports whether a key shows that it was made between a time and now.
func madeUpSince(key string, since time.Time) bool {
	parts := stampedKey.FindStringSubmatch(key)
	if parts == nil {
		return false
	}

	made, _ := strconv.ParseInt(parts[1], 10, 64) // too large a number is in the future
	return since.UnixNano() <= made && made <= time.Now().UnixNano()
}

// replaced returns a key that takes the place of a row's key, and is not sent. It is derived if that one is.
func replaced(key string, why ...string) string {
	if id, err := uuid.Parse(key); err != nil || id.Version() == 4 {
		return uuid.NewString()
	}
	return identity.Derive(key, why...)
}
