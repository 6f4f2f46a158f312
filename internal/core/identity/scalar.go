package identity

import (
	"bytes"
	"encoding/json"
	"math"
	"math/big"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// ValidText reports whether JSON has neither broken UTF-8 nor half a surrogate pair. encoding/json would replace those
// with U+FFFD.
func ValidText(text []byte) bool {
	if !utf8.Valid(text) {
		return false
	}

	for {
		i := bytes.IndexByte(text, '\\')
		if i < 0 {
			return true
		}

		r, rest := codeUnit(text[i:])
		if r < 0 {
			rest = text[min(i+2, len(text)):]
		} else if utf16.IsSurrogate(r) {
			var low rune
			if low, rest = codeUnit(rest); utf16.DecodeRune(r, low) == utf8.RuneError {
				return false
			}
		}
		text = rest
	}
}

// Unquote decodes a JSON string. It reports false for any other value, and if the string is no ValidText.
func Unquote(token []byte) (string, bool) {
	if !has(token, `"`) || !ValidText(token) {
		return "", false
	}
	if bytes.IndexByte(token, '\\') < 0 {
		return string(token[1 : len(token)-1]), true
	}

	var s string
	err := json.Unmarshal(token, &s)
	return s, err == nil
}

// WholeNumber writes 17.0 and 1.7E1 as 17, without rounding. Other numbers stay as they are.
func WholeNumber(number string) string {
	const maxLength, largest = 64, 1e40 // they limit the work
	if !strings.ContainsAny(number, ".eE") || len(number) > maxLength {
		return number
	}

	f, _ := strconv.ParseFloat(number, 64) // infinite if out of range
	if math.Abs(f) > largest || f == 0 && strings.ContainsAny(number, "eE") {
		return number
	}
	if exact, ok := new(big.Rat).SetString(number); ok && exact.IsInt() {
		return exact.Num().String()
	}
	return number
}

// ReplaceLiterals returns a copy of JSON in which f has replaced each number and word, such as true or NaN.
func ReplaceLiterals(text []byte, f func(literal string) string) []byte {
	out := make([]byte, 0, len(text))
	var end int
	for i := 0; i < len(text); i = end {
		switch c := text[i]; {
		case c <= ' ', strings.IndexByte("{}[],:", c) >= 0:
			end, out = i+1, append(out, c)
		case c == '"':
			end = valueEnd(text, i)
			out = append(out, text[i:end]...)
		default:
			end = valueEnd(text, i)
			out = append(out, f(string(text[i:end]))...)
		}
	}
	return out
}
