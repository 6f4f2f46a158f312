package procedure

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/operate/ledgers"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// sampleBytes limits the body of a sample.
const sampleBytes = 200

// callers returns the restored consumers that make calls.
func (r *recoverer) callers(ctx context.Context) ([]*reconcile.Comparison, error) {
	all, _, err := r.consumers(ctx)

	return slices.DeleteFunc(all, func(c *reconcile.Comparison) bool {
		return !ledgers.MakesCalls(c.Registration) || c.Site.Calls == nil || c.NotCompared != nil
	}), err
}

// declareStable checks the names of RecoverConfig.StableReferences. With record, it tells their services.
func (r *recoverer) declareStable(ctx context.Context, record bool) error {
	for _, name := range r.StableReferences {
		all, err := r.callers(ctx)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(all, func(c *reconcile.Comparison) bool { return c.Consumer == name })
		if i < 0 {
			return advice.Errorf("no restored consumer %q makes calls: take its name from %s", name, advice.Status)
		}
		if !record {
			continue
		}

		at := all[i].Site
		err = at.Audit.Record(ctx, r.Note.Who, r.Note.Why, audit.ActionStableReference, name, "restore of "+times.Stamp(at.Restore.At))
		if err == nil {
			err = at.Store.SetMark(ctx, at.Restore.ID, recovery.Stable, name)
		}
		if err != nil {
			return at.Unreachable(system.PartDatabase, err)
		}
	}

	return nil
}

// searchAgain sends the messages of uncertain calls to the consumers whose references are now declared stable.
func (r *recoverer) searchAgain(ctx context.Context) error {
	if len(r.StableReferences) == 0 {
		return nil
	}
	all, err := r.callers(ctx)
	for _, c := range all {
		if !slices.Contains(r.StableReferences, c.Consumer) {
			continue
		}

		one := &replay.Plan{Comparison: c}
		if err := c.EachDoubted(ctx, func(page []*reconcile.Kept) error { return r.searchFor(ctx, one, page) }); err != nil {
			return err
		}

		var decided int64
		for _, table := range r.Of(c.Database).Tables() {
			done := dlq.Filter{Consumer: c.Consumer, States: []dlq.State{dlq.Waiting}, Verdicts: []dlq.Verdict{dlq.Processed}}
			n, err := table.Discard(ctx, done, r.Note)
			if decided += n; err != nil {
				return table.Unreachable(err)
			}
		}
		if one.Replayed > 0 {
			r.reportf(Result, "%s has searched for %s, and %s closed.",
				c.Consumer, advice.Plural(one.Replayed, "uncertain call"), advice.Plural(decided, "dead letter"))
		}
	}

	return err
}

// searchFor waits until each message has a claim, or has failed again.
func (r *recoverer) searchFor(ctx context.Context, one *replay.Plan, page []*reconcile.Kept) error {
	began := one.Clock()
	if _, err := one.Publish(ctx, page, new(replay.Pace)); err != nil {
		return err
	}

	return r.await(ctx, "the calls may stay uncertain", func(ctx context.Context) (advice.Text, error) {
		look := &reconcile.Lookup{Comparison: one.Comparison}
		if err := errors.Join(look.Claims(ctx, page), look.Receipts(ctx, page)); err != nil {
			return nil, one.Site.Unreachable(system.PartDatabase, err)
		}
		page = slices.DeleteFunc(page, func(m *reconcile.Kept) bool {
			return m.State == reconcile.Processed || m.FailedAt.After(began) && m.Due.Before(one.Clock().Add(-retryWait))
		})
		if len(page) == 0 {
			return nil, nil
		}
		return one.Lags(ctx, int64(len(page)), 0), nil
	})
}

// verifyCalls reports the uncertain calls. For those of repeated work, it shows what a search would use.
func (r *recoverer) verifyCalls(ctx context.Context) error {
	for _, d := range r.Databases {
		uncertain, err := ledgers.Uncertain(ctx, d)
		if err != nil {
			return d.Unreachable(system.PartCalls, err)
		}
		for _, u := range uncertain {
			r.reportf(Left, "%s has %s: %s", u.Consumer, advice.Plural(u.Count, "uncertain call"), advice.CallsList.In(u.Database))
		}
	}

	all, err := r.callers(ctx)
	for _, c := range all {
		var samples []string
		err := c.EachDoubted(ctx, func(page []*reconcile.Kept) error {
			for _, m := range page[:min(len(page), maxExamples-len(samples))] {
				body := m.Message.Payload
				samples = append(samples, strings.ToValidUTF8(string(body[:min(len(body), sampleBytes)]), "?"))
			}
			return nil
		})
		if err != nil {
			return err
		}
		if len(samples) > 0 && !slices.Contains(r.StableReferences, c.Consumer) {
			r.first = "decide the uncertain calls, with --stable-reference if it applies"
			r.reportf(Warning, "Handlers that ran again have published the messages of %s, such as: %s. A search by a "+
				"random ID or a sequence would repeat the calls. Only if its FindBy uses a value that is the same in every "+
				"run: %s", c.Consumer, strings.Join(samples, ", "), r.command("--stable-reference", shell.Word(c.Consumer)))
		}
	}

	return err
}
