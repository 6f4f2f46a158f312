package watermillcheck

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Guard watches the other middleware of one handler. It is safe for concurrent use.
type Guard struct {
	log       *slog.Logger
	operators *history.Recorder
	logged    once.Set[string] // texts that were logged

	first  sync.Once
	around stock

	inside atomic.Uint32 // a stock
	probes atomic.Int32  // see maxProbes
}

// New returns the Guard for one handler.
func New(log *slog.Logger, operators *history.Recorder) *Guard {
	return &Guard{log: log, operators: operators}
}

// Arrive notes that a message has passed the middleware around the claim. s is its delivery's Settlement, and may be nil.
func (g *Guard) Arrive(msg *message.Message, s *inbound.Settlement) {
	ctx := msg.Context()
	g.first.Do(func() {
		g.around, _ = callers()
		g.warnAround(ctx)
	})

	if g.around.has(stockInstantAck) { // the ack ends the context, and the message will not come again
		msg.SetContext(context.WithoutCancel(ctx))
	}
	if s.ChecksAcks() {
		s.Accounted.Store(true)
		s.Chain.Claims.Store(true)
		s.Chain.Deduplicates.Store(g.around.has(stockDeduplicator))
	}
}

// Run is one run of a handler inside its claim.
type Run struct {
	guard *Guard
	msg   *message.Message
	ctx   context.Context // of msg at the beginning, because the handler may replace it
	probe *probeContext   // nil unless the run is probed
	again bool
}

// Begin is called just before the handler gets msg. again says that this delivery has run before. msg must not have the
// wire.PoisonReason of an earlier delivery.
func (g *Guard) Begin(msg *message.Message, again bool) Run {
	r := Run{guard: g, msg: msg, ctx: msg.Context(), again: again}
	if g.probesNextRun() {
		r.probe = &probeContext{Context: r.ctx}
		msg.SetContext(r.probe)
	}

	return r
}

// End returns the error of the handler. It also fails the run if middleware inside the claim has made its commit unsafe.
func (r Run) End(produced []*message.Message, err error) error {
	if r.probe != nil {
		err = r.checkProbe(produced, err)
	}
	if _, poisoned := r.msg.Metadata[wire.PoisonReason]; poisoned && err == nil {
		r.guard.inside.Or(uint32(stockPoisonQueue)) // see IsInPoisonQueue
		return driver.ConfigErrorf("handle", "a poison queue between the claim and the handler %q turned its error "+
			"into success: add it before Sekali's middleware", message.HandlerNameFromCtx(r.ctx))
	}

	return err
}

// warnAround names the middleware around the claim that loses messages. A plain router has no start that could be
// refused, and a refused message would be lost, too: InstantAck and FanOut have acknowledged it already, and the
// Deduplicator would drop its redelivery.
func (g *Guard) warnAround(ctx context.Context) {
	if g.around.has(stockDeduplicator) {
		g.warnOf(ctx, Certain, "Watermill's Deduplicator drops the retries of a failed message: remove it, the claim deduplicates")
	}
	if g.around.has(stockInstantAck) {
		g.warnOf(ctx, Certain, "Watermill's InstantAck acknowledges before the commit, so messages can be lost: remove it")
	}
	if message.SubscriberNameFromCtx(ctx) == "gochannel.FanOut" {
		g.warnOf(ctx, Certain, "Watermill's FanOut acknowledges before the commit, so messages can be lost: "+
			"give each handler a queue of its own")
	}
	if g.around.has(stockRouter) && message.HandlerNameFromCtx(ctx)+message.SubscribeTopicFromCtx(ctx) == "" {
		g.warn(ctx, "middleware replaced the context that names the queue and the handler: "+
			"derive the new one from msg.Context()")
	}
}

// warnOf is warn, and also tells operators.
func (g *Guard) warnOf(ctx context.Context, harm Harm, text string) {
	g.warn(ctx, text)
	Warning{Text: text, Harm: harm}.Show(g.operators)
}

// warn logs a text once, with the handler's name.
func (g *Guard) warn(ctx context.Context, text string) {
	if g.logged.First(text) {
		g.log.WarnContext(ctx, text, "handler", message.HandlerNameFromCtx(ctx))
	}
}
