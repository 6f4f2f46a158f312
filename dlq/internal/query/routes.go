package query

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// Routes implements letter.Routes.
func Routes(ctx context.Context, l *store.Table, ids []int64) (_ map[int64]letter.Route, err error) {
	defer store.Explainf(&err, "read the routing keys of letters")

	routes := make(map[int64]letter.Route)
	for some := range slices.Chunk(ids, store.PageSize) {
		page, err := l.Page(ctx, store.WithHeaders, " WHERE id IN ?", []any{some})
		if err != nil {
			return nil, err
		}
		for _, one := range page {
			if _, key, known := dead.RouteOf(one.Message, one.Queue); dead.StoredOf(one).AMQP {
				expired := one.Reason == dead.Expired && slices.ContainsFunc(dead.BrokerDeaths(one.Message), func(e dead.BrokerDeath) bool {
					return e.Queue == one.Queue && e.Reason == dead.Expired
				})
				routes[one.ID] = letter.Route{Queue: one.Queue, RoutingKey: key, KeyUnknown: !known, ExpiredThere: expired}
			}
		}
	}

	return routes, nil
}
