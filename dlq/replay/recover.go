package replay

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/restore/procedure"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/secret"
)

// Recovery says what has happened. Set Restored or LostBroker.
type Recovery struct {
	// Restored names the services whose databases were restored from backups. Defaults to none.
	Restored []string
	// LostBroker says that the broker has lost messages, and that no database was restored. Defaults to false.
	LostBroker bool
	// At is when the lost database stopped, or later. A later time than that of its recorded restore is a new restore.
	// Defaults to now if it has none, and otherwise to a recovery of the last hour.
	At time.Time
	// BackupAt is a time up to which the backup had handled its messages. Recover asks for it if kept messages are older
	// than a purge. Defaults to unknown.
	BackupAt time.Time
	// KeyRuleChanges says, by consumer, when its key rule was first changed after the backup, with one time for each
	// change. Repeat the changes first. Defaults to none.
	KeyRuleChanges map[string][]time.Time
	// Skip names the steps that neither wait nor ask, as "sekali recover --skip" does. Defaults to none.
	Skip []string
	// Start is called when the restored consumers may start. Other services may after Recover. Defaults to a line in the log.
	Start func(ctx context.Context) error
	// Release lets ordered groups continue without messages that no database has. Defaults to false: they are reported.
	Release bool
	// DryRun checks and counts, and changes nothing. Defaults to false.
	DryRun bool
	// Force accepts that messages have expired or were not kept, and that handlers ran without KeepSent. Defaults to false.
	Force bool
	// Wait limits each wait. Defaults to 10 min.
	Wait time.Duration
	// Window replays the messages that were sent within this time together, which is faster, but may swap them. Defaults
	// to 0: a message waits for those that were sent before it.
	Window time.Duration
	// StableReferences names restored consumers whose calls are treated as if they had calls.Config.StableReference.
	// Defaults to none.
	StableReferences []string
	// MatchContent names topics in which equal content means the same event. A repeated event with a new ID is then
	// discarded if its consumers have a lost event with its content. Defaults to none: it is withheld.
	MatchContent []string
}

// Recover does what "sekali recover" does, and logs its steps. Pass all services, and of c only Broker, Letters and Logger.
// It returns nil if nothing is left for an operator. After an error or a crash, the restored services may be held: call
// it again, or continue with the CLI.
func Recover(ctx context.Context, c Config, r Recovery, n dlq.Note, services ...Service) error {
	if c.Service != "" || c.Consumer != "" || len(c.Topics)+len(c.From) > 0 || !c.Since.IsZero() || !c.Until.IsZero() {
		return errors.New("recover: a recovery covers all that was lost: set only Broker, Letters and Logger of the Config")
	}

	system, err := c.open(ctx, services)
	if err == nil {
		levels := map[procedure.Kind]slog.Level{procedure.Warning: slog.LevelWarn, procedure.Problem: slog.LevelError}
		err = procedure.Recover(ctx, system, procedure.Config{
			Restored: r.Restored, LostBroker: r.LostBroker, At: r.At, Note: n, DryRun: r.DryRun, Force: r.Force, Wait: r.Wait,
			Declared: reconcile.Declared{BackupAt: r.BackupAt, KeyRuleChanges: r.KeyRuleChanges}, Skip: r.Skip,
			Window: r.Window, StableReferences: r.StableReferences, MatchContent: r.MatchContent,
			Start:   r.Start,
			Release: func(string) bool { return r.Release },
			Report: func(s procedure.Line) {
				secret.Logger(c.Logger).Log(ctx, levels[s.Kind], "recover: "+s.Text.String(), "step", s.Name)
			},
		})
	}
	if err != nil {
		return fmt.Errorf("recover: %w", err)
	}

	return nil
}
