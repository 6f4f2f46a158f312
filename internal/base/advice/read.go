package advice

import (
	"regexp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shell"
)

var (
	// spelled matches a command's inbox, its first word, and the rest up to its last flag or quoted word.
	spelled = regexp.MustCompile(`\bsekali (?:--in (` + shell.Any + `) )?` +
		`(` + strings.Join(slices.Concat(forOneInbox, forAllInboxes), "|") + `)\b` +
		`((?: ` + shell.Any + `)* (?:` + shell.Quoted + `|--[a-z-]+|\.\.\.))?`)
	shellWord = regexp.MustCompile(shell.Any)
)

// Read finds the commands in a text that exists only as a string: an error that a service of any release has stored,
// a released string field, or a log message. It is not for keys and bodies.
func Read(text string) (t Text) {
	for {
		at := spelled.FindStringIndex(text)
		if at == nil {
			return t.add(part{prose: text})
		}

		match := spelled.FindStringSubmatch(text)
		words := shellWord.FindAllString(match[3], -1)
		if next := slices.Index(words, "sekali"); next >= 0 { // the match has run on into another command
			at[1] -= len(" " + strings.Join(words[next:], " "))
			words = words[:next]
		}

		command := &Command{inbox: match[1], path: match[2:3], flags: words}
		t, text = t.add(part{prose: text[:at[0]]}, part{command: command}), text[at[1]:]
	}
}
