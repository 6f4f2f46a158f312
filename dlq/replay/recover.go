package replay

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/ops/restore/procedure"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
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
//
// # The order of the replay
//
// A replayed message waits until all messages that were sent before it are handled, together with the events and calls
// that they cause in the restored services. Messages that a relay sent in one batch run together. The events in a backup's
// outbox take their places in that order, even if their service has not started yet. So do the overdue timers of a service
// without consumers, because no replayed message can cancel them.
//
// The replay waits up to 15 s for the retry of a failed message. Then it goes on, and waits for no further retry. The
// overtaken message keeps its retries, and is reported until you skip the step "overtaken".
//
// # Repeated events
//
// Work is repeated if its chain of events began before the restore. It can publish an event under another ID than the
// first time: after a release that gave the topic a Type or an EventID, with a generated ID, or when another message
// causes the event. So the relay withholds repeated events, and Recover compares them with each consumer whose database is
// intact, once that consumer's queue has drained. A consumer is not compared if it lacks KeepSent, or if its database is
// not given.
//
// A lost event is one that a consumer has received, and that no given database has. A conflict counts as a lost event,
// too, unless its key is a UUID, because a sequence may have given that key to another event.
//
//   - If the consumer knows the repeated event's key and content, the event is sent, and is a duplicate.
//   - If the consumer knows the key with other content, the event is sent, and becomes a conflict letter. The first
//     version stands.
//   - If the consumer does not know the key, and has no lost event, the event is sent, and is new.
//   - If the consumer does not know the key, and has a lost event, the event stays withheld. Newer events overtake it,
//     except in its ordered group.
//   - If the consumer does not know the key, and its claims cannot be listed, the event stays withheld until you skip the
//     step "compare". Claims cannot be listed in Redis, or if there are over 16 million since the backup.
//
// [Recovery.MatchContent] discards each withheld event that has the content of a lost one, and sends the rest if no lost
// event is left. It needs the default fingerprint. An ordered event that the consumer has already processed gets a new
// number, and only uses that number up. It runs only if you had discarded its first copy.
//
// # Consumers that were restored, too
//
// A restored consumer gets the repeated events during the replay. But if its backup is newer than the producer's, it may
// have processed lost events. The comparison then applies to each event that may be a second version: its key is unknown,
// it may date from before the consumer's backup, and no event of its type has come back under its old ID.
//
// If events of other types in its topic have come back under their old IDs, the event must also have a lost event's
// content, or an ID that its handler chose. So in such a topic, an event with new content and a new UUID of version 7 or 8
// is not recognized. The consumer handles both versions, and Recover lists the first.
//
// A restored consumer may also still get an event of the lost period, whose repeat has another ID. If that event waits in
// the consumer's queue, in a Kafka topic or as a retry in the database, Recover withholds it before the service resumes.
// If it is a dead letter or a held message, Recover reports it.
//
// If such an event waits in a retry queue of RabbitMQ, Recover keeps the service on hold until the event has returned, and
// withholds it. That takes at most the queue's delay, and Recover reports a problem after [Recovery.Wait]. It reads each
// retry queue, which counts as one delivery. With over 2,000 messages, or without RabbitMQ's URL, it waits for the whole
// delay instead. If your events have the same IDs in every run, you can safely skip the step "retries".
//
// # Timers and gaps
//
// A handler that runs again sets its timers anew. If they may have fired in the lost period, Recover waits for them. If
// one is not due within half of [Recovery.Wait], Recover reports a problem, and says when to run it again.
//
// A topic's repeated events stay withheld until these timers have fired again, so newer events overtake them. Recover
// reports that if a consumer has lanes. Holding back the newer events would stop the topic for the timer's whole delay, so
// use Order where the order must hold.
//
// If the last message of an ordered group cannot be replayed, no later message waits, and Recover sees no gap. The group
// begins to wait when its next message comes: release it then.
//
// # Calls
//
// An unfinished call for a message from before the restore is in doubt. Remembers does not help, because the lost period
// may have used a second key. The message waits for the call's Timeout and FindAfter, and the call's settings then decide:
//
//   - With FindBy and StableReference, the call is made only if the search finds nothing.
//   - With only FindBy, the same holds for an original message. The call is uncertain if a handler that ran again has
//     published its message.
//   - With Find, the call is uncertain if the search finds nothing.
//   - With MayRepeat, the call is repeated, unless a search finds it.
//   - With none of these, the call is uncertain, even if its message had only waited in the queue.
//
// A call's count of requests includes its searches, and one request for the restore.
//
// A request that a client sends again after the restore looks new. So new calls search first, too, for as long as
// KeepSent. With StableReference and a FindBy that searches by a value of the client's request, the call finds the first
// result, and makes no request. With only FindBy, a call that finds a result is uncertain, because a restored sequence may
// have given that reference to another order. For a message of a producer without KeepSent, the search decides.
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
