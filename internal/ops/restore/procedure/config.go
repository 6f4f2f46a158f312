package procedure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// DefaultWait is the default of Config.Wait.
const DefaultWait = 10 * time.Minute

// Config says what has happened, and how to recover.
type Config struct {
	reconcile.Declared

	// Restored names the databases that were restored from backups. It is empty with LostBroker.
	Restored []string
	// LostBroker says that the databases are intact, and that the broker has lost messages.
	LostBroker bool
	// At is when the lost database stopped, or later. It tells one restore from the next, see Recover.
	At time.Time
	// Abandon only lets the restored databases work again.
	Abandon bool
	// Note is required, except for a dry run.
	Note inbox.Note
	// DryRun checks and counts, and changes nothing.
	DryRun bool
	// Force is replay.Config.Force. It also accepts that messages have expired or were not kept.
	Force bool
	// Wait limits each wait. Defaults to DefaultWait.
	Wait time.Duration
	// Unattended says that no operator reads the output, so a missing decision about a copy ends the recovery at once.
	Unattended bool
	// Window replays the messages that were sent within this time together. Defaults to 0: only the messages that a
	// relay published in one batch are replayed together.
	Window time.Duration
	// StableReferences names the restored consumers for which the operator declares calls.Config.StableReference.
	StableReferences []string
	// MatchContent names the topics in which equal content means the same event. A withheld event is discarded if its
	// consumers have a lost event with its content.
	MatchContent []string
	// Skip names the steps that neither wait nor ask. A skipped step compare also sends the events that it could not
	// prove safe, see mayHaveUnderOtherID.
	Skip []string
	// Confirm is asked before the first change, and its error ends the recovery. It may be nil.
	Confirm func(question string) error
	// Release is asked before ordered groups give up their missing numbers. If it is nil, they keep waiting.
	Release func(question string) bool
	// Start is called when the services that need a replay may start. It may be nil.
	Start func(context.Context) error
	// Report gets the result of each step, and what a step waits for. It may be nil.
	Report func(Line)
}

// Check refuses a config that cannot be right in any system.
func (c Config) Check() error {
	for _, name := range c.Skip {
		if !slices.Contains(skippable, name) {
			return fmt.Errorf("step %q cannot be skipped: skip one of %s", name, strings.Join(skippable, ", "))
		}
	}

	switch {
	case c.LostBroker && len(c.Restored) > 0:
		return errors.New("one thing at a time: recover the restored databases first, and then the lost broker")
	case !c.LostBroker && len(c.Restored) == 0:
		return errors.New("name the restored databases, or say that the broker was lost")
	case c.LostBroker && (c.Abandon || !c.At.IsZero() || !c.BackupAt.IsZero() || len(c.KeyRuleChanges) > 0):
		return errors.New("a lost broker has no recorded restore, so there is no time to give, and nothing to abandon")
	case c.LostBroker && len(c.StableReferences)+len(c.MatchContent) > 0:
		return errors.New("no work is repeated after the loss of a broker, so there is no reference to declare, and no content to match")
	case c.Window < 0:
		return errors.New("the window must not be negative")
	case c.Wait < 0:
		return errors.New("the time to wait must not be negative")
	case !c.DryRun && (strings.TrimSpace(c.Note.Who) == "" || strings.TrimSpace(c.Note.Why) == ""):
		return dlq.ErrNoNote
	}

	return nil
}

func (c Config) skips(step string) bool { return slices.Contains(c.Skip, step) }

func (c Config) isRestored(database string) bool { return slices.Contains(c.Restored, database) }

// restoredNames returns Restored sorted, and each name once.
func (c Config) restoredNames() []string {
	return slices.Compact(slices.Sorted(slices.Values(c.Restored)))
}

func (c Config) waitLimit() time.Duration { return cmp.Or(c.Wait, DefaultWait) }

// confirm asks the operator, except in a dry run.
func (c Config) confirm(question string) error {
	if c.Confirm == nil || c.DryRun {
		return nil
	}

	return c.Confirm(question)
}

// startServices calls Start, if it is set.
func (c Config) startServices(ctx context.Context) error {
	if c.Start == nil {
		return nil
	}

	return c.Start(ctx)
}

// commandAt returns the command that recovers the same databases from the restore of a given time.
func (c Config) commandAt(at time.Time, flags ...string) advice.Command {
	return advice.Recover.With(c.Restored...).Flags("--at", times.Stamp(at)).Flags(flags...).Why()
}

// lostBy selects all that a restored database may have lost.
func (c Config) lostBy(d *database) reconcile.Selection {
	return reconcile.Selection{Database: d.Name, Restored: true, Declared: c.Declared}
}
