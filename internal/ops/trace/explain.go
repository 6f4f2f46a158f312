package trace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// searchedActions is how far Explain reads the list of actions back.
const searchedActions = 10000

// Explanation is what is known about one key.
type Explanation struct {
	Trace

	// Claims has one entry for each registered consumer, found or not.
	Claims  []Claim
	Actions []driver.Action
	// Sent messages that outboxes keep, the oldest of each first.
	Sent []SentMessage
	// Letters of the journey, the oldest of each table first.
	Letters []Letter
	Journey Journey
	// Gaps are the waiting groups that have this name, or hold a message of the journey.
	Gaps []groups.Gap
	// Groups have this name, and hold no message.
	Groups []Group
	// Lane has this name. Letters has its open dead letters.
	Lane Lane
	// History has what happened to the messages that have this text as their lane, or as a part of their key, such as
	// 1234|paid. It is in the order of time, and empty without such a message.
	History []Entry
	// Search has the other messages that contain the key as a text.
	Search Search

	unlisted     []string        // see waiting.Unlisted
	otherActions []driver.Action // on messages with other keys
}

// Trace is what came of a message.
type Trace struct {
	Calls  []Call
	Unsent []Unsent
	// Unknown says why there may be more.
	Unknown []system.Unknown
	// Chain is the key or correlation id that the outboxes were searched for.
	Chain string
	// Partial lists the searches that have left out older rows.
	Partial []PartialSearch

	rowLimit int // 0 means none
}

// PartialSearch is a search of only the newest rows. It says nothing about older messages.
type PartialSearch struct {
	Database string `json:"outbox"`
	// Of is "sent" or "unsent".
	Of string `json:"of"`
	// Newest is how many rows of each table were searched. It is 0 if the time ran out.
	Newest int `json:"newest,omitempty"`
}

func (p PartialSearch) String() string {
	what := "sent messages"
	if p.Of == "unsent" {
		what = "retries, timers and unsent messages"
	}
	if p.Newest > 0 {
		what = fmt.Sprint(p.Newest, " ", what)
	}

	return fmt.Sprintf("only the newest %s of %s were searched", what, cmp.Or(p.Database, "the outbox"))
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
	In      string
	Preview letter.Preview
}

// Type says which event the letter is.
func (l Letter) Type() string {
	return identity.TypeLabel(l.Preview.RoutingKey, l.Queue, l.Preview.Type)
}

// Known reports whether anything has the key, or has it as its lane. Messages that only contain it do not count.
func (e *Explanation) Known() bool {
	return len(e.Calls)+len(e.Unsent)+len(e.Sent)+len(e.Actions)+len(e.Letters)+len(e.Gaps)+len(e.Groups) > 0 ||
		len(e.Lane.Retries)+len(e.Lane.Processed) > 0 ||
		slices.ContainsFunc(e.Claims, func(c Claim) bool { return c.Found })
}

// Reach says how much Explain reads. No index finds a key in the tables of an outbox, or a text in any table, so the zero
// value reads only their newest rows.
type Reach struct {
	// MaxLetters limits the dead letters with the key itself. Defaults to all.
	MaxLetters int
	// Full searches all rows for the key, and all rows and claims for the text as long as the system's Timeout allows.
	// Without it, the older rows are searched for the key only if the newest system.RowLimit have nothing, since only all
	// rows can prove that a key is not Known.
	Full bool
}

// Explain gathers what is known about a text that an operator has typed. It takes the text first as a key, a correlation
// id, a lane or a group, and then looks for other messages that contain it.
func Explain(ctx context.Context, s *system.System, key string, r Reach) Explanation {
	rowLimit := system.RowLimit
	if r.Full {
		rowLimit = 0
	}

	e := explain(ctx, s, key, r, rowLimit)
	if !e.Known() && e.Bounded() {
		e = explain(ctx, s, key, r, 0)
	}
	e.searchText(ctx, s, r.Full)

	return e
}

// Bounded reports whether a search has stopped at its limit of rows, so that Explain may find more.
func (t Trace) Bounded() bool {
	return slices.ContainsFunc(t.Partial, func(p PartialSearch) bool { return p.Newest > 0 })
}

