package redrive

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq/internal/collect"
	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/retain"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/drain"
)

const (
	// A ramp begins with so many letters, and each step is ten times as large.
	rampFirst  = 10
	rampFactor = 10
	// proofEvery is how often a ramp looks for results.
	proofEvery = 200 * time.Millisecond
)

// ramp begins or continues a ramp. Letters that this run has sent earlier must have a result before it
// sends others.
func (r *Runner) ramp(ctx context.Context) (stop func(), err error) {
	r.step = rampFirst
	stop, err = r.collect(ctx)
	if err != nil && r.Run.Looked == 0 {
		return stop, fmt.Errorf("nothing was sent, because the ramp cannot start: %w", err)
	}
	if err != nil {
		return stop, fmt.Errorf("nothing more was sent, because the ramp cannot continue: %w", err)
	}
	// After a pause, the operator knows of those that came back, and last is 0.
	before, err := r.l.Page(ctx, store.WithoutMessage, " WHERE run_id = ? AND (state = ? OR state = ? AND id <= ?) ORDER BY id DESC LIMIT ?", []any{r.Run.ID, dead.Sent, dead.Waiting, r.last, maxBatch})
	if err == nil && len(before) > 0 {
		r.trial, r.Run.Held = store.IDs(before), 0 // prove counts them
		for _, l := range before {
			if l.State == dead.Waiting {
				r.Run.Back-- // prove counts it
			}
		}
		err = r.prove(ctx)
		r.step = rampFirst
	}
	return stop, err
}

// collect stores the dead letters of the queues of this run until stop is called.
func (r *Runner) collect(ctx context.Context) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	stop = func() {
		cancel()
		running.Wait()
	}
	if r.Config.DeadLetters == nil || len(r.Run.Queues) == 0 {
		return stop, nil
	}
	return stop, r.watch(ctx, &running)
}

// collectFrom collects from one queue until ctx ends, or until a message shows that it may be a work queue.
func (r *Runner) collectFrom(ctx context.Context, source string, running *sync.WaitGroup) error {
	ctx, leave := context.WithCancel(ctx)
	takeAll := r.l.Collector(collect.Config{Confirm: func(string) bool { return true }})
	takeDead := r.l.Collector(collect.Config{Confirm: func(string) bool {
		r.l.Logger.Warn("the ramp leaves a queue whose messages show no sign of death: "+
			"if it is a dead letter queue, run a collector on it", "queue", source)
		leave()
		return false
	}})

	store := drain.OneByOne(func(msg *message.Message) error {
		// Other subscribers than ours do not say where a message is from, so its queue's name is checked here.
		if msg.Metadata[wire.HeaderTrial] != "" || dead.LetterQueueName.MatchString(source) {
			return takeAll(msg)
		}
		return takeDead(msg)
	})
	wait, err := drain.Start(ctx, r.Config.DeadLetters, source, drain.Config{Store: store})
	if err != nil {
		leave()
		return err
	}

	running.Go(func() {
		defer leave()
		_ = wait() // only Config.Empty can fail
	})

	return nil
}

// prove waits until each letter of this step has a result. It returns ErrPaused if more than one in ten
// came back.
func (r *Runner) prove(ctx context.Context) error {
	before := r.Run.Fates
	for len(r.trial) > 0 {
		open, sending, failed, err := r.results(ctx, before)
		if err != nil {
			return err
		}
		if r.Config.Progress != nil {
			r.Config.Progress(r.Run)
		}
		tried := len(r.trial) - int(r.Run.Held-before.Held)
		// The first step is small, so all of its results are worth waiting for.
		if n := int(r.Run.Back - before.Back); n*10 > tried && (open == 0 || r.step > rampFirst) {
			return errortext.RampFailure(n, tried, failed, ErrPaused)
		}
		if open == 0 {
			break
		}
		if sending == open { // only Resume sends these again
			return r.unconfirmed()
		}
		if err := backoff.Sleep(ctx, proofEvery); err != nil {
			return err
		}
	}
	if held := int(r.Run.Held - before.Held); held*2 <= len(r.trial) { // a held letter says nothing about the fix
		r.step = min(r.step*rampFactor, maxBatch)
	}
	r.trial = nil
	return nil
}

// results counts the results of this step. failed is the error of a letter that came back.
func (r *Runner) results(ctx context.Context, before Fates) (open, sending int, failed string, err error) {
	if err := retain.ResolveSent(ctx, r.l.Table, query.Filter{IDs: r.trial}); err != nil {
		return 0, 0, "", err
	}
	page, err := r.l.Page(ctx, store.WithoutMessage, " WHERE id IN ? ORDER BY id", []any{r.trial})
	if err != nil {
		return 0, 0, "", err
	}
	judged, err := verdict.Judgements(ctx, r.l.Table, page)
	if err != nil {
		return 0, 0, "", err
	}
	all, err := r.l.Consumers(ctx)
	if err != nil {
		return 0, 0, "", err
	}
	var paused error
	var sent []*dead.Letter
	r.Run.Fates = before
	for i, l := range page {
		switch j := judged[i]; {
		case l.State == dead.Sent && j.Verdict == verdict.Processed && j.Compared:
			open++ // it was processed just now, and the next look resolves it
		case j.Verdict == verdict.Processed, l.State == dead.Resolved && l.MergedInto == 0,
			l.State == dead.Sent && j.Verdict == verdict.Conflict && l.FingerprintGuessed: // only its consumer knows what it compares
			r.Run.Processed++
		case l.State == dead.Waiting && l.Run == r.Run.ID, l.MergedInto != 0:
			r.Run.Back++
			failed = l.Error
		case l.State == dead.Sent, l.State == dead.Sending:
			open++
			if l.State == dead.Sent {
				sent = append(sent, l)
			} else {
				sending++
			}
			if c, err := dead.ConsumerOf(all, l.Consumer, dead.QueueAmong(l, all), dead.Poisoning{}, dead.StoredOf(l).AMQP); err == nil && c.Paused() {
				paused = fmt.Errorf("consumer %q is paused, so letters get no result: resume the consumer, then this run", c.Name)
			}
		}
	}
	held, err := r.l.countHeld(ctx, all, sent)
	if err != nil {
		return 0, 0, "", err
	}
	open, r.Run.Held = open-int(held), r.Run.Held+held
	err = r.l.Write(ctx, func(q *store.Tx) error { // which renews the lease
		if err := r.keep(q); err != nil {
			return err
		}
		return r.save(q)
	})
	return open, sending, failed, cmp.Or(err, paused)
}
