package errorkind

// The kind of a dead letter should be one cause, so that one fix lets an operator redrive all of it. Error is too coarse
// for that where it replaces a status or cuts off a stack, and too fine where a handler names an item without quotes.

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

const (
	// maxBody is the longest body whose values are looked for in an error, and maxValue the longest such value, in bytes.
	maxBody, maxValue = 64 << 10, 100
	// maxTail limits the codes and the place that end a shape, in bytes.
	maxTail = maxShape / 2
)

var (
	// missingItem matches "no such item apple". Its groups are the noun and the name.
	missingItem = regexp.MustCompile(`\b(?:[Nn]o such|[Uu]nknown) (\pL+):? ([\pL\pN_][\pL\pN_.-]*)(?:$|[,;:]| \()`)
	// wordEnd matches the text behind a whole word.
	wordEnd = regexp.MustCompile(`^(?:$|[\s,;:)\]]|[.!?](?:$|\s))`)
)

// namedByCode are further nouns whose names are no data of a message, see causeWords.
var namedByCode = []string{"bucket", "command", "driver", "host", "method", "service", "setting", "status", "variable"}

// Cause returns the shape of a dead letter's error. It is Error, but keeps HTTP statuses, error codes and the place of a
// panic. It also replaces names without quotes: values of a JSON body, and what follows "no such item" or "unknown item".
// The body may be nil.
func Cause(text, key string, body []byte) string {
	text, place := errortext.Failure(text).CutPlace()
	text = hide(faults, text, key)
	text = withoutNames(withoutValues(text), body)
	text = shift(withoutIDs(text, key, utf8.UTFMax*len(text)), hiddenBy, 0)

	// What tells causes apart must outlast the cut.
	tail := place
	if len(text)+len(place) > maxShape {
		if found := Faults(text); found != "" {
			tail = " (" + found + ")" + place
		}
	}
	tail = Clean(tail, maxTail)

	return Clean(text, maxShape-len(tail)) + tail
}

func withoutNames(text string, body []byte) string {
	own := errortext.Failure(text).OfHandler()
	for _, value := range valuesIn(text, body) {
		if value != own { // nothing would be left of the error
			text = withoutWord(text, value)
		}
	}

	for _, m := range slices.Backward(missingItem.FindAllStringSubmatchIndex(text, -1)) {
		if !namesCause(text[m[2]:m[3]]) {
			text = text[:m[4]] + "#" + text[m[5]:]
		}
	}

	return text
}

// namesCause reports whether the name behind a word is part of the cause, such as that of a table.
func namesCause(word string) bool {
	word = strings.ToLower(word)
	return slices.Contains(causeWords, word) || slices.Contains(namedByCode, word)
}

// withoutWord replaces a value wherever it stands on its own.
func withoutWord(text, value string) string {
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, value)
		out.WriteString(before)
		if !found {
			return out.String()
		}

		written := out.String()
		begins := written == "" || strings.ContainsAny(written[len(written)-1:], " =([")
		previous := strings.TrimRight(written, " =:")
		previous = previous[strings.LastIndex(previous, " ")+1:]
		if begins && wordEnd.MatchString(after) && !namesCause(previous) {
			out.WriteString("#")
		} else {
			out.WriteString(value)
		}
		text = after
	}
}

// valuesIn returns the strings of a JSON body that a text contains, the longest first.
func valuesIn(text string, body []byte) (values []string) {
	var decoded any
	if len(body) > maxBody || json.Unmarshal(body, &decoded) != nil {
		return nil
	}

	var visit func(v any)
	visit = func(v any) {
		switch v := v.(type) {
		case string:
			if length := len(strings.TrimSpace(v)); length >= 3 && length <= maxValue && strings.Contains(text, v) {
				values = append(values, v)
			}
		case []any:
			for _, element := range v {
				visit(element)
			}
		case map[string]any:
			for _, member := range v {
				visit(member)
			}
		}
	}
	visit(decoded)
	slices.SortFunc(values, func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(a, b)) })

	return slices.Compact(values)
}
