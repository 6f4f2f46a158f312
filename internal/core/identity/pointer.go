package identity

import (
	"bytes"
	"errors"
	"iter"
	"strconv"
	"strings"
	"unicode/utf8"
)

// The functions that walk JSON take text that [JSON] has accepted, which is what makes them short.

// ParsePointer returns the steps of an RFC 6901 pointer. Errors continue "pointer <p> ...".
func ParsePointer(pointer string) ([]string, error) {
	switch {
	case pointer == "":
		return nil, nil
	case pointer[0] != '/':
		return nil, errors.New("must begin with a slash")
	case !utf8.ValidString(pointer):
		return nil, errors.New("is not UTF-8: no name in a JSON body can match it")
	}

	path := strings.Split(pointer[1:], "/")
	for i, step := range path {
		for rest := step; ; {
			_, after, found := strings.Cut(rest, "~")
			if !found {
				break
			}
			if after == "" || after[0] != '0' && after[0] != '1' {
				return nil, errors.New("has a ~ without 0 or 1 after it: write ~0 for ~ and ~1 for / in a name")
			}
			rest = after
		}
		path[i] = strings.ReplaceAll(strings.ReplaceAll(step, "~1", "/"), "~0", "~")
	}
	return path, nil
}

// Twice is the reason of Find for a path that is ambiguous.
const Twice = "an object on the path has the name twice"

// NoMember is the reason of Find for a name that an object lacks.
const NoMember = "the body has no such member"

// Find returns the value at path, or why there is none.
func Find(text []byte, path []string) (v []byte, why string) {
	v = bytes.Trim(text, " \t\r\n")
	for _, step := range path {
		switch v[0] {
		case '{':
			v, why = findMember(v, step)
		case '[':
			v, why = findElement(v, step)
		default:
			return nil, "the path leads through a value that is no object or array"
		}
		if why != "" {
			return nil, why
		}
	}
	return v, ""
}

func findMember(object []byte, name string) (found []byte, why string) {
	for token, value := range Members(object) {
		if isName(token, name) {
			if found != nil {
				return nil, Twice
			}
			found = value
		}
	}
	if found == nil {
		return nil, NoMember
	}
	return found, ""
}

// isName reports whether a quoted name stands for name.
func isName(token []byte, name string) bool {
	if bytes.IndexByte(token, '\\') < 0 { // without a copy
		return string(token[1:len(token)-1]) == name && utf8.ValidString(name)
	}
	unquoted, ok := Unquote(token)
	return ok && unquoted == name
}

// findElement takes a decimal index without leading zeros.
func findElement(array []byte, index string) (found []byte, why string) {
	want, err := strconv.Atoi(index)
	if err != nil || strconv.Itoa(want) != index {
		return nil, "the path names a member of an array"
	}
	for n, value := range Elements(array) {
		if n == want {
			return value, ""
		}
	}
	return nil, "the body has no such element"
}

// Members returns the quoted names and the values of an object. Any other value has none.
func Members(v []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		for i := skipSpace(v, 1); v[0] == '{' && v[i] != '}'; {
			name := v[i:valueEnd(v, i)]
			i = skipSpace(v, skipSpace(v, i+len(name))+1) // after the colon
			end := valueEnd(v, i)
			if !yield(name, v[i:end]) {
				return
			}
			i = next(v, end)
		}
	}
}

// Elements returns the indexes and values of an array. Any other value has none.
func Elements(v []byte) iter.Seq2[int, []byte] {
	return func(yield func(n int, value []byte) bool) {
		for i, n := skipSpace(v, 1), 0; v[0] == '[' && v[i] != ']'; n++ {
			end := valueEnd(v, i)
			if !yield(n, v[i:end]) {
				return
			}
			i = next(v, end)
		}
	}
}

// next steps from the end of one member or element to the next, or to the
// closing bracket.
func next(v []byte, i int) int {
	if i = skipSpace(v, i); v[i] == ',' {
		return skipSpace(v, i+1)
	}
	return i
}

// valueEnd gives the end of the value that begins at i.
func valueEnd(v []byte, i int) int {
	if c := v[i]; c != '"' && c != '{' && c != '[' {
		for i < len(v) && v[i] > ' ' && v[i] != ',' && v[i] != ']' && v[i] != '}' {
			i++
		}
		return i
	}

	for depth := 0; ; i++ {
		switch v[i] {
		case '"':
			for i = plainEnd(v, i+1); v[i] != '"'; {
				i = plainEnd(v, i+2)
			}
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
		if depth == 0 {
			return i + 1
		}
	}
}
