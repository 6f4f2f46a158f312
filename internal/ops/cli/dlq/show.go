package dlq

import (
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func (a *app) dlqShow() *cobra.Command {
	bodyOnly, original := false, false
	c := &cobra.Command{
		Use:   "show ID",
		Short: "One letter: message, verdict with its reason, history",
		Long: `Shows everything that is known about a letter: where it failed and why, each header
with its type, the properties, the body (as text or in hex), whether it was processed,
and what operators did with it.

It never changes the letter. With --body, it prints only the body: into a file or a
pipe byte by byte, and on a terminal without control characters.`,
		Example: "  sekali dlq show 4711\n  sekali dlq show 4711 --body | jq .",
		Args:    usage.Exactly("ID"),
	}
	c.Flags().BoolVar(&bodyOnly, "body", false, "print only the body")
	c.Flags().BoolVar(&a.ShowSecrets, "show-secrets", false, views.ShowSecretsUsage)
	c.Flags().BoolVar(&original, "original", false, "the message as it was before an operator edited it")
	c.RunE = func(c *cobra.Command, args []string) error {
		l, id, err := choice.Letter(c.Context(), a.App, args[0])
		if err != nil {
			return err
		}
		if original {
			return a.original(c, l, id, bodyOnly)
		}
		letter, err := l.Letters.Get(c.Context(), id)
		if err != nil {
			return l.Explain(err)
		}
		if bodyOnly {
			return views.Body(a.App, letter.Message.Body)
		}
		judged, err := l.Letters.Judge(c.Context(), letter)
		if err != nil {
			return l.Explain(err)
		}
		events, err := l.Letters.History(c.Context(), id)
		if err != nil {
			return l.Explain(err)
		}
		move, err := letters.MoveOf(c.Context(), &l.System, letter)
		if err != nil {
			return l.Explain(err)
		}
		s, _ := systems.ForOrder(c.Context(), a.App, l) // the letter is shown also without advice about its group
		a.show(views.NewLetterOut(a.App, letters.Judged{Letter: letter, Judgement: judged[0]}, l.Label(l.Name)), events, move,
			letters.Source(c.Context(), &l.System, letter),
			letters.Order(c.Context(), s, letter), letters.Next(c.Context(), s, letter, judged[0]))
		return nil
	}
	return c
}

// ShowOut is a letter with its message in JSON.
type ShowOut struct {
	views.LetterOut
	Message MessageOut  `json:"message"`
	History []dlq.Event `json:"history"`
	Next    advice.Text `json:"next"`
}

// MessageOut is the message of a dead letter in JSON.
type MessageOut struct {
	UUID       string               `json:"uuid,omitempty"`
	Exchange   string               `json:"exchange"`
	RoutingKey string               `json:"routing_key"`
	Properties map[string]string    `json:"properties"`
	Headers    map[string]HeaderOut `json:"headers"`
	views.BodyOut
}

// HeaderOut is a header's value in JSON.
type HeaderOut struct {
	Type string `json:"type"`
	Text string `json:"text"`
}

func (a *app) newMessageOut(m *dlq.Message) MessageOut {
	out := MessageOut{UUID: m.UUID, Exchange: m.Exchange, RoutingKey: m.RoutingKey, Properties: map[string]string{}, Headers: map[string]HeaderOut{}}
	p := m.Properties
	for name, text := range map[string]string{
		"message-id": p.MessageID, "content-type": p.ContentType, "content-encoding": p.ContentEncoding, "correlation-id": p.CorrelationID,
		"reply-to": p.ReplyTo, "expiration": p.Expiration, "type": p.Type, "user-id": p.UserID, "app-id": p.AppID,
		"timestamp": strings.Trim(report.Time(p.Timestamp), "-"), "delivery-mode": usage.Number(p.DeliveryMode), "priority": usage.Number(p.Priority),
	} {
		if text != "" {
			out.Properties[name] = text
		}
	}
	headers := m.Headers
	if !a.ShowSecrets {
		headers = secret.Headers(headers)
	}
	for name, v := range headers {
		out.Headers[name] = newHeaderOut(v)
	}
	out.BodyOut = views.NewBodyOut(m.Body)
	return out
}

// newHeaderOut returns the AMQP type of a header's value, and its text.
func newHeaderOut(v any) HeaderOut {
	switch v := v.(type) {
	case nil:
		return HeaderOut{"void", ""}
	case []byte:
		return HeaderOut{"bytes", hex.EncodeToString(v)}
	case time.Time:
		return HeaderOut{"timestamp", report.Time(v)}
	case dlq.Decimal:
		return HeaderOut{"decimal", v.String()}
	case []any:
		parts := make([]string, len(v))
		for i, e := range v {
			out := newHeaderOut(e)
			parts[i] = out.Type + " " + out.Text
		}
		return HeaderOut{"array", "[" + strings.Join(parts, ", ") + "]"}
	case map[string]any:
		parts := make([]string, 0, len(v))
		for _, name := range slices.Sorted(maps.Keys(v)) {
			out := newHeaderOut(v[name])
			parts = append(parts, name+"="+out.Type+" "+out.Text)
		}
		return HeaderOut{"table", "{" + strings.Join(parts, ", ") + "}"}
	}
	return HeaderOut{fmt.Sprintf("%T", v), fmt.Sprint(v)} // the other types have the same name in Go
}

func (a *app) show(letter views.LetterOut, events []dlq.Event, move *dlq.Move, source, order string, next advice.Text) {
	l, j := letter.Letter, letter.Judgement
	ref := func(id int64) string {
		if id == 0 {
			return ""
		}
		return system.Ref(letter.In, id)
	}
	out := ShowOut{letter, a.newMessageOut(l.Message), events, next}
	a.Out.Object(out, func() {
		fingerprint := hex.EncodeToString(l.Fingerprint)
		if l.FingerprintGuessed {
			fingerprint += " (of the body)"
		}
		diedLabel, diedIn, movedTo := "Died in", l.Queue, ""
		if move != nil {
			diedLabel, diedIn, movedTo = "First died in", move.From, move.To
		}
		a.Out.Fields("Letter", ref(l.ID), "State", string(l.State), "Verdict", views.Verdict(l, j, ": "+j.Why), "Inbox", j.Inbox,
			diedLabel, diedIn, "Moved to", movedTo, "Collected from", source,
			"Consumer", l.Consumer, "Key", l.Key, "No key", l.NoKey, "Fingerprint", fingerprint,
			"Reason", letters.Reason(l.Reason),
			"Error", advice.Read(l.Error), "First error", advice.Read(l.FirstError), "Other error", advice.Read(l.OtherError),
			"Kind", l.Kind, "Attempts", usage.Number(l.Attempts),
			"First failure", views.Moment(l.FirstFailure), "Died at", strings.TrimPrefix(views.Moment(l.DiedAt)+", ", ", ")+report.Duration(l.Age)+" ago", "Unprocessed at", views.Moment(l.ClaimedAt),
			"Collected at", views.Moment(l.CollectedAt), "Copies seen", usage.Number(l.Seen), "Redrives", strconv.Itoa(l.Redrives), "Last redrive", l.Run,
			"Copy of", ref(l.CopyOf), "Merged into", ref(l.MergedInto), "Order", order)
		a.Out.Linef("\nHistory")
		a.history(events)
		a.message(l.Message, advice.DLQShow.ID(ref(l.ID)).Flags("--body"))
		a.Out.Linef("")
		views.PrintNext(a.App, "", out.Next)
	})
}

// history prints the events of a letter.
func (a *app) history(events []dlq.Event) {
	table := a.Out.Table("AT", "WHAT", "STATE", "WHO")
	for _, e := range events {
		table.Row(e, e.At, e.What, e.State, e.Who)
		texts := []advice.Text{advice.Prose(e.Run), advice.Prose(e.Why), views.ShortError(a.App, e.Text)}
		table.Notef("%s", advice.Join(slices.DeleteFunc(texts, func(t advice.Text) bool { return t == nil }), ": "))
	}
	table.End("nothing")
}

// message prints properties, headers and the beginning of the body. all is the command for the rest.
func (a *app) message(m *dlq.Message, all advice.Command) {
	out := a.newMessageOut(m)
	a.Out.Linef("\nProperties")
	var fields []any
	for _, name := range slices.Sorted(maps.Keys(out.Properties)) {
		fields = append(fields, "  "+name, out.Properties[name])
	}
	a.Out.Fields(append(fields, "  exchange", m.Exchange, "  routing key", m.RoutingKey, "  uuid", m.UUID)...)
	a.Out.Linef("\nHeaders")
	delete(out.Headers, copyid.Header) // it only encodes the uuid above
	for _, name := range slices.Sorted(maps.Keys(out.Headers)) {
		header := out.Headers[name]
		value := advice.Prose(header.Text)
		if slices.Contains(errorHeaders, name) {
			value = advice.Read(header.Text)
		}
		a.Out.Wrap("  ", report.PrintableText(advice.Textf("%s (%s): %s", name, header.Type, value)))
	}
	views.BodyPart(a.App, m.Body, all)
}

// errorHeaders hold the text of an error, which can suggest a command.
var errorHeaders = []string{
	wire.HeaderFirstError, wire.HeaderOtherError, wire.HeaderLastError, wire.HeaderReason, wire.PoisonReason,
}
