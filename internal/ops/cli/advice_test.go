package cli

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

func spellsCommand(text string) bool {
	return advice.Read(text).Render(advice.Scope{System: "s"}) != text
}

func TestEverySubcommandOfAdviceExists(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../../internal/base/advice/subcommands.go")
	all := regexp.MustCompile(`subcommand\("(.*)"\)`).FindAllStringSubmatch(string(text), -1)
	if len(all) == 0 {
		t.Fatal("found no subcommand", err)
	}

	root := newApp(nil, io.Discard, io.Discard, nil).root()
	for _, match := range all {
		c, _, err := root.Find(strings.Fields(match[1]))
		if err != nil || invocation.PathOf(c) != match[1] || c.Hidden || c.HasSubCommands() {
			t.Errorf("there is no subcommand %q: %v", match[1], err)
		}
	}
	for _, c := range root.Commands() {
		if c.GroupID != "" && !spellsCommand(c.CommandPath()) {
			t.Errorf("advice.Read does not find %q", c.CommandPath())
		}
	}
}

// A command in a string gets no --system, and would act on another system when it is pasted.
func TestOnlyHelpTextsSpellCommands(t *testing.T) {
	t.Parallel()
	files := token.NewFileSet()
	check := func(n ast.Node) bool {
		if literal, ok := n.(*ast.BasicLit); ok {
			if text, _ := strconv.Unquote(literal.Value); spellsCommand(text) {
				t.Errorf("%s spells a command: use an advice.Command", files.Position(n.Pos()))
			}
		}
		return !isHelp(n)
	}

	err := filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err == nil {
			ast.Inspect(file, check)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

var helpName = regexp.MustCompile(`^(\w*Long|Example|Group|StringVar)$`)

// isHelp reports whether a node is a field, a constant or a call that holds help texts.
func isHelp(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.KeyValueExpr:
		return isHelp(n.Key)
	case *ast.ValueSpec:
		return isHelp(n.Names[0])
	case *ast.CallExpr:
		return isHelp(n.Fun)
	case *ast.SelectorExpr:
		return isHelp(n.Sel)
	case *ast.Ident:
		return helpName.MatchString(n.Name)
	}
	return false
}

func TestMissingTablesNameTheMigration(t *testing.T) {
	t.Parallel()
	db := testkit.Pool(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "db")))
	failure := func(_ any, err error) error { return err }

	const want = "sekali migrate --apply"
	for _, err := range []error{
		failure(calls.Open(t.Context(), db)),
		failure(order.Open(t.Context(), db)),
		failure(endpoint.Open(t.Context(), db)),
		failure(recovery.Open(t.Context(), db)),
	} {
		if got := source.Sentence(err).String(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestNoWordFollowsTheNextCommand(t *testing.T) {
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.collectedByHand(2)
	d.exec("UPDATE sekali_dead_letters SET claimed_at = NULL")

	for _, line := range []string{
		"dlq kinds", "dlq show 1", "dlq park 1 --why x", "dlq show 1", "dlq reopen 1 --why x", "dlq redrive 1 --why x",
		"dlq redrive 1 --accept-unknown --why x", "dlq discard 2 --why x",
	} {
		_, next, _ := strings.Cut(d.call(words(line)...).out, "Next: ")
		if !spellsCommand(next) {
			t.Errorf("%s suggests no command: %s", line, next)
		}
		for printed := range strings.SplitSeq(next, "\n") {
			if advice.Read(printed).Steps()[0].String() != printed {
				t.Errorf("%s: cannot paste the end of %q", line, printed)
			}
		}
	}
}
