package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func (a *app) outboxRetry() *cobra.Command {
	return a.changeOutbox(&cobra.Command{
		Use:   "retry ID...|--all",
		Short: "Send messages again that were set aside",
		Long: `Gives messages that were set aside back to the relay. Fix the cause first: create
the missing queue or binding, or grant the permission. If the broker refuses a
message again, it is set aside again, with a new id.

An event that a recovery withholds may take effect twice: first run sekali recover.

It never sends anything itself: the relay does.`,
		Example: "  sekali outbox retry 12 13\n  sekali outbox retry --topic orders.shipped",
	}, outboxChange{
		note: func() (inbox.Note, error) {
			who, err := a.Who()
			return inbox.Note{Who: who, Why: a.Flags.Why}, err
		},
		ask:      a.Sure,
		question: "This sends ",
		change:   (*outbox.Outbox).Retry,
		done:     "retried",
		next:     advice.Textf("see whether the relay has sent them: %s", advice.OutboxList),
	})
}

func (a *app) outboxDiscard() *cobra.Command {
	return a.changeOutbox(&cobra.Command{
		Use:   "discard ID...|--all --why TEXT",
		Short: "Delete messages that were set aside",
		Long: `Deletes messages that were set aside and must not be sent. At a terminal it asks, because
this cannot be undone. To keep a copy, use sekali outbox show ID --json.

It never deletes a message that waits to be sent.`,
		Example: `  sekali outbox discard 12 --why "a test order"`,
	}, outboxChange{
		note:     a.Note,
		ask:      a.Final,
		question: "This deletes ",
		change:   (*outbox.Outbox).Discard,
		done:     "discarded",
	})
}

// outboxChange is a command that changes messages that were set aside.
type outboxChange struct {
	note     func() (inbox.Note, error)
	ask      func(ctx context.Context, n int64, all bool, what string) error
	question string
	change   func(o *outbox.Outbox, ctx context.Context, n inbox.Note, ids ...int64) error
	done     string
	next     advice.Text // may be empty
}

func (a *app) changeOutbox(c *cobra.Command, ch outboxChange) *cobra.Command {
	var all bool
	var topic string
	c.Flags().BoolVar(&all, "all", false, "all messages that were set aside")
	usage.TopicFlag(c, &topic)
	c.RunE = func(c *cobra.Command, args []string) error {
		named := len(args) > 0
		if named == (all || topic != "") {
			return exit.Usagef("which messages? Give either their ids from %s, or --topic, or --all", advice.OutboxList)
		}
		refs, err := usage.ParseRefs("message", advice.OutboxList, args...)
		if err != nil {
			return err
		}
		note, err := ch.note()
		if err != nil {
			return err
		}
		s, err := databases.Outboxes(c.Context(), a.App)
		if err != nil {
			return err
		}
		chosen, n, err := a.chooseAside(c.Context(), s, refs, topic)
		if err != nil {
			return err
		}
		if n == 0 {
			if err := a.checkTopic(c.Context(), s, topic); err != nil {
				return err
			}
		}
		if err := ch.ask(c.Context(), n, all, ch.question+advice.Plural(n, "message")); err != nil {
			return err
		}
		if err := ch.apply(c.Context(), s, chosen, note); err != nil {
			return err
		}
		a.Out.Object(map[string]any{"done": ch.done, "messages": n}, func() {
			if n == 0 {
				a.Out.Linef("No message was %s: see %s.", ch.done, advice.OutboxList)
				return
			}
			a.Out.Linef("%s %s.", advice.Plural(n, "message"), ch.done)
			if ch.next != nil {
				a.Out.Linef("Next: %s", ch.next)
			}
		})
		return nil
	}
	return c
}

// shownAside is a message that was set aside, with the version that the operator was asked about.
type shownAside struct {
	id      int64
	version string
}

func newShownAside(m outbox.Aside) shownAside {
	return shownAside{m.ID, outboxrow.AsideVersion(m.Topic, m.RefusedAt)}
}

// apply changes a page of messages in each transaction. An error says how many the earlier pages had.
func (ch outboxChange) apply(ctx context.Context, s databases.Stores[*outbox.Outbox], chosen map[string][]shownAside, note inbox.Note) error {
	var changed int
	for _, o := range s.All {
		for some := range slices.Chunk(chosen[o.Name], usage.Page) {
			var ids []int64
			var versions []string
			for _, m := range some {
				ids = append(ids, m.id)
				versions = append(versions, m.version)
			}
			note.Version = outboxrow.JoinVersions(versions)

			err := ch.change(o.Table, ctx, note, ids...)
			switch {
			case errors.Is(err, outbox.ErrNotAside), errors.Is(err, shown.ErrChanged):
				return exit.Failf("%w: another operator has just changed it. %s %s: see %s, and try again",
					err, advice.Plural(changed, "message"), ch.done, advice.OutboxList)
			case err != nil && changed > 0:
				return fmt.Errorf("%s %s, but then: %w", advice.Plural(changed, "message"), ch.done, o.Source.Explain(err))
			case err != nil:
				return o.Source.Explain(err)
			}
			changed += len(some)
		}
	}

	return nil
}

