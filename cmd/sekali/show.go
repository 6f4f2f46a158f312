package main

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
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
		Args:    exactly("ID"),
	}
	c.Flags().BoolVar(&bodyOnly, "body", false, "print only the body")
	c.Flags().BoolVar(&a.showSecrets, "show-secrets", false, showSecretsUsage)
	c.Flags().BoolVar(&original, "original", false, "the message as it was before an operator edited it")
	c.RunE = func(c *cobra.Command, args []string) error {
		l, id, err := a.letter(c.Context(), args[0])
		if err != nil {
			return err
		}
		if original {
			return a.original(c, l, id, bodyOnly)
		}
		letter, err := l.Letters.Get(c.Context(), id)
		if err != nil {
			return l.explain(err)
		}
		if bodyOnly {
			return a.body(letter.Message.Body)
		}
		judged, err := l.Letters.Judge(c.Context(), letter)
		if err != nil {
			return l.explain(err)
		}
		events, err := l.Letters.History(c.Context(), id)
		if err != nil {
			return l.explain(err)
		}
		move, err := letters.MoveOf(c.Context(), &l.System, letter)
		if err != nil {
			return l.explain(err)
		}
		s, _ := a.orderSystem(c.Context(), l) // the letter is shown also without advice about its group
		a.show(a.letterOut(letters.Judged{Letter: letter, Judgement: judged[0]}, l.Label(l.Name)), events, move,
			letters.Source(c.Context(), &l.System, letter),
			letters.Order(c.Context(), s, letter), letters.Next(c.Context(), s, letter, judged[0]))
		return nil
	}
	return c
}

const showSecretsUsage = "do not mask credentials in headers, such as Authorization" //nolint:gosec // a help text

// showOut is a letter with its message in JSON.
type showOut struct {
	letterOut
	Message messageOut  `json:"message"`
	History []dlq.Event `json:"history"`
	Next    advice.Text `json:"next"`
}

type messageOut struct {
	UUID       string               `json:"uuid,omitempty"`
	Exchange   string               `json:"exchange"`
	RoutingKey string               `json:"routing_key"`
	Properties map[string]string    `json:"properties"`
	Headers    map[string]headerOut `json:"headers"`
	bodyOut
}

type headerOut struct {
	Type string `json:"type"`
	Text string `json:"text"`
}

func (a *app) newMessageOut(m *dlq.Message) messageOut {
	out := messageOut{UUID: m.UUID, Exchange: m.Exchange, RoutingKey: m.RoutingKey, Properties: map[string]string{}, Headers: map[string]headerOut{}}
	p := m.Properties
	for name, text := range map[string]string{
		"message-id": p.MessageID, "content-type": p.ContentType, "content-encoding": p.ContentEncoding, "correlation-id": p.CorrelationID,
		"reply-to": p.ReplyTo, "expiration": p.Expiration, "type": p.Type, "user-id": p.UserID, "app-id": p.AppID,
		"timestamp": strings.Trim(report.Time(p.Timestamp), "-"), "delivery-mode": number(p.DeliveryMode), "priority": number(p.Priority),
	} {
		if text != "" {
			out.Properties[name] = text
		}
	}
	headers := m.Headers
	if !a.showSecrets {
		headers = secret.Headers(headers)
	}
	for name, v := range headers {
		out.Headers[name] = newHeaderOut(v)
	}
	out.bodyOut = newBodyOut(m.Body)
	return out
}

