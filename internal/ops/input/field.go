package input

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"
)

// A text field does not return the bytes that it was given. A browser ends every line with CRLF, and replaces NUL and
// whatever is not UTF-8 by U+FFFD. Editors, too, give all lines the same end. So an edit never stores the text that
// comes back: it stores the old bytes, with the lines that differ replaced. Content that loses more than its line ends
// on the way gets no field.

// FitsField reports whether an operator can edit these bytes as text: they are UTF-8, and have no control characters
// but tabs and line ends.
func FitsField(b []byte) bool {
	isControl := func(r rune) bool { return r == 0x7f || r < ' ' && !strings.ContainsRune("\t\r\n", r) }

	return utf8.Valid(b) && !bytes.ContainsFunc(b, isControl)
}

var toLF = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// Typed returns the value of a form's field as its user saw it, with LF between the lines.
func Typed(returned string) string { return toLF.Replace(returned) }

// Untouched reports whether a field has come back as a browser returns it if no one changes it.
func Untouched(stored, returned string) bool { return Typed(stored) == Typed(returned) }

var errTooManyLines = errors.New("its lines have different ends, and the changes are too far apart to tell which line " +
	"had which: change fewer lines at once")

// KeepLineEnds returns an edited text with the line ends of the stored one. A line that stays or is changed keeps its
// end, and a new line ends like its neighbour. If the stored text has only one line, edited is returned as it is.
func KeepLineEnds(stored, edited string) (string, error) {
	old, oldEnds := splitLines(stored)
	if len(oldEnds) == 0 {
		return edited, nil
	}
	if !isMixed(oldEnds) {
		return strings.ReplaceAll(Typed(edited), "\n", oldEnds[0]), nil
	}

	lines, _ := splitLines(edited)
	origins, err := alignLines(old, lines)
	if err != nil {
		return "", err
	}

	var out strings.Builder
	end := oldEnds[0]
	for i, line := range lines[:len(lines)-1] {
		followsCR := i > 0 && end == "\r"
		if origin := origins[i]; origin != newLine && origin < len(oldEnds) {
			end = oldEnds[origin]
		}
		if followsCR && line == "" && end == "\n" { // the two ends would become one CRLF
			end = "\r"
		}
		out.WriteString(line + end)
	}

	return out.String() + lines[len(lines)-1], nil
}

// splitLines returns the lines of a text, and the ends of all but the last, which may be empty.
func splitLines(text string) (lines, ends []string) {
	for {
		i := strings.IndexAny(text, "\r\n")
		if i < 0 {
			return append(lines, text), ends
		}

		end := text[i : i+1]
		if strings.HasPrefix(text[i:], "\r\n") {
			end = "\r\n"
		}
		lines = append(lines, text[:i])
		ends = append(ends, end)
		text = text[i+len(end):]
	}
}

func isMixed(ends []string) bool {
	return slices.ContainsFunc(ends, func(end string) bool { return end != ends[0] })
}

const (
	// newLine is the origin of a line that was inserted.
	newLine = -1
	// maxComparisons limits the time and memory of alignLines.
	maxComparisons = 4 << 20
)

// alignLines returns for each edited line the index of the old line that it is or replaces, or newLine. It assumes the
// fewest changed, inserted and deleted lines.
func alignLines(old, edited []string) (origins []int, err error) {
	origins = make([]int, len(edited))

	start := 0
	for start < min(len(old), len(edited)) && old[start] == edited[start] {
		origins[start] = start
		start++
	}
	i := len(old)
	j := len(edited)
	for min(i, j) > start && old[i-1] == edited[j-1] {
		i--
		j--
		origins[j] = i
	}

	old = old[start:i]
	edited = edited[start:j]
	if len(old)*len(edited) > maxComparisons {
		return nil, errTooManyLines
	}

	distance := distances(old, edited)
	i = 0
	for j := 0; j < len(edited); {
		switch {
		case i < len(old) && distance[i][j] == distance[i+1][j+1]+cost(old[i], edited[j]):
			origins[start+j] = start + i
			i++
			j++
		case i < len(old) && distance[i][j] == distance[i+1][j]+1:
			i++
		default:
			origins[start+j] = newLine
			j++
		}
	}

	return origins, nil
}

// distances returns at [i][j] how many lines must be changed, inserted or deleted to turn old[i:] into edited[j:].
func distances(old, edited []string) [][]int {
	distance := make([][]int, len(old)+1)
	for i := len(old); i >= 0; i-- {
		distance[i] = make([]int, len(edited)+1)
		for j := len(edited); j >= 0; j-- {
			if i == len(old) || j == len(edited) {
				distance[i][j] = len(old) - i + len(edited) - j
				continue
			}
			distance[i][j] = min(distance[i+1][j+1]+cost(old[i], edited[j]), distance[i+1][j]+1, distance[i][j+1]+1)
		}
	}

	return distance
}

// cost is the number of changes that turn one line into another.
func cost(old, edited string) int {
	if old == edited {
		return 0
	}

	return 1
}
