package histories

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/letters"
)

// question is what the CLI holds while it waits for "y".
type question struct {
	letters.Choice

	shown snapshot
}

// ask chooses the letters of a command, which are in these states.
func (h *history) ask(f dlq.Filter, states ...dlq.State) *question {
	choices, err := letters.Choose(h.system, f)
	h.must(err)
	choices, _, err = letters.Bound(h.ctx(), choices, states...)
	h.must(err)

	f.States = states
	return &question{Choice: choices[0], shown: h.snapshot(f)}
}

// answerYes reports whether the CLI goes on.
func (h *history) answerYes(q *question) bool {
	err := q.Confirm(h.ctx())
	if errors.Is(err, shown.ErrChanged) {
		h.stepf("refused answer", "%v", err)
		return false
	}
	h.must(err)
	return true
}

// changeQueueAtTerminal is "dlq park", "dlq discard" or "dlq reopen" with --queue.
func (h *history) changeQueueAtTerminal() {
	type change struct {
		name   string
		apply  func(context.Context, dlq.Filter, dlq.Note) (int64, error)
		states []dlq.State
	}
	c := pick(h, []change{
		{"park", h.letters.Park, sendable},
		{"discard", h.letters.Discard, []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}},
		{"reopen", h.letters.Reopen, []dlq.State{dlq.Parked, dlq.Discarded}},
	})

	q := h.ask(dlq.Filter{Queue: h.queueName}, c.states...)
	if q.Found == 0 {
		return
	}
	h.logf("%s is asked whether to %s %d letters", h.note.Who, c.name, q.Found)
	h.meanwhile(h.changeQueueAtTerminal)
	if !h.answerYes(q) {
		return
	}

	taken := h.confirmed(q.shown, func() {
		_, err := c.apply(h.ctx(), q.Filter, h.note)
		h.must(err)
	})
	h.stepf(c.name+" at a terminal", "%d letters", taken)
}

// redriveQueueAtTerminal is "dlq redrive --queue".
func (h *history) redriveQueueAtTerminal() {
	h.redriveAtTerminal(dlq.RedriveConfig{Filter: dlq.Filter{Queue: h.queueName}}, h.redriveQueueAtTerminal)
}

// redriveAtTerminal declines a plan that names letters which would take effect again.
func (h *history) redriveAtTerminal(c dlq.RedriveConfig, same func()) {
	q := h.ask(c.Filter, sendable...)
	c.Filter = q.Filter
	plan, ok := h.plan(c)
	if !ok || q.Found == 0 {
		return
	}
	if len(plan.Repeats) > 0 {
		h.stepf("declined", "the plan names repeats")
		return
	}

	h.logf("%s is asked whether to redrive %d letters", h.note.Who, q.Found)
	h.meanwhile(same)
	if !h.answerYes(q) {
		return
	}

	c, err := letters.AsPlanned(c, plan)
	h.must(err)
	taken := h.confirmed(q.shown, func() { h.send(c) })
	h.stepf("redrive at a terminal", "%d letters", taken)
}
