package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// businessKeysLeaveAsHashes follows a chain of two steps, whose first key is an email address.
func businessKeysLeaveAsHashes(r *rig) {
	const address = "ada@example.com"
	byAddress, err := inbox.ParseKey("json:/mail")
	testkit.Must(r, err)
	publish := func(ctx context.Context) error {
		tx := r.way(ctx, "Tx")
		return errors.Join(
			tx.Publish("events", event(ctx, "", "{}")),
			tx.PublishAt(time.Now().Add(time.Hour), "reminder", "events", event(ctx, "", "{}")),
		)
	}
	handler := func(msg *message.Message) error { return publish(msg.Context()) }
	written := func() []*message.Message {
		for _, key := range []string{address, "other@example.com"} {
			found, err := r.outbox.Unsent(r.Context(), key)
			testkit.Must(r, err)
			if (len(found) == 2) != (key == address) {
				r.Errorf("%s leads to %d messages", key, len(found))
			}
		}

		all := append(r.takeRows("sekali_outbox"), r.takeRows("sekali_outbox_later")...)
		for _, msg := range all {
			if strings.Contains(fmt.Sprint(msg.Metadata), "example.com") {
				r.Errorf("the headers show the key: %v", msg.Metadata)
			}
		}
		return all
	}

	r.handle(address, publish) // without a message, as for an HTTP request
	written()

	signUp := withID("", `{"mail":"`+address+`"}`)
	r.deliver(middleware.Config{Consumer: "welcome", Key: byAddress}, signUp, handler)
	first := written()[0]

	r.deliver(middleware.Config{Consumer: "mail"}, first, handler)
	second := written()[0].Metadata
	same(r, "a producer's event_id and a received correlation ID",
		[]string{second["sekali_cause_key"], second["correlation_id"]},
		[]string{first.Metadata["event_id"], first.Metadata["correlation_id"]})
}
