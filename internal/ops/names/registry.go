package names

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Label returns how the operator has named a field of a search: "--queue" in the CLI, and "Queue" in the web console.
type Label func(field string) string

// Flag is the Label of the CLI.
func Flag(field string) string { return "--" + field }

// Field is the Label of the web console.
func Field(field string) string { return strings.ToUpper(field[:1]) + field[1:] }

// unknown says that a typed name is none of the known ones.
func unknown(label, typed string, known []string) advice.Text {
	return advice.Prose(fmt.Sprintf("%s %q: there is no such name; there are: %s", label, typed, input.Choices(typed, known)))
}

// registry has the consumers of all inboxes.
type registry []consumer

// consumer is a registered consumer with the names that its broker knows.
type consumer struct {
	name string
	// queue is the one under which its letters and retries are stored.
	queue wire.QueueID
	// sources are the queues, groups and topics that a Watermill handler reads. Its queue is the handler's name.
	sources []string
}

func readRegistry(ctx context.Context, s *system.System) (all registry, err error) {
	boxes := make(map[string]*inbox.Inbox)
	if s.Letters != nil {
		maps.Copy(boxes, private.Of(s.Letters).Inboxes())
	}
	for _, d := range s.Databases {
		if d.Inbox != nil {
			boxes[d.Name] = d.Inbox
		}
	}

	for _, name := range slices.Sorted(maps.Keys(boxes)) {
		found, err := readConsumers(ctx, boxes[name])
		if err != nil {
			return nil, fmt.Errorf("inbox %q: %w", name, err)
		}
		all = append(all, found...)
	}

	return all, nil
}

func readConsumers(ctx context.Context, box *inbox.Inbox) (all []consumer, err error) {
	rows, err := box.Consumers(ctx)
	if err != nil {
		return nil, err
	}

	var sources map[string][]sqldb.Source
	if store, ok := inboxlink.Of(box).Store.(sqldb.InboxStore); ok {
		sources, _ = store.Sources(ctx) // without them, a message only lacks one suggestion
	}

	for _, row := range rows {
		c := consumer{name: row.Name, queue: wire.ParseQueueID(row.Queue)}
		for _, source := range sources[row.Name] {
			c.sources = append(c.sources, source.Queue, source.Group, source.Topic)
		}
		all = append(all, c)
	}

	return all, nil
}

func (r registry) consumers() (names []string) {
	for _, c := range r {
		names = append(names, c.name)
	}

	return names
}

func (r registry) queues() (names []string) {
	for _, c := range r {
		names = append(names, c.queue.Name)
	}

	return names
}

// hasPrinted reports whether a name with a broker or virtual host, such as "orders (kafka)", is a consumer's queue.
func (r registry) hasPrinted(typed string) bool {
	queue, _ := wire.ParsePrintedQueue(typed)
	return slices.ContainsFunc(r, func(c consumer) bool { return c.queue == queue })
}

// unknownQueue is unknown for a queue. If the name is what a Watermill handler reads, it says what to type instead.
func (r registry) unknownQueue(label Label, typed string, known []string) advice.Text {
	var handlers []string
	for _, c := range r {
		if slices.Contains(c.sources, typed) {
			handlers = append(handlers, fmt.Sprintf("%s %q", label("queue"), c.queue.Name))
		}
	}
	if len(handlers) == 0 {
		return unknown(label("queue"), typed, known)
	}

	return advice.Prose(fmt.Sprintf("%s %q: a Watermill handler reads it, and its messages are stored under the "+
		"handler's name: give %s", label("queue"), typed, strings.Join(handlers, " or ")))
}
