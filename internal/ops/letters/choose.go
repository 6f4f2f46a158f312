package letters

import (
	"context"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Choice is what a selection takes of one table. No transaction spans two of them: each keeps what was done before a
// crash, and the same selection then finds the rest.
type Choice struct {
	// System is the part of the table, see In.
	*system.System

	// Filter leaves out letters that have come or changed since Show.
	Filter dlq.Filter
	// Found is the number of letters that were shown, and Unchanged how many of them are still as shown.
	Found, Unchanged int64

	states  []dlq.State // unless the Filter names others
	version string      // of the dlq.Selection
	changed []string    // describes some letters that have changed
	ids     []int64     // of the dlq.Selection
}

// Choose returns a Choice of f for each table. It refuses while one cannot be read.
func Choose(s *system.System, f dlq.Filter) (all []Choice, err error) {
	for _, part := range s.Parts() {
		all = append(all, Choice{System: part, Filter: f})
	}

	return all, system.Incomplete(s.Unread())
}

// Bound calls Show for each choice, and spends the limit on the tables in their order. It returns the choices that have
// letters or ids, or else the first: an operation on that checks its arguments.
func Bound(ctx context.Context, all []Choice, states ...dlq.State) (found []Choice, sum int64, err error) {
	limit := all[0].Filter.Limit
	for i := range all {
		c := &all[i]
		if limit > 0 && sum >= int64(limit) {
			break
		}
		c.Filter.Limit = max(limit-int(sum), 0)
		if err := c.Show(ctx, states...); err != nil {
			return nil, 0, err
		}
		if sum += c.Found; c.Found > 0 || len(c.Filter.IDs) > 0 {
			found = append(found, *c)
		}
	}
	if len(found) == 0 {
		return all[:1], 0, nil
	}

	if limit > 0 {
		for i := range found[:len(found)-1] { // the rest of the limit belongs to the later ones
			found[i].Filter.Limit = max(int(found[i].Found), 1)
		}
	}

	return found, sum, nil
}

// Within returns the Filter with these states, unless it names others.
func (c Choice) Within(states ...dlq.State) dlq.Filter {
	if len(c.Filter.States) == 0 {
		c.Filter.States = states
	}

	return c.Filter
}

// CheckAsNew refuses to send letters of a part under new keys while another table has an open copy of one: only the
// copies in one table are merged, so the message would take effect twice.
func (c Choice) CheckAsNew(ctx context.Context) error {
	if c.Whole == nil {
		return nil
	}
	if !c.Whole.StandIn || c.Whole.Lacks(system.LettersTable, "") { // otherwise a consumer's letters have only one place
		unread := c.Whole.Unread()
		if c.Name != c.Whole.Name {
			unread = c.Whole.Of(c.Name).Unread()
		}
		if err := system.Incomplete(unread); err != nil {
			return notSentf("%w, and may have a copy that would be processed, too", err)
		}
	}

	copies := make(map[string]map[[2]string]string) // by queue
	for l, err := range c.Letters.Each(ctx, c.Within(dlq.Waiting, dlq.Sending), dlq.OldestFirst) {
		if err == nil && copies[l.Queue] == nil {
			copies[l.Queue], err = c.openElsewhere(ctx, l.Queue)
		}
		if err != nil {
			return err
		}
		if other := copies[l.Queue][[2]string{l.VirtualHost, l.Key}]; l.Key != "" && other != "" {
			return notSentf("the letters %s and %s have the same queue and key, so one message would be "+
				"processed twice: discard one of them first", c.Ref("", l.ID), other)
		}
	}

	return nil
}

// openElsewhere names the open letters of a queue in the other tables, by virtual host and key.
func (c Choice) openElsewhere(ctx context.Context, queue string) (map[[2]string]string, error) {
	refs := make(map[[2]string]string)
	open := dlq.Filter{Queue: queue, States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}}
	for _, t := range c.Whole.Tables() {
		if t.Name == c.Name {
			continue
		}
		for l, err := range t.Each(ctx, open, dlq.OldestFirst) {
			if err != nil {
				return nil, t.Unreachable(err)
			}
			refs[[2]string{l.VirtualHost, l.Key}] = c.Whole.Ref(t.Name, l.ID)
		}
	}

	return refs, nil
}
