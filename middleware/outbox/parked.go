package outbox

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
)

const (
	// unroutableWait is the default of Config.UnroutableWait.
	unroutableWait = 10 * time.Minute
	// unroutedWarning is when a wait is too long for a start order.
	unroutedWarning = time.Minute
	// findEvery is how often a relay looks for parked rows that it has not parked itself.
	findEvery = time.Minute
)

// findParked learns which topics have parked rows, if that is due, and adopts a page of rows.
func (r *relay) findParked(ctx context.Context) error {
	rs := &r.routes
	if !rs.isAdopting && !time.Now().Before(rs.findAt) {
		parked, toAdopt, err := r.parked.parkedTopics(ctx)
		if err != nil {
			return err
		}
		for _, topic := range slices.Concat(parked, toAdopt) {
			rs.add(topic)
		}
		rs.findAt = time.Now().Add(findEvery)
		rs.isAdopting = len(toAdopt) > 0
		rs.adoptedID = 0
	}
	if !rs.isAdopting {
		return nil
	}

	rows, err := r.parked.adopt(ctx, rs.adoptedID)
	if err != nil {
		return err
	}
	for _, row := range rows {
		rs.add(row.topic).oldest = position{}
		rs.adoptedID = row.id
	}
	rs.isAdopting = len(rows) == pageRows

	return nil
}

// park moves rows of sekali_outbox behind the parked rows.
func (r *relay) park(ctx context.Context, rows []*row) error {
	if len(rows) == 0 {
		return nil
	}

	for _, row := range rows {
		t := r.routes.add(row.topic)
		t.lacksReason = t.lacksReason || t.noRoute == nil
	}
	if err := r.table.park(ctx, rows, r.parkNote); err != nil {
		r.table.restart() // the next page must begin with these rows
		return fmt.Errorf("set messages aside: %w", err)
	}

	return nil
}

func (r *relay) parkNote(topic string) parkNote {
	noRoute := r.routes.parked[topic].noRoute
	if noRoute == nil {
		return parkNote{reason: outboxrow.BehindReason, wait: unroutableWait}
	}

	return parkNote{reason: noRoute.Error(), wait: max(r.outbox.config.UnroutableWait, 0)}
}

// awaitQueue takes rows of one table that the broker has returned.
func (r *relay) awaitQueue(ctx context.Context, rows []*row) error {
	for _, row := range rows {
		t := r.routes.parked[row.topic]
		if t.noRoute == nil { // a later message of the page had another result
			continue
		}

		r.logUnrouted(ctx, t)
		if t.lacksReason {
			if err := r.parked.explain(ctx, t.name, r.parkNote(t.name)); err != nil {
				return fmt.Errorf("record why messages wait: %w", err)
			}
			t.lacksReason = false
		}
	}

	if len(rows) > 0 && rows[0].source == &r.table {
		r.routes.doubt()
		return r.park(ctx, rows)
	}

	return nil
}

// logUnrouted logs the start of a topic's wait, and warns once if it lasts.
func (r *relay) logUnrouted(ctx context.Context, t *parkedTopic) {
	if t.unroutedSince.IsZero() {
		t.unroutedSince = time.Now()
		r.log.InfoContext(ctx, "outbox: no queue takes a topic yet, so its messages wait for a consumer",
			"topic", decode(t.name), "reason", t.noRoute)
	}
	if !t.hasWarned && time.Since(t.unroutedSince) >= unroutedWarning {
		t.hasWarned = true
		r.log.WarnContext(ctx, "outbox: a topic still has no queue: start its consumer, or name it in OptionalTopics",
			"topic", decode(t.name), "reason", t.noRoute)
	}
}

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
