package formats

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

const (
	release1 = "7a9ae20"
	release2 = "e3ebfa9"
	release3 = "dcf7982"
	release4 = "41204895"
	release5 = "39ef692b"
	release6 = "bc2cf063"
	release7 = "37dab8ea"
	release8 = "b0b24ad7"
	release9 = "44de440e"

	// The recordings of the program in shop/format3.
	service3 = release3 + "/service"
	service4 = release4 + "/service"
	// The recordings of the program in shop/format4.
	kept7       = release7 + "/kept"
	kept4       = release4 + "/kept"
	recovering4 = release4 + "/recovering"
	recovering6 = release6 + "/recovering"
	recovering7 = release7 + "/recovering"
	recovering8 = release8 + "/recovering"
	recovering9 = release9 + "/recovering"
	// The recording of the program in shop/format5.
	lanes5 = release5 + "/lanes"
	// The recordings of the programs in shop/format6.
	watermill6 = release6 + "/watermill"
	takeover6  = release6 + "/takeover"
	// The recording of the program in shop/format7.
	holds7 = release7 + "/holds"
	// The recordings of the programs in shop/format8.
	stored8  = release8 + "/stored"
	aliases8 = release8 + "/aliases"
	aside8   = release8 + "/aside"
	// The recordings of the programs in shop/format9.
	plain9     = release9 + "/plain"
	handWired9 = release9 + "/handwired"
	parts9     = release9 + "/parts"
	withheld9  = release9 + "/withheld"
	exchange9  = release9 + "/exchange"
)

var releases = []string{release1, release2, release3, release4, release5, release6, release7, release8, release9}

// backdatedFolders are the recordings whose times are moved into the past, see backdate.
var backdatedFolders = []string{
	"kept", "recovering", "lanes", "watermill", "takeover", "holds", "stored", "aliases", "calls", "aside",
	"plain", "handwired", "parts", "withheld", "exchange",
}

// recording is what one release left on one database.
type recording struct {
	release, driver string
	backdated       bool              // see backdate
	topicIDs        *strings.Replacer // see loadKafka; nil without Kafka
}

func eachRecording(t *testing.T, release string, test func(t *testing.T, r recording)) {
	eachRecordingOn(t, release, shop.Drivers, test)
}

// eachRecordingOn is eachRecording for what only some databases store.
func eachRecordingOn(t *testing.T, release string, drivers []string, test func(t *testing.T, r recording)) {
	for _, driver := range testkit.Sample(t, drivers...) {
		t.Run(strings.ReplaceAll(release, "/", "-")+"-"+driver, func(t *testing.T) {
			t.Parallel()
			backdated := slices.Contains(backdatedFolders, path.Base(release))
			test(t, recording{release: release, driver: driver, backdated: backdated})
		})
	}
}

// format returns the number of the storage format.
func (r recording) format() int {
	release, _, _ := strings.Cut(r.release, "/")
	return slices.Index(releases, release) + 1
}

func (r recording) file(t *testing.T, ending string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", r.release, r.driver+ending))
	shop.Must(t, err)
	if r.topicIDs != nil {
		text = []byte(r.topicIDs.Replace(string(text)))
	}
	if r.backdated {
		return backdate(text)
	}
	return text
}

// times matches the dates of a recording, and SQLite's milliseconds since 1970.
var times = regexp.MustCompile(`\b20(2[6-9]|[3-9]\d)-\d\d-\d\d|\b1[7-9]\d{11}\b`)

// backdate moves all times back by four years, so that they have passed, whatever this clock shows. A replay and a
// recovery compare many of them with the present.
func backdate(text []byte) []byte {
	const fourYears = (4*365 + 1) * 24 * time.Hour

	return times.ReplaceAllFunc(text, func(found []byte) []byte {
		if day, err := time.Parse(time.DateOnly, string(found)); err == nil {
			return day.Add(-fourYears).AppendFormat(nil, time.DateOnly)
		}
		millis, _ := strconv.ParseInt(string(found), 10, 64)
		return strconv.AppendInt(nil, millis-fourYears.Milliseconds(), 10)
	})
}

// loadTables restores the dump to a new database, and migrates it with the CLI.
func (r recording) loadTables(t *testing.T) shop.Database {
	t.Helper()
	d := r.loadDump(t)
	mustRun(t, d, "migrate", "--apply")
	return d
}

// loadDump restores the tables as the release left them, for an upgrade in place.
func (r recording) loadDump(t *testing.T) shop.Database {
	t.Helper()
	d := r.loadCopy(t)
	if bytes.Contains(r.file(t, ".sql"), []byte("sekali_outbox_relay")) {
		forgetPlace(t, d)
	}

	return d
}

// loadCopy restores the dump to a new database. Since format 9, a service takes that for a copy, and withholds its work.
func (r recording) loadCopy(t *testing.T) shop.Database {
	t.Helper()
	d := shop.NewDatabase(t, r.driver)
	d.Load(t, r.file(t, ".sql"))

	return d
}

// forgetPlace lets a new database pass for the recorded one. It removes the database's identity and addresses from the
// record of package environment, and keeps what the release has withheld.
func forgetPlace(t *testing.T, d shop.Database) {
	t.Helper()
	update := "UPDATE sekali_outbox_relay SET holder = ? WHERE id = -1"
	if d.Driver == "postgres" {
		update = strings.Replace(update, "?", "$1", 1)
	}

	for _, stored := range d.Column(t, "SELECT holder FROM sekali_outbox_relay WHERE id = -1") {
		var members map[string]json.RawMessage
		shop.Must(t, json.Unmarshal([]byte(stored), &members))
		for _, name := range []string{"cluster", "database", "services"} {
			delete(members, name)
		}

		rest, err := json.Marshal(members)
		shop.Must(t, err)
		_, err = d.DB.Exec(update, string(rest))
		shop.Must(t, err)
	}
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

// loadServiceQueues is loadQueues for a program on package service, whose queues are declared.
func (r recording) loadServiceQueues(t *testing.T, s *shop.Shop) {
	t.Helper()
	for queue, msgs := range r.queues(t) {
		for _, p := range msgs {
			if strings.Contains(queue, ".retry.") {
				p.Expiration = "1"
			}
			s.Publish(queue, p)
		}
	}
}

// onMigrated runs a test on the recording of each database, after the migration.
func onMigrated(t *testing.T, release string, test func(t *testing.T, r recording, d shop.Database)) {
	eachRecording(t, release, func(t *testing.T, r recording) { test(t, r, r.loadTables(t)) })
}

// migrateByHand migrates the parts that a hand-wired program has.
func migrateByHand(t *testing.T, d shop.Database) {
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
