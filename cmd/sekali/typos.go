package main

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/operate/input"
)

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
	"--json":   "--output --format --o --ojson --o=json", // flagError gives -o a second dash
	"--yes":    "--force",
	"--state":  "--status",

	"--max-age": "--since",
	"--min-age": "--until",
}

// subcommand is the Args of a command that only holds others.
func subcommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}

	near := make(map[string][]string)
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			near[sub.Name()] = []string{sub.CommandPath()}
		}
	}
	everywhere := map[string][]string{"version": {"sekali --version"}}
	walk(c.Root(), func(other *cobra.Command) {
		if other.HasParent() && other.IsAvailableCommand() {
			everywhere[other.Name()] = append(everywhere[other.Name()], other.CommandPath())
		}
	})

	// A typo is the least likely meaning of a word that is a command elsewhere: "redrive" is not "recover".
	var meant []string
	for _, try := range []struct {
		paths map[string][]string
		typos bool
	}{{near, false}, {everywhere, false}, {near, true}, {everywhere, true}} {
		for _, name := range closest(args[0], slices.Sorted(maps.Keys(try.paths)), try.typos) {
			meant = append(meant, try.paths[name]...)
		}
		if len(meant) > 0 {
			break
		}
	}

	return usagef("unknown command %q for %s", args[0], advice.Read(strconv.Quote(c.CommandPath())+didYouMean(meant)))
}

// noOperands is the Args of a command that takes only flags. Cobra's NoArgs calls an operand an unknown command.
func noOperands(c *cobra.Command, args []string) error {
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

	return usagef("unexpected argument %q%s", args[0], didYouMean(meant))
}

// flagError explains why the flags cannot be parsed.
func flagError(c *cobra.Command, err error) error {
	if c.HasSubCommands() && c.Flags().NArg() > 0 { // the flag belongs to the command that was meant
		return subcommand(c, c.Flags().Args())
	}

	var meant []string
	if e, ok := errors.AsType[*pflag.NotExistError](err); ok {
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				names = append(names, "--"+f.Name)
			}
		})
		word := "--" + cmp.Or(e.GetSpecifiedShortnames(), e.GetSpecifiedName()) // -queue has one dash too few
		if meant = closest(word, names, false); len(meant) == 0 {
			meant = closest(word, names, true)
		}
	}

	line, _, _ := strings.Cut(err.Error(), "\n")
	return usagef("%s%s", line, didYouMean(meant))
}

func didYouMean(all []string) string {
	if len(all) == 0 {
		return ""
	}

	return ": did you mean " + strings.Join(all, " or ") + "?"
}

// closest returns the names that a word means: by meaning, or with typos by the fewest slips.
func closest(word string, names []string, typos bool) (best []string) {
	word = strings.ToLower(word)
	letters := len(strings.TrimLeft(word, "-"))
	fewest := min(2, letters/3)

	for _, name := range names {
		switch d := input.Distance(word, name); {
		case !typos:
			if d == 0 || slices.Contains(strings.Fields(synonyms[name]), word) {
				best = append(best, name)
			}
		case d < fewest:
			best, fewest = []string{name}, d
		case d == fewest, letters > 1 && strings.HasPrefix(name, word):
			best = append(best, name)
		}
	}

	return best
}

// walk visits a command and all below it.
func walk(c *cobra.Command, visit func(*cobra.Command)) {
	visit(c)
	for _, sub := range c.Commands() {
		walk(sub, visit)
	}
}
