package cli

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Each command in a code block of the runbook is one that TestTheRunbookIsTrue runs under the same heading, in the same
// order, and each line of output is one that this command prints. A page may leave out commands and lines.
// The same goes for the sections of other operators' pages that have a session, or a command with its output.
func TestTheRunbookQuotesItsSessions(t *testing.T) {
	t.Parallel()
	sessions := readSessions(t, sessionsFile)
	maps.Copy(sessions, readSessions(t, kafkaSessionsFile))

	quotes := readSessions(t, "../../../docs/operations/runbook.md")
	maps.Copy(quotes, readSessions(t, "../../../docs/operations/changing-consumers.md"))
	for _, page := range []string{"operations/dead-letters.md", "operations/production.md", "operations/recovery.md"} {
		for heading, steps := range readSessions(t, "../../../docs/"+page) {
			if sessions[heading] != nil || slices.ContainsFunc(steps, func(s sessionStep) bool { return len(s.output) > 0 }) {
				quotes[heading] = steps
			}
		}
	}

	for heading := range sessions {
		if len(quotes[heading]) == 0 {
			t.Errorf("no page quotes the session %q", heading)
		}
	}

	for heading, quoted := range quotes {
		rest := sessions[heading]
		for _, q := range quoted {
			i := slices.IndexFunc(rest, q.isQuoteOf)
			if i < 0 {
				t.Errorf("%s: its session does not have, at this place:\n%s\n%s", heading, q.command, strings.Join(q.output, "\n"))
				continue
			}
			rest = rest[i+1:]
		}
	}
}

// sessionStep is a command in a code block, with the output below it.
type sessionStep struct {
	command string
	output  []string
}

func (q sessionStep) isQuoteOf(s sessionStep) bool {
	command, _, _ := strings.Cut(q.command, " > ")
	run := strings.ReplaceAll(runID.ReplaceAllString(s.command, "RUN"), "testdata/", "")
	quoted := normal(q.output)

	return command == run && (quoted == "" || within(quoted, normal(s.output)))
}

// readSessions returns the commands in the code blocks of a page, by heading. A line "..." stands for omitted output.
func readSessions(t *testing.T, path string) map[string][]sessionStep {
	t.Helper()
	text, err := os.ReadFile(path)
	testkit.Must(t, err)

	all, heading, block := map[string][]sessionStep{}, "", ""
	indent := "" // of a code block in a list
	for line := range strings.SplitSeq(string(text), "\n") {
		if before, _, isFence := strings.Cut(line, "```"); isFence {
			indent = before
		}
		line = strings.TrimPrefix(line, indent)

		steps := all[heading]
		switch {
		case strings.HasPrefix(line, "```"):
			block = strings.TrimPrefix(line, "```")
		case block == "" && strings.HasPrefix(line, "#"):
			heading = strings.TrimLeft(line, "# ")
		case block == "console" && strings.HasPrefix(line, "$ "), block == "sh" && strings.HasPrefix(line, "sekali "):
			all[heading] = append(steps, sessionStep{command: strings.TrimPrefix(line, "$ ")})
		case block == "console" && line != "...":
			if len(steps) == 0 {
				t.Fatalf("%s: %s has output without a command", path, heading)
			}
			last := &steps[len(steps)-1]
			last.output = append(last.output, line)
		}
	}

	return all
}
