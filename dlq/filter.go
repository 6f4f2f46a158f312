package dlq

import "github.com/sekali-mq/sekali/dlq/internal/query"

// Filter chooses letters. All conditions must be true; an empty one does not count.
// Redrive, Park, Reopen and Discard refuse a Filter without any condition, unless All
// is set. Its fields are:
//
//	All         bool              // All confirms that every letter is meant.
//	IDs         []int64           // IDs of letters.
//	States      []State           // States that they may be in. Defaults to all states, or to those that the operation is for.
//	Queue       string            // Queue they died in.
//	VirtualHost string            // VirtualHost of the queue. Redrive uses its publisher's virtual host.
//	Consumer    string            // Consumer they belong to.
//	Kind        string            // Kind, see Kinds.
//	Reason      Reason            // Reason in one word.
//	Error       string            // Error is a text that the error must contain.
//	Key         string            // Key in its original or its stored form. Letters whose key was changed by AsNew or Edit are found by
//	                              // the old one, too.
//	MinAge      time.Duration     // MinAge and MaxAge since they died. They count from AsOf, or else for a redrive from its begin.
//	MaxAge      time.Duration
//	Headers     map[string]string // Headers that they must have, with these values. Integers are in decimal.
//	Verdicts    []Verdict         // Verdicts that they may have. They are looked up while the letters are read.
//	Run         string            // Run that sent them last.
//	UpTo        int64             // UpTo is the highest ID. With it, a change does not meet letters that came into the table after an
//	                              // operator has looked. Defaults to no limit.
//	AsOf        time.Time         // AsOf is when an operator has looked, by the clock of the letters' database. Letters that have
//	                              // changed since are left out, and ages count from then. Defaults to no limit.
//	Limit       int               // Limit of letters. Defaults to no limit.
//
// Its method String returns the conditions for the list of actions.
type Filter = query.Filter

// ErrNoFilter means that an operation would change all letters, and Filter.All is not
// set.
var ErrNoFilter = query.ErrNoFilter
