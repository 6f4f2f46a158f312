package letters

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// WithoutSekali reports whether all letters would go to RabbitMQ queues without a registered consumer. No claim then
// proves anything about them, so they need AcceptUnknown, and a ramp would wait in vain.
func (p Preflight) WithoutSekali() bool {
	return p.hasPlainRoutes && !slices.ContainsFunc(p.Targets, Target.isRegistered)
}

func (t Target) isRegistered() bool { return t.status.Consumer != "" }

func (p Preflight) hasUnregistered() bool {
	return slices.ContainsFunc(p.Targets, func(t Target) bool { return !t.isRegistered() })
}

// checkRoutes looks at the letters for consumers without Sekali. It warns of those that would arrive under their queue's
// name, because their first routing key is unknown.
func (p *Preflight) checkRoutes(ctx context.Context, s *system.System, c dlq.RedriveConfig) error {
	if p.Plan.Sent == 0 || !p.hasUnregistered() {
		return nil
	}
	ids, err := plainRoutes(ctx, s, c.Filter)
	if err != nil {
		return err
	}
	p.hasPlainRoutes = len(ids) > 0
	p.checkWaitQueues(slices.Collect(maps.Keys(ids)))

	byQueue := func(a, b letter.Route) int { return cmp.Compare(a.Queue, b.Queue) }
	for _, route := range slices.SortedFunc(maps.Keys(ids), byQueue) {
		if !route.KeyUnknown {
			continue
		}
		sent, err := countSent(ctx, s, c, ids[route])
		if err != nil {
			return err
		}
		if sent > 0 {
			p.KeyChanges = append(p.KeyChanges, advice.Textf("%s will arrive with the routing key %q, because no header "+
				"records their first routing key", advice.Plural(sent, "letter"), route.Queue))
		}
	}
	p.Warnings = append(p.Warnings, p.KeyChanges...)

	return nil
}

// plainRoutes returns the IDs of the chosen letters for RabbitMQ that no registered consumer gets, by their routes.
func plainRoutes(ctx context.Context, s *system.System, f dlq.Filter) (map[letter.Route][]int64, error) {
	if len(f.States) == 0 {
		f.States = []dlq.State{dlq.Waiting, dlq.Sending}
	}

	var plain []int64
	var page []*dlq.Letter
	judgePage := func() error {
		judged, err := s.Letters.Judge(ctx, page...)
		for i, j := range judged {
			if j.Inbox == "" {
				plain = append(plain, page[i].ID)
			}
		}
		page = nil
		return err
	}
	for l, err := range s.Letters.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return nil, err
		}
		page = append(page, l)
		if len(page) < numbering.Page {
			continue
		}
		if err := judgePage(); err != nil {
			return nil, err
		}
	}
	if err := judgePage(); err != nil {
		return nil, err
	}

	routes, err := letter.RoutesOf(s.Letters)(ctx, plain)
	ids := make(map[letter.Route][]int64)
	for id, route := range routes {
		ids[route] = append(ids[route], id)
	}

	return ids, err
}
