package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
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
	// Whole keeps texts from being cut, for a pipe or a file.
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

// Width is the most columns of a wrapped text, so that it fits a small terminal.
const Width = 80

// Table prints rows as they come: JSON at once, lines for people in portions. It cuts no cell, because people copy
// names, keys and times into other commands.
type Table struct {
	p     *Printer
	lines []line
	rows  int
}

// line has cells, or a note about the row before it.
type line struct {
	cells []string
	note  advice.Text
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
		if last, ok := cells[len(cells)-1].(advice.Text); ok && last != nil {
			texts[len(cells)-1] = PrintableText(last).Render(t.p.Scope)
		}
		t.lines = append(t.lines, line{cells: texts})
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

// flush prints the lines so far. A line without cells would end the columns of a tabwriter, so the rows are aligned by
// themselves, and the notes are put between them afterwards.
func (t *Table) flush() {
	var aligned bytes.Buffer
	columns := tabwriter.NewWriter(&aligned, 0, 0, 2, ' ', 0)
	for _, l := range t.lines {
		if l.cells != nil {
			_, _ = fmt.Fprintln(columns, strings.Join(l.cells, "\t")+"\t")
		}
	}
	t.p.keep(columns.Flush())

	for _, l := range t.lines {
		switch {
		case l.heading:
			t.p.Verbatim("")
			t.p.Wrap("", l.note)
		case l.cells == nil:
			t.p.Wrap("  ", l.note)
		default:
			row, _ := aligned.ReadString('\n')
			t.p.Verbatim(strings.TrimRight(row, " \n"))
		}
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
