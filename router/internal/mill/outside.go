package mill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/internal/intake"
)

// The middleware before a handler's Mark runs outside the claim, and each message that reaches the Mark gets a transaction of
// its own. So Watermill's Retry and PoisonQueue work as they do without Sekali.
//
// They must see only the handler's errors, or an outage would poison good messages. For any other failure, the Mark returns
// nil, and the service deals with it once the chain has returned. What else comes out of the chain decides the rest:
//
//	the handler has failed, and the chain returns an error   the service stores a retry
//	the handler has failed, and the chain returns nil        the service makes a dead letter

// stopGrace is how long the middleware may go on after a stop. Retry may be waiting for much longer.
const stopGrace = time.Second

var errGoexit = errors.New("the handler or a middleware called runtime.Goexit: it must return")

// pass is one run of a message through the middleware outside its claim.
type pass struct {
	handler  *Handler
	consumer *Consumer
	engine   context.Context //nolint:containedctx // of the run; it ends at a stop
	try      func(msg *message.Message, givesUp bool) settle.Try
	// earlierReason is the wire.PoisonReason with which the message has arrived, if any.
	earlierReason string

	mu    sync.Mutex // is held during a try
	ended bool
	tries int
	last  settle.Try
	shown error // what the Mark has returned for the last try

	lastMessage *message.Message // as it has reached the Mark
	lastChain   *innerChain
}

// The context keys under which a pass reaches the Mark, and the count of the marks before it. Middleware has no other argument.
type (
	passKey  struct{}
	marksKey struct{}
)

// Mark is the middleware at which a handler's claim begins. If a handler has several, only the last one counts.
func Mark(next message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		ctx := msg.Context()
		p, ok := ctx.Value(passKey{}).(*pass)
		if !ok || ctx.Value(attemptKey{}) != nil || runsWithoutClaim(msg) {
			return next(msg)
		}

		if before, _ := ctx.Value(marksKey{}).(int); before+1 < p.handler.layout.Marks {
			msg.SetContext(context.WithValue(ctx, marksKey{}, before+1))
			defer msg.SetContext(ctx)
			return next(msg)
		}

		return nil, p.reach(msg, next)
	}
}

// HasOutside reports whether one of the consumer's handlers has middleware outside its claim.
func (c *Consumer) HasOutside() bool {
	return slices.ContainsFunc(c.Handlers, func(h *Handler) bool { return h.layout.HasOutside() })
}

// Outside implements stack.Outside.
func (c *Consumer) Outside(msg *message.Message, try func(msg *message.Message, givesUp bool) settle.Try) settle.Try {
	engine := msg.Context()
	from, err := c.arrivalOf(engine)
	if err != nil || !from.handler.layout.HasOutside() || msg.Metadata[wire.HeaderUnreadable] != "" {
		return try(msg, false) // Handle deals with the first and the last case
	}

	p := &pass{handler: from.handler, consumer: c, engine: engine, try: try, earlierReason: msg.Metadata[wire.PoisonReason]}
	delete(msg.Metadata, wire.PoisonReason)
	delete(msg.Metadata, wire.HeaderPoisonedRun)
	unchanged := msg.CopyWithContext()

	// A stop must not end the wait of Retry, or PoisonQueue would get the message.
	values := c.handlerContext(valuesOf(engine), from, msg)
	msg.SetContext(context.WithValue(values, passKey{}, p))

	returned, outer := p.runChain(msg)
	if !returned {
		return p.afterStop()
	}
	if outer == nil && p.tries == 0 && isNacked(msg) {
		outer = errNacked
	}

	return p.result(unchanged, outer, msg.Metadata[wire.PoisonReason])
}

