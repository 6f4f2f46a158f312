package outbox

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// maxCauses limits the topics whose errors a lease carries.
	maxCauses = 5
	// causeLasts ends an error that has not come again. The relay tries a topic more often.
	causeLasts = time.Minute
)

// causes has the last error of each topic that waits. The topic "" stands for the database.
type causes map[string]cause

type cause struct {
	err error
	at  time.Time
}

// note takes the error of an attempt, unless it is nil.
func (c causes) note(topic string, err error) {
	if _, known := c[topic]; err != nil && (known || len(c) < maxCauses) {
		c[topic] = cause{err, time.Now()}
	}
}

// clear ends a topic's wait, unless another of its messages has failed in the attempt that began then.
func (c causes) clear(topic string, began time.Time) {
	if !c[topic].at.After(began) {
		delete(c, topic)
	}
}

// failures returns the causes for the holder of a lease.
func (c causes) failures() (all []relaylease.Failure) {
	maps.DeleteFunc(c, func(_ string, c cause) bool { return time.Since(c.at) > causeLasts })
	for _, topic := range slices.Sorted(maps.Keys(c)) {
		all = append(all, relaylease.Failure{Topic: topic, Cause: history.Text(c[topic].err)})
	}
	return all
}

// holders describes the relays that run.
func (o *Outbox) holders(ctx context.Context) (all []relaylease.Holder, err error) {
	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var holder string
			scan(&holder)
			all = append(all, relaylease.ParseHolder(holder))
		}, "SELECT holder FROM sekali_outbox_relay WHERE "+o.owner.leases()+" AND until > ? ORDER BY id", -time.Minute)
	})
	return all, err
}

// setbacks implements outboxlink.Parts.Setbacks.
func (o *Outbox) setbacks(ctx context.Context) (all []history.Setback, err error) {
	holders, err := o.holders(ctx)
	for _, h := range holders {
		for _, f := range h.Failures {
			all = append(all, history.Setback{Topic: f.Topic, Text: f.Cause})
		}
	}
	return all, err
}
