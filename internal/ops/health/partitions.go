package health

import (
	"context"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// readStops gives the queues of a database their stopped partitions and hand-backs.
func (h *Health) readStops(ctx context.Context, d system.Database) error {
	readsLog := func(q queues.Queue) bool {
		return q.Inbox == d.Name && queues.MayHavePositions(q.Queue, queues.TraitsOf(q.Status))
	}
	if !slices.ContainsFunc(h.Queues, readsLog) {
		return nil
	}

	all, err := queues.Partitions(ctx, d)
	for i, q := range h.Queues {
		if q.Inbox == d.Name && !q.Retired() {
			h.Queues[i].HandBack = handBackOf(q, all)
			h.Queues[i].Positions = divergedPositions(q, all)
			h.Queues[i].TakenOver = slices.ContainsFunc(all, func(p queues.Partition) bool {
				return p.Consumer.Name == q.Consumer && p.Old.Name != ""
			})
		}
	}

	all = slices.DeleteFunc(all, func(p queues.Partition) bool { return p.Stopped == offsets.HandedBack })
	for _, stop := range queues.StopsOf(all) {
		for i, q := range h.Queues {
			if q.Inbox == d.Name && q.Consumer == stop[0].Consumer.Name && !q.Retired() {
				h.Queues[i].Stops = append(h.Queues[i].Stops, stop)
			}
		}
	}

	return err
}

// divergedPositions returns all positions of a queue if its group may lack one of them, and otherwise nil.
func divergedPositions(q queues.Queue, all []queues.Partition) (rows []offsets.Position) {
	diverged := false
	for _, p := range all {
		if p.Consumer.Name == q.Consumer {
			rows = append(rows, p.Position)
			diverged = diverged || p.Found != offsets.Found{}
		}
	}
	if !diverged {
		return nil
	}

	return rows
}

// recountLags counts from the stored positions. Outside a service, the broker knows only the offsets of the groups.
func (h *Health) recountLags(ctx context.Context, s *system.System) {
	transport, ok := port.CountedBy(s.Broker)
	if !ok || h.embedded {
		return
	}
	link := offsets.LinkOf(transport)
	if link == nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, s.Timeout)
	defer cancel()
	for i := range h.Queues {
		q := &h.Queues[i]
		if q.Broker == nil || q.HandBack != nil || len(q.Positions) == 0 {
			continue
		}

		logs, err := link.Log.Partitions(ctx, q.Positions[0].Topic)
		if err != nil {
			q.Broker = nil
			h.Unknown = system.AppendUnknown(h.Unknown, system.Unknown{Kind: system.TheBroker, Err: err})
			continue
		}
		q.Broker.Waiting, _ = offsets.Lag(logs, q.Positions)
		if q.Broker.Consumers == 0 && offsets.LagIsEmpty(ctx, link.Log, q.Positions[0].Topic, logs, q.Positions) {
			q.Broker.Waiting = 0
		}
	}
}

func addStops(p *problem.List, q queues.Queue) {
	for _, stop := range q.Stops {
		p.Addf(q.Problem(problem.InConsumer, problem.KindStalled), "%s: %s", q.Label(), stop.Advice())
	}
}

// showsAsStops reports whether an instance is not ready only because of partitions that are problems already.
func (h Health) showsAsStops(database string, stall history.Stall) bool {
	for line := range strings.Lines(stall.Text) {
		named := func(p queues.Partition) bool { return p.Database == database && strings.Contains(line, p.Problem()) }
		shows := func(q queues.Queue) bool { return slices.ContainsFunc(slices.Concat(q.Stops...), named) }
		if !slices.ContainsFunc(h.Queues, shows) {
			return false
		}
	}

	return stall.Text != ""
}
