package outbox_test

import (
	"bytes"
	"log/slog"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/delay"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// configured returns the rig with another outbox on its tables, and the log of that outbox.
func (r *rig) configured(c outbox.Config) (*rig, *bytes.Buffer) {
	r.Helper()
	other, log := *r, new(bytes.Buffer)
	c.Logger = slog.New(slog.NewTextHandler(log, nil))

	var err error
	other.outbox, err = outbox.Open(r.Context(), r.db, c)
	testkit.Must(r, err)
	return &other, log
}

func TestOnlyTheSenderCanDeclareAValue(t *testing.T) {
	t.Parallel()
	shared := withoutBroker(t, "sqlite")
	headers := message.Metadata{
		"amqp-expiration": "5000", delay.DelayedUntilKey: time.Now().Add(time.Hour).Format(time.RFC3339),
	}
	chosen := func(id string) *message.Message {
		msg := withID(id, "")
		maps.Copy(msg.Metadata, headers)
		return msg
	}
	declared := func(id string) *message.Message {
		msg := chosen(id)
		outbox.Declare(msg, "event_id", "amqp-expiration", delay.DelayedUntilKey)
		return msg
	}
	forged := func(id string) *message.Message {
		msg := chosen(id)
		msg.Metadata.Set("sekali-declared-event_id", id)
		return msg
	}

	for name, tt := range map[string]struct {
		incoming, outgoing func(id string) *message.Message // a copy if outgoing is nil
		mode               inbox.Mode
		stays              bool
		warnings           int
	}{
		"declared":                {incoming: chosen, outgoing: declared, stays: true},
		"declared in Observe":     {incoming: chosen, outgoing: declared, stays: true, mode: inbox.Observe},
		"equal":                   {incoming: chosen, outgoing: chosen, warnings: 3},
		"copy":                    {incoming: chosen},
		"copy of a declared one":  {incoming: declared},
		"copy with the same name": {incoming: forged},
	} {
		r, log := shared.configured(outbox.Config{})
		for _, way := range []string{"Tx", "In"} {
			id := strings.ReplaceAll(name, " ", "-") + way
			incoming := tt.incoming(id)
			incoming.Metadata.Set("tenant", "a")
			r.deliver(middleware.Config{Consumer: name, Mode: tt.mode}, incoming, func(msg *message.Message) error {
				out := msg.Copy()
				if tt.outgoing != nil {
					out = tt.outgoing(id)
				}
				return r.way(msg.Context(), way).Publish("next", out)
			})

			timers := r.takeRows("sekali_outbox_later")
			m := append(r.takeRows("sekali_outbox"), timers...)[0].Metadata
			kept, expires, waits := m["event_id"] == id, m["sekali-send-expiration"] == "5000", len(timers) == 1
			if kept != tt.stays || expires != tt.stays || waits != tt.stays {
				t.Errorf("%s: ID kept %t, expires %t, waits %t: want %t", id, kept, expires, waits, tt.stays)
			}
			if _, stored := m["sekali-declared-event_id"]; stored {
				t.Errorf("%s: the declaration is stored", id)
			}
		}
		if n := strings.Count(log.String(), "outbox.Declare"); n != tt.warnings {
			t.Errorf("%s: %d warnings, want %d", name, n, tt.warnings)
		}
	}
}

// An older release replaces every equal ID, and does not say which topics it came through. It may be in a cycle.
func TestAnIDThatAnOlderReleaseReplacedStaysReplaced(t *testing.T) {
	t.Parallel()
	r := withoutBroker(t, "sqlite")
	incoming := withID("new", "")
	incoming.Metadata.Set("sekali_inherited_id", "7")

	r.deliver(middleware.Config{Consumer: "wait"}, incoming, func(msg *message.Message) error {
		out := withID("7", "")
		outbox.Declare(out, "event_id")
		return r.way(msg.Context(), "Tx").Publish("check", out)
	})
	if id := r.takeRows("sekali_outbox")[0].Metadata["event_id"]; id == "7" {
		t.Error("the consumer of check may have the ID already")
	}
}
