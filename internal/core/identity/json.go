package identity

import (
	"bytes"
	"compress/flate"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/textfile"
)

// MaxDepth is the deepest nesting of JSON. It is the limit of encoding/json.
const MaxDepth = 10000

// ErrNotJSON means that a body is empty or in another format: it begins with neither { nor [.
var ErrNotJSON = errors.New("the body is not JSON")

// JSON returns the Text of a body if that is valid JSON. As in Python's and .NET's JSON, NaN, Infinity and -Infinity
// can stand for a number. JSON also reads raw deflate, which has no signature: so a binary body is costly.
func JSON(body []byte) ([]byte, error) {
	text, _, err := ConvertJSON(body)
	return text, err
}

// ConvertJSON is JSON, and reports whether the body is anything but standard JSON in UTF-8.
func ConvertJSON(body []byte) (text []byte, converted bool, err error) {
	if Valid(body) {
		return body, false, nil
	}
	text, err = convert(body)
	return text, true, err
}

func convert(body []byte) ([]byte, error) {
	text, err := Text(body)
	if err == nil {
		err = validate(text)
	}
	if err == nil {
		return text, nil
	}

	if utf8.Valid(body) && !bytes.ContainsFunc(body, func(r rune) bool { return r < '\t' }) {
		return nil, err // text, such as XML
	}

	text, notDeflate := expand(flate.NewReader(bytes.NewReader(body)), nil)
	if notDeflate == nil {
		text, notDeflate = textfile.UTF8(text)
	}
	switch {
	case errors.Is(notDeflate, ErrTooLarge):
		return nil, notDeflate
	case notDeflate != nil || !opens(text):
		return nil, err
	}
	return text, validate(text)
}

// opens reports whether text begins as an object or array.
func opens(text []byte) bool {
	text = bytes.TrimLeft(text, " \t\r\n")
	return has(text, "{") || has(text, "[")
}

func validate(text []byte) error {
	if Valid(text) {
		return nil
	}
	if !opens(text) {
		return ErrNotJSON
	}

	// Inside a string, the replacements are as valid as the words.
	strict := []byte(finite.Replace(string(text)))
	syntax, wrong := errors.AsType[*json.SyntaxError](json.Unmarshal(strict, new(json.RawMessage)))
	switch {
	case !wrong:
		return nil
	case strings.Contains(syntax.Error(), "max depth"):
		return fmt.Errorf("the body is nested deeper than %d levels at byte %d", MaxDepth, syntax.Offset)
	}
	return fmt.Errorf("the body is not JSON: syntax error at byte %d of %d", syntax.Offset, len(text))
}

// finite keeps all offsets. The spaces keep the number apart from its neighbours.
var finite = strings.NewReplacer("NaN", " 0 ", "-Infinity", " 0       ", "Infinity", " 0      ")
