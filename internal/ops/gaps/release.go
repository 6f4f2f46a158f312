package gaps

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// releasePatience is how long a release waits while no group moves. A sweep comes at least every 5 s.
	releasePatience = 10 * time.Second
	releasePoll     = 200 * time.Millisecond
)

// Selection chooses waiting groups. The zero value chooses the groups of all consumers.
type Selection struct {
	// Database and Consumer are names. An empty name chooses all.
	Database, Consumer string
	// MinAge excludes groups that have waited, or stood still, for a shorter time.
	MinAge time.Duration
	// Stopped also resumes stopped groups, at the first of their dead letters. A redrive must follow.
	Stopped bool
	// Anyway also passes numbers that may still come. No number is passed whose message is known to exist.
	Anyway bool
	// Patience is how long to wait for a consumer to reach a group's next gap. Defaults to 10 s.
	Patience time.Duration
	// Shown limits the release of one consumer to what an operator has agreed to. Defaults to nil: no limit.
	Shown Shown
}

// Released is the result of Release, for the consumers that have waiting or stopped groups.
type Released struct {
	DryRun    bool
	Consumers []ReleasedGroups
	// Planned has the moves that were intended. That of a dry run is the Selection.Shown of the release.
	Planned Shown
}

// ReleasedGroups are those of one consumer.
type ReleasedGroups struct {
	Database string `json:"database"`
	Consumer string `json:"consumer"`
	// Groups have passed Gaps, and so given up Numbers.
	Groups  int64 `json:"released"`
	Gaps    int64 `json:"gaps"`
	Numbers int64 `json:"numbers"`
	// Resumed groups were stopped. Their dead letters need a redrive.
	Resumed int64 `json:"resumed"`
	// Left are the groups that still wait, by reason.
	Left []LeftGroups `json:"left,omitempty"`
	// Asked reports whether the broker has counted the consumer's queues.
	Asked bool `json:"asked"`
}

// LeftGroups still wait, for one reason.
type LeftGroups struct {
	Groups int64 `json:"groups"`
	// Why also has the fix.
	Why advice.Text `json:"why"`
	// Doubt reports that Selection.Anyway releases them.
	Doubt bool `json:"doubt,omitempty"`
	// Unshown reports that the groups wait at a number that Selection.Shown does not have.
	Unshown bool `json:"-"`
	// Group and Number are an example.
	Group  string `json:"group"`
	Number int64  `json:"number"`
}

func (l LeftGroups) String() string { return l.Advice().String() }

// Advice names the groups and the reason.
func (l LeftGroups) Advice() advice.Text {
	return advice.Textf("%s, such as %q at number %d: %s", advice.Plural(l.Groups, "group"), l.Group, l.Number, l.Why)
}

// Total counts the groups that were released or resumed, and those that still wait. A group can be both.
func (r Released) Total() (moved, left int64) {
	for _, c := range r.Consumers {
		moved += c.Groups + c.Resumed
		for _, l := range c.Left {
			left += l.Groups
		}
	}

	return moved, left
}

// Release lets waiting groups continue without the numbers that they lack now, or that are discarded letters. It
// passes none that is an open letter, in an outbox, or kept for a replay. For a group with several gaps, the consumer
// must run. After an error, the result has what was done until then.
func Release(
	ctx context.Context, s *system.System, sel Selection, dryRun bool, note inbox.Note,
) (Released, error) {
	all := Released{DryRun: dryRun, Planned: Shown{}}
	if !dryRun && (strings.TrimSpace(note.Who) == "" || strings.TrimSpace(note.Why) == "") {
		return all, dlq.ErrNoNote
	}
	if err := s.Partial(); err != nil {
		return all, err
	}

	found := sel.Database == "" && sel.Consumer == ""
	for _, d := range s.Databases {
		if sel.Database != "" && d.Name != sel.Database {
			continue
		}
		consumers, err := groups.OrderedIn(ctx, s, d)
		found = found || sel.Consumer == ""
		if err != nil {
			return all, d.Explained(err)
		}

		for _, o := range consumers {
			if sel.Consumer != "" && o.Row.Name != sel.Consumer {
				continue
			}

			r := &release{System: s, Ordered: o, sel: sel, dryRun: dryRun, note: note, unknown: slices.Clone(s.Unknown)}
			r.planned = all.Planned
			r.report = ReleasedGroups{Database: d.Name, Consumer: o.Row.Name}
			found = true
			err = r.run(ctx)
			if r.report.Groups+r.report.Resumed > 0 || len(r.report.Left) > 0 {
				all.Consumers = append(all.Consumers, r.report)
			}
			if err != nil {
				return all, d.Explained(err)
			}
		}
	}

	if !found {
		return all, advice.Errorf("%q is unreachable, or is not ordered: see %s",
			cmp.Or(sel.Consumer, sel.Database), advice.OrderList)
	}

	return all, nil
}

// release is Release for one consumer.
type release struct {
	*system.System
	groups.Ordered

	sel    Selection
	dryRun bool
	note   inbox.Note

	waiting map[string]*waitingGroup
	broker  groups.InBroker
	unknown []system.Unknown
	report  ReleasedGroups
	planned Shown
}

