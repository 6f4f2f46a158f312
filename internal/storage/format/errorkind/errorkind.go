// Package errorkind groups errors by what they have in common. The results of Error and Plain are stored and computed
// again, so their rules must not change.
package errorkind

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

var (
	// quotedValue has the word before a quoted text. An apostrophe inside a word neither begins nor ends one.
	quotedValue = regexp.MustCompile(`(\pL+:? )?("(?:[^"\\]|\\.)*"|\B'(?:[^']|\b'\b)*'\B|“[^”]*”)(: ?"(?:[^"\\]|\\.)*"|:)?`)
	address     = regexp.MustCompile(`[\pL\pN_#](?:[\pL\pN._%+#-]|\b'\b)*@[\pL\pN#-]+(?:\.[\pL\pN#-]+)+`)
	urlPath     = regexp.MustCompile(`(://[^/?\s"']+)[/?][^\s"']*`)
	columnValue = regexp.MustCompile(`\)=\([^)]*\)`) // in PostgreSQL's details
)

// causeWords come before quoted texts that are no data of a message: another text there is another fault.
var causeWords = []string{
	"column", "constraint", "consumer", "database", "error", "exchange", "field", "function", "handler", "header",
	"index", "property", "queue", "relation", "role", "rule", "schema", "table", "topic", "type",
}

// Error is Plain without the data of a message: quoted values, email addresses and the paths of URLs.
func Error(text, key string) string { return Plain(withoutValues(text), key) }

func withoutValues(text string) string {
	if strings.Contains(text, "@") { // a pattern that begins with letters is tried at each of them, which is slow
		text = address.ReplaceAllString(text, "#")
	}
	text = urlPath.ReplaceAllString(text, "$1/#")
	text = columnValue.ReplaceAllString(text, ")=(#)")
	if !strings.ContainsAny(text, `"'“`) {
		return text
	}

	var out strings.Builder
	end := 0
	for _, m := range quotedValue.FindAllStringSubmatchIndex(text, -1) {
		before, value := text[:m[4]], text[m[4]:m[5]]
		word := strings.ToLower(strings.TrimRight(text[m[0]:m[4]], ": "))
		member := m[6] >= 0 && word == "" && strings.Contains(before, "{") // of a provider's error in JSON
		if member || slices.Contains(causeWords, word) || strings.Contains(value, "://") ||
			strings.HasSuffix(before, "' for key ") { // MySQL names an index so
			continue
		}

		out.WriteString(text[end:m[4]] + `"#"`)
		end = m[5]
	}

	return out.String() + text[end:]
}

// Clean returns text that every database accepts: UTF-8 without NUL, at most limit bytes.
func Clean(text string, limit int) string {
	text = strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
	if len(text) <= limit {
		return text
	}
	for limit > 0 && !utf8.RuneStart(text[limit]) {
		limit--
	}
	return text[:limit]
}

// Shorten is Clean for a text that operators read. It marks a cut, and leaves out a command that does not fit whole.
func Shorten(text string, limit int) string {
	const mark = "…"

	text = Clean(text, 2*limit)
	if len(text) <= limit {
		return text
	}

	end := limit - len(mark)
	start := 0
	for _, word := range advice.Read(text).Words(advice.Scope{}) {
		isCommand := strings.Contains(word, " ")
		if isCommand && start+len(word) > end {
			end = min(end, start)
		}
		start += len(word) + len(" ")
	}

	return Clean(text, end) + mark
}

// maxShape is the longest shape, in bytes.
const maxShape = 400

var (
	uuids      = regexp.MustCompile(`[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}`)
	hexWords   = regexp.MustCompile(`\b[0-9a-fA-F]{8,}\b`) // also those without a digit
	withDigits = regexp.MustCompile(`[\pL\pN_]*[0-9][\pL\pN_]*`)
	digits     = regexp.MustCompile(`[0-9]+`)
	joined     = regexp.MustCompile(`#(?:[-.:]?#)+`)
)

// Plain replaces what differs between errors of one kind: the key, ids and numbers.
func Plain(text, key string) string { return withoutIDs(text, key, maxShape) }

func withoutIDs(text, key string, limit int) string {
	if key != "" {
		text = strings.ReplaceAll(text, key, "#")
	}
	text = Clean(text, 2*limit)
	if strings.Contains(text, "-") {
		text = uuids.ReplaceAllString(text, "#")
	}
	text = hexWords.ReplaceAllString(text, "#")
	text = withDigits.ReplaceAllStringFunc(text, func(word string) string {
		if len(word) >= 6 { // an id; shorter words keep their letters
			return "#"
		}
		return digits.ReplaceAllString(word, "#")
	})
	return Clean(joined.ReplaceAllString(text, "#"), limit)
}
