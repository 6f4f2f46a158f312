package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// batchRows is the most that one transaction sends.
	batchRows = 250
	// A replay waits while it is so many messages or bytes ahead of its consumer.
	aheadRows  = 5000
	aheadBytes = 128 << 20
	// silentWait is how long it waits before it says so.
	silentWait = 3 * time.Second
	// auditTimeout limits the last record of a replay that was interrupted.
	auditTimeout = 5 * time.Second
)

// Pace keeps the rate over all consumers, and reports the progress.
type Pace struct {
	config      Config
	sent, total int64
	begun       time.Time // moves, so that the time of a wait is not made up for
}

func (p *Pace) batchRows() int {
	if p.config.Rate == 0 {
		return batchRows
	}

	return int(min(batchRows, max(1, p.config.Rate/10)))
}

// await returns when the next batch is due.
func (p *Pace) await(ctx context.Context) error {
	if p.config.Rate == 0 {
		return context.Cause(ctx)
	}

	wait := time.Until(p.begun.Add(time.Duration(float64(p.sent) / p.config.Rate * float64(time.Second))))
	if wait < 0 {
		p.begun = p.begun.Add(-wait)
	}

	return cmp.Or(context.Cause(ctx), backoff.Sleep(ctx, wait))
}

func (p *Pace) report(consumer string, waiting advice.Text) {
	if p.config.Progress != nil {
		p.config.Progress(Progress{consumer, p.sent, max(p.sent, p.total), waiting})
	}
}

// batch was sent, and may not have been handled yet. Its messages have lost their bodies.
type batch struct {
	msgs  []*reconcile.Kept
	bytes int
}

// begin records the replay before its first message.
func (r *Plan) begin(ctx context.Context) (err error) {
	if !r.begun.IsZero() {
		return nil
	}
	if r.begun, err = r.Site.Inbox.Clock(ctx); err != nil {
		return r.Site.Explained(err)
	}
	if r.config.Continues {
		return nil
	}

	return r.record(ctx, audit.ActionReplay, r.describe())
}

// unfinished ends the last entry of a replay that has not sent all.
const unfinished = ", then it was interrupted or failed"

// Finished reports whether an entry of the audit log is the end of a replay that has sent all.
func Finished(entry driver.Action) bool {
	return entry.Action == audit.ActionReplayEnd && !strings.HasSuffix(entry.Detail, unfinished)
}

// end records the result, and returns the error that ended the replay.
func (r *Plan) end(ctx context.Context, err error) error {
	if r.begun.IsZero() {
		return err
	}

	detail := fmt.Sprintf("%d of %d sent", r.replayed, r.Planned)
	if err != nil {
		detail += unfinished
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), auditTimeout)
	defer cancel()

	return errors.Join(cmp.Or(context.Cause(ctx), err), r.record(last, audit.ActionReplayEnd, detail))
}

func (r *Plan) record(ctx context.Context, action, detail string) error {
	if err := r.Site.Audit.Record(ctx, r.config.Note, action, r.Consumer, detail); err != nil {
		return fmt.Errorf("write the audit log: %w", r.Site.Explained(err))
	}

	return nil
}

func (r *Plan) describe() string {
	text := fmt.Sprintf("%s of %q since %s", advice.Plural(r.Planned, "message"), r.Topics, times.Stamp(r.Since))
	if len(r.Selection.From) > 0 {
		text += " from " + strings.Join(r.Selection.From, ", ")
	}
	if r.config.Intact {
		text += ", declared intact"
	}
	if r.config.Force {
		text += ", forced"
	}

	return text
}

