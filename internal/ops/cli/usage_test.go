package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// everyCommand calls fn with each command that does something.
func everyCommand(c *cobra.Command, fn func(*cobra.Command)) {
	for _, sub := range c.Commands() {
		if sub.Name() != "help" && sub.Name() != "completion" {
			fn(sub)
			everyCommand(sub, fn)
		}
	}
}

func TestEveryHelpHasAnExampleAndSaysWhatItNeverDoes(t *testing.T) {
	t.Parallel()
	everyCommand(newApp(nil, nil, nil, nil).root(), func(c *cobra.Command) {
		if c.Example == "" || !strings.Contains(c.Example, "sekali ") {
			t.Errorf("%s has no example", c.CommandPath())
		}
		if c.Short == "" || c.Long == "" {
			t.Errorf("%s does not say what it does", c.CommandPath())
		}
		if !c.HasSubCommands() && !strings.Contains(c.Long, "never") && !strings.Contains(c.Long, "Interrupt") {
			t.Errorf("%s does not say what it never does", c.CommandPath())
		}
	})
}

func TestHelpShowsNothingOfTheEnvironment(t *testing.T) {
	t.Parallel()
	c := caller{t: t, env: []string{
		"SEKALI_INBOX=stock=postgres://u:pass-word-1@h/db", "SEKALI_DB=postgres://u:pass-word-2@h/db",
		"SEKALI_AMQP_URL=amqp://u:pass-word-3@h/", "SEKALI_MANAGEMENT_URL=http://u:pass-word-4@h/",
	}}
	c.call("--help").wants(exitDone, "Exit codes")
	everyCommand(newApp(nil, nil, nil, nil).root(), func(command *cobra.Command) {
		path := strings.Fields(command.CommandPath())[1:]
		r := c.call(append(path, "--help")...).wants(exitDone, "Usage:", "Examples:")
		for line := range strings.Lines(r.out) {
			if len(line) > 81 && !strings.Contains(line, "  sekali ") { // an example is one line, to be copied
				t.Errorf("%s: a line of the help is longer than a terminal: %s", command.CommandPath(), line)
			}
		}
	})
}

func TestWrongUseEndsWithTwoAndSaysWhatIsRight(t *testing.T) {
	t.Parallel()
	c := caller{t: t}
	for _, use := range []struct{ args, says string }{
		{"bogus", `unknown command "bogus"`},
		{"inbox bogus", `unknown command "bogus"`},
		{"inbox stats --bogus", "unknown flag: --bogus"},
		{"inbox stats", "which inbox? Give --inbox name=DSN"},
		{"inbox stats --inbox a=/x.db --inbox a=/y.db", `two inboxes have the name "a"`},
		{"inbox stats --inbox a=/x.db --in b", `there is no inbox with this name (there are: a)`},
		{"inbox stats --inbox a=http://u:pass-word@h/x", "cannot tell which database this is"},
		{"inbox stats --inbox a=postgres://u:pass/word@h/x", "must be percent-encoded"},
		{"inbox stats --inbox a=u:pass-word@tcp(h:1)/", "names no database"},
		{"inbox stats --inbox a=:memory:", "a database in memory belongs to one process"},
		{"inbox stats --timeout -1s --inbox a=/x.db", "--timeout is -1s: must be positive"},
		{"inbox show", "CONSUMER is missing"},
		{"inbox forget stock", "KEY is missing"},
		{"inbox forget stock a b --why x", `unexpected argument "b"`},
		{"inbox forget stock k", "say why: --why"},
		{"inbox rename a b", "say why: --why"},
		{"inbox purge stock --why x", "--keep is missing"},
		{"inbox mode stock sometimes --why x", `must be "enforce" or "observe"`},
		{"inbox horizon stock yesterday --why x", "write it as 2026-12-24T03:00:00Z"},
		{"inbox accept-key-rule stock nonsense --why x", "unknown source"},
		{"pause stock", "say why: --why"},
		{"resume", "CONSUMER is missing"},
		{"explain", "KEY is missing"},
		{"dlq list", "where are the dead letters?"},
		{"dlq list --state dead", `--state "dead": must be one of waiting`},
		{"dlq list --verdict maybe", `--verdict "maybe": must be one of new`},
		{"dlq list --header x", "write it as name=value"},
		{"dlq kinds --verdict new", "unknown flag: --verdict"},
		{"dlq show x", `"x" is not the id of a letter`},
		{"dlq park 1", "say why: --why"},
		{"dlq redrive 1 --as-new", "say why: --why"},
		{"dlq redrive --resume a --cancel b", "choose one"},
		{"dlq redrive --resume a --queue b", "a run keeps its letters"},
		{"dlq redrive --cancel a", "say why: --why"},
		{"dlq redrive 1 --rate -1", "must not be negative"},
		{"dlq collect", "DLQ is missing"},
		{"outbox list", "which inbox? Give --inbox name=DSN"},
		{"migrate --print --inbox a=/x.db --inbox b=/y.db", "choose it with --in NAME"},
		{"outbox show", "ID is missing"},
		{"outbox show x", `"x" is not the id of a message`},
		{"outbox retry", "which messages? Give either their ids"},
		{"outbox retry 1 --all", "which messages? Give either their ids"},
		{"outbox discard 1", "say why: --why"},
		{"outbox relay --pubsub --topic-exchange x", "choose one"},
	} {
		c.call(strings.Fields(use.args)...).wants(exitUsage, use.says, "--help")
	}
}

