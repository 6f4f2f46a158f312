package faults

import (
	"fmt"
	"slices"
	"strings"
)

// finding is a mistake, as the developer reads about it.
type finding struct {
	headline  string // the likely cause, with the line to change
	statement string // of that line
	advice    string

	story   *story // nil for the first run
	found   string // how, if there is no story
	cut     *request
	changes []change

	unexplained bool // no statement is to blame for the changes
}

// String returns the cause first, and then how it was found.
func (f *finding) String() string {
	var b strings.Builder
	b.WriteString(f.headline + "\n")
	quote(&b, f.statement)
	if f.advice != "" {
		b.WriteString(f.advice + "\n")
	}
	if f.story != nil {
		b.WriteString("\nHow it was found: " + f.how() + "\n")
	}
	if f.found != "" {
		b.WriteString("\nHow it was found: " + f.found + "\n")
	}
	for _, c := range f.changes {
		c.write(&b)
	}
	return b.String()
}

// onlyInVarying reports whether all changes are in columns that also vary between undisturbed runs.
func (f *finding) onlyInVarying() bool {
	return len(f.changes) > 0 && !slices.ContainsFunc(f.changes, func(c change) bool { return !c.inVarying })
}

func (f *finding) how() string {
	switch {
	case f.cut != nil:
		when, then := "before the database got it", "Then the message was delivered again."
		if f.story.fate == refuse {
			return fmt.Sprintf("the statement %s of %s failed, and the connection was not lost.", brief(f.cut.statement), f.cut.site)
		}
		if f.story.fate == loseAnswer {
			when, then = "after the database got it, and before the answer came", "Then the service was started again, and got the message again."
		}
		if f.story.fails {
			then = "So the message failed, and nothing of it may stay."
		}
		return fmt.Sprintf("the connection was cut at the statement %s of %s, %s. %s", brief(f.cut.statement), f.cut.site, when, then)
	case f.story.copies > 1:
		return fmt.Sprintf("%d copies of the message were delivered at once.", f.story.copies)
	case f.story.silent:
		return "the other service got the call, and its answer was lost."
	case f.story.again:
		return "the message was delivered again after it had succeeded."
	}
	return "the message was handled twice, each time with the tables of the seed."
}

// write lists the rows that are wrong.
func (c change) write(b *strings.Builder) {
	more, missing := "has, and should not have", "lacks"
	if len(c.more) > 0 && len(c.missing) > 0 {
		more, missing = "has", "should have"
	}
	c.list(b, more, c.more)
	c.list(b, missing, c.missing)
}

func (c change) list(b *strings.Builder, verb string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(b, "  %s %s:\n", c.table, verb)
	for _, row := range rows[:min(len(rows), most)] {
		cells := make([]string, len(row))
		for i, value := range row {
			cells[i] = c.columns[i] + "=" + brief(value)
		}
		b.WriteString("      " + strings.Join(cells, " ") + "\n")
	}
	if len(rows) > most {
		fmt.Fprintf(b, "      and %d more\n", len(rows)-most)
	}
}

// most is how many rows a report lists.
const most = 5

func quote(b *strings.Builder, statement string) {
	if statement != "" {
		b.WriteString("      " + brief(statement) + "\n")
	}
}

// brief shortens a text to one line.
func brief(text string) string {
	const long = 160
	text = strings.Join(strings.Fields(text), " ")
	if len(text) > long {
		text = strings.ToValidUTF8(text[:long], "") + "..."
	}
	return text
}
