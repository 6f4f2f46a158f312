package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func (r route) holdsLanes() bool { return r.queue.options.HoldLanes }

// holdLanes applies Options.HoldLanes.
func (a *App) holdLanes(ctx context.Context) error {
	for _, r := range a.routes {
		if !r.holdsLanes() {
			continue
		}
		if err := a.holdLanesOf(ctx, r); err != nil {
			return fmt.Errorf("handle %q: %w", r.Topic, err)
		}
	}

	return nil
}

func (a *App) holdLanesOf(ctx context.Context, r route) error {
	queue, table := a.broker.Queue(r.Topic), tablequeue.Of(a.broker)
	_, knowsNoKeys := broker.As[port.TableUser](a.broker)
	hasRule := r.queue.lane != nil

	switch {
	case !hasRule && a.hostsRouter() && (a.config.Lane == nil || isNoLane(a.config.Lane)):
		return errors.New("HoldLanes needs the key of each message: set Config.Lane to a func that returns it, " +
			"or on sekaliamqp, set Options.Lane")
	case a.transport.NoHolds:
		return nil
	case !hasRule && knowsNoKeys:
		return errors.New("HoldLanes needs the key of each message: set Options.Lane and Config.StoredRetries; " +
			"or number the messages, and set Options.Order, which also waits for a dead letter")
	case table == nil || port.CapabilitiesOf(table).LaneMetadata == "":
		return errors.New("HoldLanes needs Kafka's record keys or Artemis's message groups, and this transport has " +
			"neither: number the messages, and set Options.Order, which also waits for a dead letter")
	}

	return table.HoldLanes(ctx, queue, a.deadLetterQueues(queue)[0], letter.HoldsOf(a.letters).Store)
}

// openLanes starts the job that lets held lanes go on.
func (a *App) openLanes(work *jobs.Runner) {
	table := tablequeue.Of(a.broker)
	if table == nil {
		return
	}

	kind := jobs.LeftoverHolds
	if slices.ContainsFunc(a.routes, route.holdsLanes) {
		kind = jobs.HeldLanes
	}

	var budget backoff.Budget
	work.Repeat(jobs.Job{Kind: kind, Heartbeats: a.heartbeats(), Step: func(ctx context.Context) jobs.Result {
		if !budget.Allows() {
			return jobs.Result{Inconclusive: true}
		}
		defer budget.Spend(time.Now())

		return jobs.Result{Err: table.OpenLanes(ctx, a.queuesOf(a.routes))}
	}})
}
