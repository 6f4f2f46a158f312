package service_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// sharer is an instance whose slow messages end when the test says so.
type sharer struct {
	tap        *testkit.Tap
	release    chan struct{}
	fast, slow atomic.Int64
}

func (s *sharer) handle(ctx context.Context, slow bool) error {
	if !slow {
		s.fast.Add(1)
		return nil
	}

	select {
	case <-s.release:
		s.slow.Add(1)
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// It runs before the parallel tests, because the prefetch widens only at 64 commits a second.
func TestSlowHandlersShareABacklogEvenly(t *testing.T) {
	testkit.FullOnly(t)
	const workers, usual, wide, backlog = 4, 5, 16, 48

	for name, c := range map[string]struct{ fastFirst, late bool }{
		"the second joins late":                     {late: true},
		"after a fast phase":                        {fastFirst: true},
		"the second joins late, after a fast phase": {fastFirst: true, late: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url, source := testkit.NewVirtualHost(t), testinbox.NewServiceSource(t, "postgres")
			topic, ch := service.Topic[bool]{Name: "work"}, testkit.Channel(t, url)
			depth := func() int { return testkit.Depth(t, ch, topic.Name) }

			var sent int64
			send := func(n int, slow bool) {
				for range n {
					sent++
					p := amqp.Publishing{MessageId: fmt.Sprint(sent), Body: fmt.Append(nil, slow)}
					testkit.Must(t, ch.PublishWithContext(t.Context(), "", topic.Name, false, false, p))
				}
			}
			join := func() *sharer {
				s := &sharer{tap: testkit.NewTap(t, url), release: make(chan struct{})}
				db := pginbox.Database(testinbox.Open(t, "postgres", source), pginbox.Config{})
				app := open(t, db, s.tap.URL, service.Config{Name: "shop", Logger: new(testkit.Log).Logger()})
				service.Handle(app, topic, s.handle, service.Options{Concurrency: workers})
				start(t, app)
				return s
			}

			all := []*sharer{join()}
			if !c.late {
				all = append(all, join())
			}
			first, last := all[0], all[len(all)-1]
			sum := func(count func(*sharer) int64) (n int64) {
				for _, s := range all {
					n += count(s)
				}
				return n
			}
			fast := func() int64 { return sum(func(s *sharer) int64 { return s.fast.Load() }) }
			if c.fastFirst {
				until(t, "the prefetch is wide", func() bool {
					send(int(100*int64(len(all))+fast()-sent), false)
					return first.tap.Prefetch.Load() == wide && last.tap.Prefetch.Load() == wide
				})
				until(t, "the fast ones are done", func() bool { return fast() == sent })
			}

			send(backlog, true)
			until(t, "the instances leave the backlog in its queue", func() bool {
				narrow := first.tap.Prefetch.Load() < wide && last.tap.Prefetch.Load() < wide
				return narrow && depth() >= backlog-len(all)*(workers+usual+1)
			})
			if c.late {
				all = append(all, join())
			}

			// Both are equally slow, until the broker has given out everything.
			for turn := 0; depth() > 0; turn++ {
				until(t, "a handler runs", func() bool {
					select {
					case all[turn%2].release <- struct{}{}:
						return true
					default:
						return depth() == 0
					}
				})
			}
			close(all[0].release)
			close(all[1].release)
			until(t, "all are done", func() bool { return sum(func(s *sharer) int64 { return s.slow.Load() }) == backlog })

			a, b := all[0].slow.Load(), all[1].slow.Load()
			t.Logf("the split is %d to %d", a, b)
			if max(a-b, b-a) > usual+2 {
				t.Error("it is uneven")
			}
		})
	}
}
