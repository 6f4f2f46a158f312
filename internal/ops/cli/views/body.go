package views

import (
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
)

// BodyOut is a body in JSON: a text, or other bytes in base64.
type BodyOut struct {
	Text  string `json:"text,omitempty"`
	Bytes []byte `json:"base64,omitempty"`
}

// NewBodyOut keeps a body as text if it is readable, and otherwise as bytes.
func NewBodyOut(b []byte) BodyOut {
	if utf8.Valid(b) && !escapesTooMuch(b) {
		return BodyOut{Text: string(b)}
	}
	return BodyOut{Bytes: b}
}

const ShowSecretsUsage = "do not mask credentials in headers, such as Authorization" //nolint:gosec // a help text

// ShownBytes is how much of a body is printed among other things.
const ShownBytes = 2000

// BodyPart prints the beginning of a body, and which command prints all of it.
func BodyPart(a *invocation.App, b []byte, all advice.Command) {
	a.Out.Linef("\nBody (%s)", advice.Plural(len(b), "byte"))
	if len(b) <= ShownBytes {
		a.Out.Verbatim(body(b))
		return
	}
	a.Out.Verbatim(body(beginning(b, ShownBytes)))
	a.Out.Linef("... (all of it: %s)", all)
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

// Body prints a body alone. A producer's bytes must not reach a terminal.
func Body(a *invocation.App, b []byte) error {
	if a.OnTerminal() {
		_, err := fmt.Fprintln(a.Stdout, body(beginning(b, shownAlone)))
		if len(b) > shownAlone {
			a.Stderr.Linef("sekali: this is the first MiB of %s: a file or a pipe gets all", advice.Plural(len(b), "byte"))
		}
		return err
	}
	_, err := a.Stdout.Write(b)
	return err
}

// Moment is a time for a field, "" if there is none.
func Moment(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return report.Time(t)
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

// Content prints the metadata and the beginning of the body. show is the command that has printed them.
func Content(a *invocation.App, metadata map[string]string, payload []byte, show advice.Command) {
	a.Out.Linef("\nMetadata")
	for _, name := range slices.Sorted(maps.Keys(metadata)) {
		a.Out.Linef("  %s: %s", report.Printable(name), report.Printable(metadata[name]))
	}
	BodyPart(a, payload, show.Flags("--body"))
}
