// Package outbox has the commands that inspect, change and relay an outbox.
package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali outbox".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).outboxCommand() }

func (a *app) outboxCommand() *cobra.Command {
	return usage.Group("outbox", "Messages that services send after their commits",
		`A service with an outbox writes its messages into its database, in the transaction
of the handler. A relay sends them after the commit. It runs inside of the service,
or as "sekali outbox relay".

While the broker is unavailable, messages wait, and are sent later. If the broker refuses a
message, it is set aside, and the others are sent. "list" shows both.

The outbox is in the database of the inbox. If there are several, an id has the
name of its inbox, as in mail:7. For a service without an inbox, give its database with --db.

`+usage.IDsHelp,
		"  sekali outbox list",
		a.outboxList(), a.outboxShow(), a.outboxRetry(), a.outboxDiscard(), a.outboxMove(), a.outboxRelay())
}

// eachAside returns the messages that were set aside, the oldest first. An empty topic means all.
func eachAside(ctx context.Context, o *databases.Outbox, topic string) iter.Seq2[outbox.Aside, error] {
	return func(yield func(outbox.Aside, error) bool) {
		for after := int64(0); ; {
			some, err := o.Table.Aside(ctx, after, usage.Page)
			if err != nil {
				yield(outbox.Aside{}, o.Source.Explain(err))
				return
			}
			for _, m := range some {
				after = m.ID
				chosen := topic == "" || m.Topic == topic
				if chosen && !yield(m, nil) {
					return
				}
			}
			if len(some) < usage.Page {
				return
			}
		}
	}
}

// refuseMistypedTopic returns an error if a topic that has found no message is a typo of a known one.
func (a *app) refuseMistypedTopic(ctx context.Context, label, topic string, notMeant ...string) error {
	s, _, err := systems.ForWaiting(ctx, a.App)
	if err != nil {
		return err
	}
	if mistake := names.MistypedTopic(ctx, s, label, topic, notMeant...); mistake != nil {
		return exit.Failf("%s", mistake)
	}

	return nil
}

// checkTopic follows a search for the messages of one topic that has found none. It refuses a typo, and otherwise names
// the topics that have some.
func (a *app) checkTopic(ctx context.Context, s databases.Stores[*outbox.Outbox], topic string) error {
	if topic == "" {
		return nil
	}
	if err := a.refuseMistypedTopic(ctx, "--topic", topic); err != nil {
		return err
	}

	var topics []string
	for _, o := range s.All {
		some, _ := o.Table.Aside(ctx, 0, usage.Page) // the search has reported a database that fails
		for _, m := range some {
			topics = append(topics, m.Topic)
		}
	}
	a.WarnTyped(names.Absent("--topic", topic, "set-aside message", topics)...)

	return nil
}

// findAside returns one message that was set aside. If there is none in the gap of a range, the outbox is nil.
func findAside(ctx context.Context, s databases.Stores[*outbox.Outbox], r usage.Ref) (*databases.Outbox, outbox.Aside, error) {
	o, m, err := databases.Locate(s, r, func(o *databases.Outbox) (outbox.Aside, bool, error) {
		found, err := o.Table.Aside(ctx, r.ID-1, 1)
		if len(found) == 0 {
			return outbox.Aside{}, false, err
		}
		return found[0], found[0].ID == r.ID, err
	})
	if o == nil && err == nil && !r.InRange {
		err = exit.Failf("no message with the id %s is set aside: see %s", r, advice.OutboxList)
	}
	return o, m, err
}

// AsideOut is a message in JSON.
type AsideOut struct {
	ID        int64             `json:"id"`
	Topic     string            `json:"topic"`
	EventID   string            `json:"event_id"`
	UUID      string            `json:"uuid"`
	WrittenAt time.Time         `json:"written_at"`
	RefusedAt time.Time         `json:"refused_at"`
	Reason    string            `json:"reason"`
	Metadata  map[string]string `json:"metadata,omitempty"`
	Text      string            `json:"text,omitempty"`
	Bytes     []byte            `json:"base64,omitempty"`
	In        string            `json:"in,omitempty"`
	Ref       string            `json:"ref,omitempty"`
}

