package letters

// A Choice is the plan of a change: the CLI holds it across its question, and the console writes it into a form. Its
// Filter takes only letters that have not changed since they were shown, see dlq.Selection. So a letter that died later
// is left alone without a word, and a shown letter that a colleague has changed is left alone and named.

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Sendable are the states of the letters that a redrive takes.
var Sendable = []dlq.State{dlq.Waiting, dlq.Sending}

// namedChanges limits the letters that a sentence names.
const namedChanges = 10

// Show binds the Choice to the letters that it has now. They are in these states, unless the Filter names others.
func (c *Choice) Show(ctx context.Context, states ...dlq.State) error {
	selection, err := private.Of(c.Letters).Select(ctx, c.Within(states...))
	if err != nil {
		return fmt.Errorf("%s%w", c.Prefix(), err)
	}

	c.Filter.UpTo = selection.Filter.UpTo
	c.Filter.AsOf = selection.Filter.AsOf
	c.Found = selection.Count
	c.Unchanged = selection.Count
	c.states = states
	c.version = selection.Version
	c.ids = selection.IDs

	return nil
}

// ShowFinished is Show for a purge. It sets Filter.AsOf to the time before which the letters were finished.
func (c *Choice) ShowFinished(ctx context.Context, keep time.Duration) error {
	clock, err := private.Of(c.Letters).Select(ctx, dlq.Filter{Limit: 1})
	if err != nil {
		return err
	}
	c.Filter.AsOf = clock.Filter.AsOf.Add(-keep)

	return c.Show(ctx, dlq.Resolved, dlq.Discarded)
}

const shownLayout = "%d-%d-%d-%s"

// Token returns what Show has found, for a form. The form must name the Filter's conditions itself.
func (c Choice) Token() string {
	return fmt.Sprintf(shownLayout, c.Filter.UpTo, c.Filter.AsOf.UnixMicro(), c.Found, c.version)
}

// ErrNotShown refuses a form that does not say what the operator saw.
var ErrNotShown = errors.New("the form does not say which letters were shown: load the page again")

// Recall binds the Choice as Show did when it made the Token. No letter counts as Unchanged until Confirm.
func (c *Choice) Recall(token string, states ...dlq.State) error {
	var asOf int64
	_, err := fmt.Sscanf(token, shownLayout, &c.Filter.UpTo, &asOf, &c.Found, &c.version)
	if err != nil || c.Filter.UpTo <= 0 || asOf <= 0 || c.Found < 0 {
		return ErrNotShown
	}
	c.Filter.AsOf = time.UnixMicro(asOf).UTC()
	c.states = states

	return nil
}

// Version identifies the letter as a page shows it. It includes the verdict, on which an override is decided.
func (j Judged) Version() string {
	return shown.Version(string(j.State), j.ChangedAt, string(j.Verdict))
}

// ChooseRows returns the confirmed Choice of letters that a page has shown one by one, each with its Judged.Version.
// If none is Unchanged, its Filter has no condition, and must not be used.
func ChooseRows(ctx context.Context, s *system.System, versions map[int64]string) (Choice, error) {
	c := Choice{System: s, Filter: dlq.Filter{IDs: slices.Sorted(maps.Keys(versions))}}
	if len(versions) == 0 || slices.Contains(slices.Collect(maps.Values(versions)), "") {
		return c, ErrNotShown
	}
	if err := c.Show(ctx); err != nil { // first, so that the write notices every change after the comparison
		return c, err
	}
	current, err := List(ctx, s, dlq.Filter{IDs: c.Filter.IDs})
	if err != nil {
		return c, err
	}

	chosen := c.Filter.IDs
	c.Filter.IDs = nil
	c.Found = int64(len(chosen))
	for _, id := range chosen {
		at := slices.IndexFunc(current, func(j Judged) bool { return j.ID == id })
		if at < 0 {
			c.changed = append(c.changed, "there is no letter "+s.Ref("", id))
			continue
		}

		j := current[at]
		if j.Version() == versions[id] {
			c.Filter.IDs = append(c.Filter.IDs, id)
			continue
		}
		change := c.describe(j.Letter)
		if j.Proves() {
			change += " with the verdict " + string(j.Verdict)
		}
		c.changed = append(c.changed, change)
	}
	c.Unchanged = int64(len(c.Filter.IDs))

	return c, nil
}

