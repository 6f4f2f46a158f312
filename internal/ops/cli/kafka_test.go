package cli

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// kafkaKeys is the number of record keys.
const kafkaKeys = 5

// kafkaShop is a service whose topic has a foreign producer, and the CLI. Each record is a number.
type kafkaShop struct {
	caller

	db     *sql.DB
	client *kgo.Client
	url    string
	orders service.Topic[int]
	config service.Config
	app    *service.App
	// handle adds the handlers. The default stores each number.
	handle func(*service.App)
}

func newKafkaShop(t *testing.T, partitions int32, keepSent time.Duration) *kafkaShop {
	t.Helper()
	return newKafkaShopAt(t, testkit.KafkaURL(t), partitions, keepSent)
}

func newKafkaShopAt(t *testing.T, url string, partitions int32, keepSent time.Duration) *kafkaShop {
	t.Helper()
	dsn := testkit.NewPostgresDatabase(t)
	s := &kafkaShop{
		caller: caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + dsn, "SEKALI_BROKER_URL=" + url}},
		db:     testkit.Pool(t, "pgx", dsn), client: kafkakit.Client(t, url), url: url,
		config: service.Config{
			Name: "stock", Migrate: true, Keep: 30 * service.Day, KeepSent: keepSent, Logger: new(testkit.Log).Logger(),
		},
	}
	s.orders.Name = kafkakit.Topic(t, s.client, partitions)
	s.handle = func(app *service.App) { service.Handle(app, s.orders, s.store, service.Options{}) }
	testkit.Exec(t, s.db, "CREATE TABLE effects (id serial, n int, paid int NOT NULL DEFAULT 0)")

	return s
}

func (s *kafkaShop) store(ctx context.Context, n int) error {
	_, err := s.app.DB().ExecContext(ctx, "INSERT INTO effects (n) VALUES ($1)", n)
	return err
}

func (s *kafkaShop) consumer() string { return s.orders.Name + "." + s.config.Name }

func (s *kafkaShop) start() {
	s.t.Helper()
	testkit.Must(s.t, s.tryStart())
}

func (s *kafkaShop) tryStart() error {
	s.t.Helper()
	app, err := service.Open(s.t.Context(), pginbox.Database(s.db, pginbox.Config{}), s.url, s.config)
	testkit.Must(s.t, err)
	s.t.Cleanup(func() { app.Stop(context.Background()); app.Close() })

	s.app = app
	s.handle(app)

	return app.Start(s.t.Context())
}

func (s *kafkaShop) stop() { s.app.Stop(context.Background()); s.app.Close() }

// stopAfter runs the service until it has handled the numbers from 1 to n.
func (s *kafkaShop) stopAfter(n int) {
	s.t.Helper()
	s.start()
	s.produce(s.orders.Name, 1, n)
	s.awaitEffects(n)
	s.stop()
}

func numbered(topic string, n int) *kgo.Record {
	id := []byte(strconv.Itoa(n))

	return &kgo.Record{
		Topic: topic, Key: fmt.Append(nil, n%kafkaKeys), Value: id, Headers: []kgo.RecordHeader{{Key: "event_id", Value: id}},
	}
}

// produce sends the numbers from first to last.
func (s *kafkaShop) produce(topic string, first, last int) {
	s.t.Helper()
	var records []*kgo.Record
	for n := first; n <= last; n++ {
		records = append(records, numbered(topic, n))
	}
	testkit.Must(s.t, s.client.ProduceSync(s.t.Context(), records...).FirstErr())
}

// deleteBefore does what retention does to partition 0.
func (s *kafkaShop) deleteBefore(offset int64) {
	s.t.Helper()
	request := kmsg.NewPtrDeleteRecordsRequest()
	request.Topics = []kmsg.DeleteRecordsRequestTopic{
		{Topic: s.orders.Name, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: offset}}},
	}
	answer, err := request.RequestWith(s.t.Context(), s.client)
	testkit.Must(s.t, err)
	testkit.Must(s.t, kerr.ErrorForCode(answer.Topics[0].Partitions[0].ErrorCode))
}

func (s *kafkaShop) awaitCount(n int, query string) {
	s.t.Helper()
	testkit.Until(s.t, fmt.Sprint(n, " for ", query), func() bool { return testkit.Count(s.t, s.db, query) >= n })
}

// wantsEffects also checks the order of each key.
func (s *kafkaShop) wantsEffects(n int) {
	s.t.Helper()
	got := testkit.Count(s.t, s.db, "SELECT count(*) FROM effects")
	wrong := testkit.Count(s.t, s.db,
		"SELECT count(*) FROM effects a JOIN effects b ON (a.n - b.n) % $1 = 0 AND a.id < b.id AND a.n >= b.n", kafkaKeys)
	if got != n || wrong > 0 {
		s.t.Fatalf("%d effects with %d doubled or swapped pairs, want %d", got, wrong, n)
	}
}

