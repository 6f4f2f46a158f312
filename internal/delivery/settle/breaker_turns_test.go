package settle

import (
	"context"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestANewMessageProbesAfterOneRetryOfBadMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSettler(delays(), nil, nil)
		b := s.breaker("")
		for range deadLetterLimit {
			b.countDeadLetter(io.EOF, false)
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()

		var probed atomic.Int32
		for range 8 {
			go func() {
				retry := &Delivery{Settler: s, ctx: ctx, in: new(inbound.Delivery), breaker: b, facts: wire.Facts{Waits: 1}}
				if probe, _ := retry.admit(); probe {
					probed.Add(1)
					b.endProbe(false)
				}
			}()
		}
		synctest.Wait()

		if probe, err := b.admit(ctx, new(time.Time)); !probe || probed.Load() != 1 {
			t.Errorf("the new message probes (%t, %v) after %d retries, want 1", probe, err, probed.Load())
		}
	})
}
