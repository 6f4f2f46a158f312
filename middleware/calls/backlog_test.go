package calls_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestARequestDoesNotWaitBehindTheAnswersOfOtherCalls(t *testing.T) {
	testkit.FullOnly(t)
	const others = 8 // the connections that calls use at once
	b := newBank(t, newRig(t, "lib/pq", courier.Config{}), calls.Config{Remembers: time.Hour, Timeout: testkit.Patience})
	b.db.SetMaxOpenConns(others + 1)

	var writing, all sync.WaitGroup
	sent := make(chan struct{})
	slowAnswer := func(context.Context) error {
		writing.Done()
		<-sent
		return nil
	}

	_, err := b.attempt(func(ctx context.Context) error {
		defer close(sent)
		writing.Add(others)
		for i := range others {
			all.Go(func() {
				claim := inbox.Claim{Consumer: consumer, Key: fmt.Sprint(i)}
				_, err := b.service.Do(t.Context(), claim, func(ctx context.Context) error {
					later := txn.ScopeOf(ctx).Later
					return later(slowAnswer)
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		writing.Wait()

		return b.pay(ctx, "10", "")
	})
	all.Wait()
	testkit.Must(t, err)
}

func TestAFullPoolIsNoFailureOfTheProvider(t *testing.T) {
	for name, pay := range map[string]func(context.Context, *bank) error{
		"Transport": func(ctx context.Context, b *bank) error { return b.pay(ctx, "10", "") },
		"Key":       func(ctx context.Context, b *bank) error { return b.pay(ctx, "10", calls.Key(ctx)) },
		"an SDK that hides the cause": func(ctx context.Context, b *bank) error {
			if b.pay(ctx, "10", "") != nil {
				return errors.New("network error")
			}
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBank(t, nil, calls.Config{Remembers: time.Hour, Timeout: 3 * time.Second})
			b.db.SetMaxOpenConns(1)

			_, err := b.service.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: t.Name()}, func(ctx context.Context) error {
				conn, err := b.db.Conn(t.Context())
				testkit.Must(t, err)
				defer conn.Close()
				return pay(ctx, b)
			})
			if failed := txn.CallOf(err).Result().Failed; failed || inbox.ClassOf(err) != driver.Transient {
				t.Errorf("%v: counts for the circuit breaker (%t), or as an attempt", err, failed)
			}

			b.ends(func(ctx context.Context) error { return pay(ctx, b) }, nil, 1)
		})
	}
}
