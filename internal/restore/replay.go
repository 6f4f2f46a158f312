package restore

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ErrRefused begins the error of a replay that was checked, and has sent nothing.
var ErrRefused = errors.New("nothing was replayed")

// ReplayConfig says how to replay.
type ReplayConfig struct {
	// Note is required, except for a dry run.
	Note inbox.Note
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
	Progress func(ReplayProgress)

	// These are for a recovery.
	assumed *recovery.Restore         // in place of the recorded one, in a dry run
	only    func(*replay, *sent) bool // chooses among the messages that are not accounted for
}

// ReplayProgress is the state of a running replay.
type ReplayProgress struct {
	Consumer    string
	Sent, Total int64 // of all consumers
	// Waiting says what the replay waits for, and what to do about it. It is empty while messages are sent.
	Waiting advice.Text
}

// ReplayedTo is the result for one consumer.
type ReplayedTo struct {
	Compared

	// Planned is how many messages were to be sent, and Replayed how many were.
	Planned  int64 `json:"planned"`
	Replayed int64 `json:"replayed"`
	// Stopped says why the consumer does not take them now.
	Stopped string `json:"stopped,omitempty"`
}

// Replayed is the result of Replay. After an error, it has what was sent until then.
type Replayed struct {
	Consumers []ReplayedTo
	Producers []Producer
	Unknown   []system.Unknown

	replays []*replay // one for each of Consumers
}

// Total sums up all consumers.
func (r Replayed) Total() (planned, replayed int64) {
	for _, c := range r.Consumers {
		planned, replayed = planned+c.Planned, replayed+c.Replayed
	}

	return planned, replayed
}

// unread returns the first part that could not be read, or nil.
func (r Replayed) unread() error {
	if len(r.Unknown) == 0 {
		return nil
	}

	return r.Unknown[0]
}

// unfinished marks the refusal of a recovery's replay if that needs something of Declared.
func (r Replayed) unfinished(refusal error) error {
	asks := func(one *replay) bool {
		return one.risks[claimPurged].n+one.risks[ruleUndated].n+one.risks[stillQueued].n > 0
	}
	if refusal != nil && slices.ContainsFunc(r.replays, asks) {
		return fmt.Errorf("%w: %w", ErrUnfinished, refusal)
	}

	return refusal
}

// Replay sends the chosen consumers what they have not accounted for, in the order of sending. It has no state: to
// resume it, call it again. A refusal wraps ErrRefused, and comes with the plan.
func Replay(ctx context.Context, s *system.System, sel Selection, c ReplayConfig) (Replayed, error) {
	switch {
	case !c.DryRun && (strings.TrimSpace(c.Note.Who) == "" || strings.TrimSpace(c.Note.Why) == ""):
		return Replayed{}, fmt.Errorf("%w: say who replays, and why", ErrRefused)
	case c.Rate < 0 || math.IsNaN(c.Rate):
		return Replayed{}, fmt.Errorf("%w: the rate must not be negative", ErrRefused)
	}

	sc, err := newScope(ctx, s, sel)
	if err != nil {
		return Replayed{}, err
	}
	r, err := sc.plan(ctx, c)
	planned, _ := r.Total()
	if err != nil || c.DryRun || planned == 0 {
		return r, err
	}
	if c.Confirm != nil {
		if err := c.Confirm(r); err != nil {
			return r, err
		}
	}

	err = sendAll(ctx, r.replays, &pace{config: c, total: planned, begun: time.Now()})
	for i, one := range r.replays {
		r.Consumers[i].Replayed = one.replayed
	}

	return r, err
}

// plan compares and checks all consumers.
func (sc *scope) plan(ctx context.Context, config ReplayConfig) (r Replayed, err error) {
	var refusals []advice.Text
	for _, c := range sc.comparisons {
		if config.assumed != nil {
			c.site.restore = *config.assumed
		}
		one := &replay{comparison: c, config: config}
		if err := c.run(ctx, one.consider); err != nil {
			if ctx.Err() != nil {
				return r, context.Cause(ctx)
			}
			sc.failed(c, err)
		}

		for _, why := range one.refusals() {
			refusals = append(refusals, advice.Textf("consumer %q: %s", c.Consumer, why))
		}
		to := ReplayedTo{Compared: c.Compared, Planned: one.planned}
		if c.state != nil {
			to.Stopped = c.state.stopped
		}
		r.Consumers, r.replays = append(r.Consumers, to), append(r.replays, one)
	}
	r.Producers = sc.producerReports(ctx)
	r.Unknown = sc.allUnknown()

	for _, u := range sc.unknown {
		if sc.needs(u) {
			refusals = append(refusals, advice.Textf("%s: wait for it, or name a consumer, and its producers with "+
				"--from", u))
		}
	}
	if len(refusals) > 0 {
		return r, advice.Errorf("%w: %s", ErrRefused, advice.Join(refusals, "; "))
	}

	return r, nil
}

// outstanding counts the replayed messages that are not over. It moves rest on, so the next call looks at fewer.
// A held message is over only while it waits for an earlier number, so rest stays before it.
func (r *replay) outstanding(ctx context.Context, over func(*replay, *sent) bool) (n, retries int64, err error) {
	holds := false
	err = r.walk(ctx, r.rest.clone(), r.needsBodies(), func(page []*sent) error {
		for _, m := range page {
			holds = holds || m.fate == held
			if m.fate == held && m.inTurn || r.sends(m) && !over(r, m) {
				if n++; m.fate == retrying {
					retries++
				}
			} else if n == 0 && !holds {
				r.rest[m.from] = m.ID
			}
		}
		return nil
	})

	return n, retries, err
}
