package trace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// namedKept is how many of the messages that stay are named.
const namedKept = 10

// Erased is what was deleted, or would be.
type Erased struct {
	Key       string   `json:"key"`
	Letters   int64    `json:"letters"`
	Unsent    int64    `json:"unsent"`
	Answers   int64    `json:"answers"`
	Processed []string `json:"processed"` // by these consumers: their claims stay
	// Held counts messages that waited for their turn. Their groups then wait for a skip.
	Held int64 `json:"held,omitempty"`
	// Responses counts the stored responses of HTTP endpoints.
	Responses int64 `json:"responses,omitempty"`
	// Sent counts the messages that KeepSent has kept.
	Sent int64 `json:"sent,omitempty"`
	// Lanes counts the claims that lose their lane and type: the claims of these messages, and all claims whose lane is Key.
	Lanes int64 `json:"lanes,omitempty"`
	// Caused are the keys of the messages that it led to.
	Caused []string `json:"caused,omitempty"`
	// Kept counts the messages that only have the key as their correlation id, which other customers may share. If IsLane
	// is set, they have it as their lane.
	Kept   int64 `json:"kept,omitempty"`
	IsLane bool  `json:"-"`
	// Advice has commands for the first of them.
	Advice []advice.Text `json:"-"`
	// Uncertain are the calls of these messages that are not resolved, as commands name them. No message is left to
	// finish them.
	Uncertain []string `json:"uncertain_calls,omitempty"`
	// Unknown lists what could not be reached.
	Unknown []system.Unknown `json:"-"`

	kinds   storedKinds        // of Unsent
	planned map[int]outboxPlan // by the index of the database
}

// outboxPlan is what a plan has found in one outbox.
type outboxPlan struct {
	stored storedKinds
	sent   int64
}

// Unreached says where data may be left, or is nil.
func (e Erased) Unreached() error {
	if len(e.Unknown) == 0 {
		return nil
	}

	// The letters that led to these keys are gone.
	keys := append([]string{e.Key}, e.Caused...)
	return fmt.Errorf("%w; data may be left there: when it is back, erase each of %q", system.Incomplete(e.Unknown), keys)
}

// PlanErase returns what Erase would delete. Of the tables of letters, only s.Letters can make it fail.
func PlanErase(ctx context.Context, s *system.System, key string) (Erased, error) {
	plan := Erased{Key: key, Unknown: slices.Clone(s.Unknown), planned: make(map[int]outboxPlan)}
	for _, t := range s.Tables() {
		if err := plan.countLetters(ctx, s, t); err != nil && !t.Own {
			return plan, err
		} else if err != nil {
			plan.Unknown = append(plan.Unknown, t.Unreachable(err))
		}
	}

	for i, d := range s.Databases {
		stored, err := plan.count(ctx, d)
		err = errors.Join(err, plan.countHeld(ctx, d), plan.countResponses(ctx, d))
		var sent int64
		if err == nil {
			sent, err = plan.countSent(ctx, d)
		}
		plan.planned[i] = outboxPlan{stored, sent}
		plan.kinds.merge(stored)
		if err != nil {
			plan.Unknown = append(plan.Unknown, d.Unreachable(system.PartDatabase, err))
		}
	}
	plan.keepLane(ctx, s)
	slices.Sort(plan.Caused)
	plan.Caused = slices.Compact(plan.Caused)
	plan.countLanes(ctx, s)
	if plan.Letters > 0 {
		plan.findUncertain(ctx, s)
	}

	return plan, nil
}

func (e *Erased) findUncertain(ctx context.Context, s *system.System) {
	keys := erasure.Of(e.Key, e.Caused...)
	for _, d := range s.Databases {
		if d.Calls == nil {
			continue
		}
		label := ""
		if len(s.Databases) > 1 {
			label = d.Name
		}

		for call, err := range ledgers.EachCall(ctx, d.Calls, "uncertain") {
			if err != nil {
				e.Unknown = system.AppendUnknown(e.Unknown, d.Unreachable(system.PartDatabase, err))
				break
			}
			if keys.Has(call.Key) {
				e.Uncertain = append(e.Uncertain, system.Ref(label, call.ID))
			}
		}
	}
}

func (e *Erased) countLetters(ctx context.Context, s *system.System, t system.Table) error {
	for r, err := range private.Of(t).Related(ctx, e.Key) {
		switch {
		case err != nil:
			return err
		case r.Own || r.Caused:
			e.Letters++
			e.follow(r.Causes, r.Letter.Key)
		default:
			e.keep(r.Letter.Key, advice.DLQShow.ID(s.Ref(t.Name, r.Letter.ID)))
		}
	}

	return nil
}