// newHeaderOut returns the AMQP type of a header's value, and its text.
func newHeaderOut(v any) headerOut {
	switch v := v.(type) {
	case nil:
		return headerOut{"void", ""}
	case []byte:
		return headerOut{"bytes", hex.EncodeToString(v)}
	case time.Time:
		return headerOut{"timestamp", report.Time(v)}
	case dlq.Decimal:
		return headerOut{"decimal", v.String()}
	case []any:
		parts := make([]string, len(v))
		for i, e := range v {
			out := newHeaderOut(e)
			parts[i] = out.Type + " " + out.Text
		}
		return headerOut{"array", "[" + strings.Join(parts, ", ") + "]"}
	case map[string]any:
		parts := make([]string, 0, len(v))
		for _, name := range slices.Sorted(maps.Keys(v)) {
			out := newHeaderOut(v[name])
			parts = append(parts, name+"="+out.Type+" "+out.Text)
		}
		return headerOut{"table", "{" + strings.Join(parts, ", ") + "}"}
	}
	return headerOut{fmt.Sprintf("%T", v), fmt.Sprint(v)} // the other types have the same name in Go
}

func (a *app) show(letter letterOut, events []dlq.Event, move *dlq.Move, source, order string, next advice.Text) {
	l, j := letter.Letter, letter.Judgement
	ref := func(id int64) string {
		if id == 0 {
			return ""
		}
		return system.Ref(letter.In, id)
	}
	out := showOut{letter, a.newMessageOut(l.Message), events, next}
	a.out.Object(out, func() {
		fingerprint := hex.EncodeToString(l.Fingerprint)
		if l.FingerprintGuessed {
			fingerprint += " (of the body)"
		}
		diedLabel, diedIn, movedTo := "Died in", l.Queue, ""
		if move != nil {
			diedLabel, diedIn, movedTo = "First died in", move.From, move.To
		}
		a.out.Fields("Letter", ref(l.ID), "State", string(l.State), "Verdict", verdict(l, j, ": "+j.Why), "Inbox", j.Inbox,
			diedLabel, diedIn, "Moved to", movedTo, "Collected from", source,
			"Consumer", l.Consumer, "Key", l.Key, "No key", l.NoKey, "Fingerprint", fingerprint,
			"Reason", letters.Reason(l.Reason),
			"Error", advice.Read(l.Error), "First error", advice.Read(l.FirstError), "Other error", advice.Read(l.OtherError),
			"Kind", l.Kind, "Attempts", number(l.Attempts),
			"First failure", moment(l.FirstFailure), "Died at", strings.TrimPrefix(moment(l.DiedAt)+", ", ", ")+report.Duration(l.Age)+" ago", "Unprocessed at", moment(l.ClaimedAt),
			"Collected at", moment(l.CollectedAt), "Copies seen", number(l.Seen), "Redrives", strconv.Itoa(l.Redrives), "Last redrive", l.Run,
			"Copy of", ref(l.CopyOf), "Merged into", ref(l.MergedInto), "Order", order)
		a.out.Linef("\nHistory")
		a.history(events)
		a.message(l.Message, advice.DLQShow.ID(ref(l.ID)).Flags("--body"))
		a.out.Linef("")
		a.printNext("", out.Next)
	})
}

// printNext prints what to do with a letter. No word follows a command on its line.
func (a *app) printNext(indent string, next advice.Text) {
	label := "Next: "
	for _, step := range report.PrintableText(next).Steps() {
		a.out.Wrap(indent+label, step)
		label = "      "
	}
}

// history prints the events of a letter.
func (a *app) history(events []dlq.Event) {
	table := a.out.Table("AT", "WHAT", "STATE", "WHO")
	for _, e := range events {
		table.Row(e, e.At, e.What, e.State, e.Who)
		texts := []advice.Text{advice.Prose(e.Run), advice.Prose(e.Why), a.shortError(e.Text)}
		table.Notef("%s", advice.Join(slices.DeleteFunc(texts, func(t advice.Text) bool { return t == nil }), ": "))
	}
	table.End("nothing")
}

