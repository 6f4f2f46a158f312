// Package shell writes the commands that we suggest to operators. A key or a name in such a command reaches the
// program unchanged when the command is pasted into bash or zsh, and no POSIX shell runs any part of it.
package shell

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Patterns that find words in a text.
const (
	// Quoted matches what Quote returns.
	Quoted = `'[^']*'(?:(?:"'"|\$'[^']*')'[^']*')*`
	// Any matches what Word returns, and flags.
	Any = `(?:[\w./-]+|` + Quoted + `)`
)

// Quote returns text as one word in single quotes. The result has only printable characters.
func Quote(text string) string {
	var out strings.Builder
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		switch {
		case r == '\'':
			out.WriteString(`'"'"'`) // not \': printers double backslashes, which would end the quotes
		case r == utf8.RuneError || !unicode.IsPrint(r):
			out.WriteString(`'$'`)
			for i := range size {
				fmt.Fprintf(&out, `\x%02x`, text[i])
			}
			out.WriteString(`''`)
		default:
			out.WriteString(text[:size])
		}
		text = text[size:]
	}

	return "'" + out.String() + "'"
}

// Word is Quote, but leaves an ordinary name as it is.
func Word(text string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./-"
	if text == "" || text[0] == '-' || strings.Trim(text, plain) != "" {
		return Quote(text)
	}

	return text
}

// Command joins a command, its operands and its flags. The operands are results of Word or Quote. If one of them
// would be read as a flag, they come last, after "--".
func Command(name, flags string, operands ...string) string {
	parts := slices.Concat([]string{name}, operands, strings.Fields(flags))
	if slices.ContainsFunc(operands, func(word string) bool { return strings.HasPrefix(word, "'-") }) {
		parts = slices.Concat([]string{name}, strings.Fields(flags), []string{"--"}, operands)
	}

	return strings.Join(parts, " ")
}
