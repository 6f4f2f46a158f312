package health

import (
	"context"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/operate/problem"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/offsets"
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
