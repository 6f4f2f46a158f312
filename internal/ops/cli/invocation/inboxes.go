package invocation

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Given is a DSN and where it came from.
type Given struct {
	From, Name, DSN string
	err             error // the configuration file refers to a secret that is missing
}

// NamedInboxes returns the inboxes of the system, or those that the flags name, or else the environment.
func (a *App) NamedInboxes() []Given {
	all := slices.Clone(a.Flags.systemInboxes)
	add := func(from, name, text string) {
		own, dsn := source.Name(text)
		a.Secrets.Add(dsn)
		all = append(all, Given{From: from, Name: cmp.Or(own, name, system.DefaultName), DSN: dsn})
	}
	for _, text := range a.Flags.Inboxes {
		name, _ := source.Name(text)
		add(strings.TrimSpace("--inbox "+name), "", text)
	}
	for _, variable := range slices.Sorted(maps.Keys(a.env)) {
		name, ok := strings.CutPrefix(variable, "SEKALI_INBOX")
		if ok && len(a.Flags.Inboxes) == 0 && a.env[variable] != "" && (name == "" || name[0] == '_') {
			add("$"+variable, strings.ToLower(strings.TrimPrefix(name, "_")), a.env[variable])
		}
	}

	return all
}

// GivenInboxes returns the named inboxes, or the one that --in chooses.
func (a *App) GivenInboxes() ([]Given, error) {
	all := a.NamedInboxes()
	names := make(map[string]bool)
	for _, g := range all {
		if names[g.Name] {
			return nil, exit.Usagef("two inboxes have the name %q: give each its own, as in --inbox stock=DSN --inbox mail=DSN", g.Name)
		}
		names[g.Name] = true
	}
	if a.SharedName = SharedName(names); a.HasDB() {
		names[a.SharedName] = true
	}
	if a.Flags.In != "" && (a.Flags.In != a.SharedName || !a.HasDB()) {
		all = slices.DeleteFunc(all, func(g Given) bool { return g.Name != a.Flags.In })
		if len(all) == 0 {
			return nil, exit.Usagef("--in %q: there is no inbox with this name (there are: %s)", a.Flags.In, strings.Join(slices.Sorted(maps.Keys(names)), ", "))
		}
	}
	for _, g := range all {
		if g.err != nil {
			return nil, g.err
		}
	}
	return all, nil
}

// HasDB reports that --db or its variable names a shared table.
func (a *App) HasDB() bool {
	dsn, _ := a.Either("--db", a.Flags.DB, "SEKALI_DB")
	return dsn != ""
}

// SharedName names the table of --db, for --in and in ids. It gives way to the names of inboxes.
func SharedName(inboxes map[string]bool) string {
	name := system.SharedTable
	for inboxes[name] {
		name += "-db"
	}

	return name
}
