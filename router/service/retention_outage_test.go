package service_test

import (
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestDuplicatesThatWaitedOutAnOutageDoNotRunAgain(t *testing.T) {
	t.Parallel()
	const outage = "62 * 3600 * 1000"
	for name, workedAt := range map[string]string{"this release": "worked_at - " + outage, "an older release": "NULL"} {
		t.Run("stopped as "+name, func(t *testing.T) {
			t.Parallel()
			db := sqlite(t)
			deliver := func(c service.Config, ready func() bool) *application {
				a := newApplication(t, db, c)
				a.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
				a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
				defer start(t, a.App)()
				until(t, "the purge has ended", ready)
				a.send("orders", "1", "2", "3", "4", "5")
				return a
			}

			deliver(service.Config{}, func() bool { return true })
			testkit.Exec(t, db.Pool, "UPDATE processed_messages SET processed_at = processed_at - "+outage,
				"UPDATE sekali_processes SET seen = seen - "+outage, "UPDATE sekali_consumers SET worked_at = "+workedAt)

			// The first start after the outage replaces the old heartbeats.
			warningsOfStart(t, db, service.Config{}, map[string]string{"invoice": "orders"})

			purged := make(chan struct{}, 1)
			hooks := inbox.Hooks{Purged: func(context.Context, inbox.Event) { purged <- struct{}{} }}
			a := deliver(service.Config{Keep: service.Day, Hooks: hooks}, func() bool { return len(purged) > 0 })
			if n := a.effects("invoice"); n != 5 {
				t.Errorf("%d effects, want 5", n)
			}
		})
	}
}
