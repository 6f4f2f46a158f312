package histories

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/calls"
)

var (
	editable = []dlq.State{dlq.Waiting, dlq.Parked, dlq.Discarded}
	sendable = []dlq.State{dlq.Waiting, dlq.Sending}
)

func byID(id int64) dlq.Filter { return dlq.Filter{IDs: []int64{id}} }

func header(l *dlq.Letter, name string) string { return fmt.Sprint(l.Message.Headers[name]) }

func (h *history) eventIn(l *dlq.Letter) *event { return h.event(header(l, nameHeader)) }

func describeLetter(l letters.Judged) string {
	return fmt.Sprintf("letter %d (%s, %s, %s, %s)", l.ID, header(l.Letter, nameHeader), l.Key, l.State, l.Verdict)
}

// get returns a letter with its message, or nil if it was deleted.
func (h *history) get(id int64) *dlq.Letter {
	l, err := h.letters.Get(h.ctx(), id)
	if errors.Is(err, dlq.ErrNoLetter) {
		return nil
	}
	h.must(err)
	return l
}

func (h *history) judge(l *dlq.Letter) letters.Judged {
	judged, err := h.letters.Judge(h.ctx(), l)
	h.must(err)
	return letters.Judged{Letter: l, Judgement: judged[0]}
}

func (h *history) ids(states ...dlq.State) (all []int64) {
	for l, err := range h.letters.Each(h.ctx(), dlq.Filter{States: states}, dlq.OldestFirst) {
		h.must(err)
		all = append(all, l.ID)
	}
	return all
}

// anyLetter draws a letter in one of the states, or returns nil.
func (h *history) anyLetter(states ...dlq.State) *dlq.Letter {
	ids := h.ids(states...)
	if len(ids) == 0 {
		return nil
	}
	return h.get(pick(h, ids))
}

// openLetters returns the letters that need an operator, or still wait for a result.
func (h *history) openLetters() (open []letters.Judged) {
	for _, id := range h.ids(dlq.Waiting, dlq.Sending, dlq.Sent, dlq.Parked) {
		l := h.judge(h.get(id))
		if l.State != dlq.Sent || l.Verdict != dlq.Processed {
			open = append(open, l)
		}
	}
	return open
}

// edit accepts one refusal: another waiting letter has the edited message already.
func (h *history) edit(kind string, id int64, e dlq.Edit) {
	changed, err := h.letters.Edit(h.ctx(), byID(id), e, h.note)
	if err != nil && strings.HasSuffix(err.Error(), " already") {
		h.logf("%s is refused: %v", kind, err)
		return
	}
	h.must(err)
	if changed > 0 {
		h.stepf(kind, "letter %d: %v %s", id, e, e.Body)
	}
}

// drawVersion returns a valid version. Two edits may agree, or restore the original, except at the end.
func (h *history) drawVersion() int {
	const shared = 3
	if !h.settling {
		return 1 + h.random.IntN(shared)
	}
	h.edits++
	return shared + h.edits
}

func (h *history) setBody(l *dlq.Letter) {
	h.edit("edit body", l.ID, dlq.Edit{Body: h.eventIn(l).body(h.drawVersion())})
}

func (h *history) setType(l *dlq.Letter) {
	h.edit("edit type", l.ID, dlq.Edit{Headers: map[string]string{"type": h.eventIn(l).messageType(h.drawVersion())}})
}

func (h *history) editBody() {
	if l := h.anyLetter(editable...); l != nil {
		h.setBody(l)
	}
}

func (h *history) editType() {
	if l := h.anyLetter(editable...); l != nil {
		h.setType(l)
	}
}

// repair edits a waiting letter that its handler would refuse, and returns it as it is then.
func (h *history) repair(l letters.Judged) letters.Judged {
	goodBody := validBody(l.Message.Body)
	goodType := validType(header(l.Letter, "type"))
	if l.State != dlq.Waiting || l.Verdict == dlq.Processed || goodBody && goodType {
		return l
	}

	if !goodBody {
		h.setBody(l.Letter)
	}
	if !goodType {
		h.setType(l.Letter)
	}
	return h.judge(h.get(l.ID))
}

func (h *history) editKey() {
	l := h.anyLetter(editable...)
	if l == nil || h.wouldRepeat(h.judge(l)) {
		return
	}

	h.edits++
	key := fmt.Sprint("edited", h.edits)
	headers := pick(h, []map[string]string{{"event_id": key}, {wire.HeaderKey: wire.GivenKey(h.name, key)}})
	h.edit("edit key", l.ID, dlq.Edit{Headers: headers})
	if !slices.Contains(h.rekeyed, l.ID) {
		h.rekeyed = append(h.rekeyed, l.ID)
	}
}

// wouldRepeat reports whether the operator can see that a new key for the letter asks for a second effect.
func (h *history) wouldRepeat(l letters.Judged) bool {
	return l.Verdict == dlq.Processed || h.mayHaveCalled(l)
}

// mayHaveCalled reports whether a letter's call has neither a claim nor a proof that it had no effect.
func (h *history) mayHaveCalled(l letters.Judged) bool {
	return h.consumer == callConsumer && (l.Verdict == dlq.Unknown || h.hasUnclaimedCall(calls.Filter{Key: l.Key}))
}

