package trace

import (
	"bytes"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// finding is the result of searching one message.
type finding struct {
	found bool
	// field has the excerpt. whole says that the term is a whole word there.
	field   string
	excerpt Excerpt
	whole   bool

	// truncated and encoded say why the body may have the term, although it was not found.
	truncated, encoded bool
}

// look keeps the first whole word, or else the first part of a word.
func (f *finding) look(t term, field, text string) {
	if f.whole {
		return
	}

	if excerpt, whole, found := t.find(text); whole || found && !f.found {
		*f = finding{found: true, field: field, excerpt: excerpt, whole: whole}
	}
}

// examine searches a message as operators see it, with its secrets masked. Otherwise an excerpt could show a secret, and
// a viewer could spell one out by searching for its beginnings. Masking is slow, so only texts with the term are masked.
func (t term) examine(m letter.Searchable) (f finding) {
	for _, name := range m.Names {
		f.look(t, name.Name, name.Text)
	}

	body, truncated := letter.BodyText(m.Body, t.bodyBytes)
	t.examineBody(&f, body)

	if t.In(m.Error) {
		f.look(t, "error", wire.MaskReason(m.Error))
	}
	for _, name := range t.headersWith(m.Headers) {
		masked := secret.Headers(map[string]any{name: m.Headers[name]})
		for _, text := range headerTexts(masked[name]) {
			f.look(t, "header "+name, text)
		}
	}

	if !f.found {
		f.truncated = truncated
		f.encoded = isEncoded(body)
	}

	return f
}

// headersWith returns the sorted names of the headers whose values contain the term.
func (t term) headersWith(headers map[string]any) (names []string) {
	for name, value := range headers {
		if slices.ContainsFunc(headerTexts(value), t.In) {
			names = append(names, name)
		}
	}
	slices.Sort(names)

	return names
}

// examineBody also finds ada@example.com in JSON's ada\u0040example.com, and in a form's ada%40example.com.
func (t term) examineBody(f *finding, body []byte) {
	text := string(body)
	if bytes.ContainsRune(body, '\\') {
		text = letter.UnescapeJSON(body)
	}

	for _, spelling := range slices.Compact([]string{t.lower, url.QueryEscape(t.lower)}) {
		spelled := newTerm(spelling)
		if !spelled.In(text) {
			continue
		}

		// With its escapes, a URL may not be recognised. Without them, a quote in a password ends the mask too early.
		masked := secret.Mask(letter.UnescapeJSON([]byte(secret.Mask(string(body)))))
		f.look(spelled, "body", masked)
	}
}

// headerTexts returns the texts in a header's value, which can be a list or a table.
func headerTexts(value any) (texts []string) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			texts = append(texts, headerTexts(element)...)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			texts = append(texts, headerTexts(value[name])...)
		}
	default:
		text, _ := letter.Text(value)
		texts = append(texts, text)
	}

	return texts
}

// onlyBase64 matches a short body that is nothing but padded Base64. longBase64 is the length from which a part counts.
var onlyBase64 = regexp.MustCompile(`^"?([A-Za-z0-9+/]{4})+([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)"?$`)

const longBase64 = 40

// isEncoded reports whether a body is binary or has Base64 in it, as Protobuf and encrypted bodies do. Texts may still be
// found in such a body, but their absence proves nothing.
func isEncoded(body []byte) bool {
	isControl := func(c byte) bool { return c < ' ' && c != '\t' && c != '\r' && c != '\n' }
	uncut := body[:max(0, len(body)-utf8.UTFMax)] // its last character may be cut
	for len(uncut) > 0 && !utf8.RuneStart(body[len(uncut)]) {
		uncut = uncut[:len(uncut)-1]
	}
	if slices.ContainsFunc(body, isControl) || !utf8.Valid(uncut) || hasLongBase64(body) {
		return true
	}

	return len(body) < 2*longBase64 && onlyBase64.Match(body)
}

// hasLongBase64 looks for longBase64 characters of Base64 in a row, with both cases and a digit. A search runs it on every
// body, so it checks each possible run from its end: in JSON, the first few bytes mostly rule that run out.
func hasLongBase64(body []byte) bool {
	const capitals, smalls, digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZ", "abcdefghijklmnopqrstuvwxyz", "0123456789"

	for len(body) >= longBase64 {
		start := longBase64
		for start > 0 && isBase64(body[start-1]) {
			start--
		}
		if start > 0 {
			body = body[start:]
			continue
		}

		end := longBase64
		for end < len(body) && isBase64(body[end]) {
			end++
		}
		if run := body[:end]; bytes.ContainsAny(run, capitals) && bytes.ContainsAny(run, smalls) && bytes.ContainsAny(run, digits) {
			return true
		}
		body = body[end:]
	}

	return false
}

func isBase64(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '+' || c == '/'
}
