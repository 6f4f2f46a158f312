package procedure

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// incident has the facts that every step starts from. Steps get it by value.
type incident struct {
	// system has the broker, and all databases that the operator has given.
	system *system.System
	config Config
	// restored is empty for a lost broker, and until the first step has read the databases.
	restored databases
}

// command returns the command that continues this recovery at any later time, with further flags. It repeats the
// problems that the operator has accepted. Of the skipped waits it repeats only compare, which also changes a decision.
func (in incident) command(flags ...string) advice.Command {
	c := in.config
	if c.Force {
		flags = append(flags, "--force")
	}
	if c.LostBroker {
		for _, name := range filter([]string{stepPublishers, stepUnread}, c.skips) {
			flags = append(flags, "--skip", name)
		}
		return advice.Recover.Flags("--lost-broker").Flags(flags...).Why()
	}

	for _, name := range c.Skip {
		if !waits(name) || name == stepCompare {
			flags = append([]string{"--skip", name}, flags...)
		}
	}
	for _, topic := range c.MatchContent {
		flags = append(flags, "--match-content", shell.Word(topic))
	}
	for _, consumer := range c.StableReferences {
		flags = append(flags, "--stable-reference", shell.Word(consumer))
	}
	if c.Window > 0 {
		flags = append(flags, "--window", c.Window.String())
	}
	if !c.BackupAt.IsZero() { // the times of key rules need no flag, because the step hold records them
		flags = append([]string{"--backup-at", times.Exact(c.BackupAt)}, flags...)
	}

	return c.commandAt(in.restored.firstRestore(), flags...)
}

// readSystem reads all producers and consumers anew. It fails if a database is unreachable, which would otherwise look
// like a database without consumers.
func (in incident) readSystem(ctx context.Context) (*reconcile.Scope, error) {
	scope, err := reconcile.Open(ctx, in.system, reconcile.Selection{})
	if err != nil {
		return nil, err
	}

	return scope, scope.Err()
}

// restoredIn returns the consumers of the restored databases.
func (in incident) restoredIn(scope *reconcile.Scope) []*reconcile.Comparison {
	return filter(scope.Comparisons, func(c *reconcile.Comparison) bool { return in.config.isRestored(c.Database) })
}

// restoredConsumers reads the consumers of the restored databases anew.
func (in incident) restoredConsumers(ctx context.Context) ([]*reconcile.Comparison, error) {
	scope, err := in.readSystem(ctx)
	if err != nil {
		return nil, err
	}

	return in.restoredIn(scope), nil
}

// given returns one of the given databases by its name.
func (in incident) given(name string) (system.Database, bool) {
	for _, d := range in.system.Databases {
		if d.Name == name {
			return d, true
		}
	}

	return system.Database{}, false
}

// filter returns a new slice with the elements that pass a test.
func filter[S ~[]E, E any](all S, keep func(E) bool) S {
	var kept S
	for _, e := range all {
		if keep(e) {
			kept = append(kept, e)
		}
	}

	return kept
}
