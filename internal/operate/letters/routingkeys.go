package letters

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

const (
	// checkedKeys limits the routing keys about which a plan asks the broker. Keys can contain an ID.
	checkedKeys = 1000
	// namedKeys limits the routing keys in one warning.
	namedKeys = 3
)

// keyRisk is why letters may lose their routing key. It completes the warning.
type keyRisk string

const (
	keyNamesQueue keyRisk = "another queue has the key as its name, and would get the letters, too"
	keyIsHidden   keyRisk = "the broker does not say whether a queue has the key as its name, which would get the letters, " +
		"too: such a queue may be exclusive, or this user may lack the permission to look"
	keyIsUnusable  keyRisk = "the key is too long, or is a reply address"
	keyIsUnknown   keyRisk = "no header records their first routing key"
	keyIsUnchecked keyRisk = "the broker was not asked whether a queue has the key as its name; the redrive keeps each key " +
		"that no queue has"
)

// keyChange is the letters of one queue that share a risk.
type keyChange struct {
	queue string
	risk  keyRisk
	ids   []int64
	keys  []string
}

// WithoutSekali reports whether all letters would go to RabbitMQ queues without a registered consumer. No claim then
// proves anything about them, so they need AcceptUnknown, and a ramp would wait in vain.
func (p Preflight) WithoutSekali() bool {
	return p.hasPlainRoutes && !slices.ContainsFunc(p.Targets, Target.isRegistered)
}

func (t Target) isRegistered() bool { return t.status.Consumer != "" }

// warnRoutingKeys says which letters would reach a consumer without Sekali under another routing key than at first. The
// publisher decides by the same rule, see wire.Keeping.
func (p *Preflight) warnRoutingKeys(ctx context.Context, s *system.System, c dlq.RedriveConfig) error {
	if p.Plan.Sent == 0 || !slices.ContainsFunc(p.Targets, func(t Target) bool { return !t.isRegistered() }) {
		return nil
	}
	ids, err := plainRoutes(ctx, s, c.Filter)
	if err != nil {
		return err
	}
	p.hasPlainRoutes = len(ids) > 0

	var changes []*keyChange
	for _, risky := range riskyRoutes(ctx, s, ids) {
		at := slices.IndexFunc(changes, func(c *keyChange) bool { return c.queue == risky.Queue && c.risk == risky.risk })
		if at < 0 {
			at = len(changes)
			changes = append(changes, &keyChange{queue: risky.Queue, risk: risky.risk})
		}
		changes[at].ids = append(changes[at].ids, ids[risky.Route]...)
		changes[at].keys = append(changes[at].keys, risky.RoutingKey)
	}

	for _, change := range changes {
		sent, err := countSent(ctx, s, c, change.ids)
		if err != nil {
			return err
		}
		if sent > 0 {
			p.KeyChanges = append(p.KeyChanges, change.warning(sent))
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

type riskyRoute struct {
	letter.Route

	risk keyRisk
}

// riskyRoutes asks the broker about the routes, first about those with the most letters.
func riskyRoutes(ctx context.Context, s *system.System, ids map[letter.Route][]int64) (risky []riskyRoute) {
	routes := slices.SortedFunc(maps.Keys(ids), func(a, b letter.Route) int {
		return cmp.Or(cmp.Compare(len(ids[b]), len(ids[a])), cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.RoutingKey, b.RoutingKey))
	})

	ctx, cancel := context.WithTimeout(ctx, s.Timeout) // for all questions together
	defer cancel()
	for i, route := range routes {
		if risk := riskOf(ctx, s, route, i < checkedKeys); risk != "" {
			risky = append(risky, riskyRoute{Route: route, risk: risk})
		}
	}

	return risky
}

// riskOf returns "" if letters keep their routing key.
func riskOf(ctx context.Context, s *system.System, route letter.Route, mayAsk bool) keyRisk {
	keeping := wire.KeepingOf(route.Queue, route.RoutingKey)
	switch {
	case route.KeyUnknown:
		return keyIsUnknown
	case keeping == wire.KeyIsUnusable:
		return keyIsUnusable
	case keeping != wire.KeyNeedsCheck:
		return ""
	case !mayAsk || s.Broker == nil || ctx.Err() != nil:
		return keyIsUnchecked
	}

	count, err := port.Count(ctx, s.Broker, route.RoutingKey)
	switch {
	case errors.Is(err, errors.ErrUnsupported), err != nil && ctx.Err() != nil:
		return keyIsUnchecked
	case err != nil:
		return keyIsHidden
	case !count.Missing:
		return keyNamesQueue
	}

	return ""
}

func (c *keyChange) warning(sent int64) advice.Text {
	letters := advice.Plural(sent, "letter")
	if c.risk == keyIsUnknown {
		return advice.Textf("%s will arrive with the routing key %q, because %s", letters, c.queue, string(c.risk))
	}

	var keys []string
	for _, key := range c.keys[:min(len(c.keys), namedKeys)] {
		keys = append(keys, strconv.Quote(key))
	}
	if others := len(c.keys) - namedKeys; others > 0 {
		keys = append(keys, advice.Plural(others, "other key"))
	}

	will := "will"
	if c.risk == keyIsUnchecked {
		will = "may"
	}

	return advice.Textf("%s %s arrive with the routing key %q instead of %s, because %s. A consumer that chooses by the key "+
		"must then read it from the header %s", letters, will, c.queue, strings.Join(keys, ", "), string(c.risk), wire.HeaderRoutingKey)
}
