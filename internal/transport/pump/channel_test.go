package pump_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// The subscriber closes while the first of two messages is on its way through the channel of Subscribe.
func TestAClosingSubscriberAcknowledgesOnlyWhatItsReaderHasAcked(t *testing.T) {
	for name, c := range map[string]struct {
		read  func(msgs <-chan *message.Message)
		acked bool
	}{
		"not read":  {read: func(<-chan *message.Message) {}},
		"no answer": {read: func(msgs <-chan *message.Message) { <-msgs }},
		"nacked":    {read: func(msgs <-chan *message.Message) { (<-msgs).Nack() }},
		"nacked, and then acked": {acked: true, read: func(msgs <-chan *message.Message) {
			(<-msgs).Nack()
			(<-msgs).Ack()
		}},
		"acked during the shutdown": {acked: true, read: func(msgs <-chan *message.Message) {
			msg := <-msgs
			time.AfterFunc(time.Second, func() { msg.Ack() })
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			done := make([][]bool, 3)
			var push func(i int)
			source := func(_ context.Context, _ string, f *pump.Feed) (func(), error) {
				push = func(i int) {
					f.Push(pump.Item{
						Message: message.NewMessage("", nil), Delivery: broker.Delivery{Stopping: f.Stopping},
						Done: func(acked bool) { done[i] = append(done[i], acked) },
					})
				}
				push(0)
				push(1)
				return func() { <-f.Stopping.Done() }, nil
			}
			s := pump.New(t.Context(), broker.SubscriberConfig{}, slog.Default(), source)
			msgs, err := s.Subscribe(t.Context(), "orders")
			if err != nil {
				t.Fatal(err)
			}

			c.read(msgs)
			synctest.Wait()
			s.Close()
			push(2) // the transport had taken it from its broker already

			if want := [][]bool{{c.acked}, {false}, {false}}; !slices.EqualFunc(done, want, slices.Equal) {
				t.Errorf("%s: the messages were acknowledged as %v, want %v", name, done, want)
			}
		})
	}
}

func TestAFailedSubscribeReturnsItsMessagesAndDoesNotHoldUpClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		errLost := errors.New("connection lost")
		var done []bool
		source := func(_ context.Context, _ string, f *pump.Feed) (func(), error) {
			f.Push(pump.Item{
				Message: message.NewMessage("", nil), Delivery: broker.Delivery{Stopping: f.Stopping},
				Done: func(acked bool) { done = append(done, acked) },
			})
			return nil, errLost
		}
		s := pump.New(t.Context(), broker.SubscriberConfig{}, slog.Default(), source)

		if _, err := s.Subscribe(t.Context(), "orders"); !errors.Is(err, errLost) || !slices.Equal(done, []bool{false}) {
			t.Errorf("Subscribe returned %v, and the message was acknowledged as %v", err, done)
		}
		s.Close()
		if _, err := s.Subscribe(t.Context(), "orders"); !errors.Is(err, broker.ErrClosed) {
			t.Errorf("after Close, Subscribe returned %v", err)
		}
	})
}