func explain(ctx context.Context, s *system.System, key string, r Reach, rowLimit int) Explanation {
	e := Explanation{Trace: Read(ctx, s, "", key, rowLimit), Journey: Journey{steps: make(map[string]*Step)}}
	if key == "" {
		return e
	}

	for _, t := range s.Tables() {
		if err := e.readLetters(ctx, s, t, key, r.MaxLetters); err != nil {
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
	e.addLane(ctx, s, key, historyLimit(r.Full))
	limited, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	e.unlisted = waiting.Unlisted(limited, s)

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
			e.Journey.find(key).addCall(Call{call, d.Name})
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
	}
	if err := e.readClaims(ctx, d, names, key); err != nil {
		return err
	}
	if err := e.Journey.readClaims(ctx, d, names); err != nil {
		return err
	}

	forms := wire.KeyForms(key)
	actions, err := private.Of(d.Inbox).Actions(ctx, searchedActions)
	for _, action := range actions {
		if slices.Contains(forms, action.Key) {
			e.Actions = append(e.Actions, action)
		} else if action.Key != "" {
			e.otherActions = append(e.otherActions, action)
		}
	}

	return err
}

// readClaims adds one Claim for each consumer: the first stored form of the key that it has, or else the first form.
func (e *Explanation) readClaims(ctx context.Context, d system.Database, consumers []string, key string) error {
	forms := wire.StoredForms(key)
	for some := range slices.Chunk(consumers, 100) {
		var claims []inbox.Claim
		for _, consumer := range some {
			for _, form := range forms {
				claims = append(claims, inbox.Claim{Consumer: consumer, Key: form})
			}
		}

		records, err := d.Inbox.Lookup(ctx, claims...)
		if err != nil {
			return err
		}
		for own := range slices.Chunk(records, len(forms)) {
			found := slices.IndexFunc(own, func(r inbox.Record) bool { return r.Found })
			e.Claims = append(e.Claims, Claim{own[max(found, 0)], d.Name})
		}
	}

	return nil
}

func (e *Explanation) readLetters(ctx context.Context, s *system.System, t system.Table, key string, maxOwn int) error {
	var all []*dlq.Letter
	others := 0
	for r, err := range private.Of(t).Related(ctx, key) {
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
		e.Journey.addLetter(r.Letter, r.Causes, s.Label(t.Name))
	}
	slices.SortFunc(all, func(a, b *dlq.Letter) int { return cmp.Compare(a.ID, b.ID) })

	return e.addLetters(ctx, s, t, all)
}

func (e *Explanation) addLetters(ctx context.Context, s *system.System, t system.Table, all []*dlq.Letter) error {
	verdicts, err := t.Judge(ctx, all...)
	if err != nil {
		return err
	}

	ids := make([]int64, len(all))
	for i, l := range all {
		ids[i] = l.ID
	}
	previews, err := letter.PreviewsOf(t.Letters)(ctx, ids)
	if err != nil {
		return err
	}

	for i, l := range all {
		history, err := t.History(ctx, l.ID)
		if err != nil {
			return err
		}
		e.Letters = append(e.Letters, Letter{letters.Judged{Letter: l, Judgement: verdicts[i]}, history, s.Label(t.Name), previews[l.ID]})
	}

	return nil
}

// Read looks for the calls of a key, and for unsent messages whose event_id, cause or correlation_id is chain. It
// searches the newest rowLimit rows of each table, or all rows for 0.
func Read(ctx context.Context, s *system.System, key, chain string, rowLimit int) Trace {
	t := Trace{Unknown: slices.Clone(s.Unknown), Chain: chain, rowLimit: rowLimit}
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
	found, partial, err := d.Bounded.Unsent(ctx, chain, t.rowLimit)
	if partial {
		t.Partial = append(t.Partial, PartialSearch{Database: d.Name, Of: "unsent", Newest: t.rowLimit})
	}
	if err != nil {
		t.Unknown = append(t.Unknown, d.Unreachable(system.PartOutbox, err))
	}
	for _, u := range found {
		t.Unsent = append(t.Unsent, Unsent{u, d.Name})
	}
}
