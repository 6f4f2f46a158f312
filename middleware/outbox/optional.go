package outbox

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// A broker cannot tell a topic that no one needs from one whose reader comes late, or has lost its queue. So each event
// waits for a queue, unless the user has named its topic in Config.OptionalTopics.

// checkOptional refuses a name that looks like a pattern, but would match only itself.
func checkOptional(names []string) error {
	for _, name := range names {
		if name == "" || strings.ContainsAny(strings.TrimSuffix(name, "*"), "*#") {
			return fmt.Errorf(`OptionalTopics has %q: give the name of a topic, or a prefix and "*", as in "clicks.*"`, name)
		}
	}

	return nil
}

// dropOptional clears the errors of optional events that no queue took, so that they leave the outbox as if they were sent.
func (r *relay) dropOptional(ctx context.Context, page []*row, topics []string, msgs []*message.Message, errs []error) {
	for i, err := range errs {
		isEvent := msgs[i].Metadata[wire.HeaderQueue] == "" // a retry or a replay is meant for one queue
		if !outboxlink.LacksReader(err) || !isEvent || !r.isOptional(page[i].writer, topics[i]) {
			continue
		}

		errs[i] = nil
		if r.dropped.First(topics[i]) {
			r.outbox.config.Logger.InfoContext(ctx, "outbox: no queue takes an optional topic, so its events are dropped",
				"topic", topics[i])
		}
	}
}

// isOptional reports whether the service that wrote a row has named its topic. The row says so, because the relay may
// belong to another service or to the CLI. For its own rows, the relay's list counts, too: a row may be older than the list.
func (r *relay) isOptional(writer outboxrow.Signature, topic string) bool {
	if writer.Unroutable == outboxrow.OptionalTopic {
		return true
	}

	c := r.outbox.config
	isOwn := writer.Service == "" || writer.Service == r.sender.service || slices.Contains(c.SharesWith, writer.Service)

	return isOwn && r.outbox.optional.Has(topic)
}
