package main

import (
	"context"
	"math/rand/v2"
	"slices"

	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// disturb sells the orders in parts, and lets one thing go wrong in each part, at a random moment. So processes
// are killed during the whole run, and while they work.
func (r *run) disturb(ctx context.Context) error {
	var plan []func(context.Context) error
	for range r.kills {
		plan = append(plan, r.killConsumer)
	}
	if r.kills > 0 {
		plan = slices.Insert(plan, len(plan)/2, r.killProducer)
	}
	restart := func(name string) func(ctx context.Context) error {
		return func(ctx context.Context) error { r.fleet.Restart(ctx, name); return nil }
	}
	if r.restartBroker {
		plan = slices.Insert(plan, len(plan)/3, restart("rabbitmq"))
	}
	if r.restartDB {
		plan = slices.Insert(plan, len(plan)*2/3, restart("postgres"))
	}
	part := func(i int) int { return r.messages * (i + 1) / (len(plan) + 1) }
	r.release(part(0))
	for i, disturbance := range plan {
		// Wait until some of the part is handled, but less than half.
		goal := r.processed() + 1 + rand.IntN(max(r.messages/(len(plan)+1), 1))
		if err := r.fleet.Until(ctx, "work to be done", func() bool {
			return r.processed() >= goal && slices.ContainsFunc(r.consumers, func(c *fleet.Process) bool { return c.Worked() && !c.Ended })
		}); err != nil {
			return err
		}
		r.release(part(i + 1))
		if err := disturbance(ctx); err != nil {
			return err
		}
	}
	return nil
}

// killConsumer kills a consumer that has messages. If there are too few, it sends some orders again.
func (r *run) killConsumer(ctx context.Context) error {
	_, err := r.fleet.KillOne(ctx, r.consumers, (*fleet.Process).AtWork, func() error { return r.startResender(ctx, max(r.sent/sample, 1)) })
	if err == nil {
		r.report.Kills++
	}
	return err
}

// killProducer kills it, most likely while it sends.
func (r *run) killProducer(ctx context.Context) error {
	if err := r.fleet.Moment(ctx); err != nil {
		return err
	}
	err := r.fleet.Kill(ctx, r.producer)
	if r.producer.Killed {
		r.report.ProducerKills++
	}
	return err
}
