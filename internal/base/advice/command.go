package advice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shell"
)

// Command is a call of the CLI. Its methods return copies.
type Command struct {
	path []string // the subcommand

	// These fields are quoted for a shell.
	inbox    string
	operands []string
	flags    []string
}

// Scope has the values of --config, --system and --in with which a command works as it is printed.
type Scope struct{ Config, System, Inbox string }

// In returns the command for one inbox, whatever the Scope's inbox is.
func (c Command) In(inbox string) Command {
	c.inbox = shell.Word(inbox)
	return c
}

// With adds operands, in quotes if they need them.
func (c Command) With(operands ...string) Command {
	for _, operand := range operands {
		c = c.ID(shell.Word(operand))
	}
	return c
}

// Key adds a message's key as an operand, always in quotes.
func (c Command) Key(key string) Command { return c.ID(shell.Quote(key)) }

// ID adds an operand that needs no quotes, such as mail:7.
func (c Command) ID(id string) Command {
	c.operands = append(slices.Clip(c.operands), id)
	return c
}

// Flag adds a flag and its value, in quotes if it needs them. A name that ends with "=" is joined to the value.
func (c Command) Flag(name, value string) Command {
	if strings.HasSuffix(name, "=") {
		return c.Flags(name + shell.Word(value))
	}
	return c.Flags(name, shell.Word(value))
}

// KeyFlag adds --key with a message's key, always in quotes.
func (c Command) KeyFlag(key string) Command { return c.Flags("--key", shell.Quote(key)) }

// Flags adds words that are ready for a shell, such as flags without a value.
func (c Command) Flags(words ...string) Command {
	c.flags = slices.Concat(c.flags, words)
	return c
}

// Why adds --why, for the operator to complete.
func (c Command) Why() Command { return c.Flags("--why", "...") }

// Advice returns a Text that has only the command.
func (c Command) Advice() Text { return Text{{command: &c}} }

// String renders the command without a Scope.
func (c Command) String() string { return c.Advice().String() }

// Format implements fmt.Formatter, see Text.Format.
func (c Command) Format(f fmt.State, verb rune) { c.Advice().Format(f, verb) }

// render returns the command as one line. A shell would run each part of a wrapped command, and the first part could
// lack a filter.
func (c Command) render(s Scope) string {
	words := []string{"sekali"}
	if s.Config != "" {
		words = append(words, "--config", shell.Word(s.Config))
	}
	if s.System != "" {
		words = append(words, "--system", shell.Word(s.System))
	}
	if c.inbox != "" || s.Inbox != "" && !slices.Contains(forAllInboxes, c.path[0]) {
		words = append(words, "--in", cmp.Or(c.inbox, shell.Word(s.Inbox)))
	}

	if slices.ContainsFunc(c.operands, func(word string) bool { return strings.HasPrefix(word, "'-") }) {
		words = slices.Concat(words, c.path, c.flags, []string{"--"}, c.operands)
	} else {
		words = slices.Concat(words, c.path, c.operands, c.flags)
	}

	return strings.Join(words, " ")
}
