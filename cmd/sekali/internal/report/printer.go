package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// Printer prints results: text for people, or one JSON object a line for scripts. It keeps the
// first error of a write, see Err.
type Printer struct {
	// Scope is added to the commands in texts for people.
	Scope advice.Scope
	// Whole keeps cells and texts from being cut, for a pipe or a file.
	Whole bool

	w    io.Writer
	json bool
	err  error
}

// New returns a printer on w.
func New(w io.Writer, asJSON bool) *Printer { return &Printer{w: w, json: asJSON} }

// Err returns the first error of a write.
func (p *Printer) Err() error { return p.err }

func (p *Printer) keep(err error) {
	if p.err == nil {
		p.err = err
	}
}

// Object prints v as one line of JSON. For people, it calls text instead.
func (p *Printer) Object(v any, text func()) {
	if !p.json {
		text()
		return
	}
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	p.keep(encoder.Encode(v))
	_, err := p.w.Write(escape(out.Bytes()))
	p.keep(err)
}

// escape replaces characters that JSON allows, but that could change a terminal or hide text.
func escape(line []byte) []byte {
	if !bytes.ContainsFunc(line, hidden) {
		return line
	}
	var out []byte
	for _, r := range string(line) {
		if !hidden(r) {
			out = utf8.AppendRune(out, r)
			continue
		}
		for _, unit := range utf16.Encode([]rune{r}) {
			out = fmt.Appendf(out, `\u%04x`, unit)
		}
	}
	return out
}

func hidden(r rune) bool { return r > '~' && !unicode.IsPrint(r) }

// Linef prints a line for people. Texts from outside must be made Printable first.
func (p *Printer) Linef(format string, args ...any) {
	p.Verbatim(advice.Textf(format, args...).Render(p.Scope))
}

// Verbatim prints a line for people as it is.
func (p *Printer) Verbatim(text string) {
	if !p.json {
		_, err := fmt.Fprintln(p.w, text)
		p.keep(err)
	}
}

// Fields prints names and values below each other for people, without empty values. A value is a string or advice.
func (p *Printer) Fields(pairs ...any) {
	if p.json {
		return
	}

	var names []string
	var values []advice.Text
	width := 0
	for i := 0; i+1 < len(pairs); i += 2 {
		if name, value := fmt.Sprint(pairs[i]), advice.Textf("%v", pairs[i+1]); value != nil {
			names, values, width = append(names, name), append(values, value), max(width, len(name))
		}
	}

	for i, name := range names {
		p.Wrap(fmt.Sprintf("%-*s  ", width, name), PrintableText(values[i]))
	}
}

// Short cuts a text for a terminal.
func (p *Printer) Short(text string, runes int) string {
	if p.Whole {
		return text
	}
	return Short(text, runes)
}

// ShortText is Short for advice.
func (p *Printer) ShortText(text advice.Text, runes int) advice.Text {
	if p.Whole {
		return text
	}
	return text.Short(runes)
}

// Width is how many columns a table may have: that of a small terminal.
const Width = 80

// Table prints rows as they come: JSON at once, lines for people in portions. Lines are at most
// Width wide, unless the Printer is Whole.
type Table struct {
	// WholeNames keeps the first cells from being cut. One that does not fit gets a line of its own.
	WholeNames bool

	p     *Printer
	lines []line
	rows  int
}

// line has cells, or a note about the row before it.
type line struct {
	cells []string
	// last is the last cell, if it is advice. Its scope does not count for the width.
	last advice.Text
	note advice.Text
	// heading makes the note one about the rows after it.
	heading bool
}

// portion is how many rows are aligned with each other. A long table needs little memory.
const portion = 500

// Table begins a table with these columns.
func (p *Printer) Table(head ...string) *Table {
	return &Table{p: p, lines: []line{{cells: head}}}
}

// Row prints a row: object in JSON, the cells for people. The last cell can be an advice.Text.
func (t *Table) Row(object any, cells ...any) {
	t.p.Object(object, func() {
		if t.rows++; t.rows%portion == 0 {
			t.flush()
		}
		texts := make([]string, len(cells))
		for i, cell := range cells {
			texts[i] = text(cell)
		}
		last, _ := cells[len(cells)-1].(advice.Text)
		t.lines = append(t.lines, line{cells: texts, last: PrintableText(last)})
	})
}

// Notef adds a text below the last row, for people only. Long texts get several lines.
func (t *Table) Notef(format string, args ...any) {
	if note := PrintableText(advice.Textf(format, args...)); !t.p.json && note != nil {
		t.lines = append(t.lines, line{note: note})
	}
}

// Headingf begins a group of rows, for people only.
func (t *Table) Headingf(format string, args ...any) {
	if !t.p.json {
		t.lines = append(t.lines, line{note: PrintableText(advice.Textf(format, args...)), heading: true})
	}
}

func text(cell any) string {
	switch v := cell.(type) {
	case time.Time:
		return Time(v)
	case time.Duration:
		return Duration(v)
	}
	if s := Printable(fmt.Sprint(cell)); s != "" {
		return s
	}
	return "-"
}

// End prints the last rows, or none if there was no row.
func (t *Table) End(none string) {
	if t.rows == 0 {
		t.p.Linef("%s", none)
		return
	}
	t.flush()
}

// shortest is how far a column is cut to make a line fit.
const shortest = 8

// upToTime matches the part of a cell that is never cut: people copy times into other commands.
var upToTime = regexp.MustCompile(`^.{0,30}\d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ.?`)

func (t *Table) flush() {
	var widths, least []int
	total := -2
	for _, l := range t.lines {
		for i, cell := range l.cells {
			if i == len(widths) {
				widths, least = append(widths, 0), append(least, shortest)
			}
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
			least[i] = max(least[i], utf8.RuneCountInString(upToTime.FindString(cell)))
		}
	}
	for _, w := range widths {
		total += w + 2
	}
	for ; total > Width && !t.p.Whole; total-- {
		widest := -1
		for i, w := range widths {
			if w > least[i] && (widest < 0 || w > widths[widest] && !t.WholeNames) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		widths[widest]--
	}
	for _, l := range t.lines {
		if l.heading {
			t.p.Verbatim("")
			t.p.Wrap("", l.note)
			continue
		}
		if l.cells == nil {
			t.p.Wrap("  ", l.note)
			continue
		}
		var out strings.Builder
		for i, cell := range l.cells {
			if i == 0 && t.WholeNames && utf8.RuneCountInString(cell) > widths[0] {
				t.p.Verbatim(cell)
				cell = ""
			}
			if cell = Short(cell, widths[i]); l.last != nil && i == len(l.cells)-1 {
				cell = l.last.Short(widths[i]).Render(t.p.Scope)
			}
			fmt.Fprintf(&out, "%-*s  ", widths[i], cell)
		}
		t.p.Verbatim(strings.TrimRight(out.String(), " "))
	}
	t.lines = nil
}

// Wrap prints a text in lines that are at most Width wide, as far as its words allow. The first one
// begins with first, and the others with as many blanks.
func (p *Printer) Wrap(first string, text advice.Text) {
	line, indent := first, strings.Repeat(" ", utf8.RuneCountInString(first))
	width := utf8.RuneCountInString(first) // of the line
	for i, word := range text.Words(p.Scope) {
		n := utf8.RuneCountInString(word)
		switch {
		case i == 0:
		case width+1+n > Width:
			p.Verbatim(line)
			line, width = indent, len(indent)
		default:
			line, width = line+" ", width+1
		}
		line, width = line+word, width+n
	}
	p.Verbatim(line)
}