// follow notes the keys from the erased message to one that it caused.
func (e *Erased) follow(causes, key string) {
	for _, c := range append(wire.ParseLineage(causes).From(e.Key), wire.Cause{Key: key}) {
		if c.Key != "" && !slices.Contains(wire.KeyForms(e.Key), c.Key) {
			e.Caused = append(e.Caused, c.Key)
		}
	}
}

// keep notes a message that stays. Without a key, command shows it.
func (e *Erased) keep(key string, command advice.Command) {
	if key != "" {
		command = advice.Erase.Key(key).Why()
	}
	if e.Kept++; e.Kept <= namedKept {
		e.Advice = append(e.Advice, command.Advice())
	}
}

func (e *Erased) count(ctx context.Context, d system.Database) (stored storedKinds, err error) {
	if d.Outbox != nil {
		found, err := d.Outbox.Unsent(ctx, e.Key)
		if err != nil {
			return stored, err
		}
		for _, u := range found {
			if key := cmp.Or(u.Key, u.EventID); u.Correlated {
				e.keep(key, advice.OutboxList)
			} else {
				e.Unsent++
				stored.add(Unsent{u, d.Name})
				e.follow(u.Causes, wire.StoredForms(key)[0])
			}
		}
	}
	if d.Inbox == nil {
		return stored, nil
	}

	for _, form := range wire.StoredForms(e.Key) {
		claims, err := private.Of(d.Inbox).Claims(ctx, form)
		if err != nil {
			return stored, err
		}
		for _, claim := range claims {
			e.Processed = append(e.Processed, claim.Claim.Consumer)
		}
	}

	return stored, nil
}

// Erase deletes what is stored of the message of a plan, and of those that it caused. Claims stay, without their lanes.
// A database that fails does not stop the others: see Erased.Unreached.
func Erase(ctx context.Context, s *system.System, plan Erased, note inbox.Note) (done Erased, err error) {
	done = plan
	done.Unsent, done.Sent, done.Held, done.Responses = 0, 0, 0, 0
	done.Lanes = 0
	done.kinds = storedKinds{}

	// The records go first, while the messages that lead to the caused keys exist.
	keys := erasure.Of(plan.Key, plan.Caused...)
	note.Why = keys.Hide(note.Why)
	done.eraseRecords(ctx, s, keys)

	for i, d := range s.Databases {
		err := errors.Join(done.erase(ctx, d, plan.planned[i], note), done.eraseHeld(ctx, d, note), done.eraseResponses(ctx, d, note))
		if err != nil {
			done.Unknown = system.AppendUnknown(done.Unknown, d.Unreachable(system.PartDatabase, err))
		}
	}

	// The letters go last: after a crash, they lead to the rest again.
	done.Letters = 0
	for _, t := range s.Tables() {
		n, err := private.Of(t).Erase(ctx, plan.Key, note)
		if done.Letters += n; err != nil && !t.Own {
			return done, err
		} else if err != nil {
			done.Unknown = system.AppendUnknown(done.Unknown, t.Unreachable(err))
		}
	}

	if len(done.Unknown) > 0 { // a letter that was not reached must keep its hold
		return done, nil
	}
	for _, d := range s.Databases { // also without letters, because an interrupted run may have erased them
		if err := done.eraseHolds(ctx, d); err != nil {
			done.Unknown = system.AppendUnknown(done.Unknown, d.Unreachable(system.PartDatabase, err))
		}
	}

	return done, nil
}

// erase takes the kinds of messages from the plan, because an outbox returns one sum. If that differs from the plan, as when
// a timer was sent meanwhile, the kinds of the stored messages stay unknown.
func (e *Erased) erase(ctx context.Context, d system.Database, plan outboxPlan, note inbox.Note) error {
	if d.Calls != nil {
		for _, key := range e.storedKeys() {
			n, err := private.Of(d.Calls).Erase(ctx, key, note)
			if e.Answers += n; err != nil {
				return err
			}
		}
	}
	if d.Outbox == nil {
		return nil
	}

	n, err := outboxlink.Of(d.Outbox).EraseCaused(ctx, e.Key, note)
	sent := min(plan.sent, n)
	if err != nil {
		sent = 0 // they are deleted last
	}
	e.Unsent, e.Sent = e.Unsent+n-sent, e.Sent+sent
	if n-sent == plan.stored.total() {
		e.kinds.merge(plan.stored)
	}

	return err
}

func (e *Erased) countResponses(ctx context.Context, d system.Database) error {
	if d.Responses == nil {
		return nil
	}

	n, err := private.Of(d.Responses).Count(ctx, e.Key)
	e.Responses += n

	return err
}

func (e *Erased) eraseResponses(ctx context.Context, d system.Database, note inbox.Note) error {
	if d.Responses == nil {
		return nil
	}

	n, err := private.Of(d.Responses).Erase(ctx, e.Key, note)
	e.Responses += n

	return err
}
