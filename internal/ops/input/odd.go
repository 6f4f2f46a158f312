package input

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// padding has the separators and quotation marks that spreadsheets, JSON and word processors put around a value.
const padding = " ,;\"'`“”‘’„«»"

// isHidden reports whether a terminal or a browser shows a character as nothing, or as an ordinary space.
func isHidden(r rune) bool { return !unicode.IsPrint(r) }

// isAccent reports whether a character is a combining accent. A letter and such an accent look like the accented letter.
func isAccent(r rune) bool { return r >= 0x300 && r <= 0x36f }

// isPadding reports whether a character at either end of a value is most likely no part of it.
func isPadding(r rune) bool { return isHidden(r) || strings.ContainsRune(padding, r) }

// Clean returns the value that an operator has most likely meant: without invisible characters, and without the spaces,
// separators and quotation marks around it. A real key can have all of these, so the result is only for suggestions,
// and for values that cannot have them, such as times.
func Clean(typed string) string {
	visible := strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case isHidden(r):
			return -1
		}
		return r
	}, strings.ToValidUTF8(typed, ""))

	return strings.Trim(visible, padding)
}

// OddName returns a warning if a typed name or key has a character that its author probably does not know of, as
// "order-17\r" from a Windows list has. Otherwise it returns "". label says where it was typed, such as "--key".
func OddName(label, typed string) string {
	if strings.Trim(typed, padding) != typed {
		return oddWarning(label, typed, "a space, separator or quotation mark at its beginning or end")
	}

	return OddText(label, typed)
}

// OddText is OddName for a text to search for, in which spaces and quotation marks are ordinary.
func OddText(label, typed string) string {
	if !utf8.ValidString(typed) || strings.ContainsFunc(typed, isHidden) || strings.ContainsFunc(typed, isAccent) {
		return oddWarning(label, typed, "a stray character, which is shown here as an escape")
	}

	return ""
}

func oddWarning(label, typed, odd string) string {
	return fmt.Sprintf("%s %+.300q has %s. It is compared exactly as it is", label, typed, odd)
}