// chooseAside returns the named messages, or all to a topic, by the name of their database.
func (a *app) chooseAside(
	ctx context.Context, s databases.Stores[*outbox.Outbox], refs []usage.Ref, topic string,
) (chosen map[string][]shownAside, n int64, err error) {
	chosen = make(map[string][]shownAside)
	var gaps int
	for _, r := range refs {
		o, m, err := findAside(ctx, s, r)
		if err != nil {
			return nil, 0, err
		}
		if o == nil {
			gaps++
		} else if !slices.ContainsFunc(chosen[o.Name], func(old shownAside) bool { return old.id == m.ID }) {
			chosen[o.Name] = append(chosen[o.Name], newShownAside(m))
			n++
		}
	}
	if len(refs) > 0 {
		return chosen, n, views.ReportGaps(a.App, gaps, len(refs), "set-aside message", advice.OutboxList)
	}

	all, err := s.ToChange(a.App)
	for _, o := range all {
		for m, err := range eachAside(ctx, &o, topic) {
			if err != nil {
				return nil, 0, err
			}
			chosen[o.Name] = append(chosen[o.Name], newShownAside(m))
			n++
		}
	}
	return chosen, n, err
}

func (a *app) outboxMove() *cobra.Command {
	c := &cobra.Command{
		Use:   "move FROM TO --why TEXT",
		Short: "Give the unsent messages of a topic another topic",
		Long: `Changes the topic of timers, and of messages that wait or were set aside, in the outbox
of --db, or else in the outbox of each inbox's database.
Use it after a topic was renamed. The messages keep their IDs, times and
names. Queues that read only FROM do not get them. Messages that are written
while it asks keep their topic, and it then exits with status 3.

It never sends anything itself: the relay does.`,
		Example: `  sekali outbox move orders.overdue orders.late --why "the topic was renamed"`,
		Args:    usage.Exactly("FROM", "TO"),
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx, from, to := c.Context(), args[0], args[1]
		if strings.TrimSpace(to) == "" || to == from {
			return exit.Usagef("TO must name another topic")
		}
		note, err := a.Note()
		if err != nil {
			return err
		}
		s, err := databases.Outboxes(ctx, a.App)
		if err != nil {
			return err
		}
		all, err := s.ToChange(a.App)
		if err != nil {
			return err
		}
		unsent, found, err := findUnsent(ctx, all, from)
		if err != nil {
			return err
		}
		if found > 0 {
			question := fmt.Sprintf("%s of topic %q will go to %q instead", advice.Plural(found, "unsent message"), from, to)
			if err := a.Ask(ctx, question); err != nil {
				return err
			}
		}

		var n int64
		for i, u := range unsent {
			moved, err := u.Move(ctx, to, note)
			if err != nil {
				return all[i].Source.Explain(err)
			}
			n += moved
		}

		if found == 0 {
			if err := a.refuseMistypedTopic(ctx, "topic", from, to); err != nil {
				return err
			}
			a.WarnTyped(advice.Textf("no unsent message has exactly the topic %q: compare it with the topics in %s and %s",
				from, advice.TimersList, advice.OutboxList))
		}
		a.Out.Object(map[string]any{"done": "moved", "messages": n}, func() {
			a.Out.Linef("%s moved from topic %q to %q.", advice.Plural(n, "message"), from, to)
		})
		if n < found {
			a.Stderr.Linef("sekali: left out %s that no longer waited under this topic", advice.Plural(found-n, "message"))
		}

		_, newer, err := findUnsent(ctx, all, from)
		if err == nil && newer > 0 {
			return exit.Leftf("%s came to topic %q meanwhile, and stayed there: to move those, too, run this again",
				advice.Plural(newer, "message"), from)
		}
		return err
	}
	return c
}

// findUnsent returns the messages of a topic in each outbox, and their sum.
func findUnsent(ctx context.Context, outboxes []databases.Outbox, topic string) (all []queues.Unsent, sum int64, err error) {
	for _, o := range outboxes {
		u, err := queues.FindUnsent(ctx, system.NewDatabase(system.Stores{Outbox: o.Table}).Link, topic)
		if err != nil {
			return nil, 0, o.Source.Explain(err)
		}
		all = append(all, u)
		sum += u.Count
	}

	return all, sum, nil
}
