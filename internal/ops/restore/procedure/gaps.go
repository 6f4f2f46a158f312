package procedure

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/ops/gaps"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// gapAge is how long a group may wait after its consumer has caught up, as for a retry.
const gapAge = 10 * time.Second

// releaseGaps is the step gaps. An ordered group of a restored consumer, or of one of readers, may wait for a number whose
// message exists nowhere. The step asks the operator, and then lets the group give that number up, which cannot be undone.
// Package gaps decides which numbers these are.
//
// A group that keeps waiting is a problem, also if the operator says no; the recovery goes on. If the step catch-up has
// found missing messages, this step does nothing, because a replay could still close the gaps.
func releaseGaps(ctx context.Context, s step, in incident, readers []groups.Reader, missing bool) error {
	if missing {
		return nil
	}

	var stuck []gaps.Selection
	for _, d := range in.system.Databases {
		consumers, err := awaitGroups(ctx, in.config, d, readers)
		if err != nil {
			return d.Unreachable(system.PartOrdering, err)
		}
		for _, name := range consumers {
			stuck = append(stuck, gaps.Selection{Database: d.Name, Consumer: name, MinAge: gapAge})
		}
	}
	if len(stuck) == 0 {
		s.printf(Result, "No ordered group waits.")
	}

	for _, sel := range stuck {
		if err := releaseConsumer(ctx, s, in, sel); err != nil {
			return err
		}
	}

	return nil
}

// awaitGroups gives a database's waiting groups up to gapAge to go on. It returns the consumers whose groups have not.
func awaitGroups(ctx context.Context, c Config, d system.Database, readers []groups.Reader) ([]string, error) {
	if d.Order == nil || d.Inbox == nil {
		return nil, nil
	}
	began, err := d.Inbox.Clock(ctx)
	if err != nil {
		return nil, err
	}

	deadline := time.Now().Add(gapAge)
	for {
		holding, err := private.Of(d.Order).Stats(ctx)
		if err != nil {
			return nil, err
		}
		stuck := stuckConsumers(c, d.Name, holding, readers, began)
		if len(stuck) == 0 || time.Now().After(deadline) {
			return stuck, nil
		}
		if err := backoff.Sleep(ctx, pollEvery); err != nil {
			return nil, err
		}
	}
}

// stuckConsumers returns the consumers of a database that the restore affects, and that hold a message from before a time.
func stuckConsumers(c Config, dbName string, holding []orderview.Stats, readers []groups.Reader, before time.Time) []string {
	var names []string
	for _, h := range holding {
		isReader := func(r groups.Reader) bool { return r.Database == dbName && r.Consumer == h.Consumer }
		affected := c.isRestored(dbName) || slices.ContainsFunc(readers, isReader)
		if affected && h.Since.Before(before) {
			names = append(names, h.Consumer)
		}
	}

	return names
}

// releaseConsumer makes a dry run, asks the operator, and then releases the groups of one consumer.
func releaseConsumer(ctx context.Context, s step, in incident, sel gaps.Selection) error {
	const dryRun = true
	result, err := gaps.Release(ctx, in.system, sel, dryRun, in.config.Note)
	if err != nil {
		return err
	}

	if n, _ := result.Total(); n > 0 {
		what := fmt.Sprintf("%s of %s continue without messages that no database has", advice.Plural(n, "group"), sel.Consumer)
		agreed := in.config.Release != nil && in.config.Release("Let "+what+", which cannot be undone")
		if agreed {
			sel.Shown = result.Planned
			if result, err = gaps.Release(ctx, in.system, sel, !dryRun, in.config.Note); err != nil {
				return err
			}
			released, _ := result.Total()
			s.printf(Result, "%s: %s released, without the missing messages.", sel.Consumer, advice.Plural(released, "group"))
		} else {
			s.printf(Problem, "To let %s: %s", what, advice.OrderRelease.With(sel.Consumer).Why())
		}
	}

	for _, c := range result.Consumers {
		for _, left := range c.Left {
			s.printf(Problem, "%s has %s", c.Consumer, left.Advice())
		}
	}

	return nil
}
