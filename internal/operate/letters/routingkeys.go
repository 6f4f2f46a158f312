package letters

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/operate/system"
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
	queue   string
	risk    keyRisk
	letters int64
	keys    []string
}

// WithoutSekali reports whether all letters would go to RabbitMQ queues without a registered consumer. No claim then
// proves anything about them, so they need AcceptUnknown, and a ramp would wait in vain.
func (p Preflight) WithoutSekali() bool {
	var plain int64
	for _, n := range letter.RoutesOf(p.Plan) {
		plain += n
	}
	registered := slices.ContainsFunc(p.Targets, func(t Target) bool { return t.status.Consumer != "" })

	return plain > 0 && plain == p.Plan.Sent && !registered
}

// warnRoutingKeys says which letters would reach a consumer without Sekali under another routing key than at first. The
// publisher decides by the same rule, see wire.Keeping.
func (p *Preflight) warnRoutingKeys(ctx context.Context, s *system.System) {
	letters := letter.RoutesOf(p.Plan)
	routes := slices.SortedFunc(maps.Keys(letters), func(a, b letter.Route) int {
		return cmp.Or(cmp.Compare(letters[b], letters[a]), cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.RoutingKey, b.RoutingKey))
	})

	ctx, cancel := context.WithTimeout(ctx, s.Timeout) // for all questions together
	defer cancel()

	var changes []*keyChange
	for i, route := range routes {
		risk := riskOf(ctx, s, route, i < checkedKeys)
		if risk == "" {
			continue
		}

		at := slices.IndexFunc(changes, func(c *keyChange) bool { return c.queue == route.Queue && c.risk == risk })
		if at < 0 {
			at = len(changes)
			changes = append(changes, &keyChange{queue: route.Queue, risk: risk})
		}
		changes[at].letters += letters[route]
		changes[at].keys = append(changes[at].keys, route.RoutingKey)
	}

	for _, c := range changes {
		p.KeyChanges = append(p.KeyChanges, c.warning())
	}
	p.Warnings = append(p.Warnings, p.KeyChanges...)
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

func (c *keyChange) warning() advice.Text {
	letters := advice.Plural(c.letters, "letter")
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
