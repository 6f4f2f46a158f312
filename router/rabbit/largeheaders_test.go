package rabbit_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// The headers of a message just fit a frame, and ours do not fit beside them. It must become
// a dead letter all the same.
func TestDeadLetterOfAMessageWithLargeHeaders(t *testing.T) {
	t.Parallel()
	const frame = 131_072
	for name, c := range map[string]struct {
		large   int
		dropped string
	}{
		"our texts are cut":              {frame - 3_000, ""},
		"the largest header is left out": {frame - 200, "large"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			q, dlq := r.queue(nil), r.queue(nil)
			r.send(q, amqp.Publishing{MessageId: "m", Body: []byte("body"), Headers: amqp.Table{
				"large": strings.Repeat("x", c.large), "event_id": "e1", "n": int32(7),
			}})
			pub := r.publisher(rabbit.PublisherConfig{})
			msg := r.receive(r.subscribe(r.subscriber(rabbit.SubscriberConfig{}), q))
			out := msg.CopyWithContext()
			wire.Facts{Attempts: 10, Reason: errors.New(strings.Repeat("why ", 1_000)), Queue: q, Consumer: q}.Write(out.Metadata)
			if err := pub.ToQueues().PublishEach(context.Background(), dlq, out)[0]; err != nil {
				t.Fatal(err)
			}
			msg.Ack()
			got, ok := r.get(dlq)
			if !ok {
				t.Fatal("no dead letter")
			}
			reason, _ := got.Headers[wire.HeaderReason].(string)
			if !strings.HasPrefix(reason, "why ") || got.Headers["event_id"] != "e1" || got.Headers["n"] != int32(7) || got.MessageId != "m" || string(got.Body) != "body" {
				t.Errorf("dead letter with reason %.20q, event_id %v", reason, got.Headers["event_id"])
			}
			dropped, _ := got.Headers[wire.HeaderDropped].(string)
			if _, kept := got.Headers["large"]; dropped != c.dropped || kept == (c.dropped != "") {
				t.Errorf("dropped %q, kept %v", dropped, kept)
			}
		})
	}
}
