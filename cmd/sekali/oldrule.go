package main

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// warnOldRule names what can still bring copies of messages that were claimed under a consumer's present key rule. It
// does not refuse, because the new rule may give the same keys.
func (a *app) warnOldRule(ctx context.Context, o openInbox, c inbox.Consumer) {
	processes, err := o.box.Processes(ctx)
	running := int64(0)
	for _, p := range processes {
		if p.Consumer == c.Name && inbox.Running(p) {
			running++
		}
	}
	if running > 0 { // Inbox.Change warns, too, but only after the change
		a.stderr.Linef("sekali: warning: %s running with the old rule, so a message can run under both rules: "+
			"stop the old version before the new one starts", advice.Plural(running, "process"))
	}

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

	if !errors.Is(lettersErr, dlq.ErrNoTable) {
		err = errors.Join(err, lettersErr)
	}
	if err != nil {
		a.stderr.Linef("sekali: warning: cannot check what still uses the old rule: %s", err)
	}
}
