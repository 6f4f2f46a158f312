package main

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/internal/ops"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func (a *app) outboxCommand() *cobra.Command {
	return group("outbox", "Messages that services send after their commits",
		`A service with an outbox writes its messages into its database, in the transaction
of the handler. A relay sends them after the commit. It runs inside of the service,
or as "sekali outbox relay".

While the broker is unavailable, messages wait, and are sent later. If the broker refuses a
message, it is set aside, and the others are sent. "list" shows both.

The outbox is in the database of the inbox. If there are several, choose one with
--in. For a service without an inbox, give its database with --db.`,
		"  sekali outbox list",
		a.outboxMigrate(), a.outboxList(), a.outboxShow(), a.outboxRetry(), a.outboxDiscard(), a.outboxRelay())
}

// openOutbox is the outbox that an operator named.
type openOutbox struct {
	*outbox.Outbox
	openInbox
}

// outboxSource returns the database of the outbox: that of an inbox, because handlers write to both in
// one transaction. A service without an inbox has only --db.
func (a *app) outboxSource() (openInbox, error) {
	given, err := a.givenInboxes()
	if dsn, _ := a.either("", a.flags.db, "SEKALI_DB"); err == nil && (a.flags.db != "" || dsn != "" && len(given) == 0) {
		return a.lettersSource(nil)
	}
	all, err := a.sources()
	if err != nil {
		return openInbox{}, err
	}
	if len(all) > 1 {
		return openInbox{}, usagef("there are several inboxes: choose the one whose service sends the messages with --in NAME")
	}
	return all[0], nil
}

func (a *app) outbox(ctx context.Context) (*openOutbox, error) {
	return a.outboxOf(ctx, outbox.Config{})
}

func (a *app) outboxOf(ctx context.Context, c outbox.Config) (*openOutbox, error) {
	source, err := a.outboxSource()
	if err != nil {
		return nil, err
	}
	o := &openOutbox{openInbox: source}
	if err := a.connect(ctx, &o.openInbox, false); err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()
	c.AllowLossOnCrash, c.AllowReadOnly, c.Logger = true, true, a.logger()
	o.Outbox, err = outbox.Open(limited, o.db, c)
	if errors.Is(err, outbox.ErrNoTable) {
		return o, failf(`%w in %s: name the database of a service with an outbox, or run "sekali outbox migrate"`, outbox.ErrNoTable, o.source)
	}
	return o, o.source.Explain(err)
}

// page is how many messages are read or changed at once.
const page = 100

// each returns the messages that were set aside, the oldest first. An empty topic means all.
func (o *openOutbox) each(ctx context.Context, topic string) iter.Seq2[outbox.Aside, error] {
	return func(yield func(outbox.Aside, error) bool) {
		for after := int64(0); ; {
			some, err := o.Aside(ctx, after, page)
			if err != nil {
				yield(outbox.Aside{}, o.source.Explain(err))
				return
			}
			for _, m := range some {
				if after = m.ID; (topic == "" || m.Topic == topic) && !yield(m, nil) {
					return
				}
			}
			if len(some) < page {
				return
			}
		}
	}
}

// find returns one message that was set aside.
func (o *openOutbox) find(ctx context.Context, id int64) (outbox.Aside, error) {
	found, err := o.Aside(ctx, id-1, 1)
	if err != nil {
		return outbox.Aside{}, o.source.Explain(err)
	}
	if len(found) == 0 || found[0].ID != id {
		return outbox.Aside{}, failf("no message with the id %d is set aside: see sekali outbox list", id)
	}
	return found[0], nil
}

func asideID(text string) (int64, error) {
	id, err := strconv.ParseInt(text, 10, 64)
	if err != nil || id <= 0 {
		return 0, usagef("%q is not the id of a message: ids are the numbers in the first column of sekali outbox list", text)
	}
	return id, nil
}

// asideOut is a message in JSON.
type asideOut struct {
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
}

func newAsideOut(m outbox.Aside) asideOut {
	// The reason begins with what the other fields say.
	reason := strings.TrimPrefix(m.Reason, fmt.Sprintf("publish message %q to %q: ", m.Message.UUID, m.Topic))
	return asideOut{ID: m.ID, Topic: m.Topic, EventID: m.Message.Metadata.Get("event_id"), UUID: m.Message.UUID, WrittenAt: m.WrittenAt, RefusedAt: m.RefusedAt, Reason: reason}
}

// route is how the reason of our publisher begins. A table has no place for it.
var route = regexp.MustCompile(`^exchange "(?:[^"\\]|\\.)*", routing key "(?:[^"\\]|\\.)*": `)

// cause returns the topic and the reason for a table.
func (m asideOut) cause() string {
	return report.Printable(m.Topic + ": " + route.ReplaceAllString(m.Reason, ""))
}

