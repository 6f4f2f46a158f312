package reconcile

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// FormerRule is a key rule that a consumer had. The claims of its time have its keys, and so do the IDs of their events.
type FormerRule struct {
	text string
	rule inbox.Key // nil for a func
	// accepted is when the next rule was recorded. After a restore, that is when the operator repeated the change.
	accepted time.Time
	// Until is the declared time of the first change, or else accepted.
	Until    time.Time
	declared bool
}

// readChanges finds the consumer's former key rules and queues in the audit log.
func (c *Comparison) readChanges(ctx context.Context) error {
	if c.Actions[audit.ActionKeyRule].IsZero() && c.Actions[audit.ActionQueue].IsZero() {
		return nil
	}
	history, err := c.Site.Audit.History(ctx, c.Names, audit.ActionKeyRule, audit.ActionKeyRuleTimes, audit.ActionQueue)

	for _, a := range history {
		switch before := audit.ParseChange(a.Detail).From; a.Action {
		case audit.ActionQueue:
			c.FormerQueues = append(c.FormerQueues, before)
		case audit.ActionKeyRule:
			rule, _ := inbox.ParseKey(before)
			c.FormerRules = append(c.FormerRules, FormerRule{text: before, rule: rule, accepted: a.At, Until: a.At})
		case audit.ActionKeyRuleTimes:
			c.dateRules(audit.ParseKeyRuleTimes(a.Detail))
		}
	}
	c.dateRules(c.Selection.Declared.KeyRuleChanges[c.Consumer])

	return err
}

// dateRules declares when the last changes were first made.
func (c *Comparison) dateRules(times []time.Time) {
	times = slices.SortedFunc(slices.Values(times), time.Time.Compare)
	for i := 1; i <= min(len(times), len(c.FormerRules)); i++ {
		f := &c.FormerRules[len(c.FormerRules)-i]
		f.Until = times[len(times)-i]
		f.declared = true
		if f.Until.After(f.accepted) {
			f.Until = f.accepted
		}
	}
}

// ruleAt returns the index of the former rule under which a message was sent, or -1 for the present rule.
func (c *Comparison) ruleAt(m *Kept) int {
	return slices.IndexFunc(c.FormerRules, func(f FormerRule) bool { return m.LocalAt.Before(f.Until) })
}

// funcUntil returns when the last former rule ended whose keys only its service could read, or zero.
func (c *Comparison) funcUntil() (until time.Time) {
	for _, f := range c.FormerRules {
		if f.rule == nil && f.text != c.Registration.KeyRule {
			until = f.Until
		}
	}

	return until
}

// RuleUndated reports that a restored database cannot tell under which rule it has handled a message.
func (c *Comparison) RuleUndated(m *Kept) bool {
	i := c.ruleAt(m)

	return i >= 0 && !c.FormerRules[i].declared && c.FormerRules[i].rule != nil
}

// AskForDates is the fix for undated messages, of which the oldest was sent at a time.
func (c *Comparison) AskForDates(oldest time.Time) advice.Text {
	changes := c.FormerRules[max(0, c.ruleAt(&Kept{LocalAt: oldest})):]
	dated := advice.Recover.With(c.Database)
	for range changes {
		dated = dated.Flag("--key-rule-changed", c.Consumer+"=TIME")
	}

	return advice.Textf("give the time at which the version with the rule %q first stopped, for each change "+
		"since: %s", changes[0].text, dated.Why())
}

// under returns copies of messages with the keys and claims that they have under a former rule.
func (l *lookup) under(ctx context.Context, f FormerRule, page []*Kept) ([]*Kept, error) {
	copies := make([]*Kept, len(page))
	for i, m := range page {
		copies[i] = &Kept{Sent: m.Sent, from: m.from, LocalAt: m.LocalAt}
		copies[i].FormerKey = l.readKey(ctx, f.rule, copies[i])
	}
	if f.rule == nil {
		if err := l.receipts(ctx, copies); err != nil {
			return nil, err
		}
	}

	return copies, l.claims(ctx, copies)
}

// formerClaims finds the claims that were made under former rules, and the keys under which lost work is repeated.
func (l *lookup) formerClaims(ctx context.Context, page []*Kept) error {
	for i, f := range l.FormerRules {
		page := slices.DeleteFunc(unaccounted(page), func(m *Kept) bool { return !m.FirstTime().Before(f.accepted) })
		copies, err := l.under(ctx, f, page)
		if err != nil {
			return err
		}

		for j, m := range page {
			old := copies[j]
			// A declared time may be too early. But a claim of another time is that of another message with the same key.
			own := m.LocalAt.Before(f.Until) || !old.claimed.Before(m.FirstTime().Add(-maxSkew)) && old.claimed.Before(f.accepted)

			switch {
			case own && (old.State == Processed || old.State == Split):
				m.State = old.State
				m.claimed = old.claimed
				m.Key = old.Key
				m.keys = old.keys
				m.prints = old.prints
				m.rekeyed = true
			case f.declared && l.ruleAt(m) == i && (old.FormerKey != "" || old.State == Skipped):
				m.State = old.State
				m.Key = old.Key
				m.keys = old.keys
				m.FormerKey = old.FormerKey
			}
		}
	}

	return nil
}

// ClaimedTwice returns the keys of the messages that got claims under a former rule and the present one since the change.
// Only a declared time of the change can cause that.
func (c *Comparison) ClaimedTwice(ctx context.Context, f FormerRule) (keys []string, err error) {
	if !f.declared || f.rule == nil || c.NotCompared != nil {
		return nil, nil
	}
	if err := c.readClocks(ctx); err != nil {
		return nil, err
	}

	err = c.walk(ctx, c.start(), c.needsBodies(), func(page []*Kept) error {
		page = slices.DeleteFunc(page, func(m *Kept) bool { return !m.LocalAt.Before(f.Until) || m.claimed.Before(f.accepted) })
		copies, err := (&lookup{Comparison: c}).under(ctx, f, page)
		for i, old := range copies {
			if old.Key != page[i].Key && old.claimed.After(f.accepted) {
				keys = append(keys, shell.Word(page[i].Key))
			}
		}
		return err
	})

	return keys, err
}
