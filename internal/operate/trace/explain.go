package trace

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/operate/groups"
	"github.com/sekali-mq/sekali/internal/operate/letters"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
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
	// Sent messages that outboxes keep, the oldest of each first.
	Sent []SentMessage
	// Letters of the journey, the oldest of each table first.
	Letters []Letter
	Journey Journey
	// Gaps are the waiting groups that have this name, or hold a message of the journey.
	Gaps []groups.Gap
	// Groups have this name, and hold no message.
	Groups []Group
}

// Trace is what came of a message.
type Trace struct {
	Calls  []Call
	Unsent []Unsent
	// Unknown says why there may be more.
	Unknown []system.Unknown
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
	letters.Judged
	History []dlq.Event
	// In names its table, if there are several.
	In string
}

// Known reports whether anything was found.
func (e *Explanation) Known() bool {
	return len(e.Calls)+len(e.Unsent)+len(e.Sent)+len(e.Actions)+len(e.Letters)+len(e.Gaps)+len(e.Groups) > 0 ||
		slices.ContainsFunc(e.Claims, func(c Claim) bool { return c.Found })
}

// Explain gathers what is known about a key or a correlation id. maxLetters limits the dead letters with the key itself;
// 0 means all.
func Explain(ctx context.Context, s *system.System, key string, maxLetters int) Explanation {
	e := Explanation{Trace: Read(ctx, s, "", key), Journey: Journey{steps: make(map[string]*Step)}}
	if key == "" {
		return e
	}

	for _, t := range s.Tables() {
		if err := e.readLetters(ctx, s, t, key, maxLetters); err != nil {
			e.Unknown = append(e.Unknown, t.Unreachable(err))
		}
	}
	for _, u := range e.Unsent[:min(len(e.Unsent), journeyLimit)] {
		e.Journey.addUnsent(u)
	}
	e.Journey.Cut = e.Journey.Cut || len(e.Unsent) > journeyLimit
	e.readSent(ctx, s, key)
	e.addHeld(ctx, s, key)
	for _, form := range wire.StoredForms(key) {
		e.Journey.reach("", form)
	}

	for _, d := range s.Databases {
		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		if d.Inbox != nil {
			if err := e.readInbox(limited, d, key); err != nil {
				e.Unknown = system.AppendUnknown(e.Unknown, d.Unreachable(system.PartInbox, err))
			}
		}
		if d.Calls != nil {
			e.readLedger(limited, d)
		}
		if err := e.readOrder(limited, d, key); err != nil {
			e.Unknown = system.AppendUnknown(e.Unknown, d.Unreachable(system.PartOrdering, err))
		}
		cancel()
	}
	e.markUnclaimed()
	e.Journey.finish()
	if err := groups.FindMissing(ctx, s, e.Gaps); err != nil {
		u, ok := errors.AsType[system.Unknown](err)
		if !ok {
			u = system.Unknown{Kind: system.LettersTable, Err: err}
		}
		e.Unknown = system.AppendUnknown(e.Unknown, u)
	}

	return e
}

func (e *Explanation) readLedger(ctx context.Context, d system.Database) {
	for _, key := range e.Journey.keys() {
		found, err := d.Calls.List(ctx, calls.Filter{Key: key})
		if err != nil {
			e.Unknown = append(e.Unknown, d.Unreachable(system.PartCalls, err))
			return
		}
		for _, call := range found {
			e.Calls = append(e.Calls, Call{call, d.Name})
			e.Journey.steps[key].addCall(Call{call, d.Name})
		}
	}
}

func (e *Explanation) readInbox(ctx context.Context, d system.Database, key string) error {
	consumers, err := d.Inbox.Consumers(ctx)
	if err != nil {
		return err
	}

	var names []string
	for _, c := range consumers {
		names = append(names, c.Name)
		records, err := letter.Lookup(ctx, d.Inbox, c.Name, key)
		if err != nil {
			return err
		}
		e.Claims = append(e.Claims, Claim{records[0], d.Name})
	}
	if err := e.Journey.readClaims(ctx, d, names); err != nil {
		return err
	}

	forms := wire.StoredForms(key)
	actions, err := d.Inbox.Actions(ctx, searchedActions)
	for _, action := range actions {
		if slices.Contains(forms, action.Key) {
			e.Actions = append(e.Actions, action)
		}
	}

	return err
}

func (e *Explanation) readLetters(ctx context.Context, s *system.System, t system.Table, key string, maxOwn int) error {
	var all []*dlq.Letter
	others := 0
	for r, err := range t.Related(ctx, key) {
		if err != nil {
			return err
		}
		if !r.Own {
			others++
		}
		if others > journeyLimit || r.Own && maxOwn > 0 && len(all) == maxOwn {
			e.Journey.Cut = true
			break
		}

		all = append(all, r.Letter)
		e.Journey.addLetter(r, s.Label(t.Name), s.Ref(t.Name, r.Letter.ID))
	}
	slices.SortFunc(all, func(a, b *dlq.Letter) int { return cmp.Compare(a.ID, b.ID) })

	verdicts, err := t.Judge(ctx, all...)
	if err != nil {
		return err
	}
	for i, l := range all {
		history, err := t.History(ctx, l.ID)
		if err != nil {
			return err
		}
		e.Letters = append(e.Letters, Letter{letters.Judged{Letter: l, Judgement: verdicts[i]}, history, s.Label(t.Name)})
	}

	return nil
}

// Read looks for the calls of a key, and for unsent messages whose event_id, cause or correlation_id is chain.
func Read(ctx context.Context, s *system.System, key, chain string) Trace {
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

func (t *Trace) readCalls(ctx context.Context, d system.Database, key string) {
	for _, form := range wire.StoredForms(key) {
		found, err := d.Calls.List(ctx, calls.Filter{Key: form})
		if err != nil {
			t.Unknown = append(t.Unknown, d.Unreachable(system.PartCalls, err))
			return
		}
		for _, call := range found {
			t.Calls = append(t.Calls, Call{call, d.Name})
		}
	}
}

func (t *Trace) readOutbox(ctx context.Context, d system.Database, chain string) {
	found, err := d.Outbox.Unsent(ctx, chain)
	if err != nil {
		t.Unknown = append(t.Unknown, d.Unreachable(system.PartOutbox, err))
	}
	for _, u := range found {
		t.Unsent = append(t.Unsent, Unsent{u, d.Name})
	}
}
