package servicetest_test

import (
	"context"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestEveryHandlerThatMatchesARoutingKeyIsTested(t *testing.T) {
	t.Parallel()
	config := service.Config{Name: "shop", Exchange: "events"}
	exact := service.Topic[Order]{Name: "order.placed"}
	withAudit := func(match service.Match) func(*service.App) {
		return func(app *service.App) {
			service.Handle(app, exact, func(ctx context.Context, o Order) error { return note(ctx, app, o.ID) }, service.Options{})
			service.Handle(app, service.Topic[[]byte]{Name: "order.#"}, func(ctx context.Context, _ []byte) error {
				return note(ctx, app, "audit")
			}, service.Options{Match: match})
		}
	}

	testkit.Says(t, refusalOf(t, config, withAudit(0)), "MatchAll", "MatchRest")

	shop := onSQLite(t, config, withAudit(service.MatchAll))
	shop.Deliver(t, servicetest.Send(exact, Order{ID: "o1", Item: "apple"}))
	wantJournal(t, shop, "o1 audit")
	if names := shop.Unreached(); len(names) > 0 {
		t.Errorf("no message has reached %q", names)
	}
}
