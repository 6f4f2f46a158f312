package identity

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// contentTypeHeaders has the AMQP property, as our marshaler names it, before headers that a producer set.
var contentTypeHeaders = []string{"amqp-content-type", "content-type", "Content-Type", "content_type", "contentType"}

// encodingHeaders are meant for compression, but Spring AMQP and Celery put the charset there.
var encodingHeaders = []string{"amqp-content-encoding", "content-encoding", "content_encoding", "contentEncoding"}

func firstText(m Headers, names []string) string {
	for _, name := range names {
		v, _, _ := Header(m, name)
		if text := strings.Trim(plain(v), " \t"); text != "" {
			return text
		}
	}
	return ""
}

// ContentType returns the content type with its parameters, or "".
func ContentType(m Headers) string { return firstText(m, contentTypeHeaders) }

// MediaType returns the content type in lower case, without parameters.
func MediaType(m Headers) string {
	media, _ := SplitContentType(ContentType(m))
	return media
}

// SplitContentType returns the media type and the names of the parameters in lower case. Unlike package mime, it
// accepts parameters without a value, which NServiceBus recommends.
func SplitContentType(contentType string) (media string, params map[string]string) {
	media, rest, found := strings.Cut(contentType, ";")
	if found {
		params = make(map[string]string)
		for param := range strings.SplitSeq(rest, ";") {
			name, value, _ := strings.Cut(param, "=")
			params[strings.ToLower(strings.TrimSpace(name))] = strings.Trim(value, " \t\"'")
		}
	}
	return strings.ToLower(strings.TrimSpace(media)), params
}

// notCharsets are the other values of a content encoding.
var notCharsets = []string{"", "gzip", "x-gzip", "deflate", "zlib", "zip", "br", "zstd", "identity", "binary"}

// Charset returns the declared charset in lower case, or "".
func Charset(m Headers) string {
	if _, params := SplitContentType(ContentType(m)); params["charset"] != "" {
		return strings.ToLower(params["charset"])
	}

	// Spring writes "gzip, UTF-8" or "gzip:UTF-8".
	for name := range strings.FieldsFuncSeq(firstText(m, encodingHeaders), func(r rune) bool { return r == ',' || r == ':' }) {
		if name = strings.ToLower(strings.TrimSpace(name)); !slices.Contains(notCharsets, name) {
			return name
		}
	}
	return ""
}

// A Transcoder converts text to UTF-8. It reports false if it does not know the charset, or the text is invalid in it.
type Transcoder func(charset string, text []byte) ([]byte, bool)

// Transcode converts text from the declared charset. It reports false for valid UTF-8, whatever its label: wrong
// labels are common, and other text is hardly ever valid by chance.
func Transcode(m Headers, text []byte, from Transcoder) ([]byte, bool) {
	if utf8.Valid(text) {
		return nil, false
	}
	return from(Charset(m), text)
}

var westernNames = []string{"iso88591", "iso885911987", "88591", "latin1", "l1", "windows1252", "cp1252"}

// windows1252 has the characters 0x80 to 0x9f. The others are those of Unicode.
var windows1252 = []rune("€\ufffd‚ƒ„…†‡ˆ‰Š‹Œ\ufffdŽ\ufffd\ufffd‘’“”•–—˜™š›œ\ufffdžŸ")

// Western is the Transcoder of ISO-8859-1 and Windows-1252. It needs no tables, so package inbox stays without
// dependencies. As in browsers, the first is read as the second, which has characters in place of unused controls.
func Western(charset string, text []byte) ([]byte, bool) {
	if !slices.Contains(westernNames, strings.NewReplacer("-", "", "_", "", ":", "").Replace(charset)) {
		return nil, false
	}

	out := make([]byte, 0, len(text)+len(text)/8)
	for _, b := range text {
		r := rune(b)
		if 0x80 <= b && b <= 0x9f {
			r = windows1252[b-0x80]
		}
		if r == utf8.RuneError {
			return nil, false
		}
		out = utf8.AppendRune(out, r)
	}
	return out, true
}
