package dlq_test

import (
	"context"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// lastDelivery returns a message of a subscription that is stopping, so that a refusal does not pause.
func lastDelivery(from string, headers map[string]any) *message.Message {
	until, stop := context.WithCancel(context.Background())
	stop()

	return delivered(from, &inbound.AMQP{VirtualHost: "/", Headers: headers, Until: until})
}

func TestOnlyMessagesWithASignOfDeathNeedNoConfirmation(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	asked := 0
	collect := r.letters.Collector(dlq.CollectorConfig{Confirm: func(string) bool { asked++; return false }})
	rejected := map[string]any{"queue": "billing", "reason": "rejected"}
	waited := map[string]any{"queue": "billing.wait", "reason": "expired"}

	for _, c := range []struct {
		from    string
		headers map[string]any
		dead    bool
	}{
		{"billing", nil, false},
		{"deadlines", nil, false},
		{"billing", map[string]any{"x-death": []any{waited, rejected}}, false},
		{"billing", map[string]any{wire.HeaderQueue: "billing", wire.HeaderLastError: "timeout"}, false},
		{"billing", map[string]any{"topic_poisoned": "billing", "reason_poisoned": "bad"}, false},
		{"billing.dead", nil, true},
		{"errors", map[string]any{"x-death": []any{rejected}}, true},
		{"errors", map[string]any{"x-exception-message": "null"}, true},
		{"errors", map[string]any{wire.HeaderQueue: "billing", wire.HeaderReason: "bad"}, true},
	} {
		if err := collect(lastDelivery(c.from, c.headers)); (err == nil) != c.dead {
			t.Errorf("%+v: %v", c, err)
		}
	}
	if stored := len(r.list(dlq.Filter{}, dlq.OldestFirst)); stored != 4 || asked != 2 {
		t.Errorf("%d letters and %d questions, want 4 and 2", stored, asked)
	}

	if err := r.collect(lastDelivery(queue, nil)); err == nil || !strings.Contains(err.Error(), "is the work queue") {
		t.Errorf("from the queue of a registered consumer: %v", err)
	}
}
