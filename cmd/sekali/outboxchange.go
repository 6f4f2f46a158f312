package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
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
			who, err := a.who()
			return inbox.Note{Who: who, Why: a.flags.why}, err
		},
		ask:      a.sure,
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
		note:     a.note,
		ask:      a.final,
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
	topicFlag(c, &topic)
	c.RunE = func(c *cobra.Command, args []string) error {
		named := len(args) > 0
		if named == (all || topic != "") {
			return usagef("which messages? Give either their ids from %s, or --topic, or --all", advice.OutboxList)
		}
		refs, err := parseRefs("message", advice.OutboxList, args...)
		if err != nil {
			return err
		}
		note, err := ch.note()
		if err != nil {
			return err
		}
		s, err := a.outboxes(c.Context())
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
		if err := ch.ask(c.Context(), n, all, ch.question+plural(n, "message")); err != nil {
			return err
		}
		if err := ch.apply(c.Context(), s, chosen, note); err != nil {
			return err
		}
		a.out.Object(map[string]any{"done": ch.done, "messages": n}, func() {
			if n == 0 {
				a.out.Linef("No message was %s: see %s.", ch.done, advice.OutboxList)
				return
			}
			a.out.Linef("%s %s.", plural(n, "message"), ch.done)
			if ch.next != nil {
				a.out.Linef("Next: %s", ch.next)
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
func (ch outboxChange) apply(ctx context.Context, s stores[*outbox.Outbox], chosen map[string][]shownAside, note inbox.Note) error {
	var changed int
	for _, o := range s.all {
		for some := range slices.Chunk(chosen[o.name], page) {
			var ids []int64
			var versions []string
			for _, m := range some {
				ids = append(ids, m.id)
				versions = append(versions, m.version)
			}
			note.Version = outboxrow.JoinVersions(versions)

			err := ch.change(o.table, ctx, note, ids...)
			switch {
			case errors.Is(err, outbox.ErrNotAside), errors.Is(err, shown.ErrChanged):
				return failf("%w: another operator has just changed it. %s %s: see %s, and try again",
					err, plural(changed, "message"), ch.done, advice.OutboxList)
			case err != nil && changed > 0:
				return fmt.Errorf("%s %s, but then: %w", plural(changed, "message"), ch.done, o.source.Explain(err))
			case err != nil:
				return o.source.Explain(err)
			}
			changed += len(some)
		}
	}

	return nil
}

// chooseAside returns the named messages, or all to a topic, by the name of their database.
func (a *app) chooseAside(
	ctx context.Context, s stores[*outbox.Outbox], refs []ref, topic string,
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
		} else if !slices.ContainsFunc(chosen[o.name], func(old shownAside) bool { return old.id == m.ID }) {
			chosen[o.name] = append(chosen[o.name], newShownAside(m))
			n++
		}
	}
	if len(refs) > 0 {
		return chosen, n, a.reportGaps(gaps, len(refs), "set-aside message", advice.OutboxList)
	}

	all, err := s.toChange(a)
	for _, o := range all {
		for m, err := range eachAside(ctx, &o, topic) {
			if err != nil {
				return nil, 0, err
			}
			chosen[o.name] = append(chosen[o.name], newShownAside(m))
			n++
		}
	}
	return chosen, n, err
}