func (r *release) run(ctx context.Context) error {
	if err := r.survey(ctx); err != nil {
		return err
	}

	var resumes []numbering.Move
	var open []*waitingGroup
	for _, name := range slices.Sorted(maps.Keys(r.waiting)) {
		g := r.waiting[name]
		if g.Stopped {
			var next int64
			next, g.then = r.resumeAt(g)
			r.sel.Shown.limitResume(g, next)
			if g.then.text == nil {
				resumes = append(resumes, numbering.Move{From: g.Position, To: next})
				r.planned[groupID(name)] = shownGroup{next: g.Next, resume: &next}
			}
			continue
		}

		r.plan(g)
		r.sel.Shown.limitGaps(g)
		if len(g.gaps) > 0 {
			r.planned[groupID(name)] = shownGroup{next: g.Next, gaps: slices.Clone(g.gaps)}
			open = append(open, g)
		}
	}

	resumed, err := r.move(ctx, resumes)
	r.report.Resumed = int64(len(resumed))
	if err == nil {
		err = r.pass(ctx, open)
	}

	return cmp.Or(err, r.leaveRest(ctx))
}

// leaveRest reports the groups that still wait. Under traffic, some have gone on meanwhile.
func (r *release) leaveRest(ctx context.Context) error {
	var names []string
	for name, g := range r.waiting {
		if len(g.gaps) > 0 {
			g.then = obstacle{number: g.gaps[0].from,
				text: advice.Prose("the consumer has not reached this gap: release again when it runs")}
		}
		if g.then.text != nil {
			names = append(names, name)
		}
	}
	slices.Sort(names)

	positions, err := r.DB.Groups.Positions(ctx, r.Consumer.Name, names)
	for _, p := range positions {
		if g := r.waiting[p.Group]; p.Stopped || p.Next <= g.then.number || g.lacksFrom(p.Next) {
			r.leave(g, g.then)
		}
	}

	return err
}

func (r *release) move(ctx context.Context, moves []numbering.Move) ([]numbering.Move, error) {
	if r.dryRun {
		return moves, nil
	}

	return r.DB.Groups.Move(ctx, r.Consumer.Name, moves, r.note)
}

// pass moves each group over its planned gaps, as the consumer reaches them. Gaps that open meanwhile are normal, and stay.
func (r *release) pass(ctx context.Context, open []*waitingGroup) error {
	for moved := time.Now(); ; {
		var moves []numbering.Move
		for _, g := range open {
			if next := g.gaps[0]; g.Next >= next.from && (!g.Failed || r.sel.Anyway || g.discarded[g.Next]) || r.dryRun {
				g.Next = max(g.Next, next.from)
				moves = append(moves, numbering.Move{From: g.Position, To: next.to})
			}
		}

		made, err := r.move(ctx, moves)
		for _, m := range made {
			g := r.waiting[m.From.Group]
			if !g.released {
				r.report.Groups++
			}
			r.report.Gaps++
			r.report.Numbers += m.To - m.From.Next
			g.released = true
			g.gaps = g.gaps[1:]
			g.Next = m.To
			g.Failed = false
			moved = time.Now()
		}

		open = slices.DeleteFunc(open, (*waitingGroup).through)
		if err != nil || len(open) == 0 || time.Since(moved) > cmp.Or(r.sel.Patience, releasePatience) {
			return err
		}
		if r.dryRun {
			continue
		}

		switch progressed, err := r.watch(ctx, open); {
		case err != nil:
			return err
		case progressed:
			moved = time.Now()
		}
		open = slices.DeleteFunc(open, (*waitingGroup).through)
	}
}

func (g *waitingGroup) through() bool { return len(g.gaps) == 0 }

// watch waits a moment, and reads the positions again. It drops the gaps that have closed by themselves.
func (r *release) watch(ctx context.Context, open []*waitingGroup) (progressed bool, err error) {
	if err := backoff.Sleep(ctx, releasePoll); err != nil {
		return false, err
	}

	names := make([]string, len(open))
	for i, g := range open {
		names[i] = g.Group
	}
	positions, err := r.DB.Groups.Positions(ctx, r.Consumer.Name, names)
	for i, p := range positions {
		g := open[i]
		progressed = progressed || p.Next != g.Next
		g.Position = p
		g.gaps = slices.DeleteFunc(g.gaps, func(s span) bool { return s.to <= p.Next })
		if p.Stopped {
			g.gaps = nil
			g.then = obstacle{number: p.Next, text: isStopped}
		}
	}

	return progressed, err
}

func (r *release) leave(g *waitingGroup, why obstacle) {
	unshown := !r.sel.Shown.concerns(g.Group, why.number)
	i := slices.IndexFunc(r.report.Left, func(l LeftGroups) bool {
		return l.Why.String() == why.text.String() && l.Unshown == unshown
	})
	if i < 0 {
		i = len(r.report.Left)
		r.report.Left = append(r.report.Left, LeftGroups{
			Why: why.text, Doubt: why.doubt, Unshown: unshown, Group: g.Group, Number: why.number,
		})
	}
	r.report.Left[i].Groups++
}
