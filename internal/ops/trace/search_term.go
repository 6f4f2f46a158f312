package trace

// The text 1234 is in "order 1234", but also in order 12345, in a price, and in every few thousandth UUID. A search
// therefore tells a whole word from a part of one, so that accidents cannot drown the order that was meant.

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

const (
	// excerptMargin is how many characters an excerpt has on each side of the text.
	excerptMargin = 24
	uuidLength    = 36
)

var uuidPattern = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// Excerpt is the text that was found, as the message spells it, with what stands around it.
type Excerpt struct{ Before, Text, After string }

func (e Excerpt) String() string { return e.Before + e.Text + e.After }

// MarshalText makes an excerpt one string in JSON.
func (e Excerpt) MarshalText() ([]byte, error) { return []byte(e.String()), nil }

// term is what an operator has typed. It is found in any case.
type term struct {
	letter.Needle

	lower     string
	bodyBytes int // how much of a body is searched
}

func newTerm(text string) term {
	return term{letter.NewNeedle(text), strings.ToLower(text), waiting.SearchedBody}
}

// find returns the first occurrence that is a whole word, or else the first one.
func (t term) find(text string) (e Excerpt, whole, found bool) {
	lower := strings.ToLower(text)
	first := strings.Index(lower, t.lower)
	if first < 0 {
		return Excerpt{}, false, false
	}

	for start := first; ; {
		if t.isWholeAt(lower, start) {
			return t.excerpt(text, lower, start), true, true
		}

		next := strings.Index(lower[start+1:], t.lower)
		if next < 0 {
			return t.excerpt(text, lower, first), false, true
		}
		start += 1 + next
	}
}

// isWholeAt reports whether the occurrence at start is no part of a longer word, number, address or UUID.
func (t term) isWholeAt(lower string, start int) bool {
	before := lower[:start]
	after := lower[start+len(t.lower):]
	if strings.HasSuffix(before, `\n`) || strings.HasSuffix(before, `\t`) { // a line break or tab in JSON
		before = ""
	}

	first, _ := utf8.DecodeRuneInString(t.lower)
	previous, size := utf8.DecodeLastRuneInString(before)
	beforePrevious, _ := utf8.DecodeLastRuneInString(before[:len(before)-size])

	last, _ := utf8.DecodeLastRuneInString(t.lower)
	next, size := utf8.DecodeRuneInString(after)
	afterNext, _ := utf8.DecodeRuneInString(after[size:])

	return !t.continues(first, previous, beforePrevious) && !t.continues(last, next, afterNext) && !t.isInsideUUID(lower, start)
}

// continues reports whether a word goes on past the term's character edge. beside is the next character in that
// direction, and beyond is the one after it.
func (t term) continues(edge, beside, beyond rune) bool {
	isDecimalPoint := beside == '.' && unicode.IsDigit(edge) && unicode.IsDigit(beyond)
	joinsAddress := strings.ContainsRune(".-_+", beside) && inWord(beyond) && strings.Contains(t.lower, "@")

	return inWord(edge) && (inWord(beside) || isDecimalPoint || joinsAddress)
}

// inWord leaves out the scripts that put no spaces between words.
func inWord(r rune) bool {
	unspaced := unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai)
	return unicode.IsDigit(r) || unicode.IsLetter(r) && !unspaced
}

// isInsideUUID finds the groups of a UUID, which look like words between their hyphens.
func (t term) isInsideUUID(lower string, start int) bool {
	if len(t.lower) >= uuidLength {
		return false
	}

	// Every UUID in this window contains the occurrence.
	return uuidPattern.MatchString(lower[max(0, start+len(t.lower)-uuidLength):min(len(lower), start+uuidLength)])
}

// excerpt counts in characters, because a letter can have another number of bytes in lower case.
func (t term) excerpt(text, lower string, start int) Excerpt {
	runes := []rune(text)
	from := utf8.RuneCountInString(lower[:start])
	to := min(len(runes), from+utf8.RuneCountInString(t.lower))

	e := Excerpt{
		Before: string(runes[max(0, from-excerptMargin):from]),
		Text:   string(runes[from:to]),
		After:  string(runes[to:min(len(runes), to+excerptMargin)]),
	}
	if from > excerptMargin {
		e.Before = "…" + e.Before
	}
	if to+excerptMargin < len(runes) {
		e.After += "…"
	}

	return e
}
