package input

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// quotes are the pairs of quotation marks that spreadsheets, JSON and word processors put around a value.
var quotes = [][2]string{{`"`, `"`}, {"'", "'"}, {"`", "`"}, {"“", "”"}, {"‘", "’"}, {"„", "“"}, {"«", "»"}}

// oddRunes names the characters that most often come along with a copied name or key.
var oddRunes = map[rune]string{
	'\r':     "a carriage return, as the lines of a Windows file have",
	'\n':     "a line break",
	'\t':     "a tab",
	'\ufeff': "a byte order mark, as the first line of a Windows file has",
	'\u00a0': "a no-break space",
	'\u202f': "a no-break space",
	'\u200b': "a zero-width space",
}

// isHidden reports whether a terminal or a browser shows a character as nothing, or as an ordinary space.
func isHidden(r rune) bool { return !unicode.IsPrint(r) }

// isAccent reports whether a character is a combining accent. A letter and such an accent look like the accented letter.
func isAccent(r rune) bool { return r >= 0x300 && r <= 0x36f }

// isPadding reports whether a character at either end of a name is most likely no part of it.
func isPadding(r rune) bool { return isHidden(r) || r == ' ' || r == ',' || r == ';' }

// Clean returns the name or key that an operator has most likely meant: without invisible characters, and without the
// spaces, separators and quotation marks around it. A real key can have all of these, so the result is only for
// suggestions, and for values that cannot have them, such as IDs.
func Clean(typed string) string {
	text := strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case isHidden(r):
			return -1
		}
		return r
	}, strings.ToValidUTF8(typed, ""))

	text = strings.TrimFunc(text, isPadding)
	if inner, quoted := unquote(text); quoted {
		return strings.TrimFunc(inner, isPadding)
	}

	return text
}

func unquote(text string) (inner string, quoted bool) {
	for _, pair := range quotes {
		rest, opens := strings.CutPrefix(text, pair[0])
		inner, closes := strings.CutSuffix(rest, pair[1])
		if opens && closes {
			return inner, true
		}
	}

	return text, false
}

// OddName returns a warning if a typed name or key has a character that its author probably does not know of, as
// "order-17\r" from a Windows list has. Otherwise it returns "". label says where it was typed, such as "--key".
func OddName(label, typed string) string {
	odd := hiddenPart(typed)
	_, quoted := unquote(typed)
	switch {
	case odd != "":
	case strings.Trim(typed, " ") != typed:
		odd = "a space at its beginning or end"
	case strings.Trim(typed, ",;") != typed:
		odd = "a comma or semicolon at its beginning or end"
	case quoted:
		odd = "quotation marks around it"
	}

	return oddWarning(label, typed, odd)
}

// OddText is OddName for a text to search for, in which spaces and quotation marks are ordinary.
func OddText(label, typed string) string { return oddWarning(label, typed, hiddenPart(typed)) }

// hiddenPart describes the first invisible character of a text. It returns "" if there is none.
func hiddenPart(text string) string {
	if !utf8.ValidString(text) {
		return "bytes that are not UTF-8, as a file in UTF-16 or Windows-1252 has"
	}

	for _, r := range text {
		if name, known := oddRunes[r]; known {
			return name
		}
		if isHidden(r) {
			return fmt.Sprintf("the invisible character %U", r)
		}
		if isAccent(r) {
			return fmt.Sprintf("the accent %U as a character of its own, as text from macOS can have", r)
		}
	}

	return ""
}

func oddWarning(label, typed, odd string) string {
	if odd == "" {
		return ""
	}

	warning := fmt.Sprintf("%s %.300q has %s. It is compared exactly as it is", label, typed, odd)
	if meant := Clean(typed); meant != "" && meant != typed && utf8.ValidString(typed) {
		warning += fmt.Sprintf(": if you mean %.300q, give that", meant)
	}

	return warning
}