// message prints properties, headers and the beginning of the body. all is the command for the rest.
func (a *app) message(m *dlq.Message, all advice.Command) {
	out := a.newMessageOut(m)
	a.out.Linef("\nProperties")
	var fields []any
	for _, name := range slices.Sorted(maps.Keys(out.Properties)) {
		fields = append(fields, "  "+name, out.Properties[name])
	}
	a.out.Fields(append(fields, "  exchange", m.Exchange, "  routing key", m.RoutingKey, "  uuid", m.UUID)...)
	a.out.Linef("\nHeaders")
	delete(out.Headers, copyid.Header) // it only encodes the uuid above
	for _, name := range slices.Sorted(maps.Keys(out.Headers)) {
		header := out.Headers[name]
		value := advice.Prose(header.Text)
		if slices.Contains(errorHeaders, name) {
			value = advice.Read(header.Text)
		}
		a.out.Wrap("  ", report.PrintableText(advice.Textf("%s (%s): %s", name, header.Type, value)))
	}
	a.bodyPart(m.Body, all)
}

// shownBytes is how much of a body is printed among other things.
const shownBytes = 2000

// bodyPart prints the beginning of a body, and which command prints all of it.
func (a *app) bodyPart(b []byte, all advice.Command) {
	a.out.Linef("\nBody (%s)", plural(len(b), "byte"))
	if len(b) <= shownBytes {
		a.out.Verbatim(body(b))
		return
	}
	a.out.Verbatim(body(beginning(b, shownBytes)))
	a.out.Linef("... (all of it: %s)", all)
}

// beginning returns at most n bytes. It cuts text between characters.
func beginning(b []byte, n int) []byte {
	cut := b[:min(len(b), n)]
	for utf8.Valid(b) && !utf8.Valid(cut) {
		cut = cut[:len(cut)-1]
	}
	return cut
}

// escapesTooMuch reports whether a body has over a million unprintable characters. In JSON, each takes six bytes.
func escapesTooMuch(b []byte) bool {
	n := 0
	for _, r := range string(b) {
		if !unicode.IsPrint(r) && r != '\n' && r != '\r' && r != '\t' {
			n++
		}
	}
	return n > 1_000_000
}

// shownAlone is how much of a body --body prints on a terminal.
const shownAlone = 1 << 20

// body prints a body alone. A producer's bytes must not reach a terminal.
func (a *app) body(b []byte) error {
	if a.onTerminal() {
		_, err := fmt.Fprintln(a.stdout, body(beginning(b, shownAlone)))
		if len(b) > shownAlone {
			a.stderr.Linef("sekali: this is the first MiB of %s: a file or a pipe gets all", plural(len(b), "byte"))
		}
		return err
	}
	_, err := a.stdout.Write(b)
	return err
}

// moment is a time for a field, "" if there is none.
func moment(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return report.Time(t)
}

// number is a number for a field, "" if it is 0.
func number[N cmp.Ordered](n N) string {
	if text := fmt.Sprint(n); text != "0" {
		return text
	}
	return ""
}

// body returns text as it is, and everything else in hex.
func body(b []byte) string {
	text := strings.ReplaceAll(strings.ReplaceAll(strings.TrimRight(string(b), "\n"), "\r\n", "\n"), "\t", "    ")
	switch {
	case len(b) == 0:
		return "(empty)"
	case !utf8.Valid(b) || strings.ContainsFunc(text, func(r rune) bool { return r < ' ' && r != '\n' || r == 0x7f }):
		return strings.TrimRight(hex.Dump(b), "\n")
	}
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = report.Printable(lines[i])
	}
	return strings.Join(lines, "\n")
}

// verdict returns the verdict and more text. It says what a redrive would do, so a letter that needs none has no verdict.
func verdict(l *dlq.Letter, j dlq.Judgement, more string) advice.Text {
	if !(letters.Judged{Letter: l, Judgement: j}).Proves() {
		return nil
	}
	return advice.Textf("%s%s", j.Verdict, advice.Read(more))
}

// errorHeaders hold the text of an error, which can suggest a command.
var errorHeaders = []string{
	wire.HeaderFirstError, wire.HeaderOtherError, wire.HeaderLastError, wire.HeaderReason, wire.PoisonReason,
}
