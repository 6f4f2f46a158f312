package restore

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
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// sampleBytes limits the body of a sample.
const sampleBytes = 200

// callers returns the restored consumers that make calls.
func (r *recoverer) callers(ctx context.Context) ([]*comparison, error) {
	all, _, err := r.consumers(ctx)

	return slices.DeleteFunc(all, func(c *comparison) bool {
		return !ledgers.MakesCalls(c.consumer) || c.site.Calls == nil || c.NotCompared != nil
	}), err
}

// declareStable checks the names of RecoverConfig.StableReferences. With record, it tells their services.
func (r *recoverer) declareStable(ctx context.Context, record bool) error {
	for _, name := range r.StableReferences {
		all, err := r.callers(ctx)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(all, func(c *comparison) bool { return c.Consumer == name })
		if i < 0 {
			return advice.Errorf("no restored consumer %q makes calls: take its name from %s", name, advice.Status)
		}
		if !record {
			continue
		}

		at := all[i].site
		err = at.audit.Record(ctx, r.Note.Who, r.Note.Why, audit.ActionStableReference, name, "restore of "+stamp(at.restore.At))
		if err == nil {
			err = at.store.SetMark(ctx, at.restore.ID, recovery.Stable, name)
		}
		if err != nil {
			return at.Unreachable(system.PartDatabase, err)
		}
	}

	return nil
}

// eachDoubted visits the messages of the consumer's uncertain calls that repeated work has published.
func (c *comparison) eachDoubted(ctx context.Context, visit func([]*sent) error) (err error) {
	uncertain := make(map[string]bool)
	for call, err := range ledgers.EachCall(ctx, c.site.Calls, "uncertain") {
		if err != nil {
			return c.site.Unreachable(system.PartCalls, err)
		}
		if call.Consumer == c.Consumer {
			uncertain[call.Key] = true
		}
	}
	if len(uncertain) == 0 {
		return nil
	}
	if c.state, err = c.readQueue(ctx); err != nil {
		return err
	}

	return c.walk(ctx, c.start(), true, func(page []*sent) error {
		page = slices.DeleteFunc(page, func(m *sent) bool {
			return !uncertain[m.key] || m.Message.Metadata[wire.HeaderRepeated] == ""
		})
		if len(page) == 0 {
			return nil
		}
		return visit(page)
	})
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

		one := &replay{comparison: c}
		if err := c.eachDoubted(ctx, func(page []*sent) error { return r.searchFor(ctx, one, page) }); err != nil {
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
		if one.replayed > 0 {
			r.reportf(Result, "%s has searched for %s, and %s closed.",
				c.Consumer, advice.Plural(one.replayed, "uncertain call"), advice.Plural(decided, "dead letter"))
		}
	}

	return err
}

// searchFor waits until each message has a claim, or has failed again.
func (r *recoverer) searchFor(ctx context.Context, one *replay, page []*sent) error {
	began := one.clock()
	if _, err := one.publish(ctx, page, new(pace)); err != nil {
		return err
	}

	return r.await(ctx, "the calls may stay uncertain", func(ctx context.Context) (advice.Text, error) {
		look := &lookup{comparison: one.comparison}
		if err := errors.Join(look.claims(ctx, page), look.receipts(ctx, page)); err != nil {
			return nil, one.site.Unreachable(system.PartDatabase, err)
		}
		page = slices.DeleteFunc(page, func(m *sent) bool {
			return m.fate == processed || m.failedAt.After(began) && m.due.Before(one.clock().Add(-retryWait))
		})
		if len(page) == 0 {
			return nil, nil
		}
		return one.lags(ctx, int64(len(page)), 0), nil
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
		err := c.eachDoubted(ctx, func(page []*sent) error {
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
