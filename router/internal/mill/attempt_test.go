package mill

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/txn"
)

func TestAMiddlewareThatReturnsEarlyFailsTheAttempt(t *testing.T) {
	for name, delay := range map[string]time.Duration{"running": 0, "soon": lateWait / 2, "late": 2 * lateWait} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				next := guard(0)(func(msg *message.Message) ([]*message.Message, error) {
					<-msg.Context().Done()
					return nil, nil
				})
				called := make(chan struct{})
				chain := func(msg *message.Message) ([]*message.Message, error) {
					go func() {
						<-time.After(delay)
						_, _ = next(msg)
						called <- struct{}{}
					}()
					synctest.Wait()
					return nil, nil
				}

				probe := message.NewMessage("probe", nil)
				probe.Ack()

				var log strings.Builder
				c := &Consumer{
					Handlers: []*Handler{{chain: chain, names: context.Background(), probe: probe}},
					logger:   slog.New(slog.NewTextHandler(&log, nil)),
				}
				for _, id := range []string{"first", "second"} {
					_, err := c.Handle(t.Context(), message.NewMessage(id, nil))
					<-called

					if delay > lateWait && id == "first" {
						if !strings.Contains(log.String(), "message_id=first") {
							t.Errorf("the log does not name the message: %s", &log)
						}
					} else if !errors.Is(err, errNotAwaited) {
						t.Errorf("the %s message ends with %v", id, err)
					}
				}
			})
		})
	}
}

func TestAReturnedMessageKeepsItsValuesButNotItsTransaction(t *testing.T) {
	type spanKey struct{}
	with := func(ctx context.Context, v string) context.Context {
		return context.WithValue(context.WithValue(ctx, spanKey{}, v), txn.Key{}, v)
	}
	a := &attempt{handler: &Handler{names: context.Background()}}
	claim := with(t.Context(), "claim")

	ctx := a.contextOfReturned(claim, with(context.WithValue(claim, attemptKey{}, a), "own"))
	if ctx.Value(spanKey{}) != "own" || ctx.Value(txn.Key{}) != "claim" {
		t.Errorf("the span is %v, and the transaction is %v", ctx.Value(spanKey{}), ctx.Value(txn.Key{}))
	}
}

func TestAStoredMessageOfAnUnknownTopicReachesNoneOfSeveralHandlers(t *testing.T) {
	c := &Consumer{Handlers: []*Handler{{Topic: "paid"}, {Topic: "refunded"}}}
	if from, err := c.arrivalOf(t.Context()); err == nil {
		t.Errorf("it reaches the handler of %q", from.handler.Topic)
	}
}
