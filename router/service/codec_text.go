package service

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

const noTombstones = "if it is a tombstone of Debezium, set tombstones.on.delete=false there"

// jsonText returns a body as JSON in UTF-8. Text that is invalid in its charset stays, since it may not reach the value.
func jsonText(body []byte, h headers) ([]byte, error) {
	text, err := identity.JSON(body)
	if errors.Is(err, identity.ErrNotJSON) {
		err = fmt.Errorf("%w: %s", err, otherFormat(body, identity.MediaType(h)))
		return nil, identity.ExplainFraming(err, body)
	}
	if err != nil { // in Shift JIS and GBK, half a character can look like a backslash
		text, _ = identity.Decompress(body)
	}

	if decoded, ok := identity.Transcode(h, text, transcode); ok {
		return identity.JSON(decoded)
	}

	return text, err
}

func isString[T any]() bool { return elem(reflect.TypeFor[T]()).Kind() == reflect.String }

// isPlainText reports whether the content type declares text that is not JSON, such as text/plain or application/xml.
func isPlainText(h headers) bool {
	media := identity.MediaType(h)
	isText := strings.HasPrefix(media, "text/") || strings.HasSuffix(media, "/xml") || strings.HasSuffix(media, "+xml")

	return isText && !isJSON(media)
}

// quoteText returns a body of plain text as a JSON string.
func quoteText(body []byte, h headers) ([]byte, error) {
	text, err := identity.Text(body)
	if err != nil && !utf8.Valid(body) {
		return nil, err
	}
	if err != nil { // "x^2" begins as zlib does
		text = body
	}
	if decoded, ok := identity.Transcode(h, text, transcode); ok {
		text = decoded
	}

	quoted, err := jsontext.AppendQuote(nil, text)
	if err != nil {
		return nil, errors.New("the text is invalid in its charset: send UTF-8, or name the right charset in the " +
			`content type, as in "text/plain; charset=ISO-8859-1"`)
	}

	return quoted, nil
}

// transcode is the identity.Transcoder of all charsets.
func transcode(charset string, text []byte) ([]byte, bool) {
	if decoded, ok := identity.Western(charset, text); ok {
		return decoded, true
	}

	encoding, _ := ianaindex.IANA.Encoding(charset)
	if encoding == nil && charset != "ascii" { // browsers read that as Windows-1252
		encoding, _ = htmlindex.Get(charset)
	}
	if encoding == nil {
		return nil, false
	}

	// A wrong label such as UTF-16 changes the first character, too.
	decoded, err := encoding.NewDecoder().Bytes(text)
	return decoded, err == nil && !bytes.ContainsRune(decoded, utf8.RuneError) && bytes.HasPrefix(decoded, text[:1])
}

// otherFormat names the fix for a body that is not JSON.
func otherFormat(body []byte, media string) string {
	switch {
	case len(body) == 0, string(body) == "default": // what Debezium Server sends for null
		return "it has no value; " + noTombstones
	case bytes.HasPrefix(body, []byte("\xac\xed\x00\x05")):
		return "it is a serialized Java object, which no Codec reads; give the producer a JSON message converter"
	case media == "application/x-python-serialize":
		return `it is a Python pickle, which no Codec reads; set the producer's serializer to "json"`
	case strings.Contains(media, "protobuf"):
		return "it is declared as Protocol Buffers; set the Codec to protobuf.Codec"
	case media != "" && !strings.HasSuffix(media, "json"):
		return fmt.Sprintf("its content type is %.100q; send JSON, or give the topic a Codec for that format", media)
	}

	return "send JSON, or give the topic a Codec for its format, such as protobuf.Codec"
}
