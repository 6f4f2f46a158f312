package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// tolerantCommands go on without a database that does not answer, and say so.
var tolerantCommands = []string{
	"status", "explain", "pause", "resume", "console", "actions", "erase",
	"dlq kinds", "dlq list", "dlq count", "dlq runs",
}

// inboxes opens the inboxes that were named, each once. A tolerant command needs only one of them.
func (a *app) inboxes(ctx context.Context) (opened []openInbox, err error) {
	all, err := a.sources()
	if err != nil {
		return nil, err
	}

	seen := make(map[string]string)
	for _, o := range all {
		if slices.ContainsFunc(a.unreachable, func(u system.Unknown) bool { return u.About(system.PartInbox, o.name) }) {
			continue
		}

		switch err := a.open(ctx, &o, source.Options{Logger: a.logger()}); {
		case err == nil && len(all) > 1 && a.repeats(ctx, o, seen):
		case err == nil:
			opened = append(opened, o)
		case len(all) == 1:
			return nil, err
		case !a.tolerant:
			return nil, fmt.Errorf("%w; to work with another inbox, choose it with --in NAME", err)
		default:
			a.unreachable = append(a.unreachable, system.Unknown{Kind: system.PartInbox, Name: o.name, Err: err})
		}
	}
	if len(opened) == 0 {
		a.warnUnknown(a.unreachable)
		return nil, failf("no inbox answers")
	}

	return opened, nil
}