func (a *app) outboxList() *cobra.Command {
	limit, topic := 50, ""
	c := &cobra.Command{
		Use:   "list",
		Short: "Messages that were set aside, and how many wait to be sent",
		Long: `Lists the messages that the broker refused, the oldest first, each with its topic
and the reason. Below, it says how many messages wait to be sent, and whether a
relay runs. With --json, that is the last line.

It never changes or sends a message.`,
		Example: "  sekali outbox list\n  sekali outbox list --topic orders.shipped --limit 0",
		Args:    cobra.NoArgs,
	}
	c.Flags().IntVar(&limit, "limit", limit, "at most this number; 0 means no limit")
	topicFlag(c, &topic)
	c.RunE = func(c *cobra.Command, _ []string) error {
		o, err := a.outbox(c.Context())
		if errors.Is(err, outbox.ErrNoTable) {
			a.out.Linef("No message is set aside: there is no table for an outbox in %s.", o.source)
			return nil
		}
		if err != nil {
			return err
		}
		rows := 0
		for m, err := range o.each(c.Context(), topic) {
			if err != nil {
				return err
			}
			if rows == limit && limit > 0 {
				a.stderr.Linef("(the first %d; --limit 0 lists all)", limit)
				break
			}
			out := newAsideOut(m)
			a.out.Object(out, func() {
				if rows == 0 {
					a.out.Linef("ID      SINCE                 EVENT ID")
				}
				a.out.Linef("%-6d  %s  %s", out.ID, report.Time(out.RefusedAt), report.Short(report.Printable(out.EventID), 50))
				a.out.Linef("        %s", report.Short(out.cause(), 72))
			})
			rows++
		}
		if rows == 0 {
			a.out.Linef("No message is set aside.")
		} else {
			a.out.Linef("Next: fix the cause (sekali outbox show ID), then sekali outbox retry ID")
		}
		return a.waiting(c.Context(), o)
	}
	return c
}

func topicFlag(c *cobra.Command, topic *string) {
	c.Flags().StringVar(topic, "topic", "", "only messages to this `topic`")
}

// waiting prints how many messages are not sent yet, and whether a relay sends them.
func (a *app) waiting(ctx context.Context, o *openOutbox) error {
	n, oldest, err := o.Waiting(ctx)
	if err != nil {
		return o.source.Explain(err)
	}
	target, err := o.Target(ctx)
	if err != nil {
		return o.source.Explain(err)
	}
	unrouted, err := o.Unrouted(ctx)
	if err != nil {
		return o.source.Explain(err)
	}
	a.out.Object(struct {
		Waiting  int64     `json:"waiting"`
		Oldest   time.Time `json:"oldest,omitzero"`
		Relay    string    `json:"relay"`
		Unrouted []string  `json:"unrouted,omitempty"`
	}{n, oldest, target, unrouted}, func() {
		a.out.Linef("")
		if n == 0 {
			a.out.Linef("Waiting to be sent: none.")
		} else {
			a.out.Linef("Waiting to be sent: %s, the oldest since %s.", plural(n, "message"), report.Time(oldest))
		}
		switch {
		case target == "":
			a.out.Linef("No relay runs: start the service that runs it, or sekali outbox relay.")
		case n == 0:
			a.out.Linef("A relay runs. It sends to %s.", report.Printable(target))
		case len(unrouted) > 0:
			a.out.Linef("A relay runs. It sends to %s.\nBut %s.", report.Printable(target), ops.UnroutedText(unrouted))
		default:
			a.out.Linef("A relay runs. It sends to %s.\nIf the messages stay, its log says why.", report.Printable(target))
		}
	})
	return nil
}

func (a *app) outboxShow() *cobra.Command {
	bodyOnly := false
	c := &cobra.Command{
		Use:   "show ID",
		Short: "One message that was set aside: reason, metadata, body",
		Long: `Shows everything that is known about a message that the broker refused.

It never changes the message. With --body, it prints only the body: into a file or a
pipe byte by byte, and on a terminal without control characters.`,
		Example: "  sekali outbox show 12\n  sekali outbox show 12 --body | jq .",
		Args:    exactly("ID"),
	}
	c.Flags().BoolVar(&bodyOnly, "body", false, "print only the body")
	c.Flags().BoolVar(&a.showSecrets, "show-secrets", false, showSecretsUsage)
	c.RunE = func(c *cobra.Command, args []string) error {
		id, err := asideID(args[0])
		if err != nil {
			return err
		}
		o, err := a.outbox(c.Context())
		if err != nil {
			return err
		}
		m, err := o.find(c.Context(), id)
		if err != nil {
			return err
		}
		payload := []byte(m.Message.Payload)
		if bodyOnly {
			return a.body(payload)
		}
		out := newAsideOut(m)
		if out.Metadata = m.Message.Metadata; !a.showSecrets {
			out.Metadata = secret.Metadata(out.Metadata)
		}
		if utf8.Valid(payload) {
			out.Text = string(payload)
		} else {
			out.Bytes = payload
		}
		a.out.Object(out, func() {
			a.out.Fields("Message", number(out.ID), "Topic", out.Topic, "Event ID", out.EventID, "UUID", out.UUID,
				"Written at", report.Time(out.WrittenAt), "Refused at", report.Time(out.RefusedAt), "Reason", out.Reason)
			a.out.Linef("\nMetadata")
			for _, name := range slices.Sorted(maps.Keys(out.Metadata)) {
				a.out.Linef("  %s: %s", report.Printable(name), report.Printable(out.Metadata[name]))
			}
			a.bodyPart(payload, fmt.Sprintf("sekali outbox show %d --body", id))
			a.out.Linef("\nNext: fix the cause, then sekali outbox retry %d", id)
			a.out.Linef("To give it up: sekali outbox discard %d --why ...", id)
		})
		return nil
	}
	return c
}
