package formatstest

import (
	"database/sql"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/inttest/formatstest/shop"
	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

const (
	release1 = "7a9ae20"
	release2 = "e3ebfa9"
	release3 = "dcf7982"
	// service3 is the second recording of release3, of a program on package service.
	service3 = release3 + "/service"
)

var releases = []string{release1, release2, release3}

// recording is what one release left on one database.
type recording struct{ release, driver string }

func eachRecording(t *testing.T, release string, test func(t *testing.T, r recording)) {
	for _, driver := range shop.Drivers {
		t.Run(strings.ReplaceAll(release, "/", "-")+"-"+driver, func(t *testing.T) {
			t.Parallel()
			test(t, recording{release, driver})
		})
	}
}

func (r recording) file(t *testing.T, ending string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", r.release, r.driver+ending))
	shop.Must(t, err)
	return text
}

// loadTables restores the dump to a new database.
func (r recording) loadTables(t *testing.T) shop.Database {
	t.Helper()
	d := shop.NewDatabase(t, r.driver)
	dsn := d.DSN
	if r.driver == "mysql" {
		config, err := mysql.ParseDSN(dsn)
		shop.Must(t, err)
		config.MultiStatements = true
		dsn = config.FormatDSN()
	}

	db, err := sql.Open(r.driver, dsn)
	shop.Must(t, err)
	defer db.Close()
	_, err = db.Exec(testkit.PortableDump(r.file(t, ".sql")))
	shop.Must(t, err)
	return d
}

// queues returns the recorded messages. The time for which a retry waits has passed, whatever this clock shows.
func (r recording) queues(t *testing.T) (queues map[string][]amqp.Publishing) {
	t.Helper()
	shop.Must(t, json.Unmarshal(r.file(t, ".queues.json"), &queues))

	const notBefore = "sekali-not-before"
	for _, msgs := range queues {
		for _, p := range msgs {
			if at, ok := p.Headers[notBefore].(string); ok {
				p.Headers[notBefore] = "2000" + at[len("2000"):]
			}
		}
	}
	return queues
}

// loadQueues restores the messages. The retries expire at once, and the broker moves them to their work queue.
func (r recording) loadQueues(t *testing.T, s *shop.Shop) {
	t.Helper()
	queues := r.queues(t)
	for _, queue := range []string{shop.Dead, shop.Orders, shop.Retries} {
		for _, p := range queues[queue] {
			if queue == shop.Retries {
				p.Expiration = "1"
			}
			s.Publish(queue, p)
		}
	}
	ready := len(queues[shop.Orders]) + len(queues[shop.Retries])
	shop.Await(t, "the retries", func() bool { return s.Depth(shop.Orders) == ready })
}

func migrate(t *testing.T, d shop.Database) {
	t.Helper()
	shop.Must(t, d.MigrateInbox(t.Context()))
	migrateOthers(t, d.DB)
}

func migrateOthers(t *testing.T, db *sql.DB) {
	t.Helper()
	shop.Must(t, dlq.Migrate(t.Context(), db))
	shop.Must(t, outbox.Migrate(t.Context(), db))
	shop.Must(t, calls.Migrate(t.Context(), db))
	shop.Must(t, order.Migrate(t.Context(), db))
}

func want[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s:\n got %v\nwant %v", what, got, want)
	}
}
