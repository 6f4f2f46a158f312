package usage

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/input"
)

// Group returns a command that only holds others.
func Group(use, short, long, example string, commands ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Long: long, Example: example, Args: Subcommand, RunE: ShowHelp}
	c.AddCommand(commands...)
	return c
}

// ShowHelp runs a command that only holds others.
func ShowHelp(c *cobra.Command, _ []string) error { return c.Help() }

// synonyms has the words of other tools for our commands and flags.
var synonyms = map[string]string{
	"redrive": "replay retry requeue resend republish move",
	"retry":   "redrive replay requeue resend",
	"list":    "ls get search find",
	"stats":   "ls list consumers",
	"show":    "get describe inspect view peek cat",
	"discard": "rm delete remove drop",
	"pause":   "stop suspend",
	"resume":  "unpause continue",
	"status":  "health ps top queues consumers",
	"explain": "trace",
	"recover": "restore",
	"reopen":  "restore",
	"check":   "doctor diagnose",
	"console": "ui web dashboard serve",
	"actions": "audit log logs history",
	"dlq":     "dead letters dead-letters",

	"--system": "--context --profile --env --cluster",
	"--why":    "--reason --message --comment",
	"--json":   "--output --format --o --ojson --o=json", // FlagError gives -o a second dash
	"--yes":    "--force",
	"--state":  "--status",

	"--max-age": "--since",
	"--min-age": "--until",
}

// Subcommand is the Args of a command that only holds others.
func Subcommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}

	meant := suggestions(c, args[0])
	if len(meant) == 0 { // it may be a command of another group
		Walk(c.Root(), func(group *cobra.Command) { meant = append(meant, suggestions(group, args[0])...) })
	}
	if args[0] == "version" {
		meant = []string{"sekali --version"}
	}

	return exit.Usagef("unknown command %q for %s", args[0], advice.Read(strconv.Quote(c.CommandPath())+didYouMean(meant)))
}

// suggestions returns the paths of the commands in a group that a word may mean.
func suggestions(group *cobra.Command, word string) (paths []string) {
	group.SuggestionsMinimumDistance = 2
	for _, sub := range group.Commands() {
		sub.SuggestFor = strings.Fields(synonyms[sub.Name()])
	}

	for _, name := range slices.Compact(group.SuggestionsFor(word)) {
		paths = append(paths, group.CommandPath()+" "+name)
	}

	return paths
}

// NoOperands is the Args of a command that takes only flags. Cobra's NoArgs calls an operand an unknown command.
func NoOperands(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}

	var meant []string
	for _, name := range []string{"queue", "consumer", "topic", "in"} {
		if f := c.Flag(name); f != nil && !f.Hidden {
			meant = append(meant, "--"+name+" "+args[0])
		}
	}
	if shell.Word(args[0]) != args[0] { // quoting could keep a password in a misplaced DSN from being masked
		meant = nil
	}

	return exit.Usagef("unexpected argument %q%s", args[0], didYouMean(meant))
}

// FlagError explains why the flags cannot be parsed.
func FlagError(c *cobra.Command, err error) error {
	if c.HasSubCommands() && c.Flags().NArg() > 0 { // the flag belongs to the command that was meant
		return Subcommand(c, c.Flags().Args())
	}

	var meant []string
	if e, ok := errors.AsType[*pflag.NotExistError](err); ok {
		word := cmp.Or(e.GetSpecifiedShortnames(), e.GetSpecifiedName()) // -queue has one dash too few
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Hidden {
				return
			}
			names = append(names, f.Name)
			if slices.Contains(strings.Fields(synonyms["--"+f.Name]), "--"+word) {
				meant = append(meant, "--"+f.Name)
			}
		})
		if name := input.Nearest(word, names); name != "" && meant == nil {
			meant = []string{"--" + name}
		}
	}

	line, _, _ := strings.Cut(err.Error(), "\n")
	return exit.Usagef("%s%s", line, didYouMean(meant))
}

func didYouMean(all []string) string {
	if len(all) == 0 {
		return ""
	}

	return ": did you mean " + strings.Join(all, " or ") + "?"
}

// Walk visits a command and all below it.
func Walk(c *cobra.Command, visit func(*cobra.Command)) {
	visit(c)
	for _, sub := range c.Commands() {
		Walk(sub, visit)
	}
}