func newAsideOut(m outbox.Aside, in string) AsideOut {
	// The reason begins with what the other fields say.
	reason := errortext.Refusal(m.Reason).WithoutMessage()
	out := AsideOut{In: in, ID: m.ID, Topic: m.Topic, EventID: m.Message.Metadata.Get("event_id"), UUID: m.Message.UUID, WrittenAt: m.WrittenAt, RefusedAt: m.RefusedAt, Reason: reason}
	if in != "" {
		out.Ref = system.Ref(in, m.ID)
	}
	return out
}

// cause returns the topic and the reason for a table.
func (m AsideOut) cause() string {
	return report.Printable(m.Topic + ": " + errortext.Refusal(m.Reason).WithoutRoute())
}

func (a *app) outboxList() *cobra.Command {
	limit, topic := 50, ""
	c := &cobra.Command{
		Use:   "list",
		Short: "Messages that were set aside, and how many wait to be sent",
		Long: `Lists the messages that the broker refused, that have long had no queue, or that a recovery withholds,
the oldest first, each with its topic and the reason. Below, it says how many messages wait to be sent, how many timers
are scheduled, and whether a relay runs. With --json, that is the last line, or one for each outbox.

It never changes or sends a message.`,
		Example: "  sekali outbox list\n  sekali outbox list --topic orders.shipped --limit 0",
		Args:    usage.NoOperands,
	}
	c.Flags().IntVar(&limit, "limit", limit, "at most this number; 0 means no limit")
	usage.TopicFlag(c, &topic)
	c.RunE = func(c *cobra.Command, _ []string) error {
		s, err := databases.Outboxes(c.Context(), a.App)
		if errors.Is(err, sqldb.ErrNoOutboxTable) {
			a.Out.Linef("No message is set aside: there is no table for an outbox in %s.", s.Place)
			return nil
		}
		if err != nil {
			return err
		}
		const widestID = 999999
		rows, width := 0, 0
		for _, in := range s.All {
			width = max(width, len(system.Ref(in.Label, widestID)))
		}
		padded := func(id string) string { return fmt.Sprintf("%-*s", width, id) }
		each := func(o *databases.Outbox) iter.Seq2[outbox.Aside, error] { return eachAside(c.Context(), o, topic) }
		for m := range databases.Merged(&s, each, func(m outbox.Aside) time.Time { return m.RefusedAt }) {
			if rows == limit && limit > 0 {
				a.Stderr.Linef("(the first %d; --limit 0 lists all)", limit)
				break
			}
			out := newAsideOut(m.Row, m.In.Label)
			a.Out.Object(out, func() {
				if rows == 0 {
					a.Out.Linef("%s  SINCE                 EVENT ID", padded("ID"))
				}
				a.Out.Linef("%s  %s  %s", padded(system.Ref(out.In, out.ID)), report.Time(out.RefusedAt),
					a.Out.Short(report.Printable(out.EventID), 50))
				a.Out.Linef("        %s", a.Out.ShortText(advice.Read(out.cause()), 72))
			})
			rows++
		}
		if rows > 0 {
			a.Out.Linef("Next: %s\nMessages that lack a queue leave by themselves once it exists.\n"+
				"For others, fix the cause, then %s",
				advice.OutboxShow.With("ID"), advice.OutboxRetry.With("ID"))
		}
		switch {
		case rows > 0 || len(s.Unread) > 0:
		case topic != "":
			if err := a.checkTopic(c.Context(), s, topic); err != nil {
				return err
			}
			a.Out.Linef("No message to this topic is set aside.")
		default:
			a.Out.Linef("No message is set aside.")
		}
		var failed error
		for i := range s.All {
			failed = errors.Join(failed, a.waiting(c.Context(), &s.All[i]))
		}
		return cmp.Or(s.Lacking(a.App), failed)
	}
	return c
}

