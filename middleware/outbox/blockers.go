package outbox

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// firstTrial is how long an event holds its topic before a later event is tried.
	firstTrial = 5 * time.Minute
	// trialPause follows a trial, for each later event that has failed in it. So an outage seldom ends during a trial.
	trialPause = time.Minute
	// maxTrialWidth limits the later events of one trial.
	maxTrialWidth = 32
	// strikesToRefuse is above 1, because a broker may be back for just one message.
	strikesToRefuse = 2
)

// blockers has the events that hold their topics with a port.UnclassifiedError, by row ID.
//
// A trial tells a rejection from an outage. It sends the events behind a blocker in order, until the broker takes one.
// Then it sends the overtaken events again. Each that still fails gets a strike. An event with strikes from consecutive
// trials is set aside.
type blockers map[int64]*blocker

type blocker struct {
	failedAt time.Time
	trialAt  time.Time
	width    int           // how many later events the next trial may send; they may be rejected, too
	strikes  map[int64]int // by row ID
}

// pageResult is a page after its publish. All slices have the same length.
type pageResult struct {
	target broker.Publisher
	logger *slog.Logger
	rows   []*row
	topics []string
	msgs   []*message.Message
	errs   []error
}

// examine runs the trials that are due, and updates p.errs. It reports whether a trial found no later event in the page.
func (bs blockers) examine(ctx context.Context, p pageResult) (needsRows bool) {
	maps.DeleteFunc(bs, func(_ int64, b *blocker) bool { return time.Since(b.failedAt) > firstTrial })

	held := make(map[string]bool)
	for i, err := range p.errs {
		if err == nil || held[p.topics[i]] || !letter.HoldsTopic(err) {
			continue
		}
		held[p.topics[i]] = true

		failure := unclassified(err)
		if failure == nil {
			delete(bs, p.rows[i].id)
			continue
		}
		b := bs.note(p.rows[i].id)
		if time.Now().Before(b.trialAt) || ctx.Err() != nil {
			continue
		}

		if later := p.behind(i, b.width, failure.SamePublisher); len(later) > 0 {
			b.try(ctx, p, i, later)
		} else {
			needsRows = true
		}
	}

	return needsRows
}

func unclassified(err error) *port.UnclassifiedError {
	failure, _ := errors.AsType[*port.UnclassifiedError](err)
	return failure
}

// note records a failure of a row.
func (bs blockers) note(id int64) *blocker {
	if bs[id] == nil {
		bs[id] = &blocker{trialAt: time.Now().Add(firstTrial), width: 1, strikes: make(map[int64]int)}
	}
	bs[id].failedAt = time.Now()

	return bs[id]
}

// try runs one trial. first and later are indexes of p.
func (b *blocker) try(ctx context.Context, p pageResult, first int, later []int) {
	failed := []int{first}
	for _, i := range later {
		err := p.resend(ctx, i)
		if err == nil {
			p.logger.WarnContext(ctx, "outbox: an event keeps failing, so a later event of its topic was sent before it",
				"topic", p.topics[i], "event_id", p.msgs[first].Metadata[eventID], "later_event_id", p.msgs[i].Metadata[eventID])
			b.strike(ctx, p, failed)
			b.trialAt = time.Now().Add(trialPause)
			return
		}
		if unclassified(err) == nil {
			break
		}
		failed = append(failed, i)
	}

	clear(b.strikes)
	b.trialAt = time.Now().Add(time.Duration(len(later)) * trialPause)
	b.width = min(2*len(later), maxTrialWidth)
}

// strike sends the overtaken events again, and refuses those that have failed in enough trials.
func (b *blocker) strike(ctx context.Context, p pageResult, overtaken []int) {
	for _, i := range overtaken {
		err := p.resend(ctx, i)
		if err == nil {
			p.logger.WarnContext(ctx, "outbox: an event was sent out of order: check the consumers that need its topic's order",
				"topic", p.topics[i], "event_id", p.msgs[i].Metadata[eventID])
			continue
		}
		failure := unclassified(err)
		if failure == nil {
			clear(b.strikes)
			return
		}

		id := p.rows[i].id
		b.strikes[id]++
		if b.strikes[id] >= strikesToRefuse {
			p.errs[i] = inbox.Permanent(fmt.Errorf("the broker takes later events of the topic, but not this event: %w", failure.Err))
		}
	}
}

// behind returns the indexes of at most limit matching events that wait for the event at first.
func (p pageResult) behind(first, limit int, matches func(*message.Message) bool) []int {
	var later []int
	for i := first + 1; i < len(p.msgs) && len(later) < limit; i++ {
		topic := p.topics[i]
		waits := topic == p.topics[first] && letter.HoldsTopic(p.errs[i])
		if waits && !letter.IsQueue(p.msgs[i].Context(), topic) && matches(p.msgs[i]) {
			later = append(later, i)
		}
	}

	return later
}

// resend publishes one message, and records its result.
func (p pageResult) resend(ctx context.Context, i int) error {
	p.errs[i] = port.PublishPage(ctx, p.target, p.topics[i:i+1], p.msgs[i:i+1])[0]
	return p.errs[i]
}