func (s *kafkaShop) awaitEffects(n int) {
	s.t.Helper()
	s.awaitCount(n, "SELECT count(*) FROM effects")
	s.wantsEffects(n)
}

// awaitStatus returns the first status that has an exit status and the first of the words.
func (s *kafkaShop) awaitStatus(exit int, words ...string) (status result) {
	s.t.Helper()
	testkit.Poll(time.Minute, func() bool {
		status = s.call("status")
		return status.exit == exit && strings.Contains(strings.Join(strings.Fields(status.both), " "), words[0])
	})

	return status.wants(exit, words...)
}

// paste runs a suggested command.
func (s *kafkaShop) paste(from result, start string, flags ...string) result {
	s.t.Helper()
	return s.call(append(from.pasted(start), flags...)...)
}

const suggestedAccept = "sekali --in stock offsets accept"

func TestStatusShowsTheLagAndRecordsThatWereDeletedUnread(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.stopAfter(10)

	s.produce(s.orders.Name, 11, 787)
	s.awaitStatus(exitLeft, "absent 777")
	s.deleteBefore(780)
	s.start()
	status := s.awaitStatus(exitLeft, "offsets accept", s.orders.Name, "partition 0", "offsets 10 to 779")
	s.call("status", "--json").wants(exitLeft, `"stopped_partitions"`)
	s.call("offsets", "list").wants(exitDone, "records-deleted", suggestedAccept)

	console := s.asOperator("ada")
	console.sees("", http.StatusOK, "partition 0", "offsets 10 to 779", "offsets accept")
	stalled := regexp.MustCompile(`sekali_problems\{.*consumer="` + s.consumer() + `".*kind="stalled".*\} 1`)
	testkit.Until(t, "the metrics have the stop", func() bool {
		page := console.sees("metrics", http.StatusOK)
		return stalled.MatchString(page) && strings.Contains(page, `sekali_healthy{scope="system"} 0`)
	})

	s.call("offsets", "accept", s.consumer(), "group-ahead", "--why", "x", "--yes").wants(exitFailed, "no partition")
	s.paste(status, suggestedAccept).wants(exitUsage, "goes on at offset 780", "--yes")
	if got := s.paste(status, suggestedAccept, "--yes", "--json").wants(exitDone).line(); got["next_offset"] != 780.0 {
		t.Errorf("accepted %v", got)
	}
	s.awaitEffects(17)
	s.call("actions", "--json").wants(exitDone, "accept-offset", "offsets 10 to 779")
	s.awaitStatus(exitDone, "Healthy")
}

func TestStatusShowsARecreatedTopic(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.start()
	s.produce(s.orders.Name, 1, 10)
	s.awaitCount(10, "SELECT max(next_offset) FROM sekali_offsets")

	kafkakit.DeleteTopic(t, s.client, s.orders.Name)
	s.client = kafkakit.Client(t, s.url)
	kafkakit.CreateTopic(t, s.client, s.orders.Name, 1)
	s.produce(s.orders.Name, 11, 30)

	status := s.awaitStatus(exitLeft, "offsets accept", s.orders.Name, "stopped at offset 10", "created again")
	s.paste(status, suggestedAccept, "--yes").wants(exitDone, "offset 0")
	s.awaitEffects(30)
}

func TestStatusShowsALostACL(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	right := "read topic " + s.orders.Name
	user := kafkakit.NewUser(t, right, "read group "+s.consumer())
	s.url = user.URL() + "?sasl=scram-sha-256&group=*"
	s.env[1] = "SEKALI_BROKER_URL=" + s.url
	s.start()
	s.produce(s.orders.Name, 1, 10)
	s.awaitCount(10, "SELECT max(next_offset) FROM sekali_offsets")

	user.Revoke(right)
	s.awaitStatus(exitLeft, "0:10", "grant this user Read on topic", s.orders.Name)
	user.Grant(right)
	s.produce(s.orders.Name, 11, 20)
	s.awaitEffects(20)
}

