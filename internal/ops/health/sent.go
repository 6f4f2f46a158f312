package health

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Sample is how many of each producer's latest messages Read reconciles, so that it stays quick.
const Sample = 5000

// Recovering is a restored database whose recovery has not ended.
type Recovering struct {
	Database string `json:"recovering"`
	Phase    string `json:"phase"`
}

// Advice says what waits, and how to continue.
func (r Recovering) Advice() advice.Text {
	var reset string
	if r.Phase == string(recovery.Hold) {
		reset = " (if only a test has emptied tables, see " + advice.Manual + "guides/testing.md#reset-the-database)"
	}

	return advice.Textf("%s: its recovery from a backup is unfinished, in the phase %s, so live messages and timers "+
		"wait%s. To continue: %s",
		r.Database, r.Phase, reset, advice.Recover.With(r.Database).Why())
}

func (h *Health) readRestore(ctx context.Context, d system.Database) error {
	store, err := d.SentStore(ctx)
	if store == nil {
		return err
	}

	h.keepsSent = true
	restore, err := store.Restore(ctx)
	if err == nil && restore.Phase != recovery.Done {
		h.Recovering = append(h.Recovering, Recovering{d.Name, string(restore.Phase)})
	}

	return err
}

// Caution says what to rule out before the service of a consumer that is down is started, or is empty.
func (h Health) Caution(q queues.Queue) advice.Text {
	lacks := func(c reconcile.Compared) bool { return c.Database == q.Inbox }
	switch {
	case q.Consumer == "" || q.State != dlq.Absent && q.State != dlq.Silent:
		return nil
	case q.Broker != nil && q.Broker.Missing && h.keepsSent:
		return advice.Textf("If the broker has lost its queues: start the service, which declares them, and then "+
			"send the lost messages again: %s", advice.Recover.Flags("--lost-broker").Why())
	case q.Broker != nil && q.Broker.Missing:
		return nil
	case slices.ContainsFunc(h.Missing, lacks):
		return advice.Textf("But sent messages are missing. If its database was restored from a backup, keep the "+
			"service stopped until this command tells you to start it: %s", advice.Recover.With(q.Inbox).Why())
	}

	return nil
}

// sample is the result of comparing the latest sent messages.
type sample struct {
	at      time.Time
	took    time.Duration
	missing []reconcile.Compared
	unknown []system.Unknown
	late    bool // its time ran out
}

// readMissing needs all parts: without the dead letters or the broker's counts, healthy messages could look missing.
func (h *Health) readMissing(ctx context.Context, s *system.System, memory *Memory) {
	if !h.keepsSent || len(h.Unknown) > 0 {
		return
	}

	var found sample
	oneOff, budget := memory == nil || memory.Patient, compareBudget(s, len(h.Queues))
	if oneOff || len(h.Queues) <= smallSystem && !memory.comparesSlowly(budget) {
		found = compare(ctx, s, max(budget-time.Since(h.At), budget/3))
	}
	if !oneOff && (found.at.IsZero() || found.late) {
		if last := memory.latest(ctx, s); !last.at.IsZero() {
			found = last
		}
	}

	if found.at.IsZero() || found.late { // a slow comparison is no outage
		h.caveatf("", "whether every sent message has arrived: the check has not finished in time. To check it with more time: %s",
			advice.Reconcile)
	}
	h.ComparedAt, h.Missing, h.Unknown = found.at, found.missing, append(h.Unknown, found.unknown...)
}

// compareBudget is how long after its start Read waits for the comparison. A small system takes long only if messages
// are unaccounted for, which is worth the wait. A large one gets 1.5 s with the CLI's default timeout.
func compareBudget(s *system.System, queues int) time.Duration {
	if queues <= smallSystem {
		return s.Timeout
	}

	return max(s.Timeout*3/20, 1500*time.Millisecond)
}

// compare keeps what it has found when its time runs out.
func compare(ctx context.Context, s *system.System, limit time.Duration) sample {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	result := sample{at: time.Now()}
	found, err := reconcile.Run(ctx, s, reconcile.Selection{Newest: Sample}, nil)
	deadline, _ := ctx.Deadline() // a driver can notice it before ctx does
	result.took, result.late = time.Since(result.at), !time.Now().Before(deadline)
	if !result.late {
		if err != nil {
			result.unknown = []system.Unknown{{Kind: system.TheComparison, Err: err}}
		}
		result.unknown = append(result.unknown, found.Unknown...)
	}

	for _, c := range found.Consumers {
		if c.Missing, c.Unnamed = c.Missing+c.Unnamed, 0; c.Missing > 0 {
			result.missing = append(result.missing, c)
		}
	}

	return result
}
