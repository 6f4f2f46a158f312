// Package redriverow encodes the state that a redrive keeps in text columns: the owner of a lease, and the key in the
// history of a letter. Several releases share the tables, so the bytes must not change.
package redriverow

import (
	"fmt"
	"strings"
	"time"
)

// delegatedMark names the job of a delegated lease, so that an instance takes only the kinds of runs that it knows.
const delegatedMark = "redrive:"

// IsDelegated is the SQL condition for a lease whose Owner is Delegated. Only SQL reads an owner.
const IsDelegated = "instr(owner, '" + delegatedMark + "') = 1"

// Owner is the column owner of sekali_run_leases.
type Owner struct {
	Delegated bool   // an instance of a service sends the run
	Process   string // a random name, or empty while a delegated run waits for an instance
}

// Offered reports whether the run waits for an instance.
func (o Owner) Offered() bool { return o.Delegated && o.Process == "" }

// Encode returns the stored form.
func (o Owner) Encode() string {
	if o.Delegated {
		return delegatedMark + o.Process
	}
	return o.Process
}

// OwnKeyMark begins every OwnKey.
const OwnKeyMark = "sekali-letter:"

// OwnKey returns the key under which a letter without a key is sent.
func OwnKey(letter int64, collectedAt time.Time) string {
	return fmt.Sprintf("%s%d", OwnKeyPrefix(letter), collectedAt.UnixMicro())
}

// OwnKeyPrefix begins the OwnKey of a letter in every release.
func OwnKeyPrefix(letter int64) string { return fmt.Sprintf("%s%d.", OwnKeyMark, letter) }

// SendingNote returns the note of the event "sending". givenKey is empty if the letter keeps its key.
func SendingNote(verdict, givenKey string) string {
	if givenKey == "" {
		return "verdict: " + verdict
	}
	return "verdict: " + verdict + ", under key " + givenKey
}

// ReadOwnKey returns the key in a SendingNote, if it is an OwnKey of this letter.
func ReadOwnKey(note string, letter int64) (key string, ok bool) {
	if i := strings.Index(note, OwnKeyPrefix(letter)); i >= 0 {
		return note[i:], true
	}
	return "", false
}
