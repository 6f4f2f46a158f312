package procedure

import (
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
)

// With --key-rule-changed and --stable-reference, the operator declares facts about a restored consumer. They hold in
// each restored database with that consumer. The step check verifies the names, and the step hold records the facts.

func checkDeclarations(ctx context.Context, in incident) error {
	if _, err := changedConsumers(ctx, in); err != nil {
		return err
	}
	_, err := stableCallers(ctx, in)

	return err
}

// recordKeyRuleTimes writes the declared times to the audit log, where each later comparison reads them.
func recordKeyRuleTimes(ctx context.Context, in incident) error {
	consumers, err := changedConsumers(ctx, in)
	if err != nil {
		return err
	}

	note := in.config.Note
	for _, c := range consumers {
		detail := audit.KeyRuleTimes(in.config.KeyRuleChanges[c.Consumer]).Detail()
		if err := c.Site.Audit.Record(ctx, note, audit.ActionKeyRuleTimes, c.Consumer, detail); err != nil {
			return c.Site.Unreachable(system.PartDatabase, err)
		}
	}

	return nil
}

// recordStableReferences sets the mark that lets a consumer trust a search for a call, for this restore only.
func recordStableReferences(ctx context.Context, in incident) error {
	callers, err := stableCallers(ctx, in)
	if err != nil {
		return err
	}

	note := in.config.Note
	for _, c := range callers {
		site := c.Site
		detail := "restore of " + times.Stamp(site.Restore.At)
		if err := site.Audit.Record(ctx, note, audit.ActionStableReference, c.Consumer, detail); err != nil {
			return site.Unreachable(system.PartDatabase, err)
		}
		if err := site.Store.SetMark(ctx, site.Restore.ID, recovery.Stable, c.Consumer); err != nil {
			return site.Unreachable(system.PartDatabase, err)
		}
	}

	return nil
}

func changedConsumers(ctx context.Context, in incident) ([]*reconcile.Comparison, error) {
	if len(in.config.KeyRuleChanges) == 0 {
		return nil, nil
	}
	restored, err := in.restoredConsumers(ctx)
	if err != nil {
		return nil, err
	}

	return decideChanged(in.config, restored)
}

// decideChanged returns the consumers of --key-rule-changed that have a former key rule for each declared time.
func decideChanged(config Config, restored []*reconcile.Comparison) ([]*reconcile.Comparison, error) {
	var all []*reconcile.Comparison
	for _, name := range slices.Sorted(maps.Keys(config.KeyRuleChanges)) {
		changes := len(config.KeyRuleChanges[name])
		named := filter(restored, func(c *reconcile.Comparison) bool {
			return c.Consumer == name && len(c.FormerRules) >= changes
		})
		if len(named) == 0 {
			return nil, advice.Errorf("no restored consumer %q has %s of its key rule: check the name, or repeat the change first: %s",
				name, advice.Plural(changes, "change"), advice.InboxAcceptKeyRule.With("CONSUMER", "RULE").Why())
		}
		all = append(all, named...)
	}

	return all, nil
}

func stableCallers(ctx context.Context, in incident) ([]*reconcile.Comparison, error) {
	if len(in.config.StableReferences) == 0 {
		return nil, nil
	}
	callers, err := restoredCallers(ctx, in)
	if err != nil {
		return nil, err
	}

	return decideStable(in.config, callers)
}

// decideStable returns the callers of --stable-reference.
func decideStable(config Config, callers []*reconcile.Comparison) ([]*reconcile.Comparison, error) {
	var all []*reconcile.Comparison
	for _, name := range config.StableReferences {
		named := filter(callers, func(c *reconcile.Comparison) bool { return c.Consumer == name })
		if len(named) == 0 {
			return nil, advice.Errorf("no restored consumer %q makes calls: take its name from %s", name, advice.Status)
		}
		all = append(all, named...)
	}

	return all, nil
}
