//go:build long && !race

package costs

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

var sizes = flag.Bool("sizes", false, "measure the sizes of rows for docs/operations/production.md")

type order struct {
	ID, Text string
	Fails    bool
}

func TestRowSizes(t *testing.T) {
	if !*sizes {
		t.Skip("a measurement: pass -sizes")
	}
	const events, letters, commands = 10_000, 1000, 300
	topic := service.Topic[order]{Name: "orders.stock", Group: func(o order) string { return o.ID }}

	for _, driver := range drivers {
		t.Run("events/"+driver, func(t *testing.T) {
			t.Parallel()
			m := newMeter(t, driver)
			app := m.startOrdered(topic)

			m.publishOrders(app, topic, events, false, "processed_messages")
			for _, table := range []string{"processed_messages", "sekali_sent", "sekali_order_groups", "sekali_outbox_numbers"} {
				m.logSize(events, table)
			}
		})

		t.Run("letters/"+driver, func(t *testing.T) {
			t.Parallel()
			m := newMeter(t, driver)
			app := m.startOrdered(topic)

			m.publishOrders(app, topic, letters, true, "sekali_dead_letters")
			m.logSize(letters, "sekali_dead_letters", "sekali_dead_letter_events", "sekali_letter_links")

			m.must(app.Inbox().Register(t.Context(), inbox.Consumer{Name: "orders.empty"}))
			note := inbox.Note{Who: "ada@example.com", Why: "the provider is available again"}
			for id := range int64(commands) {
				_, err := app.Letters().Redrive(t.Context(), confirmsAll{},
					dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{id + 1}}, Note: note, Rate: -1})
				m.must(err)
				_, err = app.Inbox().Purge(t.Context(), "orders.empty", inbox.PurgeOptions{Keep: time.Hour, Batch: 1, Note: note})
				m.must(err)
			}
			for _, table := range []string{"sekali_runs", "sekali_letter_actions", "sekali_actions"} {
				m.logSize(m.count("SELECT count(*) FROM "+table), table)
			}
		})
	}
}

func (m *meter) startOrdered(topic service.Topic[order]) *service.App {
	m.admin.SetMaxIdleConns(keepAll)
	database := pginbox.Database(m.admin, pginbox.Config{})
	if m.driver == mysql {
		database = mysqlinbox.Database(m.admin, mysqlinbox.Config{})
	}
	config := service.Config{Name: "shop", Migrate: true, KeepSent: service.Day, Concurrency: 4, Logger: new(testkit.Log).Logger()}
	app, err := service.Open(m.Context(), database, testkit.NewVirtualHost(m.T), config)
	m.must(err)
	m.Cleanup(func() { app.Close() })

	service.Handle(app, topic, func(_ context.Context, o order) error {
		if o.Fails {
			return service.Permanent(errors.New("the item is not in the catalogue"))
		}
		return nil
	}, service.Options{Key: "json:/ID", Order: &service.OrderConfig{}})
	m.must(app.Start(m.Context()))

	return app
}

// publishOrders sends bodies of about 1 kB that do not compress, and waits until each has a row in a table.
func (m *meter) publishOrders(app *service.App, topic service.Topic[order], orders int, fail bool, table string) {
	const together = 500
	var text strings.Builder
	for range 36 {
		text.WriteString(rand.Text())
	}

	for sent := together; sent <= orders; sent += together {
		m.must(app.InTx(m.Context(), func(ctx context.Context) (err error) {
			for range together {
				err = errors.Join(err, topic.Publish(ctx, app, order{watermill.NewUUID(), text.String(), fail}))
				if fail { // successes keep the circuit breaker closed
					err = errors.Join(err, topic.Publish(ctx, app, order{ID: watermill.NewUUID()}))
				}
			}
			return err
		}))
		testkit.Until(m, "rows in "+table, func() bool { return m.count("SELECT count(*) FROM "+table) >= sent })
	}
}

// logSize counts the pages of tables and their indexes, without the space that InnoDB reserves ahead.
func (m *meter) logSize(items int, tables ...string) {
	var bytes int
	for _, table := range tables {
		if m.driver == postgres {
			bytes += m.count("SELECT pg_relation_size(oid) + pg_indexes_size(oid) + coalesce(pg_relation_size(reltoastrelid), 0) " +
				"FROM pg_class WHERE relname = '" + table + "'")
			continue
		}
		m.exec("ANALYZE TABLE " + table)
		bytes += m.count("SELECT sum(stat_value) * @@innodb_page_size FROM mysql.innodb_index_stats " +
			"WHERE stat_name = 'n_leaf_pages' AND database_name = database() AND table_name = '" + table + "'")
	}

	m.Logf("%s %v: %d bytes for each of %d", m.driver, tables, bytes/max(items, 1), items)
}
