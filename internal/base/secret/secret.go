// Package secret masks credentials where a text leaves the process or is stored as an error: in logs, spans, dead
// letters' reasons, the CLI and the web console. Messages themselves keep their headers and bodies.
package secret

import (
	"cmp"
	"errors"
	"slices"
	"strings"
)

// Masked stands for a secret. It is what [net/url.URL.Redacted] writes.
const Masked = "xxxxx"

// Mask replaces the secrets in a text: the values in a URL's query, the passwords of URLs and connection strings, and
// the values of headers and fields whose names [Header] knows. They may be quoted, also as JSON or with %q. Masking
// twice changes nothing more. Call it before a text is cut: half a URL cannot be recognised.
func Mask(text string) string {
	// A mask removes quotes and spaces, so that what is left may read as another secret.
	for range 4 {
		masked := maskOnce(text)
		if masked == text {
			return text
		}
		text = masked
	}
	return Masked
}

// A finder collects the secrets of a text. Every rule reads the original, so none hides a secret from another.
type finder struct {
	text  string
	spans [][2]int
}

func (f *finder) add(from, to int) {
	if from < to && !f.isExample(from, to) {
		f.spans = append(f.spans, [2]int{from, to})
	}
}

// isExample reports whether a value is part of the form that an error recommends.
func (f *finder) isExample(from, to int) bool {
	value := f.text[from:to]
	return value == "user:password" || value == "password" && strings.HasSuffix(f.text[:from], "user:") ||
		value == "value" && strings.HasSuffix(f.text[:from], "?param=")
}

func maskOnce(text string) string {
	if !strings.ContainsAny(text, ":= ") {
		return text
	}
	f := finder{text: text}
	f.urls()
	f.parameters()
	f.logins()
	f.fields()
	f.tokens()
	if len(f.spans) == 0 {
		return text
	}

	slices.SortFunc(f.spans, func(a, b [2]int) int { return cmp.Compare(a[0], b[0]) })
	var b strings.Builder
	done := 0
	for i, s := range f.spans {
		if i == 0 || s[0] > done {
			b.WriteString(text[done:s[0]])
			b.WriteString(Masked)
		}
		done = max(done, s[1])
	}
	return b.String() + text[done:]
}

// Header reports whether the value of a header or field with this name is a credential.
func Header(name string) bool {
	var buffer [32]byte // the end of the name, in lower case and with nothing but letters
	at := len(buffer)
	for i := len(name) - 1; i >= 0 && at > 0; i-- {
		if isLetter(name[i]) {
			at--
			buffer[at] = name[i] | 0x20
		}
	}
	end := string(buffer[at:])
	for _, ending := range endings {
		if strings.HasSuffix(end, ending) {
			return true
		}
	}
	return end == "pass"
}

// endings of the names of credentials. "key" alone is none: it names idempotency, routing and partition keys.
var endings = []string{
	"authorization", "authentication", "auth", "cookie", "cookies", "token", "jwt", "bearer", "signature", "sessionid",
	"password", "passwd", "pwd", "passphrase", "passcode", "secret", "credential", "credentials",
	"apikey", "accesskey", "accountkey", "authkey", "secretkey", "privatekey", "subscriptionkey", "functionskey",
}

// Text masks the value of a header. Any header may hold a URL or an error.
func Text(name, value string) string {
	if value != "" && Header(name) {
		return Masked
	}
	return Mask(value)
}

// Headers returns a masked copy of typed headers, which may be nested.
func Headers(headers map[string]any) map[string]any {
	masked := make(map[string]any, len(headers))
	for name, v := range headers {
		masked[name] = maskValue(name, v)
	}
	return masked
}

func maskValue(name string, value any) any {
	switch v := value.(type) {
	case nil, bool:
		return v
	case string:
		return Text(name, v)
	case []byte: // it is shown in hex, in which no one would recognise the mask
		if masked := Text(name, string(v)); masked != string(v) {
			return masked
		}
	case []any:
		masked := make([]any, len(v))
		for i := range v {
			masked[i] = maskValue(name, v[i])
		}
		return masked
	case map[string]any:
		value = Headers(v)
	}
	if Header(name) {
		return Masked
	}
	return value
}

// Metadata returns a masked copy of headers that are texts.
func Metadata(headers map[string]string) map[string]string {
	masked := make(map[string]string, len(headers))
	for name, text := range headers {
		masked[name] = Text(name, text)
	}
	return masked
}

// Error returns err with a masked text, or err itself if it has no secret. [errors.Is] and [errors.As] see through the
// result. It has no Unwrap, because error reporters print every error of a chain.
func Error(err error) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	if masked := Mask(text); masked != text {
		return &maskedError{masked, err}
	}
	return err
}

type maskedError struct {
	text string
	err  error
}

func (e *maskedError) Error() string        { return e.text }
func (e *maskedError) Is(target error) bool { return errors.Is(e.err, target) }
func (e *maskedError) As(target any) bool   { return errors.As(e.err, target) }
