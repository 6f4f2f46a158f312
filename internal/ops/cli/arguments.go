package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
)

// defaulted are the flags for which an empty value means the default. None of them is a filter.
var defaulted = []string{"amqp", "broker", "db", "died-in", "management", "table", "topic-exchange", "who", "why"}

// checkArguments refuses a command line of which a part would be ignored: an unset variable in a script must not
// widen a filter. It reads the line again, because a parsed flag has only its last value.
func (a *app) checkArguments(c *cobra.Command, operands []string) error {
	if c.DisableFlagParsing { // shell completion
		return nil
	}
	if err := usage.AtLeast()(c, operands); err != nil {
		return err
	}

	a.WarnOddOperands(c, operands)

	known := pflag.NewFlagSet(c.Name(), pflag.ContinueOnError)
	known.AddFlagSet(c.Flags())
	seen := make(map[string]string)

	return known.ParseAll(a.Args, func(f *pflag.Flag, value string) error {
		_, addsUp := f.Value.(pflag.SliceValue)
		if before, ok := seen[f.Name]; ok && !addsUp && before != value {
			return exit.Usagef("--%s is given twice, but takes one value: run the command once for each", f.Name)
		}
		seen[f.Name] = value

		return a.checkValue(known, f.Name, value)
	})
}

func (a *app) checkValue(known *pflag.FlagSet, flag, value string) error {
	other, dashed := strings.CutPrefix(value, "--")
	other, _, _ = strings.Cut(other, "=")

	switch {
	case dashed && known.Lookup(other) != nil && !slices.Contains(a.Args, "--"+flag+"="+value):
		return exit.Usagef("--%s has no value before --%s: give one, or write --%[1]s=--%[2]s if that is the value", flag, other)
	case strings.TrimSpace(value) == "" && !slices.Contains(defaulted, flag):
		return exit.Usagef("--%s is empty: give a value, or leave the flag out", flag)
	case value == "":
		a.Stderr.Linef("sekali: warning: --%s is empty, and counts as not given", flag)
	default:
		a.WarnOddFlag(flag, value)
	}

	return nil
}
