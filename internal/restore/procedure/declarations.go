package procedure

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// With --key-rule-changed and --stable-reference, the operator declares facts about a restored consumer. The step check
// verifies the names, and the step hold records the facts.

func checkDeclarations(ctx context.Context, in incident) error {
	for _, name := range slices.Sorted(maps.Keys(in.config.KeyRuleChanges)) {
		if _, err := siteOfChangedConsumer(ctx, in, name); err != nil {
			return err
		}
	}
	for _, name := range in.config.StableReferences {
		if _, err := siteOfCaller(ctx, in, name); err != nil {
			return err
		}
	}

	return nil
}

// recordKeyRuleTimes writes the declared times to the audit log, where each later comparison reads them.
func recordKeyRuleTimes(ctx context.Context, in incident) error {
	note := in.config.Note
	for _, name := range slices.Sorted(maps.Keys(in.config.KeyRuleChanges)) {
		site, err := siteOfChangedConsumer(ctx, in, name)
		if err != nil {
			return err
		}

		detail := audit.KeyRuleTimes(in.config.KeyRuleChanges[name]).Detail()
		if err := site.Audit.Record(ctx, note.Who, note.Why, audit.ActionKeyRuleTimes, name, detail); err != nil {
			return site.Unreachable(system.PartDatabase, err)
		}
	}

	return nil
}

// recordStableReferences sets the mark that lets a consumer trust a search for a call, for this restore only.
func recordStableReferences(ctx context.Context, in incident) error {
	note := in.config.Note
	for _, name := range in.config.StableReferences {
		site, err := siteOfCaller(ctx, in, name)
		if err != nil {
			return err
		}

		detail := "restore of " + times.Stamp(site.Restore.At)
		if err := site.Audit.Record(ctx, note.Who, note.Why, audit.ActionStableReference, name, detail); err != nil {
			return site.Unreachable(system.PartDatabase, err)
		}
		if err := site.Store.SetMark(ctx, site.Restore.ID, recovery.Stable, name); err != nil {
			return site.Unreachable(system.PartDatabase, err)
		}
	}

	return nil
}

// siteOfChangedConsumer returns the database of a restored consumer that has a former key rule for each declared time.
func siteOfChangedConsumer(ctx context.Context, in incident, name string) (*reconcile.Site, error) {
	consumers, err := in.restoredConsumers(ctx)
	if err != nil {
		return nil, err
	}

	changes := len(in.config.KeyRuleChanges[name])
	for _, c := range consumers {
		if c.Consumer == name && len(c.FormerRules) >= changes {
			return c.Site, nil
		}
	}

	return nil, advice.Errorf("no restored consumer %q has %s of its key rule: check the name, or repeat the change first: %s",
		name, advice.Plural(changes, "change"), advice.InboxAcceptKeyRule.With("CONSUMER", "RULE").Why())
}

// siteOfCaller returns the database of a restored consumer that makes calls.
func siteOfCaller(ctx context.Context, in incident, name string) (*reconcile.Site, error) {
	callers, err := restoredCallers(ctx, in)
	if err != nil {
		return nil, err
	}

	for _, c := range callers {
		if c.Consumer == name {
			return c.Site, nil
		}
	}

	return nil, advice.Errorf("no restored consumer %q makes calls: take its name from %s", name, advice.Status)
}
