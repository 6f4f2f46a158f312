package main

import (
	"context"
	"errors"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// warnOldRule names what can still bring copies of messages that were claimed under a consumer's present key rule. It
// does not refuse, because the new rule may give the same keys.
func (a *app) warnOldRule(ctx context.Context, o openInbox, c inbox.Consumer) {
	processes, err := o.box.Processes(ctx)
	running := int64(0)
	for _, p := range processes {
		if p.Consumer == c.Name && history.Running(p) {
			running++
		}
	}
	if running > 0 { // Inbox.Change warns, too, but only after the change
		a.stderr.Linef("sekali: warning: %s running with the old rule, so a message can run under both rules: "+
			"stop the old version before the new one starts", advice.Plural(running, "process"))
	}

	a.warnUnfinished(ctx, o, c)

	l, lettersErr := a.letters(ctx)
	waiting := int64(0)
	if lettersErr == nil {
		n, unread := l.Of(o.name).Count(ctx, dlq.Filter{Consumer: c.Name, States: open})
		waiting, lettersErr = n, system.Incomplete(unread)
	}
	if waiting > 0 {
		a.stderr.Linef("sekali: warning: %s with keys of the old rule: redrive or discard them first, "+
			"except those without a key, which must wait for the new rule", plural(waiting, "dead letter"))
	}

	if !errors.Is(lettersErr, sqldb.ErrNoLettersTable) {
		err = errors.Join(err, lettersErr)
	}
	if err != nil {
		a.stderr.Linef("sekali: warning: cannot check what still uses the old rule: %s", err)
	}
}

// warnUnfinished counts the messages that the new rule would meet, and says what it cannot count.
func (a *app) warnUnfinished(ctx context.Context, o openInbox, c inbox.Consumer) {
	if servesHTTP(c) {
		return
	}

	const risk = "If one is a duplicate of a message that was processed under the old rule, it takes effect twice"
	s, err := a.statusSystem(ctx)
	if err != nil {
		a.stderr.Linef("sekali: warning: cannot count the messages that wait for %s: %s. %s", c.Name, err, risk)
		return
	}

	left := health.ReadUnfinished(ctx, s.Reachable(ctx), o.name, c.Name)
	if len(left.Counted) > 0 {
		a.stderr.Linef("sekali: warning: %s has not finished %s. %s: let the old version finish them first",
			c.Name, strings.Join(left.Counted, ", "), risk)
	}
	if len(left.Uncounted) == 0 {
		return
	}

	fix := advice.Prose("check in the broker's own tools that none waits")
	if len(left.Unknown) > 0 {
		fix = advice.Textf("see why with %s", advice.Status)
	}
	a.stderr.Linef("sekali: warning: cannot count %s, for %s. %s: %s", strings.Join(left.Uncounted, " and "), c.Name, risk, fix)
}
