// Package invocation has the state of one call of the CLI: its streams, its global flags, the system that they choose,
// and the operator's consent.
package invocation

import (
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// App is one call of the command.
type App struct {
	Stdin   io.Reader
	Stdout  io.Writer
	Stderr  *report.Stderr
	Out     *report.Printer
	env     map[string]string // our own variables
	environ map[string]string // all, for references in the configuration file
	Flags   flags
	Started bool // the arguments are right
	Secrets source.Secrets
	CanAsk  func() bool // someone sits at a terminal
	// OnTerminal: results are printed on a terminal.
	OnTerminal func() bool
	Patience   time.Duration // replaces the default of --timeout, for tests on a busy machine
	Opened     []io.Closer
	Args       []string

	DefaultConfig string // empty in tests, which must not read the developer's file

	ShowSecrets   bool // in the headers of a message
	VirtualTopics bool // of ActiveMQ, for outbox relay
	Tolerant      bool // see tolerantCommands
	Lists         bool // the command reads once and ends, so opening its databases is most of its work
	DoubtsChoice  bool // a warning has said that more letters are chosen than may be meant, see Sure
	Unreachable   []system.Unknown
	Aliases       map[string]string // of inboxes, see databases.Repeats
	SharedName    string            // see GivenInboxes
	warned        []string          // see WarnTyped
}

// New returns a call with these streams and this environment.
func New(stdin io.Reader, stdout, stderr io.Writer, environ []string) *App {
	a := &App{Stdin: stdin, Stdout: stdout, env: make(map[string]string), environ: make(map[string]string)}
	a.Stderr = report.NewStderr(stderr, a.Secrets.Hide)
	a.Stderr.Scope = a.Scope
	a.CanAsk = func() bool { return report.IsTerminal(a.Stdin) && report.IsTerminal(a.Stderr) }
	a.OnTerminal = func() bool { return report.IsTerminal(a.Stdout) }
	for _, entry := range environ {
		name, value, _ := strings.Cut(entry, "=")
		if a.environ[name] = value; strings.HasPrefix(name, "SEKALI_") {
			a.env[name] = value
		}
	}
	return a
}

// PathOf returns the words of a subcommand, such as "dlq list".
func PathOf(c *cobra.Command) string { return strings.Join(strings.Fields(c.CommandPath())[1:], " ") }

// NeedsSystem reports whether a command works on a system, unlike help and completion.
func NeedsSystem(c *cobra.Command) bool {
	return !c.HasSubCommands() && !c.DisableFlagParsing && c.Name() != "help" && c.Parent().Name() != "completion"
}

// Scope returns this call's --config, --system and --in, so that suggested commands work as they are printed.
func (a *App) Scope() advice.Scope {
	shown := func(value string) string {
		if a.Secrets.Hide(value) != value { // a DSN that was given to the wrong flag
			return ""
		}
		return value
	}

	return advice.Scope{Config: shown(a.Flags.config), System: shown(a.Flags.System), Inbox: shown(a.Flags.In)}
}

// Logger shows what libraries log for operators.
func (a *App) Logger() *slog.Logger {
	if a.Flags.verbose {
		return a.Stderr.Logger(slog.LevelInfo)
	}
	return a.Stderr.Logger(slog.LevelWarn)
}