// runChain returns the error of the outermost middleware, or gives up on it soon after a stop. No try begins afterwards.
func (p *pass) runChain(msg *message.Message) (returned bool, outer error) {
	result := make(chan error, 1)
	done := make(chan struct{})
	go func() {
		err := errGoexit
		defer func() {
			if v := recover(); v != nil {
				p.consumer.logger.Error("a middleware panicked", "handler", p.handler.Name, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
				err = errortext.Panic("a middleware panicked", v)
			}
			result <- err
			close(done)
		}()
		_, err = p.handler.chain(msg)
	}()

	select {
	case <-done:
	case <-p.engine.Done():
		p.awaitTry()
		intake.Await(done, stopGrace)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true

	select {
	case outer = <-result:
		return true, outer
	default:
		return false, nil
	}
}

// awaitTry returns when no try is running.
func (p *pass) awaitTry() {
	p.mu.Lock()
	defer p.mu.Unlock()
}

// reach makes a try for a message that has reached the Mark, and returns the handler's error.
func (p *pass) reach(msg *message.Message, next message.HandlerFunc) error {
	p.mu.Lock()
	defer p.mu.Unlock()

	switch {
	case p.ended:
		if p.tries == 0 && p.engine.Err() == nil {
			p.handler.drops.noteLateCall(p.consumer.logger, p.handler.Name, msg.UUID)
		}
		return nil
	case p.tries > 0 && (p.shown == nil || inbox.ClassOf(p.last.Err) == driver.Permanent): // no further try can change that
		return p.shown
	}

	p.tries++
	p.last = settle.Try{Outcome: inbox.Failed, Err: errGoexit}
	p.shown = nil

	inner := newInnerChain(msg.Context(), next)
	p.lastMessage = msg
	p.lastChain = inner
	p.last = p.try(p.forTry(msg, inner), false)

	switch {
	case p.last.Outcome == inbox.Processed && inner.got != nil:
		maps.Copy(msg.Metadata, inner.got.Metadata)
	case p.last.MayBlameHandler && inner.got != nil:
		p.shown = cmp.Or(inner.err, p.last.Err)
		msg.Metadata.Set(wire.HeaderPoisonedRun, p.describeRun().String())
	}

	return p.shown
}

// forTry returns the message for the claim. It has the values of the middleware's context, but ends only with the engine's.
func (p *pass) forTry(msg *message.Message, inner *innerChain) *message.Message {
	passed := msg.Copy()
	delete(passed.Metadata, wire.HeaderPoisonedRun)
	if p.earlierReason != "" { // a custom fingerprint may include it
		passed.Metadata.Set(wire.PoisonReason, p.earlierReason)
	}

	ctx := layered{Context: p.engine, before: valuesOf(msg.Context()), after: context.Background()}
	passed.SetContext(context.WithValue(ctx, innerChainKey{}, inner))

	return passed
}

func (p *pass) describeRun() wire.PoisonedRun {
	claim := p.last.Claim
	run := wire.PoisonedRun{
		Consumer: claim.Consumer, Handler: p.handler.Name, Fingerprint: claim.Fingerprint, ClaimedAt: p.last.ClaimedAt,
	}
	if claim.Key != "" {
		run.Key = inbox.StoredKey(claim.Key)
	}

	return run
}

// afterStop is the result of a pass whose middleware has not returned. Unless the claim has decided, the message goes back.
func (p *pass) afterStop() settle.Try {
	if p.tries > 0 && p.shown == nil {
		return p.last
	}

	return settle.Try{Outcome: inbox.Failed, Err: &inbox.Error{Op: "handle", Class: driver.Cancelled, Err: context.Cause(p.engine)}}
}

// result is what becomes of a message after the outermost middleware has returned outer. poisonReason is empty unless a
// PoisonQueue has tried to publish the message.
func (p *pass) result(msg *message.Message, outer error, poisonReason string) settle.Try {
	if poisonReason != "" && outboxlink.LacksReader(outer) {
		if p.consumer.warnedOfPoisonQueue.CompareAndSwap(false, true) {
			p.consumer.logger.Info("no queue takes the topic of PoisonQueue, so poisoned messages are only dead letters in the database",
				"handler", p.handler.Name)
		}
		outer = nil
	}

	var result settle.Try
	switch {
	case p.tries == 0 && outer == nil && poisonReason == "":
		return p.drop(msg)
	case p.tries == 0:
		result = p.tryInstead(msg, cmp.Or(outer, errors.New(poisonReason)))
	case p.shown == nil:
		return p.last
	case isInstruction(outer) && !isInstruction(p.shown):
		return p.tryInstead(msg, outer)
	default:
		result = p.last
	}

	if outer == nil && result.MayBlameHandler {
		result.GivenUpAfter = max(1, p.tries)
	}

	return result
}

// isInstruction reports whether an error tells the service what to do with its message.
func isInstruction(err error) bool {
	_, asksForDelay := inbox.RetryDelay(err)
	return asksForDelay || errors.Is(err, inbox.Skip) || inbox.ClassOf(err) == driver.Permanent
}

// tryInstead lets the claim settle a message with the result of a middleware, in place of the handler's. Only a claim shows
// whether the message is a duplicate, and gives its dead letter a verdict.
func (p *pass) tryInstead(msg *message.Message, result error) settle.Try {
	inner := &innerChain{
		run:      func(*message.Message) ([]*message.Message, error) { return nil, result },
		standsIn: true,
	}

	return p.try(p.forTry(msg, inner), false)
}

// drop settles a message that a middleware has filtered. It leaves no claim, so it needs no key of its own.
func (p *pass) drop(msg *message.Message) settle.Try {
	result := p.tryInstead(msg, nil)

	lacksOwnKey := result.Outcome == inbox.Conflict || errors.Is(result.Err, inbox.ErrNoKey)
	if lacksOwnKey && !p.handler.drops.callsLate.Load() {
		return settle.Try{Outcome: inbox.Unclaimed}
	}

	return result
}