func (h *history) hasUnclaimedCall(f calls.Filter) bool {
	all, err := h.ledger.List(h.ctx(), f)
	h.must(err)
	return slices.ContainsFunc(all, func(c calls.Call) bool { return c.State == "uncertain" || c.State == "made" })
}

func (h *history) discardAny() {
	if l := h.anyLetter(dlq.Waiting, dlq.Sending, dlq.Parked); l != nil {
		h.discard(l.ID)
	}
}

func (h *history) discard(id int64) {
	changed, err := h.letters.Discard(h.ctx(), byID(id), h.note)
	h.must(err)
	if changed == 0 {
		return
	}

	h.stepf("discard", "letter %d", id)
	if !h.settling { // otherwise the advice left no choice, which excuses no loss
		h.eventIn(h.get(id)).givenUp = true
	}
}

func (h *history) parkAny() {
	l := h.anyLetter(sendable...)
	if l == nil {
		return
	}

	changed, err := h.letters.Park(h.ctx(), byID(l.ID), h.note)
	h.must(err)
	if changed > 0 {
		h.stepf("park", "letter %d", l.ID)
	}
}

func (h *history) reopenAny() {
	if l := h.anyLetter(dlq.Parked, dlq.Discarded); l != nil {
		h.reopen(byID(l.ID))
	}
}

func (h *history) reopen(f dlq.Filter) {
	changed, err := h.letters.Reopen(h.ctx(), f, h.note)
	h.must(err)
	if changed > 0 {
		h.stepf("reopen", "%v", f)
	}
}

func (h *history) eraseAny() {
	var before []*dlq.Letter
	for _, id := range h.ids(dlq.States()...) {
		before = append(before, h.get(id))
	}
	if len(before) == 0 {
		return
	}

	key := pick(h, before).Key
	if key == "" { // it was moved to a queue without a consumer
		return
	}
	_, err := private.Of(h.letters).Erase(h.ctx(), key, h.note)
	h.must(err)

	left := h.ids(dlq.States()...)
	for _, l := range before {
		if !slices.Contains(left, l.ID) {
			h.eventIn(l).givenUp = true
			h.stepf("erase", "letter %d, by key %s", l.ID, key)
		}
	}
}

func (h *history) purge() {
	h.tick()
	deleted, err := private.Of(h.letters).PurgeBefore(h.ctx(), time.Now(), h.note)
	h.must(err)
	if deleted > 0 {
		h.stepf("purge", "%d letters", deleted)
	}
}

// retain deletes all finished letters, and no claim. The clock decides whether one pass deletes what it has resolved.
func (h *history) retain() {
	var deleted int64
	for range 2 {
		h.tick()
		retained, err := private.Of(h.letters).Retain(h.ctx(), retention.Config{Letters: time.Nanosecond})
		h.must(err)
		deleted += retained.Letters
	}
	if deleted > 0 {
		h.stepf("retain", "%d letters are deleted", deleted)
	}
}

func (h *history) uncertainCalls() []calls.Call {
	all, err := h.ledger.List(h.ctx(), calls.Filter{State: "uncertain"})
	h.must(err)
	return all
}

// wasMade asks the provider.
func (h *history) wasMade(call calls.Call) bool {
	return slices.ContainsFunc(h.charges, func(c charge) bool { return c.callKey == call.CallKey })
}

// resolveCalls runs "calls resolve" for each call in the list of uncertain ones, which ages meanwhile.
func (h *history) resolveCalls() {
	for _, call := range h.uncertainCalls() {
		decision := ledgers.Resolution{Call: call, Made: h.wasMade(call)}
		h.logf("%s is asked whether to resolve call %d: %s", h.note.Who, call.ID, decision)
		h.meanwhile(h.resolveCalls)
		h.resolve(decision)
	}
}

// resolve records a decision, and sends the call's letters.
func (h *history) resolve(decision ledgers.Resolution) {
	ctx := h.ctx()
	resolved, err := ledgers.ResolveCalls(ctx, h.ledger, []ledgers.Resolution{decision}, h.note)
	if errors.Is(err, shown.ErrChanged) {
		h.stepf("call overtaken", "%v", err)
		return
	}
	h.must(err)
	if decision.Made {
		h.stepf("call made", "%s", decision.Call.Key)
	} else {
		h.stepf("call not made", "%s", decision.Call.Key)
	}

	redrives, _, err := ledgers.RedrivesOfCalls(ctx, h.system, resolved, h.note)
	h.must(err)
	for _, r := range redrives {
		h.must(r.Reopen(ctx))
		h.redrive(r.Config)
	}
}

// sendMessageOf queues the message of a call that was made, as undoing an edit or a resend by its producer does.
func (h *history) sendMessageOf(id int64) {
	found, err := h.ledger.List(h.ctx(), calls.Filter{ID: id})
	h.must(err)
	for _, c := range h.charges {
		if c.callKey == found[0].CallKey {
			h.enqueue("message of a call", c.request)
		}
	}
}
