package advice

import (
	"regexp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shell"
)

var (
	// spelled matches a command's inbox, its first word, and the words that follow.
	spelled = regexp.MustCompile(`\bsekali (?:--in (` + shell.Any + `) )?` +
		`(` + strings.Join(slices.Concat(forOneInbox, forAllInboxes), "|") + `)\b((?: ` + anyWord + `)*)`)
	shellWord = regexp.MustCompile(anyWord)

	// proseWords continue a sentence after a command.
	proseWords = strings.Fields("after and before first for if in on once or then to until when with " +
		"does has is lists says shows")
)

const (
	// anyWord matches a word of a command, also --flag='a value' and an ID such as mail:7.
	anyWord = `(?:--[a-z-]+=)?` + shell.Any + `(?::\d+)?`
	// maxBareWords is the most words without a flag after a command's first word: "skip CONSUMER GROUP NUMBER".
	maxBareWords = 4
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
		words := ownWords(shellWord.FindAllString(match[3], -1))
		at[1] -= len(match[3])
		for _, word := range words {
			at[1] += len(" " + word)
		}

		command := &Command{inbox: match[1], path: match[2:3], flags: words}
		t, text = t.add(part{prose: text[:at[0]]}, part{command: command}), text[at[1]:]
	}
}

// ownWords returns the leading words that belong to a command. Nothing marks the end of a command in a string, so a few
// words of prose may be included, which only makes a line longer.
func ownWords(words []string) []string {
	if next := slices.Index(words, "sekali"); next >= 0 {
		words = words[:next]
	}

	end, bare := 0, maxBareWords
	for i, word := range words {
		switch {
		case word == "...":
			end, bare = i+1, 0
			continue
		case strings.HasPrefix(word, "--"), strings.HasPrefix(word, "'"):
			end, bare = i+1, 1
		case i == end && bare > 0 && !slices.Contains(proseWords, word):
			end, bare = i+1, bare-1
		}
		if strings.HasSuffix(word, ".") {
			break
		}
	}
	return words[:end]
}
