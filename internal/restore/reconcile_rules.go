package restore

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// formerRule is a key rule that a consumer had. The claims of its time have its keys, and so do the IDs of their events.
type formerRule struct {
	text string
	rule inbox.Key // nil for a func
	// accepted is when the next rule was recorded. After a restore, that is when the operator repeated the change.
	accepted time.Time
	// until is the declared time of the first change, or else accepted.
	until    time.Time
	declared bool
}

// readChanges finds the consumer's former key rules and queues in the audit log.
func (c *comparison) readChanges(ctx context.Context) error {
	if c.actions[audit.ActionKeyRule].IsZero() && c.actions[audit.ActionQueue].IsZero() {
		return nil
	}
	history, err := c.site.audit.History(ctx, c.names, audit.ActionKeyRule, audit.ActionKeyRuleTimes, audit.ActionQueue)

	for _, a := range history {
		switch before := audit.ParseChange(a.Detail).From; a.Action {
		case audit.ActionQueue:
			c.formerQueues = append(c.formerQueues, before)
		case audit.ActionKeyRule:
			rule, _ := inbox.ParseKey(before)
			c.formerRules = append(c.formerRules, formerRule{text: before, rule: rule, accepted: a.At, until: a.At})
		case audit.ActionKeyRuleTimes:
			c.dateRules(audit.ParseKeyRuleTimes(a.Detail))
		}
	}
	c.dateRules(c.sel.declared.KeyRuleChanges[c.Consumer])

	return err
}

// dateRules declares when the last changes were first made.
func (c *comparison) dateRules(times []time.Time) {
	times = slices.SortedFunc(slices.Values(times), time.Time.Compare)
	for i := 1; i <= min(len(times), len(c.formerRules)); i++ {
		f := &c.formerRules[len(c.formerRules)-i]
		if f.until, f.declared = times[len(times)-i], true; f.until.After(f.accepted) {
			f.until = f.accepted
		}
	}
}

func exactly(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

// ruleAt returns the index of the former rule under which a message was sent, or -1 for the present rule.
func (c *comparison) ruleAt(m *sent) int {
	return slices.IndexFunc(c.formerRules, func(f formerRule) bool { return m.at.Before(f.until) })
}

// funcUntil returns when the last former rule ended whose keys only its service could read, or zero.
func (c *comparison) funcUntil() (until time.Time) {
	for _, f := range c.formerRules {
		if f.rule == nil && f.text != c.consumer.KeyRule {
			until = f.until
		}
	}

	return until
}

// undated reports that a restored database cannot tell under which rule it has handled a message.
func (c *comparison) undated(m *sent) bool {
	i := c.ruleAt(m)

	return i >= 0 && !c.formerRules[i].declared && c.formerRules[i].rule != nil
}

// askForDates is the fix for undated messages, of which the oldest was sent at a time.
func (c *comparison) askForDates(oldest time.Time) advice.Text {
	changes := c.formerRules[max(0, c.ruleAt(&sent{at: oldest})):]
	dated := advice.Recover.With(c.Database)
	for range changes {
		dated = dated.Flag("--key-rule-changed", c.Consumer+"=TIME")
	}

	return advice.Textf("give the time at which the version with the rule %q first stopped, for each change "+
		"since: %s", changes[0].text, dated.Why())
}

// under returns copies of messages with the keys and claims that they have under a former rule.
func (l *lookup) under(ctx context.Context, f formerRule, page []*sent) ([]*sent, error) {
	copies := make([]*sent, len(page))
	for i, m := range page {
		copies[i] = &sent{Sent: m.Sent, from: m.from, at: m.at}
		copies[i].formerKey = l.readKey(ctx, f.rule, copies[i])
	}
	if f.rule == nil {
		if err := l.receipts(ctx, copies); err != nil {
			return nil, err
		}
	}

	return copies, l.claims(ctx, copies)
}

// formerClaims finds the claims that were made under former rules, and the keys under which lost work is repeated.
func (l *lookup) formerClaims(ctx context.Context, page []*sent) error {
	for i, f := range l.formerRules {
		page := slices.DeleteFunc(unaccounted(page), func(m *sent) bool { return !m.first().Before(f.accepted) })
		copies, err := l.under(ctx, f, page)
		if err != nil {
			return err
		}

		for j, m := range page {
			old := copies[j]
			// A declared time may be too early. But a claim of another time is that of another message with the same key.
			own := m.at.Before(f.until) || !old.claimed.Before(m.first().Add(-maxSkew)) && old.claimed.Before(f.accepted)

			switch {
			case own && (old.fate == processed || old.fate == split):
				m.fate, m.claimed, m.key, m.keys = old.fate, old.claimed, old.key, old.keys
				m.prints, m.rekeyed = old.prints, true
			case f.declared && l.ruleAt(m) == i && (old.formerKey != "" || old.fate == skipped):
				m.fate, m.key, m.keys, m.formerKey = old.fate, old.key, old.keys, old.formerKey
			}
		}
	}

	return nil
}
