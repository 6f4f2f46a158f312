package faults

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	header "github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// references has the fields and headers of unsent messages for calls with FindBy, by the topic of the call. The kit
// cannot tell by which field FindBy searches.
type references map[string]parts

// readReferences reads the outbox and the timers. It returns nothing without KeepSent, because no work is replayed then.
func (a *App) readReferences(ctx context.Context) (references, error) {
	found := references{}
	for topic, c := range a.first.consumers {
		if a.config.KeepsSent && c.Calls != nil && c.Calls.FindBy != nil {
			found[topic] = partsOf(nil)
		}
	}
	if len(found) == 0 {
		return found, nil
	}

	unsent, err := a.unsent(ctx)
	for topic, fields := range found {
		for _, e := range unsent {
			if a.first.consumers[topic].Route(e.Topic, e.Message) == nil {
				continue
			}

			fields.add("body", string(e.Message.Payload))
			for name, value := range e.Message.Metadata {
				if name != header.HeaderFirstTime { // the outbox reads the clock for it
					fields.add("header "+name, value)
				}
			}
		}
	}

	return found, err
}

// unsent returns the topics, bodies and user's headers of the messages in the outbox, including timers.
func (a *App) unsent(ctx context.Context) (events []Event, err error) {
	db, err := a.outbox(ctx)
	if err != nil {
		return nil, err
	}

	const from = "SELECT topic, metadata, payload FROM "
	err = db.Read(ctx, func(q *sqldb.Tx) {
		events = nil
		q.Each(func(scan func(into ...any)) {
			var topic, metadata string
			var payload []byte
			scan(&topic, &metadata, &payload)
			events = append(events, Event{Topic: unescaped(topic), Message: storedMessage(metadata, payload)})
		}, from+outboxTable+" UNION ALL "+from+timersTable)
	})

	return events, err
}

// noteReferences logs the fields that differ between a job's first run and its latest. That is no failure: a message
// with a timestamp can have a stable reference.
func (a *App) noteReferences(t testing.TB, j job, first references) error {
	t.Helper()
	latest, err := a.readReferences(t.Context())
	if err != nil {
		return err
	}

	for _, topic := range slices.Sorted(maps.Keys(first)) {
		if fields := differingFields(first[topic], latest[topic]); len(fields) > 0 {
			a.notef(t, "%s: its message for the call %q differs between two runs, in: %s. If FindBy searches by such a "+
				"value, it misses the first call after a restore: make the value with service.NewID before you set "+
				"calls.Config.StableReference", j, topic, strings.Join(fields, ", "))
		}
	}

	return nil
}

// differingFields returns the sorted paths whose values differ.
func differingFields(a, b parts) []string {
	paths := map[string]bool{}
	for _, counts := range []map[part]int{a.counts, b.counts} {
		for p := range counts {
			if a.counts[p] != b.counts[p] {
				paths[strings.TrimRight(p.path, "!#{}[*]")] = true // without the suffixes that parts.add appends
			}
		}
	}

	return slices.Sorted(maps.Keys(paths))
}