// The runbook has a test of its own, which runs its commands.
func TestCommandsOnOtherPagesAreRight(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	pages, err := filepath.Glob("../../../docs/*/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatal(pages, err)
	}
	pages = slices.DeleteFunc(pages, func(page string) bool { return strings.HasSuffix(page, "reference/cli.md") }) // generated
	commands := regexp.MustCompile("(?m)(?:`|^|\\$ |&& )sekali ([^`#\n&]+)")
	for _, page := range append(pages, "../../../docs/upgrading.md", "../../../README.md", "../../../README.id.md", "../../../SECURITY.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range commands.FindAllStringSubmatch(string(text), -1) {
			if strings.HasPrefix(found[0], "sekali: ") { // what it prints
				continue
			}
			c, args, err := newApp(nil, nil, nil, nil).root().Find(words(found[1]))
			if err == nil {
				err = c.ParseFlags(args)
			}
			if err == nil && c.HasSubCommands() {
				err = c.ValidateArgs(c.Flags().Args())
			}
			if err != nil {
				t.Errorf("%s: sekali %s: %v", page, found[1], err)
			}
		}
	}
}

func TestInboxesWithoutATableOfLettersAreNotTakenForEmptyOnes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := caller{t: t, env: []string{"SEKALI_INBOX_A=" + dir + "/a.db", "SEKALI_INBOX_B=" + dir + "/b.db"}}
	c.create("inbox")
	c.call("dlq", "list").wants(exitFailed, "no table sekali_dead_letters", "name it with --db")
	c.call("migrate", "--apply").wants(exitDone, "/a.db", "/b.db")
	c.call("dlq", "list").wants(exitDone, "No dead letters")
	c.call("inbox", "stats", "--in", "a", "--json").wants(exitDone)
}

func TestAURLAtTheWrongPlaceIsNotRepeated(t *testing.T) {
	t.Parallel()
	c := caller{t: t, env: []string{"SEKALI_INBOX=" + newShop(t, places[0]).dsn}}
	for _, dsn := range []string{
		"postgres://u:pass-word@h/db", "amqp://u:pass-word@h/", "u:pass-word@tcp(h:1)/db", "stock=postgres://u:pass-word@h/db",
		"postgres://u:pass/word@h/db", "--amqp=amqp://u:pass-word@h:port/", "--bogus=postgres://u:pass-word@h/db", "--limit=postgres://u:pass-word@h/db",
	} {
		for _, command := range []string{"inbox stats", "inbox check", "inbox show", "dlq show", "dlq list", "explain", "pause", "bogus", ""} {
			r := c.call(append(strings.Fields(command), dsn)...)
			if text := r.out + r.errText; strings.Contains(text, "pass-word") || strings.Contains(text, "pass/word") {
				t.Errorf("sekali %s %s printed the password:\n%s", command, dsn, text)
			}
		}
	}
}
