package histories

import (
	"errors"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// crash is the point at which a redrive ends without storing its results.
type crash string

const (
	beforePublish crash = "crash before the publish"
	afterPublish  crash = "crash after the publish"
)

func (h *history) redrivePlainly() {
	if l := h.anyLetter(sendable...); l != nil {
		h.redrive(dlq.RedriveConfig{Filter: pick(h, []dlq.Filter{byID(l.ID), {Queue: h.queueName}})})
	}
}

func (h *history) redriveAsNew() {
	l := h.anyLetter(sendable...)
	if l == nil {
		return
	}
	judged := h.judge(l)
	if h.wouldRepeat(judged) {
		return
	}

	h.stepf("--as-new on "+string(judged.Verdict), "%s", describeLetter(judged))
	h.redrive(dlq.RedriveConfig{Filter: byID(l.ID), AsNew: true})
}

// redriveQueueAsNew is meant for a conflict. The operator relies on a question about the queue's processed letters.
func (h *history) redriveQueueAsNew() {
	all, err := letters.List(h.ctx(), h.system, dlq.Filter{States: sendable})
	h.must(err)
	hasConflict := slices.ContainsFunc(all, func(l letters.Judged) bool { return l.Verdict == dlq.Conflict })
	if !hasConflict || slices.ContainsFunc(all, h.mayHaveCalled) {
		return
	}

	h.stepf("--as-new on the queue", "%d letters", len(all))
	h.redriveAtTerminal(dlq.RedriveConfig{Filter: dlq.Filter{Queue: h.queueName}, AsNew: true}, h.redriveQueueAsNew)
}

// redrive is the CLI in a script, where no question can warn of a letter's earlier key.
func (h *history) redrive(c dlq.RedriveConfig) {
	if h.restoreKeys(c.Filter) {
		return
	}
	if _, ok := h.plan(c); ok {
		h.send(c)
	}
}

// plan makes the checks of the CLI, and reports whether they allow the redrive.
func (h *history) plan(c dlq.RedriveConfig) (_ dlq.Plan, ok bool) {
	ctx := h.ctx()
	c.Note = h.note
	h.logf("redrive %v", c.Filter)

	var refusal error
	if c.AsNew {
		refusal = letters.Choice{System: h.system, Filter: c.Filter}.CheckAsNew(ctx)
	}
	checked, err := letters.Check(ctx, h.system, c)
	h.must(err)
	refusal = errors.Join(refusal, checked.Refusal())
	if errors.Is(refusal, letters.ErrNotSent) {
		h.logf("  %v", refusal)
		return dlq.Plan{}, false
	}
	h.must(refusal)
	return checked.Plan, true
}

func (h *history) send(c dlq.RedriveConfig) {
	c.Note = h.note
	c.Rate = -1

	var id string
	c.Progress = func(run dlq.Run) { id = run.ID }
	if h.crashes(c) {
		h.crashed = append(h.crashed, id)
	}
}

// crashes runs a redrive, and reports whether it crashed.
func (h *history) crashes(c dlq.RedriveConfig) (crashed bool) {
	var point crash
	if !h.settling && h.oneIn(4) {
		point = pick(h, []crash{beforePublish, afterPublish})
	}
	defer func() {
		if crashed {
			h.stepf(string(point), "%v", recover())
		}
	}()

	kind := "sent"
	if c.AsNew {
		kind = "sent with --as-new"
	}
	run, err := h.letters.Redrive(h.ctx(), publisher(func(m *message.Message) {
		if point != beforePublish {
			h.enqueue(kind, m)
		}
		if point != "" {
			crashed = true
			panic(describe(m))
		}
	}), c)
	h.must(err)
	if run.Resolved > 0 {
		h.stepf("resolved", "%d letters", run.Resolved)
	}
	return false
}

func (h *history) enqueue(kind string, m *message.Message) {
	h.stepf(kind, "%s", describe(m))
	h.queue = append(h.queue, m)
}

func (h *history) resume() {
	if len(h.crashed) == 0 || h.restoreKeys(dlq.Filter{}) {
		return
	}
	i := h.random.IntN(len(h.crashed))
	id := h.crashed[i]
	h.crashed = slices.Delete(h.crashed, i, i+1)

	h.logf("a crashed redrive continues")
	pub := publisher(func(m *message.Message) { h.enqueue("resume", m) })
	_, err := h.letters.Resume(h.ctx(), pub, id, dlq.ResumeConfig{})
	if errors.Is(err, port.ErrUnconfirmed) { // the verdict on a letter has changed, so the run may not send it
		h.logf("  a letter stays in sending")
		return
	}
	h.must(err)
}
