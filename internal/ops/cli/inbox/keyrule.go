package inbox

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func (a *app) inboxKeyRule() *cobra.Command {
	c := &cobra.Command{
		Use:   "accept-key-rule CONSUMER RULE --why TEXT",
		Short: "Let a consumer register with another key rule or ordering",
		Long: `A service refuses to start if its key rule has changed. Keys of two rules do not
recognise each other's messages: a copy of a message that was processed under the
old rule would run again under the new one.

Accept the new rule when no such copy can come any more. Stop new events, and wait
until producers no longer resend. Let the old version empty the queue and its retry
queues, and redrive or discard the dead letters. Then stop it. It never changes claims.

It first warns of the messages that still wait, and of what it cannot count. Give it
the broker's URL, so that it can count the queue.

A service also refuses to start if its Order was added, removed or changed. Stop all
its instances, and give --order as its error shows; RULE is then optional. Ordering
cannot be turned off while messages are held.`,
		Example: `  sekali inbox accept-key-rule orders.stock "json:/order/id" --why "the producer sends order ids now"
  sekali inbox accept-key-rule orders.changes --order off --why "events have the whole state now"`,
	}
	ordering := c.Flags().String("order", "", `the new ordering: "off", or the rule in the service's error`)

	var ch inbox.Change
	a.changeCommand(c, consumerChange{
		read: func(rule string) (_ inbox.Change, err error) {
			if c.Flags().Changed("order") {
				ch.Order = ordering
			}
			if c.Flags().NArg() == 2 {
				ch.KeyRule, err = readKeyRule(rule)
			}
			return ch, err
		},
		check: checkRules,
		next:  func(before, after inbox.Consumer) []advice.Text { return acceptedRules(after, ch, before.KeyRule) },
	})
	c.Args = func(c *cobra.Command, args []string) error {
		if c.Flags().Changed("order") && len(args) < 2 {
			return usage.Exactly("CONSUMER")(c, args)
		}
		return usage.Exactly("CONSUMER", "RULE")(c, args)
	}
	return c
}

func readKeyRule(rule string) (*string, error) {
	key, err := inbox.ParseKey(rule)
	switch {
	case errors.Is(err, inbox.ErrFuncKey):
		return &rule, nil
	case err != nil:
		return nil, err
	}
	return new(key.String()), nil
}

func checkRules(before inbox.Consumer, ch inbox.Change) (question string, err error) {
	switch {
	case ch.KeyRule != nil && before.KeyRule != *ch.KeyRule:
		return fmt.Sprintf("Copies of messages that %s processed under %q will run again under %q",
			before.Name, before.KeyRule, *ch.KeyRule), nil
	case ch.Order == nil:
		return "", exit.Failf("%s has this key rule already: nothing to do", before.Name)
	}
	return fmt.Sprintf("%s will start only with the ordering %q", before.Name, *ch.Order), nil
}

func acceptedRules(after inbox.Consumer, ch inbox.Change, oldRule string) []advice.Text {
	var rules []string
	if ch.KeyRule != nil {
		rules = append(rules, "the key rule "+after.KeyRule)
	}
	if ch.Order != nil {
		rules = append(rules, "the ordering "+*ch.Order)
	}

	lines := []advice.Text{advice.Textf("Accepted: %s registers with %s.", after.Name, strings.Join(rules, " and "))}
	if oldRule != "" && oldRule != after.KeyRule {
		lines = append(lines,
			advice.Prose("Duplicates of messages that ran under the old rule can run again."),
			advice.Textf("If %s shows a backlog, or producers may still resend, go back first:", advice.Status),
			advice.Textf("  %s", advice.InboxAcceptKeyRule.With(after.Name, oldRule).Why()))
	}
	lines = append(lines, advice.Prose("Next: start the new version. A service with the old rule is refused when it starts."))
	if ch.Order != nil && *ch.Order != "off" {
		lines = append(lines, advice.Textf("Groups that have begun may wait for earlier numbers: continue them "+
			"with %s.", advice.OrderStart))
	}
	return lines
}

// warnOldRule names what can still bring copies of messages that were claimed under a consumer's present key rule. It
// does not refuse, because the new rule may give the same keys.
func (a *app) warnOldRule(ctx context.Context, o databases.Inbox, c inbox.Consumer) {
	processes, err := o.Box.Processes(ctx)
	running := int64(0)
	for _, p := range processes {
		if p.Consumer == c.Name && history.Running(p) {
			running++
		}
	}
	if running > 0 { // Inbox.Change warns, too, but only after the change
		a.Stderr.Linef("sekali: warning: %s running with the old rule, so a message can run under both rules: "+
			"stop the old version before the new one starts", advice.Plural(running, "process"))
	}

	a.warnUnfinished(ctx, o, c)

	l, lettersErr := databases.OpenLetters(ctx, a.App)
	waiting := int64(0)
	if lettersErr == nil {
		n, unread := l.Of(o.Name).Count(ctx, dlq.Filter{Consumer: c.Name, States: choice.Open})
		waiting, lettersErr = n, system.Incomplete(unread)
	}
	if waiting > 0 {
		a.Stderr.Linef("sekali: warning: %s with keys of the old rule: redrive or discard them first, "+
			"except those without a key, which must wait for the new rule", advice.Plural(waiting, "dead letter"))
	}

	if !errors.Is(lettersErr, sqldb.ErrNoLettersTable) {
		err = errors.Join(err, lettersErr)
	}
	if err != nil {
		a.Stderr.Linef("sekali: warning: cannot check what still uses the old rule: %s", err)
	}
}

// warnUnfinished counts the messages that the new rule would meet, and says what it cannot count.
func (a *app) warnUnfinished(ctx context.Context, o databases.Inbox, c inbox.Consumer) {
	if views.ServesHTTP(c) {
		return
	}

	const risk = "If one is a duplicate of a message that was processed under the old rule, it takes effect twice"
	s, err := systems.ForStatus(ctx, a.App)
	if err != nil {
		a.Stderr.Linef("sekali: warning: cannot count the messages that wait for %s: %s. %s", c.Name, err, risk)
		return
	}

	left := health.ReadUnfinished(ctx, s.Reachable(ctx), o.Name, c.Name)
	if len(left.Counted) > 0 {
		a.Stderr.Linef("sekali: warning: %s has not finished %s. %s: let the old version finish them first",
			c.Name, strings.Join(left.Counted, ", "), risk)
	}
	if len(left.Uncounted) == 0 {
		return
	}

	fix := advice.Prose("check in the broker's own tools that none waits")
	if len(left.Unknown) > 0 {
		fix = advice.Textf("see why with %s", advice.Status)
	}
	a.Stderr.Linef("sekali: warning: cannot count %s, for %s. %s: %s", strings.Join(left.Uncounted, " and "), c.Name, risk, fix)
}
