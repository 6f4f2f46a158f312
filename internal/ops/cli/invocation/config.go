package invocation

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/config"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
)

// variableOf has the variable that each setting of a system replaces. The setting's flag has the setting's name.
var variableOf = map[string]string{
	"db": "SEKALI_DB", "broker": "SEKALI_BROKER_URL", "management": "SEKALI_MANAGEMENT_URL", "table": "SEKALI_TABLE",
}

// describesSystem reports whether a variable says what a system of the file also says.
func describesSystem(variable string) bool {
	return variable == "SEKALI_INBOX" || strings.HasPrefix(variable, "SEKALI_INBOX_") || variable == "SEKALI_AMQP_URL" ||
		slices.Contains(slices.Collect(maps.Values(variableOf)), variable)
}

// DefaultConfig returns the usual place of the configuration file, if this user has one.
func DefaultConfig() string {
	dir, err := os.UserConfigDir()
	if err != nil {
		return ""
	}

	return filepath.Join(dir, "sekali", "config.yaml")
}

// ConfigPath returns the place of the configuration file, which may not exist.
func (a *App) ConfigPath() string {
	return cmp.Or(a.Flags.config, a.env["SEKALI_CONFIG"], a.DefaultConfig)
}

// directly returns the flags and the variables that describe a system without the file.
func (a *App) directly(c *cobra.Command) (flags, variables []string) {
	for _, name := range []string{"inbox", "db", "amqp", "broker", "management"} {
		if f := c.Flags().Lookup(name); f != nil && f.Changed && f.Value.String() != "" {
			flags = append(flags, "--"+name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(a.env)) {
		if a.env[name] != "" && describesSystem(name) {
			variables = append(variables, "$"+name)
		}
	}

	return flags, variables
}

// ChooseSystem decides where the databases and the broker come from: all from one system of the file, or all from flags
// and variables. A mix could send the letters of production to the broker of staging.
func (a *App) ChooseSystem(c *cobra.Command) error {
	flags, variables := a.directly(c)
	direct := strings.Join(slices.Concat(flags, variables), ", ")
	byFlag, byVariable := a.Flags.System+a.Flags.config != "", a.env["SEKALI_SYSTEM"] != ""

	switch {
	case byFlag && len(flags) > 0:
		return exit.Usagef("%s cannot be mixed with a system of the configuration file: put the URL into the file, "+
			"or leave out --system and --config", flags[0])
	case byFlag && len(variables) > 0:
		a.Stderr.Linef("sekali: ignoring %s: the system comes from the configuration file", direct)
	case byFlag:
	case byVariable && direct != "":
		return exit.Usagef("$SEKALI_SYSTEM cannot be mixed with %s: unset it, or use only the file with --system NAME", direct)
	case direct != "" && a.env["SEKALI_CONFIG"] != "":
		a.Stderr.Linef("sekali: warning: using %s, and not $SEKALI_CONFIG: give --system NAME to use the file", direct)
		return nil
	case direct != "", !byVariable && c.Flags().Changed("dialect"): // SQL for no database in particular
		return nil
	case !byVariable && a.env["SEKALI_CONFIG"] == "" && !a.hasConfig():
		return nil
	}

	return a.readSystem(c, cmp.Or(a.Flags.System, a.env["SEKALI_SYSTEM"]))
}

func (a *App) hasConfig() bool {
	_, err := os.Stat(a.ConfigPath())
	return err == nil
}

// readSystem puts a system of the file, or its default, in the place of the variables.
func (a *App) readSystem(c *cobra.Command, name string) error {
	path := a.ConfigPath()
	if path == "" {
		return exit.Usagef("this user has no folder for a configuration file: name the file with --config")
	}

	file, err := config.Read(path)
	if errors.Is(err, os.ErrNotExist) {
		return exit.Usagef("there is no configuration file %s: name another with --config, or create it as in "+
			advice.Manual+"operations/cli.md#named-systems", path)
	} else if err != nil {
		return exit.Usagef("%s", err)
	}

	i := slices.Index(file.Names(), cmp.Or(name, file.Default))
	if names := strings.Join(file.Names(), ", "); i < 0 && name == "" {
		return exit.Usagef(`which system? Give --system with one of %s, or add "default: NAME" to %s`, names, path)
	} else if i < 0 {
		return exit.Usagef("there is no system %q in %s: there are %s", name, path, names)
	}
	if path, err = filepath.Abs(path); err != nil {
		return err
	}
	if a.Flags.System, a.Flags.config = file.Systems[i].Name, ""; path != a.DefaultConfig {
		a.Flags.config = path // for suggested commands
	}

	return a.useSystem(c, file.Systems[i], path)
}

func (a *App) useSystem(c *cobra.Command, s config.System, path string) error {
	expand := func(v config.Value) Given {
		g := Given{Name: v.Key, From: fmt.Sprintf("system %s, %s:%d", s.Name, filepath.Base(path), v.Line)}
		if g.DSN, g.err = source.Expand(v.Text, filepath.Dir(path), a.referenced); g.err != nil {
			g.err = exit.Usagef("%s:%d: %s", path, v.Line, g.err)
		}
		a.Secrets.Add(g.DSN)
		return g
	}

	maps.DeleteFunc(a.env, func(name, _ string) bool { return describesSystem(name) })
	a.Flags.origins = make(map[string]string)
	for _, v := range s.Inboxes {
		a.Flags.systemInboxes = append(a.Flags.systemInboxes, expand(v)) // --in may leave out those with an error
	}
	for _, v := range s.Settings {
		g := Given{DSN: v.Text}
		if v.Key != "table" && c.Flags().Lookup(v.Key) != nil { // only one command has --management
			g = expand(v)
		}
		if g.err != nil {
			return g.err
		}
		a.env[variableOf[v.Key]], a.Flags.origins[variableOf[v.Key]] = g.DSN, g.From
	}

	return nil
}

// NameSystem says which system a command works on: status in its result, the others to a person at a terminal.
func (a *App) NameSystem(c *cobra.Command) {
	switch {
	case PathOf(c) == "status":
		a.SystemLine()
	case a.Flags.System != "" && NeedsSystem(c) && a.CanAsk():
		a.Stderr.Linef("System: %s", a.Flags.System)
	}
}

// SystemLine prints the name of the system, if it comes from the configuration file.
func (a *App) SystemLine() {
	if a.Flags.System != "" {
		a.Out.Linef("System: %s", a.Flags.System)
	}
}

// referenced returns the value of a variable that the file refers to.
func (a *App) referenced(name string) (string, error) {
	switch value := a.environ[name]; {
	case describesSystem(name):
		return "", fmt.Errorf("$%s may be left from another system: use a variable of your own, such as $STAGING_URL", name)
	case value == "":
		return "", fmt.Errorf("$%s is not set: export it", name)
	default:
		return value, nil
	}
}

// UnusedConfig says why the file did not provide the database that a command lacks.
func (a *App) UnusedConfig(c *cobra.Command) {
	flags, variables := a.directly(c)
	inboxes, err := a.GivenInboxes()
	db, _ := a.Either("", a.Flags.DB, "SEKALI_DB")
	if direct := slices.Concat(flags, variables); err == nil && len(inboxes) == 0 && db == "" && len(direct) > 0 && a.hasConfig() {
		a.Stderr.Linef("sekali: %s is not used because of %s: choose a system with --system NAME", a.ConfigPath(), direct[0])
	}
}
