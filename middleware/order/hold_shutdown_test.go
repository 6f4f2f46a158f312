package order_test

import (
	"context"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
)

func TestAnEarlyMessageIsNotAcknowledgedIfAShutdownCancelsItsWrite(t *testing.T) {
	t.Parallel()
	r := newFaultyRig(t)
	ctx, shutDown := context.WithCancel(t.Context())
	defer shutDown()
	r.pool.Set(faultdb.Faults{Statement: func(_ context.Context, text string) error {
		if !strings.Contains(text, "INTO sekali_order_held") {
			return nil
		}
		shutDown()
		return ctx.Err()
	}})

	early := event("g", 2)
	early.SetContext(ctx)
	_, err := r.handle(early)

	r.holds(0)
	if err == nil && early.Ack() {
		t.Error("the message was acknowledged, but is not stored")
	}
}
