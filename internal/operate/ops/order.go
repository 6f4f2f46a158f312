package ops

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

const (
	// maxGapAge is how long a group may wait before it is a problem. Short gaps are normal.
	maxGapAge = 5 * time.Minute
	// shownGaps is how many groups of each consumer a status names.
	shownGaps = 5
)

// Gap is a group of an ordered consumer that waits for a number.
type Gap struct {
	Database  string    `json:"database"`
	Consumer  string    `json:"consumer"`
	Group     string    `json:"group"`
	Next      int64     `json:"waits_for"`
	FirstHeld int64     `json:"first_held"`
	Held      int64     `json:"held"`
	Since     time.Time `json:"since"`
	// Letter is a dead letter with a missing number, see FindMissing.
	Letter int64 `json:"letter,omitempty"`
	// Doubt says why a missing message may still come, if there is no Letter.
	Doubt string `json:"doubt,omitempty"`
	// In names the table of Letter, if there are several.
	In string `json:"in,omitempty"`
}

// Ref names Letter for a command.
func (g Gap) Ref() string { return Ref(g.In, g.Letter) }

// Due reports that nothing is missing: the consumer has yet to take the first held message.
func (g Gap) Due() bool { return g.FirstHeld <= g.Next }

// Missing names the numbers before the first held message.
func (g Gap) Missing() string {
	switch {
	case g.Due():
		return "its consumer"
	case g.FirstHeld == g.Next+1:
		return fmt.Sprint(g.Next)
	}

	return fmt.Sprintf("%d to %d", g.Next, g.FirstHeld-1)
}

// Release returns the command that gives the missing numbers up.
func (g Gap) Release() string {
	command, number := "sekali order skip", g.Next
	if g.FirstHeld > g.Next+1 {
		command, number = "sekali order start", g.FirstHeld
	}

	return shell.Command(command, "--why ...", shell.Word(g.Consumer), shell.Word(g.Group), fmt.Sprint(number))
}

// Gaps returns waiting groups, the oldest first.
func (d Database) Gaps(ctx context.Context, f order.Filter) (all []Gap, err error) {
	if d.Order == nil {
		return nil, nil
	}

	found, err := d.Order.Waiting(ctx, f)
	for _, g := range found {
		all = append(all, Gap{d.Name, g.Consumer, g.Group, g.Next, g.FirstHeld, g.Held, g.Since, 0, "", ""})
	}

	return all, err
}

// WaitingGroups of one consumer.
type WaitingGroups struct {
	Database string    `json:"order"`
	Consumer string    `json:"consumer"`
	Groups   int64     `json:"groups"`
	Held     int64     `json:"held"`
	Since    time.Time `json:"since"`
	Oldest   []Gap     `json:"oldest"`
}

func (w WaitingGroups) String() string {
	return fmt.Sprintf("%s holds %s in %s", w.Consumer, Plural(w.Held, "message"), Plural(w.Groups, "group"))
}

func (h *Health) readOrder(ctx context.Context, d Database) error {
	if d.Order == nil {
		return nil
	}

	all, err := d.Order.Stats(ctx)
	for _, s := range all {
		oldest, err := d.Gaps(ctx, order.Filter{Consumer: s.Consumer, Limit: shownGaps})
		if err != nil {
			return err
		}
		if len(oldest) > 0 {
			h.Order = append(h.Order, WaitingGroups{d.Name, s.Consumer, s.Groups, s.Held, s.Since, oldest})
		}
	}

	return err
}

func (p *problems) addOrder(w WaitingGroups) {
	if time.Since(w.Since) > maxGapAge {
		p.addf(Problem{Area: InOrder, Kind: KindOrderGap, Database: w.Database, Consumer: w.Consumer},
			"%s, the oldest since %s", w, w.Since.UTC().Format(time.DateTime+"Z"))
	}
}

// addHeld adds the held messages that a key caused to the journey.
func (e *Explanation) addHeld(ctx context.Context, s *System, key string) {
	for _, d := range s.Databases {
		if d.Order == nil {
			continue
		}

		limited, cancel := context.WithTimeout(ctx, s.Timeout)
		caused, err := d.Order.Caused(limited, key)
		cancel()
		if err != nil {
			e.Unknown = addUnknown(e.Unknown, d.unknown(PartOrdering, err))
		}

		for _, held := range slices.Sorted(maps.Keys(caused))[:min(len(caused), journeyLimit)] {
			e.Journey.reach(caused[held], held)
		}
		e.Journey.Cut = e.Journey.Cut || len(caused) > journeyLimit
	}
}

// readOrder finds the groups that are named key, or that hold a message of the journey.
func (e *Explanation) readOrder(ctx context.Context, d Database, key string) error {
	if d.Order == nil {
		return nil
	}

	filters := []order.Filter{{Group: key}}
	for _, step := range e.Journey.keys() {
		filters = append(filters, order.Filter{Key: step})
	}

	for _, f := range filters {
		gaps, err := d.Gaps(ctx, f)
		if err != nil {
			return err
		}
		for _, g := range gaps {
			if !slices.Contains(e.Gaps, g) {
				e.Gaps = append(e.Gaps, g)
			}
			if step := e.Journey.steps[f.Key]; step != nil {
				step.Facts = append(step.Facts, Fact{
					What: "held", Where: g.Consumer, Text: "held, its group waits for " + g.Missing(), At: g.Since,
					Database: d.Name, Stuck: time.Since(g.Since) > maxGapAge,
				})
			}
		}
	}

	return nil
}

// heldKeys are the keys under which the erased message, or one that it caused, can be held.
func (e *Erased) heldKeys() []string {
	return append(slices.Compact(slices.Sorted(slices.Values(e.Caused))), e.Key)
}

func (e *Erased) countHeld(ctx context.Context, d Database) error {
	if d.Order == nil {
		return nil
	}

	caused, err := d.Order.Caused(ctx, e.Key)
	if err != nil {
		return err
	}
	for key, causes := range caused {
		e.follow(causes, key)
	}

	for _, key := range e.heldKeys() {
		found, err := d.Order.Held(ctx, order.Filter{Key: key})
		if err != nil {
			return err
		}
		e.Held += int64(len(found))
	}

	return nil
}

func (e *Erased) eraseHeld(ctx context.Context, d Database, note inbox.Note) error {
	if d.Order == nil {
		return nil
	}

	for _, key := range e.heldKeys() {
		n, err := d.Order.Erase(ctx, key, note)
		if e.Held += n; err != nil {
			return err
		}
	}

	return nil
}