func TestStatusShowsWhyAStartWasRefused(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	permitted := s.url
	startRefused := func(right string) {
		s.url = kafkakit.NewUser(t, right).URL() + "?sasl=scram-sha-256&group=*"
		if s.tryStart() == nil && s.app.Wait() == nil {
			t.Fatal("the service was not refused")
		}
		s.stop()
		s.url = permitted
	}

	startRefused("read group " + s.consumer())
	s.call("status").wants(exitDone, "ended with an error", s.orders.Name)

	s.stopAfter(1)
	if out := s.call("status").out; strings.Contains(out, "ended with an error") {
		t.Errorf("the error outlasts a later run:\n%s", out)
	}

	startRefused("read topic " + s.orders.Name)
	for _, table := range []string{"sekali_instances", "sekali_processes"} {
		testkit.Exec(t, s.db, "UPDATE "+table+" SET seen = seen - interval '1 hour'")
	}
	testkit.Exec(t, s.db, "UPDATE sekali_processes SET since = since - interval '1 hour'")
	s.call("status").wants(exitLeft, "grant this user Read on group")
	s.wantsNoOfferToRetire()
}

func TestAnAcceptedQueueKeepsItsPositions(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 2, 0)
	s.stopAfter(10)
	s.produce(s.orders.Name, 11, 20)

	s.url += "/main?start=newest&group=new.*"
	s.call("inbox", "accept-queue", s.consumer(), wire.QueueName("kafka:main", s.consumer()), "--leave-behind",
		"--why", "named").wants(exitDone)
	s.start()
	s.awaitEffects(20)
}

func TestAConsumerIsRetiredWhileItsTopicStays(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	s.stopAfter(10)
	s.produce(s.orders.Name, 11, 20)

	s.call("pause", s.consumer(), "--why", "retired").wants(exitDone)
	s.call("status").wants(exitLeft)
	s.call("inbox", "accept-queue", s.consumer(), "/kafka/retired:"+s.consumer(), "--leave-behind", "--why", "x").wants(exitDone)
	s.call("status").wants(exitDone)

	s.call("inbox", "accept-queue", s.consumer(), wire.QueueName("kafka", s.consumer()), "--why", "back").wants(exitDone)
	s.call("resume", s.consumer(), "--why", "back")
	s.start()
	s.awaitEffects(20)
}

func TestTheCLIHandlesALetterOfKafka(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	var fixed atomic.Bool
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			if !fixed.Load() {
				return service.Permanent(errors.New("frozen"))
			}
			return s.store(ctx, n)
		}, service.Options{})
	}
	s.start()
	s.produce(s.orders.Name, 1, 1)

	s.awaitStatus(exitLeft, "1 dead letter")
	if r := s.call("dlq", "show", "1").wants(exitDone, "frozen"); strings.Contains(r.both, "sekali-first-id") {
		t.Error(r.both)
	}
	s.call("dlq", "collect", s.consumer()+".dlq").wants(exitFailed, "sekali dlq list")
	fixed.Store(true)
	s.call("dlq", "redrive", "--queue", s.consumer(), "--why", "thawed").wants(exitDone, "1 sent")
	s.awaitEffects(1)
	for _, command := range []string{"explain 1", "reconcile --peek 10", "inbox check"} {
		s.call(strings.Fields(command)...).wants(exitDone)
	}
}

func TestTheCLIRelaysToKafka(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 2, 0)
	s.start()

	producer := newShop(t, places[0])
	producer.env = append(producer.env, "SEKALI_BROKER_URL="+s.url)
	producer.create("outbox", "queues")
	producer.write(s.orders.Name, "a", "b")
	producer.exec("UPDATE sekali_outbox SET payload = CAST(id AS BLOB)")
	producer.call("outbox", "relay", "--topic-exchange", "events").wants(exitUsage, "Kafka has only topics")

	relay := (&desk{shop: producer}).spawn("outbox", "relay")
	s.awaitEffects(2)
	testkit.Until(t, "the outbox is empty", func() bool {
		return testkit.Count(t, producer.db, "SELECT count(*) FROM sekali_outbox") == 0
	})
	relay.interrupt().wants(exitDone, "to Kafka at", "Sent 2 messages.")
}

func TestStatusLeadsToALetterThatTheDatabaseRefusedOnKafka(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.config.Router.PassDeadLetters = true // otherwise the record stays in its lane, as a retry
	s.start()
	testkit.Exec(t, s.db, "ALTER TABLE sekali_dead_letters ADD CONSTRAINT picky CHECK (queue = '')")
	malformed := numbered(s.orders.Name, 1)
	malformed.Value = []byte("{")
	testkit.Must(t, s.client.ProduceSync(t.Context(), malformed).FirstErr())
	status := s.awaitStatus(exitLeft, "the database refused 1 dead letter")

	testkit.Exec(t, s.db, "ALTER TABLE sekali_dead_letters DROP CONSTRAINT picky")
	s.paste(status, "sekali dlq collect").wants(exitDone, "Collected 1 letter")
	s.call("dlq", "redrive", "--queue", s.consumer(), "--dry-run").wants(exitDone, "1 would be sent")
	s.awaitCount(1, "SELECT 1 - count(*) FROM sekali_queued")
}
