package input

import (
	"bytes"
	"errors"
	"strings"
	"unicode/utf8"
)

// EditedFile is what a file means as the new body of a message.
type EditedFile struct {
	Body []byte
	// Adapted says how Body differs from the file, or is empty.
	Adapted string
	// Doubt says why the file may not be what the operator wants, or is nil.
	Doubt error
}

var errReplaced = errors.New("it has the character U+FFFD, which an editor writes for bytes that it cannot read: " +
	"edit the body in its own encoding")

// ParseEdited reads a file in which an operator has edited a stored body. It undoes what shells and editors do unasked:
// they add a byte order mark, save as UTF-16, or give all lines their own end. A mark, an encoding and line ends that
// the stored body has already are kept.
func ParseEdited(stored, saved []byte) EditedFile {
	if bytes.Equal(stored, saved) {
		return EditedFile{Body: saved}
	}

	f := EditedFile{Body: saved}
	var adapted []string
	if mark := encodingMark(stored); mark == "" || mark != encodingMark(saved) {
		f.Body, f.Doubt = ParseBody(saved)
	}
	if f.Doubt != nil {
		f.Body = saved
	}
	if len(f.Body) != len(saved) {
		adapted = append(adapted, "is converted to UTF-8 without a byte order mark")
	}

	replacement := []byte(string(utf8.RuneError))
	if !utf8.Valid(stored) && bytes.Count(f.Body, replacement) > bytes.Count(stored, replacement) {
		f.Doubt = errReplaced
	}

	// An editor that has saved different line ends does not unify them.
	if _, ends := splitLines(string(f.Body)); isLines(stored) && isLines(f.Body) && !isMixed(ends) {
		kept, err := KeepLineEnds(string(stored), string(f.Body))
		switch {
		case err != nil:
			f.Doubt = errors.New("it has one kind of line end, and the old body has several")
		case kept != string(f.Body):
			f.Body = []byte(kept)
			adapted = append(adapted, "keeps the line ends that it had")
		}
	}
	f.Adapted = strings.Join(adapted, ", and ")

	return f
}

// encodingMark returns the byte order mark of a text, or the place of the zeros with which UTF-16 begins if it has none.
func encodingMark(b []byte) string {
	for _, mark := range []string{"\xef\xbb\xbf", "\xff\xfe", "\xfe\xff"} {
		if hasPrefix(b, mark) {
			return mark
		}
	}

	switch {
	case len(b) < 4:
		return ""
	case b[0] == 0 && b[2] == 0:
		return "big-endian"
	case b[1] == 0 && b[3] == 0:
		return "little-endian"
	}

	return ""
}

// isLines reports whether b is text in UTF-8 or in an encoding such as Latin-1, so that CR and LF end its lines. In
// binary formats such as Protocol Buffers, they are numbers.
func isLines(b []byte) bool { return FitsField(bytes.ToValidUTF8(b, nil)) }
