package inbox

import (
	"bytes"
	"errors"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// jsonKey is json:<pointer>. It gives a key for
//
//   - a string: decoded, so that "\u0041" and "A" are one key;
//   - a number: as it is written in the body. 9007199254740993 stays what it
//     is, and 1, 1.0 and 1e0 are three keys. The string "1" and the number 1
//     are one key.
//
// It gives none, and the next source is tried, for what cannot be told apart
// or names nothing: a body that is not JSON, a path that leads nowhere, a
// name on the path that its object has twice (readers disagree on which one
// counts), a string with broken UTF-8 or half a surrogate pair (decoders turn
// all of these into U+FFFD), a blank string, null, true, false, an object, an
// array.
type jsonKey struct {
	pointer string
	path    []string
}

// newJSONKey reads an RFC 6901 pointer. Errors continue "pointer <p> ...".
func newJSONKey(pointer string) (*jsonKey, error) {
	if pointer != "" && !strings.HasPrefix(pointer, "/") {
		return nil, errors.New("must begin with a slash: write for example json:/order/id")
	}
	path, err := identity.ParsePointer(pointer)
	if err != nil {
		return nil, err
	}
	return &jsonKey{pointer: pointer, path: path}, nil
}

func (k *jsonKey) Of(m Message) (string, error) {
	text, _, why := jsonText(m.Body(), k.path)
	if why != "" {
		return "", absentf("%s: %s", k, why)
	}
	return text, nil
}

func (k *jsonKey) String() string { return "json:" + quoteName(k.pointer) }

// jsonText gives the text of the string or number at path, and whether it was
// a string, or why there is none.
func jsonText(body []byte, path []string) (text string, isString bool, why string) {
	if !identity.Valid(body) {
		return "", false, "the body is not JSON"
	}
	return jsonScalar(identity.Find(body, path))
}

// Reasons why a value that exists is no key.
const (
	jsonBroken    = "the string has broken UTF-8 or half a surrogate pair"
	jsonObject    = "the value is an object"
	jsonArray     = "the value is an array"
	jsonBoolean   = "the value is a boolean"
	jsonNotFinite = "the value is NaN or infinite"
)

// jsonScalar is jsonText for the results of identity.Find.
func jsonScalar(v []byte, notFound string) (text string, isString bool, why string) {
	if notFound != "" {
		return "", false, notFound
	}
	switch v[0] {
	case '"':
		s, ok := identity.Unquote(v)
		switch {
		case !ok:
			return "", true, jsonBroken
		case isBlank(s):
			return "", true, "the string is blank"
		}
		return s, true, ""
	case '{':
		return "", false, jsonObject
	case '[':
		return "", false, jsonArray
	case 'n':
		return "", false, "the value is null"
	case 't', 'f':
		return "", false, jsonBoolean
	}
	if bytes.ContainsAny(v, "NI") {
		return "", false, jsonNotFinite
	}
	return string(v), false, ""
}
