package service_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

// withSmallPackets returns a MariaDB database whose max_allowed_packet is at most 16 MiB.
func withSmallPackets(t *testing.T) inbox.Database {
	db := testkit.Pool(t, "mysql", testinbox.NewServiceSource(t, "mysql"))
	if testkit.Count(t, db, "SELECT @@max_allowed_packet") > 16<<20 {
		t.Skip("needs the max_allowed_packet that scripts/services sets")
	}

	return mysqlinbox.Database(db, mysqlinbox.Config{})
}

// hugeText has 6 MB, and three times as many when it is percent-encoded.
var hugeText = strings.Repeat("é", 3_000_000)

func TestAFailingMessageWithAHugeLaneBecomesALetterThatHoldsOnlyItsLane(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db := withSmallPackets(t)
	url := testkit.NewVirtualHost(t)
	app := open(t, db, url, service.Config{
		Name: "shop", Keep: 30 * service.Day, Logger: new(testkit.Log).Logger(),
		Router: router.Config{Stack: middleware.StackConfig{InPlace: time.Nanosecond, Delays: []time.Duration{time.Millisecond}}},
	})
	service.Handle(app, orderEvents, func(_ context.Context, e orderEvent) error {
		if e.N == 1 {
			return errNoStock
		}
		return nil
	}, service.Options{Lane: "json:/order", MaxAttempts: 2})
	start(t, app)

	ch := testkit.Channel(t, url)
	for i, order := range []string{hugeText, hugeText, "small"} {
		body := fmt.Appendf(nil, `{"order":"%s","n":%d}`, order, i+1)
		testkit.Must(t, ch.Publish("", "orders", false, false, amqp.Publishing{MessageId: fmt.Sprint("m", i+1), Body: body}))
	}
	until(t, "the letter holds its lane, and the other lane has run", func() bool {
		return count(t, db.Pool, "sekali_queued WHERE held_for IS NOT NULL") == 1 && count(t, db.Pool, "processed_messages") == 1
	})

	_, err := app.Letters().Discard(t.Context(), dlq.Filter{Key: "m1"}, byAda)
	testkit.Must(t, err)
	until(t, "the lane goes on", func() bool { return count(t, db.Pool, "processed_messages") == 2 })
}

func TestAFailingWatermillMessageWithHugeValuesBecomesALetter(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	abovePacket := strings.Repeat("a", 17<<20)
	for name, c := range map[string]struct {
		uuid, order, note, body string
		reason                  string
		noLane                  bool
	}{
		"lane in the body":   {uuid: "huge", body: hugeText, reason: errNoStock.Error()},
		"lane in a header":   {uuid: "huge", order: hugeText, reason: errNoStock.Error()},
		"lane of no text":    {uuid: "huge", order: "\x00\xff'?\\", reason: errNoStock.Error()},
		"header above limit": {uuid: "huge", order: "a", note: abovePacket, reason: `hashes of ["note"]`},
		"UUID above limit":   {uuid: hugeText, order: "a", reason: `hashes of ["sekali-first-id"]`},
		"without lanes":      {uuid: "huge", note: hugeText, noLane: true, reason: `hashes of ["note"]`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := withSmallPackets(t)
			config := service.Config{Handlers: map[string]service.HandlerConfig{"book": {MaxAttempts: 2}}}
			holds := 0
			if !c.noLane {
				config.Lane = func(msg *message.Message) string { return msg.Metadata["order"] + string(msg.Payload) }
				holds = 1
			}
			a := newApplication(t, db, config)
			a.router.AddConsumerHandler("book", "orders", a.pubSub, func(msg *message.Message) error {
				if msg.UUID != "small" {
					return errNoStock
				}
				return nil
			})
			start(t, a.App)

			huge := message.NewMessage(c.uuid, []byte(c.body))
			huge.Metadata = message.Metadata{"order": c.order, "note": c.note}
			testkit.Must(t, a.pubSub.Publish("orders", huge))
			until(t, "the letter is stored", func() bool {
				return count(t, db.Pool, "sekali_dead_letters") == 1 && count(t, db.Pool, "sekali_queued WHERE held_for IS NOT NULL") == holds
			})
			for l, err := range a.Letters().Each(t.Context(), dlq.Filter{}, dlq.OldestFirst) {
				testkit.Must(t, err)
				testkit.Says(t, l.Error, c.reason)
			}

			a.send("orders", "small")
			until(t, "another lane has run", func() bool { return count(t, db.Pool, "processed_messages") == 1 })
		})
	}
}
