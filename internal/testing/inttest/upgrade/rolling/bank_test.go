//go:build long

package rolling

import (
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/router/artemis"
)

const (
	accounts = 8
	// hangLimit allows for the drain of lanes that keep receiving, on a busy machine.
	hangLimit = 5 * time.Minute
)

// entry is a message. Its account is its lane, whose entries are numbered from 1.
type entry struct{ account, number int }

// String returns the event ID.
func (e entry) String() string { return fmt.Sprint(e.account, "-", e.number) }

func (e entry) body() []byte {
	return fmt.Appendf(nil, `{"account":%d,"number":%d}`, e.account, e.number)
}

// destination is a new topic of a shared broker.
type destination struct {
	url, topic string
	publish    func([]entry)
}

func kafkaTopic(t *testing.T) destination {
	const partitions = 2

	url := testkit.KafkaURL(t)
	client := kafkakit.Client(t, url, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	topic := kafkakit.Topic(t, client, partitions)

	return destination{url + "?session_timeout=10s", topic, func(entries []entry) {
		var records []*kgo.Record
		for _, e := range entries {
			records = append(records, &kgo.Record{
				Topic: topic, Partition: int32(e.account % partitions), Key: fmt.Append(nil, e.account), Value: e.body(),
				Headers: []kgo.RecordHeader{{Key: "event_id", Value: []byte(e.String())}},
			})
		}
		testkit.Must(t, client.ProduceSync(t.Context(), records...).FirstErr())
	}}
}

// artemisQueue is exclusive, because Artemis itself reorders the groups of a shared queue at a kill.
func artemisQueue(t *testing.T) destination {
	url := testkit.ArtemisURL(t)
	queue := testkit.Name(t)
	testkit.ManageArtemis(t, url, "broker", "addAddressSettings", queue, `{"defaultExclusiveQueue":true}`)
	producer, err := artemis.New(url, artemis.Config{})
	testkit.Must(t, err)
	t.Cleanup(func() { producer.Close() })

	return destination{url, queue, func(entries []entry) {
		var msgs []*message.Message
		for _, e := range entries {
			msg := message.NewMessage(e.String(), e.body())
			msg.Metadata = message.Metadata{"event_id": e.String(), "JMSXGroupID": strconv.Itoa(e.account)}
			msgs = append(msgs, msg)
		}
		for _, err := range producer.ToTopics().PublishEach(t.Context(), queue, msgs...) {
			testkit.Must(t, err)
		}
	}}
}

// bank is one deployment of the program in the folder bank, with its producer.
type bank struct {
	*fleet

	began    time.Time
	database database
	dsn      string
	db       *sql.DB
	publish  func([]entry)

	loaded  bool           // the producer sends to each account in turn
	hurried bool           // retries do not wait for their backoff
	sent    [accounts]int  // the last number of each account
	letters map[entry]bool // they are redriven, so later entries pass them
	holding int            // further letters, which no entry passes
}

// newBank makes the test parallel.
func newBank(t *testing.T, create func(*testing.T) destination, d database) *bank {
	testkit.Heavy(t)
	to := create(t)
	dsn := d.create(t)

	b := &bank{
		began: time.Now(), database: d, dsn: dsn, db: testinbox.Open(t, d.driver, dsn), publish: to.publish,
		letters: map[entry]bool{},
	}
	b.fleet = &fleet{t: t, await: b.until, arguments: func(of build, flags []string) []string {
		return slices.Concat(flags, []string{
			"-build", of.name, "-driver", d.driver, "-dsn", dsn, "-broker", to.url, "-topic", to.topic,
		})
	}}

	b.exec("CREATE TABLE faults (kind TEXT, account INTEGER, lowest INTEGER, highest INTEGER)")
	b.exec("CREATE TABLE entries (account INTEGER, number INTEGER, previous INTEGER, build TEXT, from_table BOOLEAN)")
	b.exec("CREATE INDEX by_account ON entries (account, number)")
	return b
}

func (b *bank) stage(name string) {
	b.t.Helper()
	b.t.Logf("%4.1f s, %d entries: %s", time.Since(b.began).Seconds(), b.total(), name)
}

func (b *bank) total() (n int) {
	for _, sent := range b.sent {
		n += sent
	}
	return n
}

// send publishes the next entries of an account, and a copy of some.
func (b *bank) send(account, n int) {
	var entries []entry
	for range n {
		b.sent[account]++
		e := entry{account, b.sent[account]}
		entries = append(entries, e)
		if e.number%10 == 0 {
			entries = append(entries, e)
		}
	}
	b.publish(entries)
}

// until keeps up the load until done reports true.
func (b *bank) until(what string, done func() bool) {
	b.t.Helper()
	ticks := time.Tick(tick)

	for deadline := time.Now().Add(hangLimit); !done(); <-ticks {
		if time.Now().After(deadline) {
			b.t.Fatalf("waited %s for %s; the fronts are %q", hangLimit, what,
				b.column("SELECT concat_ws(' ', event_id, holder, due_at) FROM sekali_queued WHERE behind = 0"))
		}
		if b.loaded {
			b.send(b.total()%accounts, 1)
		}
		if b.hurried {
			b.retryNow()
		}
		b.checkInstances()
	}
}

// retryNow ends each backoff. It locks one row at a time, so that it hardly delays the instances.
func (b *bank) retryNow() {
	const waiting = "behind = 0 AND holder = '' AND due_at > created_at AND metadata LIKE '%sekali-attempt=%'"

	for _, id := range b.column("SELECT id FROM sekali_queued WHERE " + waiting) {
		_, err := b.db.Exec("UPDATE sekali_queued SET due_at = created_at WHERE id = " + id + " AND " + waiting)
		if err != nil {
			b.t.Log(err) // the next tick repeats it
		}
	}
}

// audit wants each entry once. Except for the letters, each must have read its predecessor's commit, and no later one.
func (b *bank) audit() {
	for account, sent := range b.sent {
		booked := b.column(fmt.Sprintf(
			"SELECT concat_ws(' ', number, previous, build) FROM entries WHERE account = %d ORDER BY number", account))
		if len(booked) != sent {
			b.t.Errorf("account %d has %d entries; want %d", account, len(booked), sent)
		}

		predecessor := 0
		for i, row := range booked {
			var number, previous int
			var by string
			_, err := fmt.Sscan(row, &number, &previous, &by)
			b.must(err)

			if number != i+1 {
				b.t.Fatalf("account %d has entry %d in the place of %d: one is lost or doubled", account, number, i+1)
			}
			if b.letters[entry{account, number}] {
				continue
			}
			if previous != predecessor {
				b.t.Fatalf("account %d: %s booked entry %d after %d; want after %d", account, by, number, previous, predecessor)
			}
			predecessor = number
		}
	}

	if n := b.count("SELECT count(*) FROM sekali_dead_letters"); n != len(b.letters)+b.holding {
		b.t.Errorf("%d dead letters; want %d", n, len(b.letters)+b.holding)
	}
}

func (b *bank) addFault(kind string, account, lowest, highest int) {
	b.exec(fmt.Sprintf("INSERT INTO faults VALUES ('%s', %d, %d, %d)", kind, account, lowest, highest))
}

func (b *bank) exec(statement string) {
	b.t.Helper()
	testkit.Exec(b.t, b.db, statement)
}

func (b *bank) count(format string, args ...any) int {
	b.t.Helper()
	return testkit.Count(b.t, b.db, fmt.Sprintf(format, args...))
}

func (b *bank) column(query string) (values []string) {
	b.t.Helper()
	rows, err := b.db.Query(query)
	b.must(err)
	defer rows.Close()

	for rows.Next() {
		var value string
		b.must(rows.Scan(&value))
		values = append(values, value)
	}
	b.must(rows.Err())
	return values
}
