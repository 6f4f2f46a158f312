package dlq

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Filter chooses letters. All conditions must be true; an empty one does not count.
// Redrive, Park, Reopen and Discard refuse a Filter without any condition, unless All
// is set.
type Filter struct {
	// All confirms that every letter is meant.
	All bool
	// IDs of letters.
	IDs []int64
	// States that they may be in. Defaults to all states, or to those that the operation is
	// for.
	States []State
	// Queue they died in.
	Queue string
	// VirtualHost of the queue. Redrive uses that of its publisher.
	VirtualHost string
	// Consumer they belong to.
	Consumer string
	// Kind, see Kinds.
	Kind string
	// Reason in one word.
	Reason Reason
	// Error is a text that the error must contain.
	Error string
	// Key in its original or its stored form. Letters whose key was changed by AsNew or Edit are found by the old one, too.
	Key string
	// MinAge and MaxAge since they died. They count from AsOf, or else for a redrive from its begin.
	MinAge, MaxAge time.Duration
	// Headers that they must have, with these values. Integers are in decimal.
	Headers map[string]string
	// Verdicts that they may have. They are looked up while the letters are read.
	Verdicts []Verdict
	// Run that sent them last.
	Run string
	// UpTo is the highest ID. With it, a change does not meet letters that came into the table after an
	// operator has looked. Defaults to no limit.
	UpTo int64
	// AsOf is when an operator has looked, by the clock of the letters' database. Letters that have changed since are
	// left out, and ages count from then. Defaults to no limit.
	AsOf time.Time `json:",omitzero"`
	// Limit of letters. Defaults to no limit.
	Limit int

	// keepsRekeyed lets Verdicts pass a letter that an interrupted run has left in Sending under a key of its making. The
	// letter has the verdict of that key, so the filter that chose it would not find it again.
	keepsRekeyed bool
}

// maxIDs limits Filter.IDs: each statement contains all of them.
const maxIDs = 10_000

func (f Filter) check() error {
	for _, s := range f.States {
		if !slices.Contains(States(), s) {
			return fmt.Errorf("state %q: use one of %v", s, States())
		}
	}
	for _, v := range f.Verdicts {
		if !slices.Contains(Verdicts(), v) {
			return fmt.Errorf("verdict %q: use one of %v", v, Verdicts())
		}
	}
	if len(f.IDs) > maxIDs {
		return fmt.Errorf("%d ids: the limit is %d", len(f.IDs), maxIDs)
	}
	return nil
}

// checkChoice refuses a Filter without any condition.
func (f Filter) checkChoice() error {
	if f.MinAge < 0 || f.MaxAge < 0 {
		return errors.New("MinAge and MaxAge must not be negative")
	}

	lists := Filter{
		IDs: f.IDs, States: f.States, Headers: f.Headers, Verdicts: f.Verdicts, UpTo: f.UpTo, AsOf: f.AsOf, Limit: f.Limit,
	}
	if len(f.IDs)+len(f.States)+len(f.Headers)+len(f.Verdicts) == 0 && reflect.DeepEqual(f, lists) {
		return ErrNoFilter
	}
	return f.check()
}

// ErrNoFilter means that an operation would change all letters, and Filter.All is not
// set.
var ErrNoFilter = errors.New("no letters are chosen: give ids or a condition, or say that all are meant")

// where returns the conditions that the database can check. states are used if f has
// none.
func (f Filter) where(states ...State) (text string, args []any) {
	text = " WHERE 1 = 1"
	and := func(given bool, condition string, arg any) {
		if given {
			text, args = text+" AND "+condition, append(args, arg)
		}
	}
	if len(f.States) > 0 {
		states = f.States
	}
	and(len(f.IDs) > 0, "id IN ?", f.IDs)
	and(f.UpTo > 0, "id <= ?", f.UpTo)
	and(len(states) > 0, "state IN ?", states)
	and(f.Queue != "", "queue = ?", f.Queue)
	and(f.VirtualHost != "", "virtual_host IN ?", []string{f.VirtualHost, ""}) // "" is not known
	and(f.Consumer != "", "consumer_name = ?", f.Consumer)
	and(f.Kind != "", "kind = ?", f.Kind)
	and(f.Reason != "", "reason = ?", f.Reason)
	and(f.Run != "", "run_id = ?", f.Run)
	if f.Key != "" {
		forms := wire.StoredForms(f.Key)
		text += " AND (message_key IN ? OR instr(message_key, ?) = 1 OR id IN (SELECT letter_id FROM sekali_letter_originals o WHERE o.message_key IN ?))"
		args = append(args, forms, wire.RedrivePrefix(f.Key), forms)
	}
	and(f.Error != "", "instr(error_text, ?) > 0", f.Error)
	and(!f.AsOf.IsZero(), "changed_at <= ?", f.AsOf)
	and(f.MinAge > 0, "dead_since <= ?", f.ago(f.MinAge))
	and(f.MaxAge > 0, "dead_since >= ?", f.ago(f.MaxAge))
	return text, args
}

// ago returns the time that lies so long before AsOf, or else before now, as an argument of a statement.
func (f Filter) ago(age time.Duration) any {
	if f.AsOf.IsZero() {
		return -age
	}

	return f.AsOf.Add(-age)
}

// needs returns the part of the letters that match looks at.
func (f Filter) needs() part {
	if len(f.Headers) > 0 {
		return withHeaders
	}
	return withoutMessage
}

// match checks the headers, which the database cannot read.
func (f Filter) match(l *Letter) bool {
	for name, want := range f.Headers {
		if _, ok := l.Message.Headers[name]; !ok || l.Message.header(name) != want {
			return false
		}
	}
	return true
}
