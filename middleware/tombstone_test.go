package middleware_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestIdempotentFailsForATombstoneUnlessItIsIgnored(t *testing.T) {
	w := newWorld(t)
	handle := func(c middleware.Config) error {
		c.Consumer = consumer
		idempotent, err := stack.NewIdempotent(w.box, c)
		if err != nil {
			return err
		}

		msg := message.NewMessage("1", nil)
		msg.Metadata.Set("sekali_record_tombstone", "true")
		_, err = idempotent.Middleware(func(*message.Message) ([]*message.Message, error) {
			t.Error("the handler ran")
			return nil, nil
		})(msg)

		return err
	}

	testkit.Says(t, fmt.Sprint(handle(middleware.Config{})), "set Tombstones", "IgnoreTombstones")
	testkit.Says(t, fmt.Sprint(handle(middleware.Config{Tombstones: true, IgnoreTombstones: true})), "only one")
	testkit.Must(t, handle(middleware.Config{IgnoreTombstones: true}))
}

func TestARecordWithANullValueStillMatchesItsReleasedKey(t *testing.T) {
	for name, marker := range map[string]string{"tombstone": "sekali_record_tombstone", "event": "sekali_record_null"} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			idempotent, err := stack.NewIdempotent(w.box, middleware.Config{Consumer: consumer, Tombstones: true})
			testkit.Must(t, err)
			handle := idempotent.Middleware(func(msg *message.Message) ([]*message.Message, error) {
				return nil, effect(msg.Context(), msg.Metadata["ce_id"])
			})

			current := func(id, offset string) {
				msg := message.NewMessage("", nil)
				msg.Metadata = message.Metadata{
					marker: "true", "ce_source": "/shop", "ce_id": id, "sekali_record_key": "k",
					"sekali_record_partition": "0", "sekali_record_offset": offset, "sekali_record_time": "noon",
				}
				_, err := handle(msg)
				testkit.Must(t, err)
			}
			released := func(id, offset string) {
				claim := inbox.Claim{Consumer: consumer, Key: "tombstone|k|0/" + offset + "/noon", Fingerprint: inbox.Fingerprint(nil)}
				_, err := w.box.Do(t.Context(), claim, func(ctx context.Context) error { return effect(ctx, id) })
				testkit.Must(t, err)
			}

			current("other", "1") // registers the consumer
			released("upgrade", "3")
			current("upgrade", "3")
			current("upgrade", "4")

			if n := w.effects("upgrade"); n != 1 {
				t.Errorf("%d effects, want 1", n)
			}
		})
	}
}
