package servicetest_test

import (
	"context"
	"database/sql"
	"errors"
	"net/http"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

var (
	storedConfig = service.Config{Name: "shop", Concurrency: 8}
	byItem       = service.Options{Lane: "json:/item"}
)

const journal = "CREATE TABLE journal (seq INTEGER PRIMARY KEY, id TEXT NOT NULL)"

func send(id, item string) servicetest.Input {
	return servicetest.Send(placed, Order{ID: id, Item: item})
}

// onSQLite starts a service whose only table is the journal.
func onSQLite(t testing.TB, c service.Config, add func(app *service.App)) *servicetest.Service {
	return servicetest.New(t, "sqlite", sqliteinbox.Database, journal, c, func(app *service.App, _ *sql.DB) http.Handler {
		add(app)
		return nil
	})
}

// refusalOf returns why a service does not start, or "".
func refusalOf(t *testing.T, c service.Config, add func(app *service.App)) string {
	r := &report{TB: t}
	var test sync.WaitGroup
	test.Go(func() { onSQLite(r, c, add) })
	test.Wait()

	return r.failure
}

func note(ctx context.Context, app *service.App, id string) error {
	_, err := app.DB().ExecContext(ctx, "INSERT INTO journal (id) VALUES ($1)", id)
	return err
}

func wantJournal(t *testing.T, shop *servicetest.Service, want string) {
	t.Helper()
	var got string
	testkit.Must(t, shop.DB().QueryRowContext(t.Context(), "SELECT group_concat(id, ' ' ORDER BY seq) FROM journal").Scan(&got))
	if got != want {
		t.Errorf("the journal is %q, want %q", got, want)
	}
}

func TestAReadAndAWriteAreSafeOnlyWithinALane(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, c := range map[string]struct {
		lane  string
		loses bool
	}{
		"one lane":  {"json:/item", false},
		"two lanes": {"json:/id", true},
		"no lane":   {"", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			setUp := func(app *service.App, _ *sql.DB) http.Handler {
				reserve := func(ctx context.Context, _ Order) error { return readThenWrite("")(ctx, app.DB()) }
				service.Handle(app, placed, reserve, service.Options{Lane: c.lane})
				return nil
			}
			shop := servicetest.New(t, testkit.Postgres(t), declaredPostgres, schema, storedConfig, setUp)

			if c.loses {
				mentions(t, reported(t, shop, twoOrders()...), "reads without a lock")
				return
			}
			shop.Deliver(t, twoOrders()...)
			wantStock(t, shop, 8)
		})
	}
}

func TestALaneIsKeptOnAWatermillRouter(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	c := service.Config{Name: "shop", Handlers: map[string]service.HandlerConfig{"reserve": {Options: byItem}}}
	shop := servicetest.New(t, testkit.Postgres(t), declaredPostgres, schema, c, func(app *service.App, _ *sql.DB) http.Handler {
		r, err := app.NewRouter(message.RouterConfig{}, nil)
		testkit.Must(t, err)
		r.AddConsumerHandler("reserve", placed.Name, offline{}, func(msg *message.Message) error {
			return readThenWrite("")(msg.Context(), app.DB())
		})
		return nil
	})

	shop.Deliver(t, twoOrders()...)
	wantStock(t, shop, 8)
	mentions(t, reported(t, shop, servicetest.Send(service.Topic[[]byte]{Name: placed.Name}, []byte("{}"))), "has no lane")
}

func TestAMessageThatWaitsInItsLaneTakesPartInNoRace(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	setUp := func(app *service.App, _ *sql.DB) http.Handler {
		service.Handle(app, placed, func(ctx context.Context, o Order) error {
			var earlier int
			if err := app.DB().QueryRowContext(ctx, "SELECT count(*) FROM seen WHERE id = 'desk-1'").Scan(&earlier); err != nil {
				return err
			}
			if o.ID == "desk-2" && earlier == 0 {
				t.Error("desk-2 has run before desk-1")
			}
			_, err := app.DB().ExecContext(ctx, "INSERT INTO seen VALUES ($1)", o.ID)
			return err
		}, byItem)
		return nil
	}
	shop := servicetest.New(t, testkit.Postgres(t), pginbox.Database, "CREATE TABLE seen (id TEXT)", storedConfig, setUp)

	shop.Deliver(t, send("lamp-1", "lamp"), send("desk-1", "desk"), send("desk-2", "desk"))
}