// waiting prints how many messages are not sent yet, and whether a relay sends them.
func (a *app) waiting(ctx context.Context, o *databases.Outbox) error {
	n, oldest, err := o.Table.Waiting(ctx)
	if err != nil {
		return o.Source.Explain(err)
	}
	target, err := o.Table.Target(ctx)
	if err != nil {
		return o.Source.Explain(err)
	}
	unrouted, err := outboxlink.Of(o.Table).Unrouted(ctx)
	if err != nil {
		return o.Source.Explain(err)
	}
	setbacks, err := outboxlink.Of(o.Table).Setbacks(ctx)
	if err != nil {
		return o.Source.Explain(err)
	}
	timers, err := outboxlink.Of(o.Table).Bounded.Timers(ctx, system.RowLimit)
	if err != nil {
		return o.Source.Explain(err)
	}
	why := health.OutboxHealth{Unrouted: unrouted, Setbacks: setbacks}.Cause()

	a.Out.Object(struct {
		Waiting  int64             `json:"waiting"`
		Oldest   time.Time         `json:"oldest,omitzero"`
		Relay    string            `json:"relay"`
		Unrouted []string          `json:"unrouted,omitempty"`
		Setbacks []history.Setback `json:"setbacks,omitempty"`
		In       string            `json:"in,omitempty"`
		Timers   outboxlink.Timers `json:"timers,omitzero"`
	}{n, oldest, target, unrouted, setbacks, o.Label, timers}, func() {
		a.Out.Linef("")
		if n == 0 {
			a.Out.Linef("Waiting to be sent%s: none.", views.InTable(o.Label))
		} else {
			a.Out.Linef("Waiting to be sent%s: %s, the oldest since %s.", views.InTable(o.Label), advice.Plural(n, "message"), report.Time(oldest))
		}
		if timers.Count > 0 || timers.Partial {
			a.Out.Linef("Scheduled for later%s: %s. To list them: %s", views.InTable(o.Label),
				queues.AtLeast(timers.Count, "timer", timers.Partial), databases.ForInbox(a.App, o.Label, advice.TimersList))
		}
		switch {
		case target == "":
			a.Out.Linef("No relay runs: start the service that runs it, or %s.",
				databases.ForInbox(a.App, o.Label, advice.OutboxRelay))
		case n == 0 && why == "":
			a.Out.Linef("A relay runs. It sends to %s.", report.Printable(target))
		case why != "":
			a.Out.Linef("A relay runs. It sends to %s.", report.Printable(target))
			a.Out.Linef("It cannot send: %s", report.PrintableText(advice.Read(why)))
		default:
			a.Out.Linef("A relay runs. It sends to %s.\nIt reports no error. If the messages stay, see %s",
				report.Printable(target), advice.Status)
		}
	})
	return nil
}

func (a *app) outboxShow() *cobra.Command {
	bodyOnly := false
	c := &cobra.Command{
		Use:   "show ID",
		Short: "One message that was set aside: reason, metadata, body",
		Long: `Shows everything that is known about a message that was set aside.

It never changes the message. With --body, it prints only the body: into a file or a
pipe byte by byte, and on a terminal without control characters.`,
		Example: "  sekali outbox show 12\n  sekali outbox show 12 --body | jq .",
		Args:    usage.Exactly("ID"),
	}
	c.Flags().BoolVar(&bodyOnly, "body", false, "print only the body")
	c.Flags().BoolVar(&a.ShowSecrets, "show-secrets", false, views.ShowSecretsUsage)
	c.RunE = func(c *cobra.Command, args []string) error {
		r, err := usage.ParseRef("message", advice.OutboxList, args[0])
		if err != nil {
			return err
		}
		s, err := databases.Outboxes(c.Context(), a.App)
		if err != nil {
			return err
		}
		o, m, err := findAside(c.Context(), s, r)
		if err != nil {
			return err
		}
		payload := []byte(m.Message.Payload)
		if bodyOnly {
			return views.Body(a.App, payload)
		}
		out, id := newAsideOut(m, o.Label), system.Ref(o.Label, m.ID)
		if out.Metadata = m.Message.Metadata; !a.ShowSecrets {
			out.Metadata = secret.Metadata(out.Metadata)
		}
		if utf8.Valid(payload) {
			out.Text = string(payload)
		} else {
			out.Bytes = payload
		}
		a.Out.Object(out, func() {
			a.Out.Fields("Message", id, "Topic", out.Topic, "Event ID", out.EventID, "UUID", out.UUID,
				"Written at", report.Time(out.WrittenAt), "Refused at", report.Time(out.RefusedAt),
				"Reason", advice.Read(out.Reason))
			views.Content(a.App, out.Metadata, payload, advice.OutboxShow.ID(id))
			a.Out.Linef("\nNext: fix the cause, then %s", advice.OutboxRetry.ID(id))
			a.Out.Linef("To give it up: %s", advice.OutboxDiscard.ID(id).Why())
		})
		return nil
	}
	return c
}
