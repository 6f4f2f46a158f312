package calls

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// journal is what the provider may have seen of a call. It is in the column answer until there is an answer. Older
// releases ignore it there, and it needs no migration.
type journal struct {
	// Key and Requests are those of the row. They differ after an older release has continued the call.
	Key      string `json:"key"`
	Requests int    `json:"requests"`

	// The promises when the call began. The row has them only if an older release can rely on them, too.
	Remembers  time.Duration `json:"remembers,omitempty"`
	Searchable bool          `json:"searchable,omitempty"`
	Fenced     bool          `json:"fenced,omitempty"` // an older release would send another key

	Keyed      bool `json:"keyed,omitempty"`      // the handler uses a key
	Read       bool `json:"read,omitempty"`       // it has read the key of the call
	Unkeyed    bool `json:"unkeyed,omitempty"`    // a request may have left with an unknown key, or with none
	Doubted    bool `json:"doubted,omitempty"`    // its process had seen a request without a key or a context
	Unrecorded bool `json:"unrecorded,omitempty"` // an older release made a request
	Partial    bool `json:"partial,omitempty"`    // it has several requests, or one has succeeded: it must not begin anew

	// Older releases drop these fields when they continue the call.
	Steps   []string `json:"steps,omitempty"`   // the keys of steps that the handler has read
	Idle    bool     `json:"idle,omitempty"`    // no request has left, see Config.OnlyTransport
	Changed bool     `json:"changed,omitempty"` // the last attempt had a request that may or may not be a stored one
	Refused bool     `json:"refused,omitempty"` // with MayRepeat: the stored keys do not fit, so the call begins anew
	Unfound bool     `json:"unfound,omitempty"` // with MayRepeat: Find has not found the last request

	Restore   int64 `json:"restore,omitempty"`   // the time of the last restore that the row accounts for, in Unix microseconds
	Forgotten bool  `json:"forgotten,omitempty"` // that restore may have lost requests

	Sent []sentKey `json:"sent,omitempty"`
}

// sentKey is the idempotency key of one request. Hashes stand for the request, which can have personal data.
type sentKey struct {
	Key      string `json:"key"`
	Header   string `json:"header"`
	Step     string `json:"step"`
	Endpoint string `json:"endpoint"`
	Digest   string `json:"digest"`
	Declared bool   `json:"declared,omitempty"` // the request has this key in every attempt
}

func (j journal) equal(other journal) bool { return reflect.DeepEqual(j, other) }

func (j journal) encode() []byte {
	data, _ := json.Marshal(j) //nolint:errchkjson // only strings, numbers and booleans
	return data
}

// readJournal returns the journal of a key, if data is one.
func readJournal(data []byte, key string) (j journal, ok bool) {
	if json.Unmarshal(data, &j) != nil || j.Key != key {
		return journal{}, false
	}
	return j, true
}

// restore sets the journal of a row that was read.
func (r *row) restore(keyUntil time.Time, searchable bool) {
	j, ok := readJournal(r.answer, r.key)
	if !ok {
		j = journal{Keyed: true, Unrecorded: true, Searchable: searchable}
	}
	if !keyUntil.IsZero() {
		j.Remembers = keyUntil.Sub(r.firstAt)
		j.Unrecorded = j.Unrecorded || j.Requests != r.requests
	}
	j.Idle = j.Idle && j.Requests == r.requests
	j.Unkeyed = j.Unkeyed && !j.Changed // see journalValues
	r.journal = j
}

// otherKeys returns the keys that were sent in place of the call's key, or besides it.
func (j journal) otherKeys(key string) string {
	return strings.Join(slices.DeleteFunc(j.keys(), func(k string) bool { return k == key }), ", ")
}

// keys returns those of steps that the handler has read, and those that Transport has sent.
func (j journal) keys() []string {
	keys := slices.Clone(j.Steps)
	for _, s := range j.Sent {
		if !slices.Contains(keys, s.Key) {
			keys = append(keys, s.Key)
		}
	}
	return keys
}

// keyKnown reports whether the provider can have got the key of the call.
func (r row) keyKnown() bool {
	keys := r.journal.keys()
	return r.journal.Read || len(keys) == 0 || slices.Contains(keys, r.key)
}

// providerKey is the key under which the provider knows the call.
func (r row) providerKey() string {
	if r.keyKnown() {
		return r.key
	}
	return r.journal.keys()[0]
}

// usesKeys reports whether the handler has used a key in every run in this process.
func (m *caller) usesKeys() bool {
	return m.config.StableKey || m.sawKeyed.Load() && !m.sawUnkeyed.Load()
}

// keyed reports whether the requests of a call had keys. A process can die before its handler gets to the key. Then,
// and for calls of older releases, the other runs of the handler decide.
func (m *caller) keyed(j journal) bool {
	if j.Unkeyed || j.Unrecorded && m.sawUnkeyed.Load() && !m.sawKeyed.Load() {
		return false
	}
	return j.Keyed || !j.Doubted && m.sawKeyed.Load() && !m.sawUnkeyed.Load()
}

// learnTimeouts is how many times Config.Timeout a new process waits for its first run of the handler.
const learnTimeouts = 3

// undecided returns how long a call should still wait for a run that decides keyed, or at most 0. After a restart,
// the interrupted calls come first.
func (m *caller) undecided(j journal) time.Duration {
	if m.config.MayRepeat || j.Keyed || j.Unkeyed || j.Doubted || m.sawKeyed.Load() || m.sawUnkeyed.Load() {
		return 0
	}
	return learnTimeouts*m.config.Timeout - time.Since(m.firstUndecided())
}

// findable reports whether the call has had no effect if the search finds nothing.
func (m *caller) findable(r row) bool {
	if m.config.FindBy != nil {
		return !r.journal.Partial
	}
	return m.findableByKey(r)
}

func (m *caller) findableByKey(r row) bool {
	j := r.journal
	switch {
	case !j.Searchable || j.Partial:
		return false
	case j.Read:
		return true
	case len(j.Steps) > 0: // Find gets one key
		return len(j.Steps) == 1 && !r.keyKnown()
	}
	return m.keyed(j) && (r.keyKnown() || m.config.StableKey)
}

// journalColumns are set to the result of journalValues.
const journalColumns = "answer = ?, key_until = ?, searchable = ?"

// journalValues hides from older releases the promises on which they would wrongly repeat the call.
func (m *caller) journalValues(r row) []any {
	j := r.journal
	j.Key, j.Requests = r.key, r.requests

	// They would guess the key of a changed request.
	j.Changed, j.Unkeyed = j.Changed && !j.Unkeyed, j.Unkeyed || j.Changed

	var keyUntil time.Time
	if j.Keyed && m.keyed(j) && !j.Fenced {
		keyUntil = r.firstAt.Add(j.Remembers)
	}
	return []any{j.encode(), keyUntil, m.findableByKey(r) && r.keyKnown() && m.config.FindAfter == 0}
}

var errSuperseded = errors.New("another process or an operator has taken over the call")

// save commits the journal of a row.
func (m *caller) save(ctx context.Context, in lane, r row) error {
	return m.ledger.writeIn(ctx, in, func(q *sqldb.Tx) error {
		const lock = "SELECT id FROM sekali_calls WHERE " + unchanged + " FOR UPDATE"
		if !q.One([]any{new(int64)}, lock, r.id, r.key, r.requests) && q.Err == nil {
			return errSuperseded
		}
		q.Exec("UPDATE sekali_calls SET "+journalColumns+" WHERE id = ?", append(m.journalValues(r), r.id)...)
		return nil
	})
}
