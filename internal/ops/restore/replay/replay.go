package replay

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ErrRefused begins the error of a replay that was checked, and has sent nothing.
var ErrRefused = errors.New("nothing was replayed")

// Config says how to replay.
type Config struct {
	// Note is required, except for a dry run.
	Note inbox.Note
	// Continues says that the audit log has the beginning of this replay already, under the ID of Note.
	Continues bool
	// DryRun checks and counts, and sends nothing.
	DryRun bool
	// OnlyMissing leaves out the messages that may still be queued, or wait for a retry.
	OnlyMissing bool
	// Rate limits the messages per second. 0 means no limit.
	Rate float64
	// Intact declares that the consumers' databases were not restored.
	Intact bool
	// Force accepts purged claims, and handlers that ran without derived IDs.
	Force bool
	// Queues reaches the consumers that have no subscription. It belongs to System.Broker, or to System.Host. It may be nil.
	Queues broker.Publisher
	// Confirm gets the plan after all checks, if there is something to send. Its error ends the replay. It may be nil.
	Confirm func(plan Replayed) error
	// Progress is called after each batch, and while the replay waits. It may be nil.
	Progress func(Progress)

	// Assumed takes the place of the recorded restore, in the dry run of a recovery. It may be nil.
	Assumed *recovery.Restore
	// LeaveUnproven goes on without the sources in Comparison.Unproven, instead of refusing.
	LeaveUnproven bool
	// Only chooses among the messages that are not accounted for. It may be nil.
	Only Filter
}

// Progress is the state of a running replay.
type Progress struct {
	Consumer    string
	Sent, Total int64 // of all consumers
	// Waiting says what the replay waits for, and what to do about it. It is empty while messages are sent.
	Waiting advice.Text
}

// ReplayedTo is the result for one consumer.
type ReplayedTo struct {
	reconcile.Compared

	// Planned is how many messages were to be sent, and Replayed how many were.
	Planned  int64 `json:"planned"`
	Replayed int64 `json:"replayed"`
	// Stopped says why the consumer does not take them now.
	Stopped string `json:"stopped,omitempty"`
}

// Replayed is the result of Run. After an error, it has what was sent until then.
type Replayed struct {
	Consumers []ReplayedTo
	Producers []reconcile.Producer
	Unknown   []system.Unknown
	// AllRetired says that Consumers is empty because all are retired.
	AllRetired bool

	Plans []*Plan // one for each of Consumers
}

// Total sums up all consumers.
func (r Replayed) Total() (planned, replayed int64) {
	for _, c := range r.Consumers {
		planned += c.Planned
		replayed += c.Replayed
	}

	return planned, replayed
}

// NeedsDeclaration reports whether a refusal asks the operator for a fact of reconcile.Declared.
func (r Replayed) NeedsDeclaration() bool {
	return slices.ContainsFunc(r.Plans, func(one *Plan) bool {
		return one.risks[claimPurged].n+one.risks[ruleUndated].n+one.risks[stillQueued].n > 0
	})
}

// Run sends the chosen consumers what they have not accounted for, in the order of sending, and nothing that is newer than
// its plan. It has no state: to resume it, call it again. A refusal wraps ErrRefused, and comes with the plan.
func Run(ctx context.Context, s *system.System, sel reconcile.Selection, c Config) (Replayed, error) {
	switch {
	case !c.DryRun && (strings.TrimSpace(c.Note.Who) == "" || strings.TrimSpace(c.Note.Why) == ""):
		return Replayed{}, fmt.Errorf("%w: say who replays, and why", ErrRefused)
	case c.Rate < 0 || math.IsNaN(c.Rate):
		return Replayed{}, fmt.Errorf("%w: the rate must not be negative", ErrRefused)
	}

	sc, err := reconcile.Open(ctx, s, sel)
	if err != nil {
		return Replayed{}, err
	}
	r, err := planAll(ctx, s, sc, c)
	planned, _ := r.Total()
	if err != nil || c.DryRun || planned == 0 {
		return r, err
	}
	if err := checkDecided(ctx, s); err != nil {
		return r, err
	}
	if c.Confirm != nil {
		if err := c.Confirm(r); err != nil {
			return r, err
		}
	}

	err = sendAll(ctx, r.Plans, &Pace{config: c, total: planned, begun: time.Now()})
	for i, one := range r.Plans {
		r.Consumers[i].Replayed = one.replayed
	}

	return r, err
}

// checkDecided refuses a system with an undecided copy of a database, whose kept messages are those of its original.
func checkDecided(ctx context.Context, s *system.System) error {
	for _, d := range s.Databases {
		if d.Link == nil {
			continue
		}

		// The plan has refused an unavailable database if it needs that.
		if err := environment.CheckDecided(ctx, d.Link.Outbox); errors.Is(err, environment.ErrUndecided) {
			return advice.Errorf("%w: %s: %w", ErrRefused, d.Name, err)
		}
	}

	return nil
}

// planAll compares and checks all consumers.
func planAll(ctx context.Context, s *system.System, sc *reconcile.Scope, config Config) (r Replayed, err error) {
	var refusals []advice.Text
	for _, c := range sc.Comparisons {
		if config.Assumed != nil {
			c.Site.Restore = *config.Assumed
		}
		one := &Plan{Comparison: c, system: s, config: config, lastPlanned: make(Bounds)}
		if err := c.Compare(ctx, one.consider); err != nil {
			if ctx.Err() != nil {
				return r, context.Cause(ctx)
			}
			sc.Fail(c, err)
		}

		for _, why := range one.refusals() {
			refusals = append(refusals, advice.Textf("consumer %q: %s", c.Consumer, why))
		}
		to := ReplayedTo{Compared: c.Compared, Planned: one.Planned, Stopped: c.QueueStatus().Stopped}
		r.Consumers = append(r.Consumers, to)
		r.Plans = append(r.Plans, one)
	}
	r.Producers = sc.Producers(ctx)
	r.Unknown = sc.AllUnknown()
	r.AllRetired = sc.AllRetired()

	for _, u := range sc.Unread {
		if sc.Needs(u) {
			refusals = append(refusals, advice.Textf("%s: wait for it, or name a consumer, and its producers with "+
				"--from", u))
		}
	}
	if len(refusals) > 0 {
		return r, advice.Errorf("%w: %s", ErrRefused, advice.Join(refusals, "; "))
	}

	return r, nil
}
