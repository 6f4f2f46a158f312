//go:build long

package cli

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// runService runs an instance until the test ends.
func runService(t testing.TB, db inbox.Database, broker string, c service.Config, declare func(*service.App)) *service.App {
	c.Migrate, c.Logger = true, silent.Logger
	app, err := service.Open(t.Context(), db, broker, c)
	testkit.Must(t, err)
	declare(app)

	t.Cleanup(func() { testkit.Must(t, app.Close()) })
	testkit.Serve(t, app)

	return app
}

func TestRealServicesAreRedWithTheirCause(t *testing.T) {
	t.Parallel()
	broker := testkit.NewVirtualHost(t)
	stock, billing, mail := newShop(t, places[0]), newShop(t, places[1]), newShop(t, places[2])
	operator := caller{t: t, env: []string{
		"SEKALI_AMQP_URL=" + broker, "SEKALI_INBOX_STOCK=" + stock.dsn, "SEKALI_INBOX_BILLING=" + billing.dsn, "SEKALI_INBOX_MAIL=" + mail.dsn,
	}}

	var fixed atomic.Bool
	released := make(chan struct{})
	release := sync.OnceFunc(func() { close(released) })
	defer release()
	topic := func(name string) service.Topic[int] { return service.Topic[int]{Name: name, EventID: strconv.Itoa} }
	failsEach := func(nth int) func(context.Context, int) error {
		return func(_ context.Context, n int) error {
			if n%nth == 0 && !fixed.Load() {
				return errors.New("the tax service says no")
			}
			return nil
		}
	}
	config := func(name string) (c service.Config) {
		// A message that is being retried is in no queue. The counts are compared after a minute, between two retries.
		c.Name = name
		c.Router.Stack.Delays = []time.Duration{45 * time.Second}
		return c
	}

	channel := testkit.Channel(t, broker)
	testkit.Declare(t, channel, amqp.Table{"x-max-length": 0, "x-overflow": "reject-publish"}, "shipped")
	runService(t, pginbox.Database(billing.db, pginbox.Config{}), broker, config("billing"), func(app *service.App) {
		service.Handle(app, topic("invoices"), failsEach(3), service.Options{})
		service.Handle(app, topic("refunds"), func(context.Context, int) error { <-released; return nil }, service.Options{})
	})
	runService(t, mysqlinbox.Database(mail.db, mysqlinbox.Config{}), broker, config("mail"), func(app *service.App) {
		service.Handle(app, topic("mails"), failsEach(1000), service.Options{})
	})
	shop := runService(t, sqliteinbox.Database(stock.db, sqliteinbox.Config{}), broker, config("stock"), func(*service.App) {})

	send := func(queue string, n int) {
		for i := 1; i <= n; i++ {
			msg := amqp.Publishing{MessageId: strconv.Itoa(i), Body: fmt.Append(nil, i)}
			testkit.Must(t, channel.PublishWithContext(t.Context(), "", queue, true, false, msg))
		}
	}
	var status result
	await := func(what string, limit time.Duration, done func(problems string) bool) {
		t.Helper()
		began := time.Now()
		met := testkit.Poll(limit, func() bool {
			if status = operator.call("status"); strings.Contains(status.errText, "problem: mails") {
				t.Fatalf("one in a thousand is a problem:\n%s", status.both)
			}
			return done(status.errText)
		})
		if !met {
			t.Fatalf("not %s within %s:\n%s", what, limit, status.both)
		}
		t.Logf("%s after %s", what, time.Since(began).Round(time.Second))
	}
	has := func(text string) func(string) bool {
		return func(all string) bool { return strings.Contains(all, text) }
	}

	testkit.Must(t, shop.InTx(t.Context(), func(ctx context.Context) error { return topic("shipped").Publish(ctx, shop, 1) }))
	send("invoices", 90)
	send("refunds", 1)
	send("mails", 4000)
	await("failing", time.Minute, has("messages failed: the tax service says no"))
	await("stalled", time.Minute, has("refunds: stalled in 1 of 1 instance"))
	await("stuck", 2*time.Minute, has(`topic "shipped": `))
	t.Log(status.both)

	views := new(views)
	views.add(t, status, operator.pages(), "refunds: stalled|invoices: 30 of 90 messages failed: the tax service says no|"+
		`outbox stock: 1 unsent message since *, topic "shipped": `, "1 consumer failing, 2 other problems")
	views.checkAlerts(t)

	fixed.Store(true)
	release()
	_, err := channel.QueueDelete("shipped", false, false, false)
	testkit.Must(t, err)
	testkit.Declare(t, channel, nil, "shipped")
	await("healthy", 2*time.Minute, func(string) bool { return strings.Contains(status.out, "Status: Healthy") })
}