func (r *Plan) publish(ctx context.Context, msgs []*reconcile.Kept, pace *Pace) (b batch, err error) {
	to := r.config.Queues
	if r.Subscription != nil {
		to = r.Site.Store.ToQueue(r.Subscription.Owner)
	}

	copies := make([]*message.Message, len(msgs))
	for i, m := range msgs {
		copies[i] = m.Replayed(r.Queue)
		if route, known := r.RouteOf(m.Sent); known {
			copies[i].Metadata[wire.HeaderExchange] = route.Exchange
			copies[i].Metadata[wire.HeaderRoutingKey] = route.Key
		}
		if r.Subscription == nil {
			r.prepareDirect(copies[i])
		}
		if r.joinsLiveLane(m) {
			copies[i].Metadata[wire.HeaderReplay] = wire.Reread
		}
		if m.FormerKey != "" && !r.config.Intact { // so its events and calls get the IDs that they had
			copies[i].Metadata[wire.HeaderKey] = wire.GivenKey(r.Consumer, m.FormerKey)
		}
		if r.Selection.Restored && copies[i].Metadata[wire.HeaderFirstTime] == "" { // its writer lacks KeepSent
			first := times.Earlier(m.LocalAt, r.Site.Restore.At)
			copies[i].Metadata[wire.HeaderFirstTime] = wire.FormatFirstTime(first)
		}
		b.bytes += len(m.Message.Payload)
		m.Message.Payload = nil
	}
	b.msgs = slices.Clone(msgs)

	errs := to.PublishEach(ctx, r.Queue, copies...)
	for _, err := range errs {
		if err == nil {
			r.replayed++
			pace.sent++
		}
	}

	return b, cmp.Or(errs...)
}

// joinsLiveLane reports whether a message must go to the end of its key's live lane, also if it passes the broker.
func (r *Plan) joinsLiveLane(m *reconcile.Kept) bool {
	return r.HasKeyLanes() && (m.Behind || r.Site.Restore.Phase == recovery.Done)
}

// prepareDirect does what the relay would. Without the trait WireForm, a broker may drop a UUID that it knows.
func (r *Plan) prepareDirect(msg *message.Message) {
	if r.Traits.WireForm {
		delete(msg.Metadata, copyid.Header)
	} else {
		copyid.Renew(msg)
	}
}

// awaitRoom waits until the consumer has reached the oldest batch, if too much is ahead of it. It watches the states
// and no count, because every broker has those, and live traffic does not change them.
func (r *Plan) awaitRoom(ctx context.Context, ahead []batch, pace *Pace) ([]batch, error) {
	for since, pause := time.Now(), 10*time.Millisecond; ; pause = min(2*pause, time.Second) {
		rows := 0
		bytes := 0
		for _, b := range ahead {
			rows += len(b.msgs)
			bytes += b.bytes
		}
		if rows < aheadRows && bytes < aheadBytes {
			return ahead, nil
		}

		// The newest tell if the oldest were lost.
		sample := slices.Clone(ahead[0].msgs)
		for _, b := range ahead[1:] {
			sample = append(sample, b.msgs[0])
		}
		if err := r.Refresh(ctx, sample[:min(len(sample), reconcile.PageRows)]); err != nil {
			return ahead, r.Site.Explained(err)
		}
		for i, b := range slices.Backward(ahead) {
			if slices.ContainsFunc(b.msgs, r.Taken) {
				return r.awaitRoom(ctx, slices.Clone(ahead[i+1:]), pace)
			}
		}

		if time.Since(since) > silentWait {
			pace.report(r.Consumer, r.Lags(ctx, int64(rows), 0))
		}
		if err := backoff.Sleep(ctx, pause); err != nil {
			return ahead, err
		}
	}
}

// Lags says that the consumer has yet to handle messages, of which some are retrying, and why.
func (r *Plan) Lags(ctx context.Context, n, retrying int64) advice.Text {
	why := advice.Textf("it is still at work: if the number does not fall, see %s", advice.Status)
	switch stopped, err := r.WhyStopped(ctx); {
	case r.Registration.Paused():
		why = advice.Textf("it is paused: %s", advice.Resume.With(r.Consumer).Why())
	case err == nil && stopped != "":
		why = advice.Textf("%s: start it, or see its log", stopped)
	case retrying > 0:
		why = advice.Textf("%d of them wait for a retry or a call: see its log", retrying)
	}

	return advice.Textf("%s has yet to handle %s, because %s", r.Consumer, advice.Plural(n, "message"), why)
}
