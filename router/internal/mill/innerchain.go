package mill

import (
	"context"
	"errors"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
)

// innerChain is the part of a handler's chain behind its Mark, for one try.
type innerChain struct {
	run message.HandlerFunc
	// standsIn says that run only returns the result of a middleware that has not called the handler.
	standsIn bool

	// A middleware such as Timeout limits the handler. The waits for a connection and for the claim do not count.
	outer      context.Context //nolint:containedctx // nil unless it can still be cancelled
	timeout    time.Duration
	hasTimeout bool

	got *message.Message // nil until run was called
	err error            // of its last call
}

// innerChainKey is the context key under which an innerChain passes through the claim.
type innerChainKey struct{}

func newInnerChain(outer context.Context, run message.HandlerFunc) *innerChain {
	c := &innerChain{run: run}
	if deadline, ok := outer.Deadline(); ok {
		c.timeout = time.Until(deadline)
		c.hasTimeout = true
	}
	if outer.Done() != nil && outer.Err() == nil { // Timeout leaves a cancelled context for the next try of Retry
		c.outer = outer
	}

	return c
}

// again returns the chain for a run after its try, whose context a middleware may have cancelled by now.
func (c *innerChain) again() *innerChain {
	return &innerChain{run: c.run, standsIn: c.standsIn, timeout: c.timeout, hasTimeout: c.hasTimeout}
}

// call implements message.HandlerFunc.
func (c *innerChain) call(msg *message.Message) (produced []*message.Message, err error) {
	ctx := msg.Context()
	if c.hasTimeout {
		limited, cancel := context.WithTimeout(ctx, c.timeout)
		defer cancel()
		ctx = limited
	}
	if c.outer != nil {
		cancellable, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(c.outer, func() {
			if errors.Is(c.outer.Err(), context.Canceled) {
				cancel()
			}
		})()
		ctx = cancellable
	}
	msg.SetContext(ctx)

	c.got = msg
	c.err = nil
	produced, c.err = c.run(msg)

	return produced, c.err
}
