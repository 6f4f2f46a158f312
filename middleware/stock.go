package middleware

import (
	"context"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/letter"
)

// stock is a set of known callers. A router does not tell which middleware it has, so the call stack is the only
// place to find that out.
type stock uint32

const (
	stockRouter stock = 1 << iota
	stockDeduplicator
	stockDuplicator
	stockIgnoreErrors
	stockInstantAck
	stockRetry
	stockRequestReply
	stockSavepoint
)

func (s stock) has(other stock) bool { return s&other != 0 }

// stockFiles goes by file, because inlining renames closures.
var stockFiles = map[string]stock{
	"/message/router.go":                          stockRouter,
	"/message/router/middleware/deduplicator.go":  stockDeduplicator,
	"/message/router/middleware/duplicator.go":    stockDuplicator,
	"/message/router/middleware/ignore_errors.go": stockIgnoreErrors,
	"/message/router/middleware/instant_ack.go":   stockInstantAck,
	"/message/router/middleware/retry.go":         stockRetry,
	"/components/requestreply/handler.go":         stockRequestReply,
	"/middleware/inbox/savepoint.go":              stockSavepoint,
}

// callers returns what led to the function that calls it, and its direct caller. Inside a claim, it stops there.
func callers() (all, direct stock) {
	var pcs [128]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])])

	for first := true; ; first = false {
		frame, more := frames.Next()
		for file, s := range stockFiles {
			if strings.HasSuffix(frame.File, file) {
				all |= s
			}
		}
		if first {
			direct = all
		}
		if !more || strings.HasSuffix(frame.Function, "middleware.(*neighbors).call") {
			return all, direct
		}
	}
}

// neighbors is the other middleware of one handler.
type neighbors struct {
	log  *slog.Logger
	said sync.Map // texts that were logged

	first  sync.Once
	around stock

	inside atomic.Uint32 // a stock
	probes atomic.Int32  // see maxProbes
}

// arrive notes that a message has passed the middleware around the claim.
func (n *neighbors) arrive(msg *message.Message) {
	ctx := msg.Context()
	n.first.Do(func() {
		n.around, _ = callers()
		n.reportAround(ctx)
	})

	if n.around.has(stockInstantAck) { // the ack ends the context, and the message will not come again
		msg.SetContext(context.WithoutCancel(ctx))
	}
	if p := letter.PassageOf(ctx); p != nil {
		p.Accounted.Store(true)
		p.Chain.Claims.Store(true)
		p.Chain.Deduplicates.Store(n.around.has(stockDeduplicator))
	}
}

func (n *neighbors) reportAround(ctx context.Context) {
	if n.around.has(stockDeduplicator) {
		n.report(ctx, "Watermill's Deduplicator drops the retries of a failed message: remove it, the claim deduplicates")
	}
	if n.around.has(stockInstantAck) {
		n.report(ctx, "Watermill's InstantAck acknowledges before the commit, so messages can be lost: remove it")
	}
	if message.SubscriberNameFromCtx(ctx) == "gochannel.FanOut" {
		n.report(ctx, "Watermill's FanOut acknowledges before the commit, so messages can be lost: "+
			"give each handler a queue of its own")
	}
	if n.around.has(stockRouter) && message.HandlerNameFromCtx(ctx)+message.SubscribeTopicFromCtx(ctx) == "" {
		n.report(ctx, "middleware replaced the context that names the queue and the handler: "+
			"derive the new one from msg.Context()")
	}
}

// report logs a text once.
func (n *neighbors) report(ctx context.Context, text string) {
	if _, said := n.said.LoadOrStore(text, true); !said {
		n.log.WarnContext(ctx, text, "handler", message.HandlerNameFromCtx(ctx))
	}
}
