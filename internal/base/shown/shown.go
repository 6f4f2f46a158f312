// Package shown binds an operator's change to what the operator was shown.
//
// Time passes between a page and its button, or between the CLI's question and its answer, and a colleague or a service
// can change the rows meanwhile. So the form or the question carries the Version of each row. The transaction that makes
// the change locks the row, computes its Version again, and refuses with Changedf if the two differ.
package shown

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// Version returns a digest of the facts on which a decision about a row rests. Facts are strings, numbers, booleans,
// times, or slices of all but times. Leave out what changes without bearing on the decision, such as a heartbeat.
func Version(facts ...any) string {
	digest := sha256.New()
	for _, fact := range facts {
		if at, isTime := fact.(time.Time); isTime {
			fact = at.UnixMicro() // the same in every time zone
		}
		_, _ = fmt.Fprintf(digest, "%#v;", fact) // a hash accepts every write
	}

	return hex.EncodeToString(digest.Sum(nil)[:12])
}

// ErrChanged matches the errors of Changedf.
var ErrChanged = errors.New("it has changed since it was shown")

// Changedf returns the refusal of a change whose row is not as it was shown. The text names the row, and says what it
// is now, as in "call 12 has changed since it was shown: it was requested again".
func Changedf(format string, args ...any) error { return changedError{advice.Errorf(format, args...)} }

type changedError struct{ error }

func (e changedError) Unwrap() error { return e.error }

func (changedError) Is(target error) bool { return target == ErrChanged }
