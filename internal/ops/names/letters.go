package names

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// UnknownInLetters returns a sentence if neither a letter nor a consumer has the queue, consumer or kind of a filter.
// Otherwise it returns nil. It can tell only if all tables answer.
func UnknownInLetters(ctx context.Context, s *system.System, f dlq.Filter, label Label) (advice.Text, error) {
	if f.Queue+f.Consumer+f.Kind == "" {
		return nil, nil
	}
	registered, err := readRegistry(ctx, s)
	if err != nil {
		return nil, err
	}

	var unregistered []dlq.Filter
	if f.Queue != "" && !slices.Contains(registered.queues(), f.Queue) {
		unregistered = append(unregistered, dlq.Filter{Queue: f.Queue})
	}
	if f.Consumer != "" && !slices.Contains(registered.consumers(), f.Consumer) {
		unregistered = append(unregistered, dlq.Filter{Consumer: f.Consumer})
	}
	if f.Kind != "" {
		unregistered = append(unregistered, dlq.Filter{Kind: f.Kind})
	}

	for _, one := range unregistered {
		n, unread := s.Count(ctx, one)
		if len(unread) > 0 {
			return nil, system.Incomplete(unread)
		}
		if n == 0 {
			return registered.unknownInLetters(ctx, s, one, label)
		}
	}

	return nil, nil
}

// unknownInLetters lists the alternatives for the only name of f.
func (r registry) unknownInLetters(ctx context.Context, s *system.System, f dlq.Filter, label Label) (advice.Text, error) {
	if f.Consumer != "" {
		return unknown(label("consumer"), f.Consumer, r.consumers()), nil
	}

	kinds, unread := s.Kinds(ctx, dlq.Filter{States: dlq.States()})
	queues := r.queues()
	var ids []string
	for _, k := range kinds {
		queues = append(queues, k.Queue)
		ids = append(ids, k.ID)
	}
	if f.Kind != "" {
		return unknown(label("kind"), f.Kind, ids), system.Incomplete(unread)
	}

	return r.unknownQueue(label, f.Queue, queues), system.Incomplete(unread)
}

// MissedKey says why the key of a filter has found no letter. It returns nil without a key, and if it cannot tell.
// unknown reports that no letter has the key, in any state.
func MissedKey(ctx context.Context, s *system.System, f dlq.Filter, label Label) (why advice.Text, unknown bool) {
	if f.Key == "" {
		return nil, false
	}

	n, unread := s.Count(ctx, dlq.Filter{Key: f.Key})
	switch {
	case len(unread) > 0:
		return nil, false
	case n > 0:
		return advice.Textf("%s %q: the table has %s with this key, but the state or another condition does not match: %s",
			label("key"), f.Key, advice.Plural(n, "letter"), advice.DLQList.KeyFlag(f.Key).Flag("--state", "all")), false
	}

	return advice.Textf("%s %q: no letter has exactly this key, in any state. To search for it as a text, use %s",
		label("key"), f.Key, label("text")), true
}

// WithoutConsumer says how to choose the letters of poison queues that belong to no consumer, for a filter with a
// consumer. They may be its own: it can have another name than its handler, or have registered after they were collected.
// If the filter has found letters, only a handler with the consumer's name counts.
func WithoutConsumer(ctx context.Context, s *system.System, f dlq.Filter, hasFound bool) (hints []advice.Text) {
	if f.Consumer == "" {
		return nil
	}

	for _, t := range s.Tables() {
		unassigned := unassignedByQueue(ctx, t, f)
		for _, queue := range slices.Sorted(maps.Keys(unassigned)) {
			handlers, _ := private.Of(t.Letters).Handlers(ctx, dlq.Filter{IDs: unassigned[queue]})
			for _, handler := range handlers {
				if hasFound && handler != f.Consumer {
					continue
				}
				hints = append(hints, advice.Textf("a poison queue has left letters of handler %q that belong to no consumer, "+
					"so --consumer does not choose them. Choose them with the flags of this command instead: %s",
					handler, advice.DLQList.Flag("--queue", queue).Flag("--header", wire.PoisonHandler+"="+handler)))
			}
		}
	}

	return hints
}

// examinedPoisoned is how many letters of poison queues WithoutConsumer reads in each table.
const examinedPoisoned = 1000

// unassignedByQueue returns the IDs of poisoned letters that have no consumer. It ignores a table that fails, because the
// operator's own search reports that.
func unassignedByQueue(ctx context.Context, t system.Table, f dlq.Filter) map[string][]int64 {
	ids := make(map[string][]int64)
	poisoned := dlq.Filter{Queue: f.Queue, States: f.States, Reason: dlq.Poisoned, Limit: examinedPoisoned}
	for l, err := range t.Each(ctx, poisoned, dlq.NewestFirst) {
		if err == nil && l.Consumer == "" {
			ids[l.Queue] = append(ids[l.Queue], l.ID)
		}
	}

	return ids
}
