package pump_test

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// start pushes one message for each lane in the list, and returns a channel with the argument of each Done.
func start(t *testing.T, c broker.SubscriberConfig, lanes []string, h pump.Handler) (*pump.Subscriber, chan bool) {
	done := make(chan bool, 2*len(lanes))
	s := pump.New(t.Context(), c, slog.Default(), func(_ context.Context, _ string, f *pump.Feed) (func(), error) {
		for i, lane := range lanes {
			f.Push(pump.Item{
				Message: message.NewMessage(strconv.Itoa(i), nil), Delivery: broker.Delivery{Lane: lane, Stopping: f.Stopping},
				Done: func(acked bool) { done <- acked },
			})
		}
		return func() { <-f.Stopping.Done() }, nil
	})

	s.SetHandler("orders", h)
	if _, err := s.Subscribe(t.Context(), "orders"); err != nil {
		t.Fatal(err)
	}

	return s, done
}

func TestBothKindsOfLanesKeepTheirOrderThroughNacksAndGoexits(t *testing.T) {
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			random, lanes, own := rand.New(rand.NewPCG(seed, 0)), make([]string, 200), make(map[string]string)
			for i := range lanes {
				lanes[i], own[strconv.Itoa(i)] = strconv.Itoa(random.IntN(20)), strconv.Itoa(random.IntN(20))
			}

			var mu sync.Mutex
			var running atomic.Int32
			most, orders := int32(0), make(map[string][]int)
			c := broker.SubscriberConfig{Concurrency: 4, OrderBy: func(msg *message.Message) string { return own[msg.UUID] }}
			s, done := start(t, c, lanes, func(msg *message.Message) {
				n, _ := strconv.Atoi(msg.UUID)
				beside := running.Add(1)
				defer running.Add(-1)
				time.Sleep(time.Duration(1+n%7) * time.Millisecond)

				mu.Lock()
				defer mu.Unlock()
				if d, _ := broker.DeliveryOf(msg.Context()); n%5 == 0 && !d.Redelivered {
					msg.Nack()
				} else {
					for _, lane := range []string{d.Lane, "own " + own[msg.UUID]} {
						orders[lane] = append(orders[lane], n)
					}
					msg.Ack()
				}
				if most = max(most, beside); n%3 == 0 {
					runtime.Goexit()
				}
			})

			for range lanes {
				if !<-done {
					t.Fatal("a message was not acked")
				}
			}
			if err := s.Close(); err != nil || most != 4 || len(done) > 0 || s.Abandoned() > 0 {
				t.Errorf("seed %d: %d at once, %d done twice, %d abandoned: %v", seed, most, len(done), s.Abandoned(), err)
			}
			for lane, order := range orders {
				if !slices.IsSorted(order) {
					t.Errorf("seed %d: lane %q ran as %v", seed, lane, order)
				}
			}
		})
	}
}

func TestCloseGivesUpOnAHandlerAfterItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := broker.SubscriberConfig{Concurrency: 2, CloseTimeout: time.Minute}
		s, done := start(t, c, []string{"a", "b", "a"}, func(msg *message.Message) {
			time.Sleep(map[string]time.Duration{"0": time.Hour, "1": time.Second}[msg.UUID])
			msg.Ack()
		})
		synctest.Wait()

		began := time.Now()
		if err := s.Close(); err != nil || time.Since(began) != time.Minute || s.Abandoned() != 1 {
			t.Errorf("Close took %s, and abandoned %d handlers: %v", time.Since(began), s.Abandoned(), err)
		}

		time.Sleep(time.Hour)
		if got := []bool{<-done, <-done, <-done}; !slices.Equal(got, []bool{false, true, false}) || len(done) > 0 {
			t.Errorf("the waiting, the quick and the hanging message were acked: %v; %d were done twice", got, len(done))
		}
	})
}

func TestOneLoopKeepsTheOrderBetweenLanes(t *testing.T) {
	byLane := func(msg *message.Message) string {
		d, _ := broker.DeliveryOf(msg.Context())
		return d.Lane
	}

	for _, c := range []broker.SubscriberConfig{{}, {OrderBy: byLane}} {
		synctest.Test(t, func(t *testing.T) {
			order := ""
			pushed := make(chan struct{})
			s, _ := start(t, c, []string{"a", "a", "a", "a", "b", ""}, func(msg *message.Message) {
				<-pushed
				order += msg.UUID
				msg.Ack()
			})
			close(pushed)
			synctest.Wait()

			if err := s.Close(); err != nil || order != "012345" {
				t.Errorf("the messages ran as %s: %v", order, err)
			}
		})
	}
}

// The subscriber closes at a random moment, often while followers are reserved.
func TestEachFollowerIsStoredOrDeliveredOnceAndInOrder(t *testing.T) {
	followed := 0
	for seed := range uint64(60) {
		synctest.Test(t, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			lanes := make([]string, 100)
			left := make(map[string][]string)
			for i := range lanes {
				lanes[i] = strconv.Itoa(random.IntN(4))
				left[lanes[i]] = append(left[lanes[i]], strconv.Itoa(i))
			}
			closing := time.After(time.Duration(random.IntN(60)) * time.Second)

			c := broker.SubscriberConfig{Concurrency: 1 + int(seed%3)}
			if seed%2 == 0 {
				c.OrderBy = func(msg *message.Message) string { return msg.UUID[:1] }
			}

			followersOf := pump.FollowersOf
			if seed%4 < 2 {
				followersOf = pump.FollowersInAllLanes
			}

			var mu sync.Mutex
			taken := 0
			s, done := start(t, c, lanes, func(msg *message.Message) {
				followers := followersOf(msg, 5)
				<-time.After(time.Second)

				mu.Lock()
				defer mu.Unlock()
				stored := random.IntN(len(followers.Messages) + 1)
				for _, m := range append([]*message.Message{msg}, followers.Messages[:stored]...) {
					d, _ := broker.DeliveryOf(m.Context())
					if m.UUID != left[d.Lane][0] {
						t.Errorf("seed %d: got %s, and lane %s has %v left", seed, m.UUID, d.Lane, left[d.Lane])
					}
					left[d.Lane] = left[d.Lane][1:]
				}
				taken += 1 + stored
				followed += stored
				followers.Settle(stored)
				msg.Ack()
			})

			<-closing
			if err := s.Close(); err != nil || len(done) != len(lanes) {
				t.Fatalf("seed %d: %d messages are done: %v", seed, len(done), err)
			}
			acks := 0
			for range lanes {
				if <-done {
					acks++
				}
			}
			if acks != taken {
				t.Errorf("seed %d: %d acks for %d messages", seed, acks, taken)
			}
		})
	}

	if followed == 0 {
		t.Error("no message had followers")
	}
}
