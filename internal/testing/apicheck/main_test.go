package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// release is two modules, with each kind of declaration that a baseline must keep.
const release = `
-- go.mod --
module example.com/shop
go 1.27
-- shop.go --
package shop
import "example.com/shop/internal/wire"
type Mode uint8
const Strict Mode = 1
const Half, Comma, Header = 0.5, ',', "event_id"
var ErrGone error
type Depth = wire.Depth
type Store interface{ Begin() error }
type Claim struct{ Key string; private int }
type Config struct{ Table string; hook func() }
type Inbox struct{ *core }
type core struct{}
func (*core) Promoted() {}
type Set[T any] struct{ Items map[Mode][]T }
func (*Set[T]) Handle(T) {}
func NewSet[T any]() *Set[T] { return nil }
func Open(name string) {}
-- internal/wire/wire.go --
package wire
type Depth struct{ Waiting int }
func Unexposed() {}
-- extra/extra.go --
package extra
func Extra() {}
-- plugin/go.mod --
module example.com/shop/plugin
go 1.27
-- plugin/plugin.go --
package plugin
func Hooks() {}
`

// runOn runs the command on a checkout without git history.
func runOn(t *testing.T, source, command, target string) error {
	t.Helper()
	files, err := txtar.FS(txtar.Parse([]byte(source)))
	if err != nil {
		t.Fatal(err)
	}

	root := t.TempDir()
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	return run(t.Context(), []string{command, target, root, filepath.Join(root, "plugin")})
}

func recorded(t *testing.T) (folder string) {
	t.Helper()
	folder = t.TempDir()
	if err := runOn(t, release, "record", filepath.Join(folder, "v1.txt")); err != nil {
		t.Fatal(err)
	}
	return folder
}

func TestEachBreakFailsTheCheck(t *testing.T) {
	folder := recorded(t)

	for _, c := range []struct{ from, to, want string }{
		{"var ErrGone error", "", "ErrGone: removed"},
		{"Open(name string)", "Open(name string, more ...int)", "Open: changed"},
		{"Table string", "Name string", "Config.Table: removed"},
		{"Mode = 1", "Mode = 2", "Strict: value changed"},
		{"Begin() error", "Begin() error; Close()", "Store.Close: added"},
		{"private int", "private []int", "Claim: old is comparable, new is not"},
		{"Promoted()", "promoted()", "Promoted"},
		{"Handle(T)", "Handle([]T)", "Handle: changed"},
		{"Waiting int", "Waiting int64", "Depth.Waiting: changed"},
		{"-- extra/", "-- internal/extra/", "example.com/shop/extra: removed"},
		{"Hooks()", "NewHooks()", "plugin: Hooks: removed"},
	} {
		t.Run(c.want, func(t *testing.T) {
			err := runOn(t, strings.Replace(release, c.from, c.to, 1), "check", folder)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("after replacing %q with %q: %v", c.from, c.to, err)
			}
		})
	}
}

func TestAdditionsAndPrivateChangesPass(t *testing.T) {
	next := strings.NewReplacer(
		"Table string", "Table string; Tags []string",
		"private int", "renamed string",
		"Unexposed()", "Other()",
		"func Hooks", "func More() {}\nfunc Hooks",
	).Replace(release)

	if err := runOn(t, next, "check", recorded(t)); err != nil {
		t.Error(err)
	}
}

// internals has each way in which a public type can mention an internal one.
const internals = `
-- go.mod --
module example.com/shop
go 1.27
-- shop.go --
package shop
import "example.com/shop/internal/wire"
type Inbox struct{ link; entry; *counter; options; Token wire.Token }
type link = wire.Link
type entry = wire.Entry
type counter = wire.Counter
type options = wire.Options
type Ordering = wire.Ordering
-- internal/wire/wire.go --
package wire
type Link struct{ private int }
type Entry func(Visit)
type Visit struct{ User string }
type Counter struct{}
func (*Counter) Count() {}
type Options struct{ Limit int }
type Token struct{ Text string }
type Ordering interface {
	Bind(Binding) Sequencer
	Check(Ticket) Verdict
	Issue(Token) Ticket
}
type Binding struct{ Consumer string }
type Sequencer interface{ Settle() }
type Ticket struct{}
type Verdict struct{ Valid bool }
-- plugin/go.mod --
module example.com/shop/plugin
go 1.27
-- plugin/plugin.go --
package plugin
func Hooks() {}
`

func TestOnlyInternalsThatUsersCanReachAreKept(t *testing.T) {
	folder := t.TempDir()
	if err := runOn(t, internals, "record", filepath.Join(folder, "v1.txt")); err != nil {
		t.Fatal(err)
	}

	unnoticed := strings.NewReplacer("Link", "Chain", "Entry", "Door", "User ", "Name ", "Bind", "Attach", "Settle", "Ack")
	if err := runOn(t, unnoticed.Replace(internals), "check", folder); err != nil {
		t.Error(err)
	}

	noticed := strings.NewReplacer("Count()", "Size()", "Limit", "Max", "Text", "Body", "Issue", "Make", "Valid", "OK")
	err := runOn(t, noticed.Replace(internals), "check", folder)
	for _, want := range []string{"Count", "Options.Limit: removed", "Token.Text: removed", "Issue", "Verdict.Valid: removed"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestBaselineIsRequiredAndNeverReplaced(t *testing.T) {
	if err := runOn(t, release, "check", t.TempDir()); err == nil || !strings.Contains(err.Error(), "no baseline") {
		t.Errorf("check without a baseline: %v", err)
	}
	if err := runOn(t, release, "record", filepath.Join(recorded(t), "v1.txt")); !errors.Is(err, os.ErrExist) {
		t.Errorf("record over a baseline: %v", err)
	}
}
