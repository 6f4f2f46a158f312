package outbox

import (
	"context"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// An echo is a message that returns to the consumer whose handler has published it, with the key of the handled message.
// For example, a handler with the rule json:/id finds a payment still pending, and schedules the order again. The claim
// of that ID commits together with the timer, so the consumer would skip the timer as a duplicate, and no one would notice.
//
// The outbox knows the final message and the running claim. The consumer knows its topics and its key rule, so it decides.

// checkEchoes fails the run if one of the rows is an echo, even if the handler ignores the error.
func (p publication) checkEchoes(rows []*row) error {
	running, ok := p.runningClaim()
	if !ok {
		return nil
	}
	reader := outboxlink.Of(p.outbox).Readers.Of(running.Consumer)
	if reader == nil || !reader.Reads(p.topic) {
		return nil
	}

	for _, r := range rows {
		if err := reader.CheckEcho(p.ownEvent(r, running)); err != nil {
			return p.failRun(inbox.Permanent(txn.EchoError{Err: err}))
		}
	}

	return nil
}

// runningClaim returns the claim that commits if the publishing handler succeeds. ok is false if it skips no message.
func (p publication) runningClaim() (_ inbox.Claim, ok bool) {
	if p.tx.Owner == nil || p.tx.Observing || p.asIs {
		return inbox.Claim{}, false
	}

	var handler context.Context = p.tx.Owner
	if p.outerCall() != nil {
		handler = p.tx.Caller
	}
	claim, _ := inbox.Current(handler)

	return claim, claim.Key != "" || p.tx.Batch
}

// outerCall is nil unless the transaction is an InTx in the handler of a call, whose claim commits later with its answer.
func (p publication) outerCall() txn.Later { return txn.ScopeOf(p.tx.Caller).Later }

// ownEvent describes a row to the running consumer.
//
// In a batch, an event may rightly have the key of another member, as it may if the two run apart. If the event does not
// name its cause, any key of the batch counts. The batch then fails and is split, until its messages run alone.
func (p publication) ownEvent(r *row, running inbox.Claim) outboxlink.OwnEvent {
	if p.tx.Batch {
		running.Key = r.cause.Key
	}

	e := outboxlink.OwnEvent{Topic: p.topic, Delayed: r.timer != nil, Running: running, IsClaimed: p.tx.Owner.Holds}
	if running.Key != "" {
		e.IsClaimed = func(key string) bool { return key == running.Key }
	}

	stored := *r // message sets fields that belong to the relay
	_, e.Message = stored.message()

	return e
}

// failRun keeps the transaction from committing, and the answer of a call around it. It returns err.
func (p publication) failRun(err error) error {
	if withAnswer := p.outerCall(); withAnswer != nil {
		_ = withAnswer(func(context.Context) error { return err }) // it fails only if the call has ended
	}

	return p.tx.Abort(err)
}
