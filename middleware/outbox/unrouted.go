package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// unroutableWait is the default of Config.UnroutableWait.
	unroutableWait = 10 * time.Minute
	// unroutedRows of a topic are retried together. One would hide that the broker takes the others.
	unroutedRows = 16
	// unroutedTopics limits the topics that wait, because each query names them.
	unroutedTopics = 1000
	// unroutedWarning is when a wait is too long for a start order.
	unroutedWarning = time.Minute
)

// unroutedTopics returns topics whose messages wait because no queue takes them, at most ten for each relay. It works in any
// process, and is a few seconds behind.
func (o *Outbox) unroutedTopics(ctx context.Context) (topics []string, err error) {
	holders, err := o.holders(ctx)
	for _, h := range holders {
		topics = append(topics, h.Unrouted...)
	}
	slices.Sort(topics)

	return slices.Compact(topics), err
}

// mayWait reports whether a message that failed with err waits for a queue.
func (r *relay) mayWait(err error) bool {
	return errors.Is(err, broker.ErrNoRoute) && inbox.ClassOf(err) != driver.Permanent && r.outbox.config.UnroutableWait > 0
}

// resendOvertaken sends again the messages that found no queue although a later one of their topic did. Either the
// queue came in between, or the broker routes by headers. Then they fail for good: waiting would hold up their topic.
func (r *relay) resendOvertaken(ctx context.Context, topics []string, msgs []*message.Message, errs []error) {
	if !slices.ContainsFunc(errs, r.mayWait) {
		return
	}

	lastSent := make(map[string]int)
	for i, err := range errs {
		if err == nil {
			lastSent[topics[i]] = i
		}
	}

	var places []int
	var againTopics []string
	var again []*message.Message
	for i, err := range errs {
		if i < lastSent[topics[i]] && r.mayWait(err) {
			places, againTopics, again = append(places, i), append(againTopics, topics[i]), append(again, msgs[i])
		}
	}
	if len(again) == 0 {
		return
	}

	for n, err := range port.PublishPage(ctx, r.target, againTopics, again) {
		if errors.Is(err, broker.ErrNoRoute) {
			err = inbox.Permanent(err)
		}
		errs[places[n]] = err
	}
}

// awaitRoute pauses the topics of rows that no queue took, and sets aside the rows that have waited long enough. The
// rows stay in the outbox meanwhile, so a relay of any release can take over.
func (r *relay) awaitRoute(ctx context.Context, rows []*row, reasons []error) error {
	overdue, err := r.overdue(ctx, rows)
	if err != nil {
		return fmt.Errorf("read the age of messages: %w", err)
	}

	var aside []*row
	var why []error
	ts, paused, now := r.table.throttles, make(map[string]bool), time.Now()
	for i, row := range rows {
		switch t := ts[row.topic]; {
		case overdue[row.id], t == nil && len(ts) >= unroutedTopics:
			aside, why = append(aside, row), append(why, reasons[i])
			if t != nil && !paused[row.topic] {
				t.pass(row)
			}
		case !paused[row.topic]:
			paused[row.topic] = true
			r.noteUnrouted(ctx, ts.pause(row, unroutedRows, now), decode(row.topic), r.outbox.config.UnroutableWait, reasons[i])
		}
	}

	return r.setAside(ctx, aside, why, "no queue took messages in time")
}

// overdue returns the rows that are older than UnroutableWait, if their topic has had no queue for as long. So neither
// an outage nor a restart shortens the wait.
func (r *relay) overdue(ctx context.Context, rows []*row) (map[int64]bool, error) {
	wait := r.outbox.config.UnroutableWait

	var ids []int64
	for _, row := range rows {
		if t := r.table.throttles[row.topic]; t != nil && !t.unrouted.IsZero() && time.Since(t.unrouted) >= wait {
			ids = append(ids, row.id)
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}

	overdue := make(map[int64]bool)
	err := r.table.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var id int64
			scan(&id)
			overdue[id] = true
		}, "SELECT id FROM sekali_outbox WHERE id IN ("+numbers(ids)+") AND created_at <= ?", -wait)
	})
	return overdue, err
}

// noteUnrouted logs the start of a topic's wait, and warns once if it lasts.
func (r *relay) noteUnrouted(ctx context.Context, t *throttle, topic string, limit time.Duration, reason error) {
	c := r.outbox.config
	switch {
	case t.unrouted.IsZero():
		t.unrouted, t.warned = time.Now(), false
		c.Logger.InfoContext(ctx, "outbox: no queue takes a topic yet, so its messages wait for a consumer",
			"topic", topic, "limit", limit, "reason", reason)
	case !t.warned && time.Since(t.unrouted) >= unroutedWarning:
		t.warned = true
		c.Logger.WarnContext(ctx, "outbox: a topic still has no queue: start its consumer, or its messages will be set aside",
			"topic", topic, "limit", limit, "reason", reason)
	}
}
