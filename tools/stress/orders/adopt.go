package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// adoption is the part of the report for -adopt.
type adoption struct {
	ByHand    int     `json:"by_hand"`    // orders that the old release handled
	WouldSkip int     `json:"would_skip"` // copies that the inbox would have skipped
	WouldLose int     `json:"would_lose"` // orders that it would have skipped by mistake
	Resent    int     `json:"resent"`     // messages sent again between the steps
	Noticed   float64 `json:"noticed"`    // seconds until every running process enforced
}

func (a *adoption) take(word string, from *fleet.Process) {
	switch word {
	case lineWouldSkip:
		a.WouldSkip++
	case lineWouldLose:
		a.WouldLose++
	case linePublished:
		if from.Role == resenderRole {
			a.Resent++
		}
	case inbox.Processed.String():
		if from.Release == byHand {
			a.ByHand++
		}
	}
}

func (a *adoption) problems() (found []string) {
	if a.WouldLose > 0 {
		found = append(found, fmt.Sprintf("the inbox would have skipped %d orders that were never handled", a.WouldLose))
	}
	if a.ByHand == 0 || a.WouldSkip == 0 || a.Resent == 0 || a.Noticed == 0 {
		found = append(found, "there was no message during one of the steps")
	}
	return found
}

// sample is how many orders are sent again between two steps.
const sample = 50

// adopting returns the steps. In each of them, processes are killed, and orders of all earlier steps are sent
// again.
func (r *run) adopting() (plan []func(context.Context) error) {
	again := func(ctx context.Context) error { return r.resend(ctx, max(r.sent/sample, 1)) }
	rolling := func(release string) (steps []func(context.Context) error) {
		for i := range r.consumers {
			steps = append(steps, func(ctx context.Context) error { return r.replace(ctx, i, release) }, again)
		}
		return steps
	}
	phases := [][]func(context.Context) error{
		{again},         // all are old
		rolling(beside), // old and new side by side
		{again},         // all are new, and observe
		{r.enforce},     // running processes notice it
		rolling(after),  // the old table is no longer written
	}
	for p, steps := range phases {
		plan = append(plan, steps[0])
		for k := range r.kills {
			if k%len(phases) == p {
				plan = append(plan, r.killConsumer)
			}
		}
		plan = append(plan, steps[1:]...)
		if p == len(phases)/2 && r.kills > 0 {
			plan = append(plan, r.killProducer)
		}
	}
	return plan
}

// adoptSteps returns the number of steps.
func (o options) adoptSteps() int { return 4*len(handlers)*o.processes + 6 + o.kills }

// adopt takes one step after the other while orders come. At the end, every order is sent once more. The inbox
// must skip it, whichever service has handled it.
func (r *run) adopt(ctx context.Context) error {
	plan := r.adopting()
	for i, step := range plan {
		part := r.messages / len(plan)
		goal := r.processed() + 1 + rand.IntN(max(part, 1))
		if i == len(plan)-1 {
			part = r.messages
		}
		r.release(min(r.released+part, r.messages))
		err := r.fleet.Until(ctx, "work to be done", func() bool { return r.processed() >= goal || r.fleet.Quiet() })
		if err != nil {
			return err
		}
		if err := step(ctx); err != nil {
			return err
		}
	}
	if err := r.fleet.Until(ctx, "the producer", func() bool { return r.sent == r.messages }); err != nil {
		return err
	}
	return r.resend(ctx, 1)
}

// replace stops a process, which finishes its work, and starts another release in its place.
func (r *run) replace(ctx context.Context, i int, release string) error {
	old := r.consumers[i]
	old.Stop()
	if err := r.fleet.Until(ctx, "an old process to end", func() bool { return old.Ended }); err != nil {
		return err
	}
	old.Release = release
	return r.fleet.StartAll(ctx, old)
}

// enforce changes the mode of all consumers, and sends messages until every process has noticed that.
func (r *run) enforce(ctx context.Context) error {
	start := time.Now()
	if _, err := r.place.db.ExecContext(ctx, "UPDATE sekali_consumers SET mode = 'enforce'"); err != nil {
		return fmt.Errorf("switch the mode: %w", err)
	}
	for !r.allEnforce() {
		if err := r.resend(ctx, max(r.sent/sample, 1)); err != nil {
			return err
		}
	}
	r.report.Adoption.Noticed = time.Since(start).Seconds()
	return nil
}

func (r *run) allEnforce() bool {
	for _, c := range r.consumers {
		if c.Said[lineEnforces] == 0 {
			return false
		}
	}
	return true
}

// resend sends some of the earlier orders again.
func (r *run) resend(ctx context.Context, n int) error {
	if err := r.startResender(ctx, n); err != nil {
		return err
	}
	return r.resent(ctx)
}

func (r *run) startResender(ctx context.Context, n int) error {
	if err := r.resent(ctx); err != nil {
		return err
	}
	if err := r.fleet.Until(ctx, "the first orders", func() bool { return r.sent > 0 }); err != nil {
		return err
	}
	r.resending = settings{From: rand.IntN(n), To: r.sent, Every: n}
	r.resender = &fleet.Process{Role: resenderRole, Once: true}
	return r.fleet.Start(r.resender)
}

// resent waits for the resender, if there is one.
func (r *run) resent(ctx context.Context) error {
	if r.resender == nil {
		return nil
	}
	if err := r.fleet.Until(ctx, "orders to be sent again", func() bool { return r.resender.Ended }); err != nil {
		return err
	}
	if !r.resender.Succeeded {
		return errors.New("orders could not be sent again")
	}
	return nil
}
