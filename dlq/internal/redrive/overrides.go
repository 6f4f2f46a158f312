package redrive

// AsNew, AcceptUnknown and TrustKey each override a protection, which an operator decides on the verdicts in a plan. A
// verdict comes from the consumer's claims, so it can change while the letter's row stays the same. The plan therefore
// lists the letters that need an override, and the run overrides nothing for any other.

import (
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
)

// hasOverride reports whether the redrive overrides any protection.
func (c Config) hasOverride() bool { return c.AsNew || c.AcceptUnknown || c.TrustKey }

// overrideText names the overridden protections for the audit log. It is empty if there are none.
func (c Config) overrideText() string {
	var all []string
	if c.AsNew {
		all = append(all, "deduplication (as new)")
	}
	if c.AcceptUnknown {
		all = append(all, "the check for earlier processing (accept unknown)")
	}
	if c.TrustKey {
		all = append(all, "the comparison of content (trust key)")
	}
	if len(all) == 0 {
		return ""
	}

	return "overrides " + strings.Join(all, " and ")
}

// decideAsPlanned is decide with the overrides that Config.Overridden allows for the letter.
func (c Config) decideAsPlanned(l *dead.Letter, j verdict.Judgement) step {
	if c.Overridden == nil {
		return c.decide(l, j)
	}

	for verdict, ids := range c.Overridden {
		isUnderWay := l.State == dead.Sending // its verdict is that of the key which the run gave it
		if (verdict == j.Verdict || isUnderWay) && slices.Contains(ids, l.ID) {
			return c.decide(l, j)
		}
	}

	return c.decideWithoutOverride(l, j)
}

func (c Config) decideWithoutOverride(l *dead.Letter, j verdict.Judgement) step {
	c.AsNew = false
	c.AcceptUnknown = false
	c.TrustKey = false
	verdict.GroundsOf(&j).KeepsKey = false

	return c.decide(l, j)
}

// addOverridden lists a letter if its step s depends on an override of c.
func (p *Plan) addOverridden(c Config, l *dead.Letter, j verdict.Judgement, s step) {
	if !c.hasOverride() {
		return
	}

	usual := c.decideWithoutOverride(l, j)
	if usual.do != s.do || usual.given != s.given {
		p.Overridden[j.Verdict] = append(p.Overridden[j.Verdict], l.ID)
	}
}

// chosen returns the Filter with which the redrive reads its letters.
func (c Config) chosen() query.Filter {
	return query.KeepingRekeyed(c.Filter, c.hasOverride())
}
