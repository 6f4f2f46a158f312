package edit

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/query"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Handlers looks at the letters of f that a PoisonQueue has left under their topic, and returns their handlers' names, sorted.
func (l *Editor) Handlers(ctx context.Context, f query.Filter) (_ []string, err error) {
	defer store.Explainf(&err, "read the handlers of letters")
	owners, err := l.poisonedOwners(ctx, f)

	return handlersOf(owners), err
}

// poisonedOwners returns the different poisonings among the letters of f, with only their handlers and consumers.
func (l *Editor) poisonedOwners(ctx context.Context, f query.Filter) (owners []dead.Poisoning, err error) {
	if f.Reason != "" && f.Reason != dead.Poisoned {
		return nil, nil
	}

	f.Reason = dead.Poisoned
	for page, err := range query.Pages(ctx, l.Table, f, query.OldestFirst) {
		if err != nil {
			return nil, err
		}
		found, err := verdict.Poisonings(ctx, l.Table, page)
		if err != nil {
			return nil, err
		}

		for _, p := range found {
			p.FailedClaim = dead.FailedClaim{Consumer: p.Consumer}
			if p.Handler != "" && !slices.Contains(owners, p) {
				owners = append(owners, p)
			}
		}
	}

	return owners, nil
}

func handlersOf(all []dead.Poisoning) (handlers []string) {
	for _, p := range all {
		handlers = append(handlers, p.Handler)
	}
	slices.Sort(handlers)

	return slices.Compact(handlers)
}

// checkHandlers refuses to move the letters of a topic to a queue that not all of their handlers may read, unless the
// operator has chosen them by their IDs or their handler.
func (l *Editor) checkHandlers(ctx context.Context, f query.Filter, to editTarget) error {
	if to.queue == "" || len(f.IDs) > 0 || f.Headers[wire.PoisonHandler] != "" {
		return nil
	}
	owners, err := l.poisonedOwners(ctx, f)
	if err != nil {
		return err
	}

	handlers := handlersOf(owners)
	isOfOther := len(owners) > 0 && to.isReadOnlyByOthers(owners)
	if len(handlers) > 1 || isOfOther {
		return fmt.Errorf("the letters are of the handlers %q, and not all of those may read queue %q: "+
			"choose one handler's letters by the header %s", handlers, to.queue, wire.PoisonHandler)
	}

	return nil
}

// isReadOnlyByOthers reports whether the target has consumers, and none of them is known to belong to these handlers.
func (t editTarget) isReadOnlyByOthers(owners []dead.Poisoning) bool {
	target := wire.ParseQueueID(t.queue).Name
	hasReader := false
	for _, c := range t.consumers {
		if queue := wire.ParseQueueID(c.Queue).Name; queue != target {
			continue
		}
		if slices.ContainsFunc(owners, func(p dead.Poisoning) bool { return p.IsOf(c.Consumer) }) {
			return false
		}
		hasReader = true
	}

	return hasReader
}
