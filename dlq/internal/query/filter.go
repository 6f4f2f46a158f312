// Package query chooses letters by a filter or a text, and lists, counts and previews them. It changes nothing.
package query

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Filter is dlq.Filter.
type Filter struct {
	// All confirms that every letter is meant.
	All bool
	// IDs of letters.
	IDs []int64
	// States that they may be in. Defaults to all states, or to those that the operation is
	// for.
	States []dead.State
	// Queue they died in.
	Queue string
	// VirtualHost of the queue. Redrive uses its publisher's virtual host.
	VirtualHost string
	// Consumer they belong to.
	Consumer string
	// Kind, see Kinds.
	Kind string
	// Reason in one word.
	Reason dead.Reason
	// Error is a text that the error must contain.
	Error string
	// Key in its original or its stored form. Letters whose key was changed by AsNew or Edit are found by the old one, too.
	Key string
	// MinAge and MaxAge since they died. They count from AsOf, or else for a redrive from its begin.
	MinAge, MaxAge time.Duration
	// Headers that they must have, with these values. Integers are in decimal.
	Headers map[string]string
	// Verdicts that they may have. They are looked up while the letters are read.
	Verdicts []verdict.Verdict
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

// KeepingRekeyed returns f with keepsRekeyed set to keeps.
func KeepingRekeyed(f Filter, keeps bool) Filter {
	f.keepsRekeyed = keeps
	return f
}

// MaxIDs limits Filter.IDs: each statement contains all of them.
const MaxIDs = 10_000

func (f Filter) check() error {
	for _, s := range f.States {
		if !slices.Contains(dead.States(), s) {
			return fmt.Errorf("state %q: use one of %v", s, dead.States())
		}
	}
	for _, v := range f.Verdicts {
		if !slices.Contains(verdict.Verdicts(), v) {
			return fmt.Errorf("verdict %q: use one of %v", v, verdict.Verdicts())
		}
	}
	if len(f.IDs) > MaxIDs {
		return fmt.Errorf("%d ids: the limit is %d", len(f.IDs), MaxIDs)
	}
	return nil
}

// CheckChoice refuses a Filter without any condition.
func CheckChoice(f Filter) error {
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

// Where returns the conditions that the database can check. states are used if f has
// none.
func Where(f Filter, states ...dead.State) (text string, args []any) {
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

// Needs returns the part of the letters that match looks at.
func Needs(f Filter) store.Part {
	if len(f.Headers) > 0 {
		return store.WithHeaders
	}
	return store.WithoutMessage
}

// match checks the headers, which the database cannot read.
func (f Filter) match(l *dead.Letter) bool {
	for name, want := range f.Headers {
		if _, ok := l.Message.Headers[name]; !ok || dead.Header(l.Message, name) != want {
			return false
		}
	}
	return true
}

// String returns the conditions for the list of actions.
func (f Filter) String() string {
	var all []string
	add := func(name string, value any) {
		if text := strings.Trim(fmt.Sprint(value), "[]"); text != "" && text != "0" && text != "0s" && text != "map" {
			all = append(all, name+"="+text)
		}
	}
	ids := f.IDs[:min(len(f.IDs), 20)]
	add("id", ids)
	if len(ids) < len(f.IDs) {
		all = append(all, "...")
	}
	add("state", f.States)
	add("queue", f.Queue)
	add("consumer", f.Consumer)
	add("kind", f.Kind)
	add("reason", f.Reason)
	add("error", f.Error)
	add("key", f.Key)
	add("min-age", f.MinAge)
	add("max-age", f.MaxAge)
	if len(f.Headers) > 0 {
		add("header", secret.Metadata(f.Headers))
	}
	add("verdict", f.Verdicts)
	add("run", f.Run)
	add("limit", f.Limit)
	if len(all) == 0 {
		return "all"
	}
	return strings.Join(all, " ")
}

// Countable refuses conditions that the database cannot check.
func Countable(f Filter) error {
	if len(f.Headers)+len(f.Verdicts)+f.Limit > 0 {
		return errors.New("the database counts the letters, so Headers, Verdicts and Limit cannot be used: leave them out")
	}
	return f.check()
}
