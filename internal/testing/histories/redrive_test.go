package histories

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/operate/letters"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// prompt says whether a redrive can ask about letters that would take effect again. The operator answers no.
type prompt bool

const (
	asked   prompt = true  // a terminal, or the web console
	unasked prompt = false // a script
)

// crash is the point at which a redrive ends without storing its results.
type crash string

const (
	beforePublish crash = "crash before the publish"
	afterPublish  crash = "crash after the publish"
)

func (h *history) redrivePlainly() {
	if l := h.anyLetter(sendable...); l != nil {
		h.redrive(dlq.RedriveConfig{Filter: pick(h, []dlq.Filter{byID(l.ID), {Queue: h.queueName}})}, unasked)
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
	h.redrive(dlq.RedriveConfig{Filter: byID(l.ID), AsNew: true}, unasked)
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
	h.redrive(dlq.RedriveConfig{Filter: dlq.Filter{Queue: h.queueName}, AsNew: true}, asked)
}

// redrive makes the checks of the CLI and the web console, and then sends.
func (h *history) redrive(c dlq.RedriveConfig, p prompt) {
	if p == unasked && h.restoreKeys(c.Filter) { // otherwise the question must warn of the earlier key
		return
	}
	ctx := h.ctx()
	c.Note = note
	c.Rate = -1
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
		return
	}
	h.must(refusal)
	if p == asked && h.namesRepeats(checked.Plan) {
		h.stepf("declined", "the plan names repeats")
		return
	}

	var id string
	c.Progress = func(run dlq.Run) { id = run.ID }
	if h.crashes(c) {
		h.crashed = append(h.crashed, id)
	}
}

// namesRepeats reads a plan as a script does, so that this test also runs against releases without the field.
func (h *history) namesRepeats(plan dlq.Plan) bool {
	encoded, err := json.Marshal(plan)
	h.must(err)
	var fields map[string]json.RawMessage
	h.must(json.Unmarshal(encoded, &fields))
	return !slices.Contains([]string{"", "null", "0", "[]", "{}"}, string(fields["repeats"]))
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
	id := h.crashed[0]
	h.crashed = h.crashed[1:]

	h.logf("the oldest crashed redrive continues")
	pub := publisher(func(m *message.Message) { h.enqueue("resume", m) })
	_, err := h.letters.Resume(h.ctx(), pub, id, dlq.ResumeConfig{})
	if errors.Is(err, port.ErrUnconfirmed) { // the verdict on a letter has changed, so the run may not send it
		h.logf("  a letter stays in sending")
		return
	}
	h.must(err)
}
