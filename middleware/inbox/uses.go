package inbox

import "context"

// NoWrites declares that the handler of ctx writes nothing, or only publishes to the outbox. It turns off the
// warning about a handler that does not use its transaction.
func NoWrites(ctx context.Context) {
	if r := runOf(ctx); r != nil {
		r.uses.Add(1)
	}
}

// DiscountUse implements ctxkey.Run.
func (r *run) DiscountUse() { r.uses.Add(-1) }
