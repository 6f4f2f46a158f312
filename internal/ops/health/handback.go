package health

import (
	"cmp"
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// handBackOf returns what the positions say about a queue's hand-back, or nil if there is none.
func handBackOf(q queues.Queue, all []queues.Partition) *queues.HandBack {
	var state queues.HandBack
	var requested bool
	var unfinished int
	for _, p := range all {
		if p.Consumer.Name != q.Consumer {
			continue
		}
		requested = requested || p.HandBack
		state.Group = cmp.Or(state.Group, p.Old.Name)
		if p.Stopped != offsets.HandedBack {
			unfinished++
		}
	}

	if !requested {
		return nil
	}
	if unfinished > 0 {
		state.Left = append(state.Left, advice.Textf("%s, which running instances of this release must finish",
			advice.Plural(unfinished, "partition")))
	}

	return &state
}

// judgeHandBacks adds the stored work to each hand-back. Work moves between tables while they are read, and a Memory
// has older counts. So a second reading, which follows the positions and has no limit, must confirm that nothing is left.
func (h *Health) judgeHandBacks(ctx context.Context, s *system.System) {
	var again *Health
	for _, q := range h.Queues {
		state := q.HandBack
		if state == nil {
			continue
		}

		state.Left = append(state.Left, h.storedWork(q.Inbox, q.Consumer)...)
		if len(state.Left) > 0 {
			continue
		}
		if again == nil {
			again = &Health{Unknown: slices.Clone(s.Unknown)}
			again.readStored(ctx, s, nil, nil)
		}
		state.Left = again.storedWork(q.Inbox, q.Consumer)
		state.Done = len(state.Left) == 0
	}
}

// storedWork names the records that a consumer's positions have passed, and that have not taken effect.
func (h *Health) storedWork(database, consumer string) (left []advice.Text) {
	i := slices.IndexFunc(h.Queues, func(q queues.Queue) bool { return q.Inbox == database && q.Consumer == consumer })
	unread := slices.ContainsFunc(h.Unknown, func(u system.Unknown) bool { return u.Kind != system.TheBroker })
	if i < 0 || unread {
		return []advice.Text{advice.Prose("whatever is in the tables that were not read")}
	}
	q := h.Queues[i]

	add := func(n int64, noun string, next advice.Command) {
		if n > 0 {
			left = append(left, advice.Textf("%s (%s)", queues.AtLeast(n, noun, h.Partial), next))
		}
	}

	stored := q.Retries.Count
	for _, t := range h.tableQueues {
		if t.belongsTo(q) {
			stored = max(stored, t.Rows)
		} else if t.hasLettersOf(q) {
			add(t.Rows, "uncollected dead letter", advice.CollectAll.With(t.Queue))
		}
	}
	add(stored, "stored message", advice.InboxRetryNow.With(consumer).Why())
	add(q.Letters, "dead letter", advice.DLQKinds)

	for _, w := range h.Order {
		if w.Database == database && w.Consumer == consumer {
			add(w.Held, "held message", advice.OrderList)
		}
	}
	for _, u := range h.Uncertain {
		if u.Database == database && u.Consumer == consumer {
			add(u.Count, "uncertain call", advice.CallsList)
		}
	}
	for _, r := range h.Recovering {
		if r.Database == database {
			left = append(left, advice.Prose("the recovery of its database"))
		}
	}

	return left
}

// excuseHandBacks withdraws what other rules conclude from a consumer that has left its group on purpose.
func (h *Health) excuseHandBacks() {
	for i := range h.Queues {
		q := &h.Queues[i]
		if q.HandBack == nil {
			continue
		}

		q.Idle = false
		q.Unheard = false
		q.Delay = queues.Delay{}
		switch {
		case q.State == dlq.Absent && len(q.Instances) > 0:
			q.State = dlq.Runs
			q.Why = ""
		case q.State == dlq.Runs && len(q.Instances) == 0: // the group's members are the old consumer
			q.State = dlq.Absent
			q.Why = "no instance of its service runs"
		}
	}
}

// addHandBack counts a hand-back as a pause: an operator has stopped the reading, and nothing proves that another
// program reads instead.
func addHandBack(p *problem.List, q queues.Queue) {
	if q.HandBack != nil {
		p.Addf(q.Problem(problem.InConsumer, problem.KindPaused), "%s: %s", q.Label(), q.HandBackAdvice())
	}
}
