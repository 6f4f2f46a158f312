package collect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Table returns the part that collects from a dead letter or retry queue: the shared table, or else that of the
// queue's consumer. diedIn can name the consumer's queue.
func Table(ctx context.Context, s *system.System, queue, diedIn string) (*system.System, error) {
	if !s.StandIn {
		return s.In("")
	}

	consumers, err := private.Of(s.Letters).Queues(ctx, nil)
	if err != nil {
		return nil, err
	}
	var homes []string
	source := strings.TrimSuffix(queue, wire.Unstorable)
	for name, box := range private.Of(s.Letters).Inboxes() {
		topologies, err := private.Of(box).Topologies(ctx)
		if err != nil {
			return nil, system.Unknown{Kind: system.PartInbox, Name: name, Err: err}
		}
		if slices.ContainsFunc(consumers, func(c dlq.Status) bool {
			id := wire.ParseQueueID(c.Queue)
			own := id.Name
			return c.Inbox == name && id == s.QueueID(own) && (own == diedIn || diedIn == "" &&
				(slices.Contains(topologies[c.Consumer].DeadLetterQueues, source) || ownedBy(source, own)))
		}) {
			homes = append(homes, cmp.Or(s.Aliases[name], name))
		}
	}

	switch homes = slices.Compact(slices.Sorted(slices.Values(homes))); len(homes) {
	case 0:
		return nil, fmt.Errorf("no given inbox has the consumer of queue %q: %w for its letters, with --in NAME or --db DSN",
			queue, ErrNoHome)
	case 1:
		part, err := s.In(homes[0])
		if errors.Is(err, system.ErrNoTable) {
			err = advice.Errorf("inbox %s has no table for the letters of queue %q: run %s",
				homes[0], queue, advice.Migrate.Flags("--apply"))
		}
		return part, err
	}

	return nil, fmt.Errorf("the inboxes %s share queue %q: %w for all of its letters, with --db DSN",
		strings.Join(homes, " and "), queue, ErrNoHome)
}

// ErrNoHome means that nothing says which table collects from a queue.
var ErrNoHome = errors.New("name a table")

// ownedBy reports whether a queue has one of the default names that belong to a work queue.
func ownedBy(queue, work string) bool {
	return queue == work+deadSuffix || strings.HasPrefix(queue, work+".retry.")
}
