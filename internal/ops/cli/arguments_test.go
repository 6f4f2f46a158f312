package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestNoFlagIsEmptyOrOverwritten(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	c := caller{t: t}
	values := map[string][]string{"bool": {"true", "false"}, "time": {"1h", "2h"}, "duration": {"1h", "2h"}}

	everyCommand(newApp(nil, nil, nil, nil).root(), func(command *cobra.Command) {
		var operands []string
		for len(operands) < 3 && command.ValidateArgs(operands) != nil {
			operands = append(operands, "1")
		}
		call := func(args ...string) result {
			return c.call(slices.Concat(strings.Fields(command.CommandPath())[1:], operands, args)...)
		}

		call("--in", "").wants(exitUsage, "--in is empty")
		command.LocalFlags().VisitAll(func(f *pflag.Flag) {
			flag := "--" + f.Name
			if strings.HasPrefix(f.Value.Type(), "string") && !slices.Contains(defaulted, f.Name) {
				call(flag, "").wants(exitUsage, flag+" is empty")
			}
			if _, addsUp := f.Value.(pflag.SliceValue); !addsUp {
				two := slices.Concat(values[f.Value.Type()], []string{"1", "2"})
				call(flag+"="+two[0], flag+"="+two[1]).wants(exitUsage, flag+" is given twice")
			}
		})
	})
}

func TestAnIgnoredFilterChangesNothing(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(3)

	for says, args := range map[string][]string{
		"--key is empty":            {"discard", "--queue", d.queue, "--key", ""},
		"--error is empty":          {"redrive", "--error", " ", "--as-new"},
		"argument 1 is empty":       {"runs", ""},
		"--key is given twice":      {"discard", "--key", "order-1", "--key", "order-2"},
		"--header has two values":   {"discard", "--header", "count=6", "--header", "count=7"},
		"--set-header has two":      {"edit", "--set-header", "a=1", "--set-header", "a=2"},
		"--max-age is 0":            {"discard", "--max-age", "0d"},
		"no value before --dry-run": {"redrive", "--who", "--dry-run"},
		"a run keeps its letters":   {"redrive", "--resume", "r", "--limit", "1"},
	} {
		d.call(slices.Concat([]string{"dlq"}, args, []string{"--yes", "--why", "x"})...).wants(exitUsage, says)
	}

	if n := d.count("--state", "waiting", "--state", "parked", "--json", "--db", "", "--who=--yes"); n != 3 {
		t.Errorf("%d letters wait, want 3", n)
	}
	d.call("__complete", "dlq", "").wants(exitDone, "redrive")
}
