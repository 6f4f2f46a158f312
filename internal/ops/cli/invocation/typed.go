package invocation

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/input"
)

// nameFlags are the flags whose value is a name or a key. A stray character in it makes it another name.
var nameFlags = []string{
	"cancel", "consumer", "died-in", "environment", "from", "header", "in", "key", "key-rule-changed", "kind", "lane",
	"match-content", "name", "owner", "queue", "remove-header", "resume", "run", "set-header", "stable-reference",
	"stream", "system", "table", "to", "topic", "topic-exchange",
}

// WarnOddFlag warns of a flag's value that may not mean what the operator thinks. It sees the flags of every command.
func (a *App) WarnOddFlag(flag, value string) {
	value = a.Secrets.Hide(value) // a password would not be recognised after quoting

	switch {
	case slices.Contains(nameFlags, flag):
		a.WarnOdd(input.OddName("--"+flag, value))
	case flag == "text" || flag == "error":
		a.WarnOdd(input.OddText("--"+flag, value))
	case (flag == "since" || flag == "until") && input.NamesDay(value):
		if at, err := input.ParseTime(value, time.Now(), time.UTC); err == nil {
			a.Stderr.Linef("(--%s %s is %s: days begin at midnight in UTC)", flag, value, report.Time(at))
		}
	}
}

// WarnOddOperands is WarnOddFlag for the operands of every command. All of them are names, keys or IDs.
func (a *App) WarnOddOperands(c *cobra.Command, operands []string) {
	takesIDs := strings.Contains(c.Use, " ID") || strings.Contains(c.Use, "[ID")
	for _, operand := range operands {
		if _, notIDs := input.ParseIDs(operand); !takesIDs || notIDs != nil {
			a.WarnOdd(input.OddName("the argument", a.Secrets.Hide(operand)))
		}
	}
}

// WarnOdd prints a warning about something that was typed, unless it is empty.
func (a *App) WarnOdd(warning string) {
	if warning != "" {
		a.WarnTyped(advice.Prose(warning))
	}
}

// WarnTyped prints warnings about what the operator has typed, each once, and skips those that are nil. They go to
// standard error and change no exit code, because a script may rely on an empty result.
func (a *App) WarnTyped(warnings ...advice.Text) {
	for _, warning := range warnings {
		if warning != nil && !slices.Contains(a.warned, warning.String()) {
			a.warned = append(a.warned, warning.String())
			a.Stderr.Linef("sekali: warning: %s", warning)
		}
	}
}
