package histories

import (
	"fmt"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// otherConsumer has a queue with its name, and never runs. Letters get there only by mistake.
const otherConsumer = "mail"

// rename gives the consumer a new name, a new queue or both, and deploys it. The messages of the old queue are shovelled
// to the new one. The operator may move the letters too early, in time, or only when the advice says so.
func (h *history) rename() {
	h.renames++
	fresh := fmt.Sprint(h.consumer, h.renames)
	newName := h.oneIn(2)
	newQueue := !newName || !h.oneIn(4)
	oldQueue := h.queueName

	early := newQueue && h.oneIn(4)
	if early {
		h.moveLetters("early move", oldQueue, fresh)
		h.deliverAny()
	}

	if newName {
		h.stepf("rename", "%s becomes %s", h.name, fresh)
		stopped := dlq.Note{Who: h.note.Who, Why: h.note.Why, Stopped: true}
		_, err := h.ledger.Rename(h.ctx(), h.box, h.name, fresh, stopped)
		h.must(err)
		h.name = fresh
	}
	if newQueue {
		h.stepf("accept-queue", "%s replaces %s", fresh, oldQueue)
		_, err := h.box.Change(h.ctx(), h.name, inbox.Change{Queue: &fresh}, h.note)
		h.must(err)
		h.queueName = fresh
	}
	h.deploy()

	if newQueue && !h.oneIn(3) {
		h.moveLetters("move", oldQueue, fresh)
	}
}

// moveLetters is "dlq edit --queue FROM --to TO --state waiting,parked", as in the manual.
func (h *history) moveLetters(kind, from, to string) {
	f := dlq.Filter{Queue: from, States: []dlq.State{dlq.Waiting, dlq.Parked}}
	changed, err := h.letters.Edit(h.ctx(), f, dlq.Edit{Queue: to}, h.note)
	h.must(err)
	if changed > 0 {
		h.stepf(kind, "%d letters from %s to %s", changed, from, to)
	}
}

// moveByMistake gives a letter a mistyped queue, or the queue of another consumer, and then corrects that.
func (h *history) moveByMistake() {
	l := h.anyLetter(editable...)
	if l == nil {
		return
	}

	h.edit("wrong move", l.ID, dlq.Edit{Queue: pick(h, []string{"mistyped", otherConsumer})})
	h.deliverAny()
	h.edit("move back", l.ID, dlq.Edit{Queue: h.queueName})
}
