package inbox

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/core/identity"
)

// A plan says how the messages of one consumer are handled. It is made when the consumer is registered, and never
// changes. What an operator can change meanwhile, the mode and the pause, is in the registry's entry.
type plan struct {
	// registered is false for a name that this process has not registered, and in InTx.
	registered bool
	// origin identifies the consumer across renames and restores, see Inbox.origin.
	origin string

	// do is the body of Do: doMessage, doRequest or doCall.
	do doFunc
	// realCause returns the handler's error, or else the failure of the transaction that this error hides.
	realCause func(r *run, err error) error

	// claimWait limits the wait for a copy whose handler may be running. Zero means Config.LockWait.
	claimWait time.Duration
	// expectsReusedKeys is true if a reused key is the client's mistake, and so no failure of the consumer.
	expectsReusedKeys bool

	*learned
}

type (
	handler = func(ctx context.Context) error
	doFunc  func(a *attempt, fn handler) (Outcome, error)
)

// learned is what this process has found out about a consumer. It outlasts a second registration, and each part is
// safe for concurrent use.
type learned struct {
	flow   flow
	level  raisedLevel
	hiding hidingPolicy
	warned once.Set[string] // the texts that Warn has logged
}

// learnedOf returns the same value for each call with one name. InTx has the empty name.
func (b *Inbox) learnedOf(consumer string) *learned {
	l, _ := b.learned.LoadOrStore(consumer, new(learned))
	return l.(*learned) //nolint:forcetypeassert // nothing else is stored
}

// newPlan decides what a registered consumer needs.
func (b *Inbox) newPlan(row Consumer, origin string) *plan {
	p := &plan{registered: true, origin: origin, realCause: (*run).checkSkip, learned: b.learnedOf(row.Name)}

	switch {
	case b.around != nil:
		p.do = b.stalls.watch(row.Name, doCall)
	case row.KeyRule == identity.RequestRule:
		p.serveRequests(b.config)
	default:
		p.do = b.stalls.watch(row.Name, doMessage)
	}
	return p
}

// planWithoutConsumer serves InTx. It also serves names that are not registered, until admit refuses them.
func (b *Inbox) planWithoutConsumer() *plan {
	return &plan{do: doMessage, realCause: (*run).checkSkip, learned: b.learnedOf("")}
}

func (b *Inbox) planOf(consumer string) *plan {
	b.registry.mu.Lock()
	defer b.registry.mu.Unlock()

	if e := b.registry.m[consumer]; e != nil {
		return e.plan
	}
	return b.noConsumer
}
