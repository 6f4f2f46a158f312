package input

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// browserReturns is what a browser sends for a text field that shows this text.
func browserReturns(text string) string { return strings.ReplaceAll(Typed(text), "\n", "\r\n") }

func TestOnlyTextFitsAField(t *testing.T) {
	for text, want := range map[string]bool{
		"": true, "\nlate": true, "\ufeff{}": true, "a\rb\r\n\tc": true, `{"a":"é"}x`: true, "\ufffd\u2028\u0085": true,
		"caf\xe9": false, "caf\xe9 au lait": false, "a\x00b": false, "\x1b[2J": false, "\xff\xfe{\x00}\x00": false,
	} {
		if got := FitsField([]byte(text)); got != want {
			t.Errorf("%q: got %t", text, got)
		}
	}
}

func TestAnEditKeepsTheEndsOfOtherLines(t *testing.T) {
	for _, c := range []struct{ stored, edited, want string }{
		{"a\rb\r", "a\nB\n", "a\rB\r"},
		{"a\r\nb", "a\nb\nc", "a\r\nb\r\nc"},
		{"a", "a\nb", "a\nb"},
		{"\na\r\nb\rc", "\nA\nb\nC", "\nA\r\nb\rC"},
		{"a\r\nb\nc\rd\n", "b\nc\nnew\nd\n", "b\nc\rnew\rd\n"},
		{"a\r\nb\nc\rd\r\ne", "A\nc\nd\nE", "A\r\nc\rd\r\nE"},
		{"a\rb\nc", "a\n\nc", "a\r\rc"},
		{"a\rb\nc", "", ""},
	} {
		if got, err := KeepLineEnds(c.stored, c.edited); got != c.want || err != nil {
			t.Errorf("%q as %q: got %q, %v; want %q", c.stored, c.edited, got, err, c.want)
		}
	}

	long := strings.Repeat("a\r\nb\n", 2000)
	if _, err := KeepLineEnds("x"+long+"x", "y"+Typed(long)+"y"); !errors.Is(err, errTooManyLines) {
		t.Errorf("changes at both ends of a long text: %v", err)
	}
}

func drawText(random *rand.Rand, parts ...string) string {
	var text strings.Builder
	for range random.IntN(12) {
		text.WriteString(parts[random.IntN(len(parts))])
	}
	return text.String()
}

func TestAnyEditShowsAsItWasTypedAndAnUntouchedTextKeepsItsBytes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 10))
	parts := []string{"\r", "\n", "\r\n", "a", "b", " ", "é", "\ufeff"}
	for range 5000 {
		stored := drawText(random, parts...)
		returned := browserReturns(stored)
		if got, err := KeepLineEnds(stored, Typed(returned)); got != stored || err != nil || !Untouched(stored, returned) {
			t.Fatalf("%q comes back as %q, %v", stored, got, err)
		}

		typed := Typed(drawText(random, parts...))
		if got, err := KeepLineEnds(stored, typed); Typed(got) != typed || err != nil {
			t.Fatalf("%q edited to %q becomes %q, %v", stored, typed, got, err)
		}
	}
}

func TestChangedLinesLeaveAllOtherBytes(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 10))
	for range 2000 {
		var lines []string
		for i := range 2 + random.IntN(10) {
			lines = append(lines, "line "+strconv.Itoa(i)+[]string{"\r", "\n", "\r\n"}[random.IntN(3)])
		}
		edited := slices.Clone(lines)
		if at := random.IntN(len(lines)); random.IntN(2) == 0 {
			edited = slices.Delete(edited, at, at+1)
		} else {
			edited[at] = "changed " + edited[at]
			edited[0] = "also " + edited[0]
		}

		stored := strings.Join(lines, "")
		want := strings.Join(edited, "")
		if got, err := KeepLineEnds(stored, Typed(want)); got != want || err != nil {
			t.Fatalf("%q: got %q, %v; want %q", stored, got, err, want)
		}
	}
}

func TestAHeaderThatFitsALineComesBackUnchanged(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 10))
	parts := []string{"a", "b", "c", " ", "\t", "=", "\u00a0", "é", "\u2028", "\xe9", "\n", "\x00"}
	for range 20_000 {
		name := drawText(random, parts...)
		value := drawText(random, parts...)
		if !FitsLine(name, value) {
			continue
		}

		got, err := ParseHeaders(browserReturns(name + "=" + value + "\n"))
		if returned, has := got[name]; len(got) != 1 || !has || returned != value || err != nil {
			t.Fatalf("%q=%q: got %q, %v", name, value, got, err)
		}
	}
}

func TestAnEditedFileLosesWhatItsEditorHasAdded(t *testing.T) {
	for name, c := range map[string]struct{ stored, saved, want, doubt string }{
		"CRLF of an editor":      {"{\n1}", "[\r\n2]", "[\n2]", ""},
		"unified line ends":      {"a\r\nb\nc\n", "a\nb\nC\n", "a\r\nb\nC\n", ""},
		"mixed on purpose":       {"a\nb\nc", "a\r\nb\nc", "a\r\nb\nc", ""},
		"a mark of an editor":    {"[1]", "\ufeff[2]", "[2]", ""},
		"its own mark":           {"\ufeff[1]", "\ufeff[2]", "\ufeff[2]", ""},
		"its own mark, no JSON":  {"\ufeff<a/>", "\ufeff<b/>", "\ufeff<b/>", ""},
		"a removed mark":         {"\ufeff[1]", "[1]", "[1]", ""},
		"UTF-16 of a shell":      {"[1]", "\xff\xfe[\x002\x00]\x00", "[2]", ""},
		"its own UTF-16":         {"[\x001\x00]\x00", "[\x002\x00]\x00", "[\x002\x00]\x00", ""},
		"Latin-1":                {"caf\xe9\r\n1", "caf\xe9\n2", "caf\xe9\r\n2", ""},
		"Latin-1 that was lost":  {"caf\xe9 1", "caf\ufffd 2", "caf\ufffd 2", "U+FFFD"},
		"a number that is an LF": {"\x08\r\x10\x01", "\x08\n\x10\x01", "\x08\n\x10\x01", ""},
		"broken, but untouched":  {"{oops", "{oops", "{oops", ""},
	} {
		got := ParseEdited([]byte(c.stored), []byte(c.saved))
		if string(got.Body) != c.want || (got.Adapted == "") != (c.want == c.saved) {
			t.Errorf("%s: got %q, which %q", name, got.Body, got.Adapted)
		}
		if c.doubt != "" {
			refused(t, name, got.Doubt, c.doubt)
		} else if got.Doubt != nil {
			t.Errorf("%s: %v", name, got.Doubt)
		}
	}
}
