package inbox

// The keys of one rule do not recognise the messages of another, so a new rule needs an operator. The exception is a
// consumer that has never stored a key, as when its first rule found none in any message.

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// firstHeartbeatDue is how long after its registration an instance can be seen.
const firstHeartbeatDue = reportFirst + time.Second

// unusedRule marks a change of the key rule that no operator has made. It is stored in the audit log.
var unusedRule = Note{Who: "sekali", Why: "the consumer had never stored a key"}

func replacedUnusedRule(a driver.Action) bool {
	return a.Who == unusedRule.Who && a.Why == unusedRule.Why
}

// ruleUse says what depends on the registered key rule of a consumer.
type ruleUse struct {
	// keyless is true only if it is proven that no key was stored, and that no operator has chosen the rule.
	keyless bool
	// instances may still store a key. They are read only for a keyless consumer.
	instances []Process
}

func (u ruleUse) replaceable() bool { return u.keyless && len(u.instances) == 0 }

// checkKeyRule returns the row of a consumer that may run with rule. The empty rule fits every row.
func (b *Inbox) checkKeyRule(ctx context.Context, op string, row Consumer, rule string) (Consumer, error) {
	if rule == "" || rule == row.KeyRule {
		return row, nil
	}

	use, err := b.awaitRuleUse(ctx, row)
	if err == nil && use.replaceable() {
		err = b.replaceRule(ctx, row, rule)
	}
	if err != nil && b.store.Class(err) != driver.Config { // without a privilege or a table, the rule stays
		return row, b.registerError(op, err)
	}

	current, _, err := b.store.Consumer(ctx, row.Name) // another new instance may have been first
	if err != nil {
		return row, b.registerError(op, err)
	}
	if current.KeyRule == rule {
		return current, nil
	}

	return row, driver.ConfigErrorf(op, "registered with key rule %q, now %q: %s: %s",
		row.KeyRule, rule, use.obstacle(row.KeyRule, rule), suggest("accept-key-rule", row.Name, rule))
}

// obstacle says why a rule cannot be replaced. The command that accepts it follows.
func (u ruleUse) obstacle(from, to string) string {
	madeCalls := registryrow.ParseKeyRule(from).MakesCalls
	makesCalls := registryrow.ParseKeyRule(to).MakesCalls

	switch {
	case len(u.instances) > 0:
		return fmt.Sprintf("the consumer has no claims yet, but %s may still run with the old rule; stop it, and start "+
			"again; if it was killed, wait %s, or run", processNames(u.instances), silentAfter)
	case madeCalls != makesCalls:
		change := "from HandleCall to Handle"
		if makesCalls {
			change = "from Handle to HandleCall"
		}
		return "its handler has changed " + change + ", so an old and a new process could both run the same message; " +
			"stop all old processes, then run"
	default:
		return "the new rule reads other keys from the same messages, so duplicates of earlier messages would run " +
			"again; stop new events, let the old version drain the queue and the producers' resends, stop it, then " +
			"run"
	}
}

// awaitRuleUse is readRuleUse, but it also finds an instance that has started just before this one.
func (b *Inbox) awaitRuleUse(ctx context.Context, row Consumer) (ruleUse, error) {
	use, err := b.readRuleUse(ctx, row)
	if err != nil || !use.replaceable() {
		return use, err
	}

	wait := firstHeartbeatDue
	if started := b.registry.since(); !started.IsZero() {
		wait -= time.Since(started)
	}
	if err := pause(ctx, wait); err != nil {
		return ruleUse{}, err
	}

	return b.readRuleUse(ctx, row)
}

// readRuleUse reads instances before keys, and keys before the actions that delete them. So it misses no key.
func (b *Inbox) readRuleUse(ctx context.Context, row Consumer) (ruleUse, error) {
	finder, ok := b.store.(sqldb.InboxStore)
	if !ok || b.registry.runs(row.Name) {
		return ruleUse{}, nil
	}

	instances, err := b.running(ctx, row.Name)
	if err != nil {
		return ruleUse{}, err
	}
	never, err := finder.NeverHadKeys(ctx, row)
	if err != nil || !never {
		return ruleUse{}, err
	}
	actions, err := b.history(ctx, row.Name, audit.ActionForget, audit.ActionLoss, audit.ActionKeyRule)
	if err != nil || len(slices.DeleteFunc(actions, replacedUnusedRule)) > 0 {
		return ruleUse{}, err
	}

	return ruleUse{keyless: true, instances: instances}, nil
}

// replaceRule changes nothing if the row has got another rule since it was read.
func (b *Inbox) replaceRule(ctx context.Context, row Consumer, rule string) error {
	changed, err := b.store.Change(ctx, row.Name, func(locked Consumer, _ time.Time) (Consumer, []driver.Action, error) {
		if locked.KeyRule != row.KeyRule {
			return locked, nil, nil
		}

		locked.KeyRule = rule
		detail := audit.Change{From: row.KeyRule, To: rule}.Detail()
		return locked, []driver.Action{unusedRule.action(audit.ActionKeyRule, row.Name, detail)}, nil
	})
	if err == nil && changed.KeyRule == rule {
		redrive := advice.DLQRedrive.Flag("--consumer", row.Name).Flags("--accept-unknown").Why()
		b.config.Logger.InfoContext(ctx, "the new key rule is accepted, because the consumer has never made a claim: "+
			"redrive its dead letters, if it has any", "consumer", row.Name, "old", row.KeyRule, "new", rule,
			"command", redrive.String())
	}

	return err
}

// checkOwnRule stops a running consumer whose rule was replaced while it sent no heartbeat.
func (b *Inbox) checkOwnRule(ctx context.Context, registered, row Consumer) error {
	if row.KeyRule == registered.KeyRule {
		return nil
	}

	changes, _ := b.history(ctx, row.Name, audit.ActionKeyRule) // a service needs no permission on the actions
	if len(changes) == 0 || !replacedUnusedRule(changes[0]) {
		return nil
	}

	return driver.ConfigErrorf(fmt.Sprintf("consumer %q", row.Name), "another instance has started with the key rule %q, "+
		"and this one has %q: stop this instance: %w", row.KeyRule, registered.KeyRule, ErrNotRegistered)
}

// runs reports whether this inbox has registered a consumer, and has not ended it.
func (g *registry) runs(consumer string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	e := g.m[consumer]

	return e != nil && !e.ended
}
