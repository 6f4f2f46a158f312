package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func TestCLIReferenceIsCurrent(t *testing.T) {
	t.Parallel()

	const (
		path       = "../../docs/reference/cli.md"
		regenerate = "SEKALI_DOCS=write go test ./cmd/sekali -run Reference"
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
	fmt.Fprintf(page, "\n## `%s`\n\n%s.\n", strings.TrimSuffix(c.UseLine(), " [flags]"), c.Short)
	fmt.Fprintf(page, "\n```text\n%s\n```\n", strings.Trim(c.Long+"\n\n"+c.Example, "\n"))

	if c.HasAvailableLocalFlags() {
		page.WriteString("\n| flag | default | meaning |\n| --- | --- | --- |\n")
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				page.WriteString(referenceRow(f))
			}
		})
	}

	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			writeReference(page, sub)
		}
	}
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
