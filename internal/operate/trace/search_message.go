package trace

import (
	"bytes"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/secret"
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
	for _, name := range slices.Sorted(maps.Keys(m.Headers)) {
		if !slices.ContainsFunc(headerTexts(m.Headers[name]), t.In) {
			continue
		}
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
	isControl := func(r rune) bool { return r < ' ' && r != '\t' && r != '\r' && r != '\n' }
	uncut := body[:max(0, len(body)-utf8.UTFMax)] // its last character may be cut
	for len(uncut) > 0 && !utf8.RuneStart(body[len(uncut)]) {
		uncut = uncut[:len(uncut)-1]
	}
	if bytes.ContainsFunc(body, isControl) || !utf8.Valid(uncut) {
		return true
	}

	const capitals, smalls, digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZ", "abcdefghijklmnopqrstuvwxyz", "0123456789"
	separates := func(r rune) bool { return !strings.ContainsRune(smalls+digits+capitals+"+/", r) }
	for run := range bytes.FieldsFuncSeq(body, separates) {
		if len(run) >= longBase64 && bytes.ContainsAny(run, capitals) && bytes.ContainsAny(run, smalls) && bytes.ContainsAny(run, digits) {
			return true
		}
	}

	return len(body) < 2*longBase64 && onlyBase64.Match(body)
}
