package ops

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// searchedActions is how far Explain reads the list of actions back.
const searchedActions = 10000

// Explanation is what is known about one key.
type Explanation struct {
	Trace

	// Claims has one entry for each registered consumer, found or not.
	Claims  []Claim
	Actions []inbox.Action
	// Letters with the key, the oldest first.
	Letters []Letter
}

// Trace is what came of a message.
type Trace struct {
	Calls  []Call
	Unsent []Unsent
	// Unknown says why there may be more.
	Unknown []Unknown
}

// Claim is a consumer's record of a key.
type Claim struct {
	inbox.Record
	Database string
}

// Call to another service.
type Call struct {
	calls.Call
	Database string
}

// Unsent is a message in an outbox.
type Unsent struct {
	letter.Unsent
	Database string
}

// Letter is a dead letter with its verdict and history.
type Letter struct {
	Judged
	History []dlq.Event
}

// Known reports whether anything was found.
func (e *Explanation) Known() bool {
	return len(e.Calls)+len(e.Unsent)+len(e.Actions)+len(e.Letters) > 0 ||
		slices.ContainsFunc(e.Claims, func(c Claim) bool { return c.Found })
}

// Explain gathers what is known about a key, with at most its newest maxLetters dead letters; 0 means all.
func (s *System) Explain(ctx context.Context, key string, maxLetters int) Explanation {
	e := Explanation{Trace: s.Trace(ctx, key, key)}
	for _, d := range s.Databases {
		if d.Inbox == nil {
			continue
		}
		if err := e.readInbox(ctx, d, key); err != nil {
			e.Unknown = append(e.Unknown, d.unknown("inbox", err))
		}
	}

	if s.Letters != nil {
		if err := e.readLetters(ctx, s, dlq.Filter{Key: key, Limit: maxLetters}); err != nil {
			e.Unknown = append(e.Unknown, Unknown{LettersTable, err})
		}
	}

	return e
}

func (e *Explanation) readInbox(ctx context.Context, d Database, key string) error {
	consumers, err := d.Inbox.Consumers(ctx)
	if err != nil {
		return err
	}
	for _, c := range consumers {
		records, err := letter.Lookup(ctx, d.Inbox, c.Name, key)
		if err != nil {
			return err
		}
		e.Claims = append(e.Claims, Claim{records[0], d.Name})
	}

	forms := letter.StoredForms(key)
	actions, err := d.Inbox.Actions(ctx, searchedActions)
	for _, action := range actions {
		if slices.Contains(forms, action.Key) {
			e.Actions = append(e.Actions, action)
		}
	}

	return err
}

func (e *Explanation) readLetters(ctx context.Context, s *System, f dlq.Filter) error {
	all, err := s.List(ctx, f)
	if err != nil {
		return err
	}

	for _, l := range slices.Backward(all) {
		history, err := s.Letters.History(ctx, l.ID)
		if err != nil {
			return err
		}
		e.Letters = append(e.Letters, Letter{l, history})
	}

	return nil
}

// Trace looks for the calls of a key, and for unsent messages whose event_id or correlation_id is chain.
func (s *System) Trace(ctx context.Context, key, chain string) Trace {
	t := Trace{Unknown: slices.Clone(s.Unknown)}
	for _, d := range s.Databases {
		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		if d.Calls != nil && key != "" {
			t.readCalls(limited, d, key)
		}
		if d.Outbox != nil && chain != "" {
			t.readOutbox(limited, d, chain)
		}
		cancel()
	}

	return t
}

func (t *Trace) readCalls(ctx context.Context, d Database, key string) {
	for _, form := range letter.StoredForms(key) {
		found, err := d.Calls.List(ctx, calls.Filter{Key: form})
		if err != nil {
			t.Unknown = append(t.Unknown, d.unknown("call ledger", err))
			return
		}
		for _, call := range found {
			t.Calls = append(t.Calls, Call{call, d.Name})
		}
	}
}

func (t *Trace) readOutbox(ctx context.Context, d Database, chain string) {
	found, err := d.Outbox.Unsent(ctx, chain)
	if err != nil {
		t.Unknown = append(t.Unknown, d.unknown("outbox", err))
	}
	for _, u := range found {
		t.Unsent = append(t.Unsent, Unsent{u, d.Name})
	}
}