// needingDesk fails lamp-1 until desk-1 has taken effect.
func needingDesk(app *service.App) {
	service.Handle(app, placed, func(ctx context.Context, o Order) error {
		var desks int
		if err := app.DB().QueryRowContext(ctx, "SELECT count(*) FROM journal WHERE id = 'desk-1'").Scan(&desks); err != nil {
			return err
		}
		if o.ID == "lamp-1" && desks == 0 {
			return errors.New("the lamp needs a desk")
		}
		return note(ctx, app, o.ID)
	}, byItem)
}

func TestALaneWaitsForItsFailingMessage(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, needingDesk)

	shop.Deliver(t, send("lamp-1", "lamp"), send("lamp-2", "lamp"), send("desk-1", "desk"))
	wantJournal(t, shop, "desk-1 lamp-1 lamp-2")
}

func TestAMessageThatNeedsALaterOneOfItsLaneFailsTheTest(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, needingDesk)

	mentions(t, reported(t, shop, send("lamp-1", "lamp"), send("desk-1", "lamp")), "the lamp needs a desk")
}

func TestBatchesKeepTheOrderOfALane(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, func(app *service.App) {
		service.HandleBatch(app, placed, func(ctx context.Context, orders []Order) error {
			if len(orders) > 1 {
				t.Errorf("a batch has %v, in any order", orders)
			}
			return note(ctx, app, orders[0].ID)
		}, byItem)
	})

	shop.Deliver(t, send("lamp-1", "lamp"), send("lamp-2", "lamp"))
	wantJournal(t, shop, "lamp-1 lamp-2")
}

func TestAMessageWithoutALaneFailsTheTest(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, needingDesk)

	mentions(t, reported(t, shop, send("desk-1", ""), send("desk-2", "desk")), "has no lane", "json:/item")
}

func TestAServiceNeedsNoDeadLetterQueue(t *testing.T) {
	t.Parallel()
	c := storedConfig
	c.Router.Topology = &rabbit.Topology{DeadLetterQueue: func(string) string { return "" }}
	add := func(app *service.App) {
		service.Handle(app, placed, func(context.Context, Order) error { return nil }, service.Options{})
	}
	if refusal := refusalOf(t, c, add); refusal != "" {
		t.Error(refusal)
	}
}

func TestSendArrivesWithTheRoutingKeyThatIsItsType(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	placed := service.Topic[Order]{Name: "stock", Type: "order.placed", TypeFrom: "header:amqp-routing-key"}
	paid := service.Topic[Order]{Name: "stock", Type: "order.paid", TypeFrom: "header:amqp-routing-key"}
	shop := onSQLite(t, storedConfig, func(app *service.App) {
		for _, topic := range []service.Topic[Order]{placed, paid} {
			service.Handle(app, topic, func(ctx context.Context, _ Order) error { return note(ctx, app, topic.Type) }, byItem)
		}
	})

	shop.Deliver(t, servicetest.Send(placed, Order{"o-1", "lamp"}), servicetest.Send(paid, Order{"o-1", "lamp"}))
	wantJournal(t, shop, "order.placed order.paid")
}

func TestClaimsHaveTheirLanesAsInProduction(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, func(app *service.App) {
		service.Handle(app, placed, func(ctx context.Context, o Order) error { return note(ctx, app, o.ID) }, byItem)
	})
	shop.Deliver(t, send("apple-1", "apple"))

	const query = "SELECT count(*) FROM processed_messages WHERE sekali_lane = CAST('apple' AS BLOB)"
	var claims int
	testkit.Must(t, shop.DB().QueryRowContext(t.Context(), query).Scan(&claims))
	if claims != 1 {
		t.Errorf("%d claims have the lane, want 1", claims)
	}
}
