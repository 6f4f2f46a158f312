package cli

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
)

func TestCLIReferenceIsCurrent(t *testing.T) {
	t.Parallel()

	const (
		path       = "../../../docs/reference/cli.md"
		regenerate = "SEKALI_DOCS=write go test ./internal/ops/cli -run Reference"
	)

	var want strings.Builder
	fmt.Fprintf(&want, "# CLI reference\n\n<!-- Generated: %s -->\n\n", regenerate)
	want.WriteString("Subcommands also take the flags of `sekali`. The [runbook](../operations/runbook.md) shows them at work.\n")
	writeReference(&want, newApp(nil, io.Discard, io.Discard, nil).root())

	if os.Getenv("SEKALI_DOCS") == "write" {
		if err := os.WriteFile(path, []byte(want.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want.String() {
		t.Errorf("the CLI reference is stale: run %s", regenerate)
	}
}

// writeReference describes a command and its visible subcommands.
func writeReference(page *strings.Builder, c *cobra.Command) {
	fit(c)
	if strings.HasPrefix(c.CommandPath(), "sekali completion ") {
		_, c.Long, _ = strings.Cut(c.Long, "\n\n") // Cobra's first paragraph repeats the summary
	}

	fmt.Fprintf(page, "\n## `%s`\n\n%s.\n", strings.TrimSuffix(c.UseLine(), " [flags]"), c.Short)
	fmt.Fprintf(page, "\n```text\n%s\n```\n", strings.Trim(c.Long+"\n\n"+c.Example, "\n"))

	flags := c.LocalFlags()
	if filtersLetters(c) {
		flags = writeFilterLink(page, flags)
	}
	writeFlags(page, flags)

	if c.CommandPath() == "sekali dlq" {
		page.WriteString("\n### Filters\n\nA letter must match every filter that you give.\n")
		writeFlags(page, letterFilters())
	}

	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			writeReference(page, sub)
		}
	}
}

// letterFilters returns the flags that choose dead letters. The page explains them once, for all commands.
func letterFilters() *pflag.FlagSet {
	var (
		c cobra.Command
		f choice.FilterFlags
	)
	f.Register(&c, 0)
	f.RegisterText(&c)

	return c.Flags()
}

func filtersLetters(c *cobra.Command) bool {
	return strings.HasPrefix(c.CommandPath(), "sekali dlq ") && c.Flag("kind") != nil
}

// writeFilterLink says which of the letterFilters are among a command's flags. It returns the flags that still need a row: the
// command's own, and the filters to which it gives another meaning or default.
func writeFilterLink(page *strings.Builder, flags *pflag.FlagSet) *pflag.FlagSet {
	filters := letterFilters()

	var missing []string
	filters.VisitAll(func(f *pflag.Flag) {
		if flags.Lookup(f.Name) == nil {
			missing = append(missing, "`--"+f.Name+"`")
		}
	})

	page.WriteString("\nIt takes the [filters](#filters)")
	if len(missing) > 0 {
		page.WriteString(", except " + strings.Join(missing, ", "))
	}
	page.WriteString(".\n")

	rest := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.VisitAll(func(f *pflag.Flag) {
		common := filters.Lookup(f.Name)
		if common == nil || referenceRow(common) != referenceRow(f) {
			rest.AddFlag(f)
		}
	})

	return rest
}

func writeFlags(page *strings.Builder, flags *pflag.FlagSet) {
	if !flags.HasAvailableFlags() {
		return
	}

	page.WriteString("\n| flag | default | meaning |\n| --- | --- | --- |\n")
	flags.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			page.WriteString(referenceRow(f))
		}
	})
}

func referenceRow(f *pflag.Flag) string {
	value, usage := pflag.UnquoteUsage(f)
	name := strings.TrimSpace("--" + f.Name + " " + value)
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}

	preset := f.DefValue
	if slices.Contains([]string{"false", "0", "0s", "[]"}, preset) {
		preset = ""
	}

	usage = strings.NewReplacer("|", `\|`, "<", `\<`, "$", `\$`, "\n", " ").Replace(usage)

	return fmt.Sprintf("| `%s` | %s | %s |\n", name, preset, usage)
}