// Confirm compares the Choice with the table, when the operator has agreed. It refuses if the Filter would take a letter
// that was not shown. Otherwise it sets Unchanged.
func (c *Choice) Confirm(ctx context.Context) error {
	current, err := private.Of(c.Letters).Select(ctx, c.Within(c.states...))
	if err != nil {
		return fmt.Errorf("%s%w", c.Prefix(), err)
	}

	c.Unchanged = current.Count
	if current.Version == c.version {
		return nil
	}
	if current.Count >= c.Found || c.lacksAny(current.IDs) {
		return shown.Changedf("%sthe selection has changed since it was shown with %s: it has %d now, and some are "+
			"not those that were shown. Look at it again", c.Prefix(), advice.Plural(c.Found, "letter"), current.Count)
	}

	changed, err := private.Of(c.Letters).ChangedSince(ctx, c.Filter, namedChanges+1)
	for _, l := range changed {
		c.changed = append(c.changed, c.describe(l))
	}

	return err
}

// lacksAny reports whether one of the IDs is known not to have been shown.
func (c Choice) lacksAny(ids []int64) bool {
	return c.ids != nil && slices.ContainsFunc(ids, func(id int64) bool {
		_, wasShown := slices.BinarySearch(c.ids, id)
		return !wasShown
	})
}

func (c Choice) describe(l *dlq.Letter) string {
	return fmt.Sprintf("letter %s has changed and is %s", c.Ref("", l.ID), l.State)
}

// LeftOut says that n of the shown letters were left out, and what Confirm has found of them. It is empty if n is 0.
func (c Choice) LeftOut(n int64) string {
	if n <= 0 {
		return ""
	}

	text := fmt.Sprintf("%sleft out %d of the %s shown, because of changes meanwhile",
		c.Prefix(), n, advice.Plural(c.Found, "letter"))
	if len(c.changed) == 0 || n != c.Found-c.Unchanged { // then Confirm saw other changes, or this action's own
		return text
	}

	separator := ": "
	if int64(len(c.changed)) > n { // a letter's row does not say whether it was shown before its change
		separator = ". They are among these: "
	}
	text += separator + strings.Join(c.changed[:min(len(c.changed), namedChanges)], ", ")
	if len(c.changed) > namedChanges {
		text += ", and others"
	}

	return text
}

// Overtaken counts the shown letters that someone else has changed, after a change that has taken done of them. If the
// table cannot be read any more, it counts all that were not taken.
func (c Choice) Overtaken(ctx context.Context, done int64) int64 {
	if done >= c.Found || c.Unchanged == 0 {
		return max(0, c.Found-done)
	}

	f := c.Within(c.states...)
	f.Limit = 0
	untouched, _ := c.Letters.Count(ctx, f) // the change did not apply to them

	return max(0, c.Found-done-untouched)
}

// maxOverridden limits the IDs that a run stores with each of its batches.
const maxOverridden = 10_000

// AsPlanned returns c with its overrides limited to the letters that need them in the plan.
func AsPlanned(c dlq.RedriveConfig, plan dlq.Plan) (dlq.RedriveConfig, error) {
	var n int64
	for _, ids := range plan.Overridden {
		n += int64(len(ids))
	}

	switch {
	case n <= maxOverridden:
		c.Overridden = plan.Overridden
	case n < plan.Looked || len(plan.Overridden) > 1:
		return c, notSentf("%s need the override, which are too many to tell from the others: choose them with one "+
			"--verdict, or add --limit %d", advice.Plural(n, "letter"), maxOverridden)
	default: // all have one verdict
		c.Filter.Verdicts = slices.Collect(maps.Keys(plan.Overridden))
	}

	return c, nil
}
