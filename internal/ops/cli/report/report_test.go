package report

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

func TestPrintedTextCannotChangeATerminal(t *testing.T) {
	for in, want := range map[string]string{
		"plain Ünïcode ☕":    "plain Ünïcode ☕",
		"a\x1b[2Jb":          `a\x1b[2Jb`,
		"line\nbreak\ttab":   `line\nbreak\ttab`,
		"bell\a \"quoted\"":  `bell\a "quoted"`,
		"broken \xff utf-8":  `broken \xff utf-8`,
		"right\u202eto left": `right\u202eto left`,
	} {
		if got := Printable(in); got != want {
			t.Errorf("%q is printed as %q, want %q", in, got, want)
		}
	}
}

type row struct {
	A string `json:"a"`
	B string `json:"b"`
}

func table(w *bytes.Buffer, asJSON bool, rows ...row) {
	tab := New(w, asJSON).Table("A", "B")
	for _, r := range rows {
		tab.Row(r, r.A, r.B)
	}
	tab.End("none")
}

func TestATableIsAlignedAndEmptyCellsAreMarked(t *testing.T) {
	var w bytes.Buffer
	table(&w, false, row{"long value", "x"}, row{"", "\x1b[0m"})
	if want := "A           B\nlong value  x\n-           \\x1b[0m\n"; w.String() != want {
		t.Errorf("printed\n%s, want\n%s", w.String(), want)
	}
	w.Reset()
	table(&w, false)
	if w.String() != "none\n" {
		t.Errorf("an empty table is %q", w.String())
	}
}

func TestNotesAreWrappedBetweenWholeRows(t *testing.T) {
	var w bytes.Buffer
	tab := New(&w, false).Table("ID", "QUEUE", "KEY")
	tab.Row(nil, 1, strings.Repeat("q", 50), strings.Repeat("é", 90))
	tab.Notef("%s", strings.Repeat("a long error ", 20)+"\x1b")
	tab.Row(nil, 2, "short", "k")
	tab.End("none")
	New(&w, false).Fields("Verdict", strings.Repeat("no proof ", 20), "Key", "a  b")
	long := "1   " + strings.Repeat("q", 50) + "  " + strings.Repeat("é", 90) + "\n"
	if !strings.Contains(w.String(), long) || !strings.Contains(w.String(), "short"+strings.Repeat(" ", 47)+"k\n") {
		t.Errorf("the rows are cut, or not aligned:\n%s", w.String())
	}
	for line := range strings.Lines(w.String()) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > Width && line != long {
			t.Errorf("%d columns: %s", n, line)
		}
	}
	if !strings.Contains(w.String(), "error \\x1b\n2   short") || !strings.Contains(w.String(), "Key      a  b\n") {
		t.Errorf("printed\n%s", w.String())
	}
}

func TestJSONCannotChangeATerminal(t *testing.T) {
	var w bytes.Buffer
	in := "\x1b[2J \u009b2J \u202e \U000e0001 é ☕"
	New(&w, true).Object(in, nil)
	if strings.ContainsAny(w.String(), "\x1b\u009b\u202e\U000e0001") || !strings.Contains(w.String(), "é ☕") {
		t.Errorf("printed %q", w.String())
	}
	var got string
	if err := json.Unmarshal(w.Bytes(), &got); err != nil || got != in {
		t.Errorf("%q, %v", got, err)
	}
}

func TestProgressIsShownBeforeAnythingIsDone(t *testing.T) {
	r, w := io.Pipe()
	show, end := NewStderr(w, func(s string) string { return s }).progress("letters", time.Millisecond)
	lines := bufio.NewReader(r)
	until := func(want string) {
		t.Helper()
		for {
			switch text, err := lines.ReadString(')'); {
			case err != nil:
				t.Fatal(err)
			case strings.Contains(text, want):
				return
			}
		}
	}
	until("letters (0s)")
	show(3, 0)
	until("letters: 3 (0s)")
	show(4, 10)
	until("letters: 4 of 10 (0s)")
	go func() { _, _ = io.Copy(io.Discard, lines) }()
	end()
	end()
	w.Close()
}

func TestJSONIsOneObjectALineWhateverIsInIt(t *testing.T) {
	var w bytes.Buffer
	table(&w, true, row{"line\nbreak", "\x1b"}, row{"<&>", ""})
	lines := strings.Split(strings.TrimSuffix(w.String(), "\n"), "\n")
	if len(lines) != 2 {
		t.Fatalf("%d lines:\n%s", len(lines), w.String())
	}
	var got row
	if err := json.Unmarshal([]byte(lines[0]), &got); err != nil || got.A != "line\nbreak" {
		t.Errorf("%v, %v", got, err)
	}
	w.Reset()
	if table(&w, true); w.Len() != 0 {
		t.Errorf("an empty list is %q in JSON", w.String())
	}
}

func TestALongTableIsPrintedInPortions(t *testing.T) {
	var w bytes.Buffer
	tab := New(&w, false).Table("N", "M")
	for i := range portion {
		if i == portion-1 && w.Len() > 0 {
			t.Error("printed before the portion was full")
		}
		tab.Row(nil, i, "x")
	}
	if w.Len() == 0 {
		t.Error("a full portion is still in memory")
	}
}

func TestDurationsHaveTwoUnits(t *testing.T) {
	for d, want := range map[time.Duration]string{
		1500 * time.Microsecond: "2ms", 42 * time.Second: "42s", 61 * time.Second: "1m01s",
		25*time.Hour + time.Minute: "1d01h", 90 * time.Minute: "1h30m", -time.Minute: "-1m00s",
	} {
		if got := Duration(d); got != want {
			t.Errorf("%v is %q, want %q", d, got, want)
		}
	}
}

func TestALineDoesNotEndInsideTheSystemOfACommand(t *testing.T) {
	const command = "sekali --config /a/b.yaml --system production reconcile"
	for indent := range 60 {
		var out bytes.Buffer
		p := New(&out, false)
		p.Scope = advice.Scope{Config: "/a/b.yaml", System: "production"}
		p.Wrap(strings.Repeat("x", indent), advice.Textf("run %s", advice.Reconcile))
		if !strings.Contains(out.String(), command) {
			t.Fatalf("got:\n%s", &out)
		}
	}
}
