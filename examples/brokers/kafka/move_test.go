package kafka

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/examples/brokers/internal/recipetest"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	transport "github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/pubsub"
	"github.com/sekali-mq/sekali/router/service"
)

// It follows "Coming from the watermill-kafka recipe" in the comment of package router/kafka.
func TestServiceMovesToTheTransportAndBack(t *testing.T) {
	m := newMove(t)
	oldProducer := m.recipe(pubsub.InTopics)
	newProducer, err := transport.New(m.url, transport.Config{Logger: m.log.Logger()})
	testkit.Must(t, err)
	t.Cleanup(func() { newProducer.Close() })

	t.Log("the recipe leaves a retry in the database, and an earlier release one record in each private topic")
	m.failing.Store(3)
	stop := m.start(m.onRecipe(pubsub.InTopics))
	m.send(oldProducer.ToTopics(), m.topic, 1, 2, 3) // at least one partition stays without a commit
	m.await("effects", 2)
	m.await(queued.Table, 1)
	m.refused("still runs on the Kafka recipe", "stop all")
	m.awaitNoLag()
	stop()
	m.send(oldProducer.ToQueues(), m.queue+".dlq", 4)
	m.refused(pubsub.PrivateName(m.queue+".dlq"), "1 unread", "MovingToDatabase")
	m.send(oldProducer.ToQueues(), m.queue, 5)
	m.refused(pubsub.PrivateName(m.queue), "1 unread", "MovingToDatabase")
	m.await(offsets.Table, 0)

	t.Log("MovingToDatabase drains the private topics")
	stop = m.start(m.onRecipe(pubsub.MovingToDatabase))
	m.await("effects", 3)
	m.await("sekali_dead_letters", 1)
	m.awaitNoLag()
	stop()

	t.Log("the transport has the backlog, the claims, the outbox, the retry and the letter")
	m.failing.Store(6)
	m.send(oldProducer.ToTopics(), m.topic, 1, 6, 7, 8, 9, 10, 11)
	m.leaveInOutbox(m.onRecipe(pubsub.MovingToDatabase), 12)
	testkit.Exec(t, m.db, "UPDATE "+queued.Table+" SET due_at = 0")
	app := m.onTransport(m.url)
	stop = m.start(app)
	queues, err := sqlqueue.Open(t.Context(), m.db, newProducer, sqlqueue.Config{})
	testkit.Must(t, err)
	_, err = app.Letters().Redrive(t.Context(), queues.ToQueues(), dlq.RedriveConfig{
		Filter: dlq.Filter{VirtualHost: "kafka"},
		Note:   dlq.Note{Who: "test", Why: "a letter made by hand has no age"}, AcceptUnknown: true,
	})
	testkit.Must(t, err)
	m.await("effects", 11)
	m.await(queued.Table+" WHERE CAST(payload AS TEXT) = '6'", 1)
	m.awaitDuplicates(1)
	stop()

	t.Log("after a rollback, the recipe has the transport's backlog, claims, outbox and retry")
	m.failing.Store(0)
	m.send(newProducer.ToTopics(), m.topic, 7)
	m.leaveInOutbox(m.onTransport(m.url), 13)
	testkit.Exec(t, m.db, "UPDATE "+queued.Table+" SET due_at = 0")
	stop = m.start(m.onRecipe(pubsub.MovingToDatabase))
	m.await("effects", 13)
	m.awaitDuplicates(2)
	m.awaitNoLag()
	stop()

	t.Log("the second move checks the private topics again, and needs the operator to accept the group's offsets")
	m.send(oldProducer.ToQueues(), m.queue, 1)
	m.refused("1 unread", "delete the topic")
	kafkakit.DeleteTopic(t, kafkakit.Client(t, m.url), pubsub.PrivateName(m.queue))
	m.send(newProducer.ToTopics(), m.topic, 14)
	app = m.onTransport(m.url)
	stop = testkit.Run(t, app.Run, nil)
	m.log.Line(t, "cannot read all of the topic", "is stopped at offset") // before that, only some stops may be stored
	if m.acceptOffsets() == 0 {
		t.Fatal("there were no offsets to accept")
	}
	testkit.Until(t, "the service is ready", func() bool { return app.Ready() == nil })
	m.await("effects", 14)
	stop()

	m.await("effects", 14)
	m.await("(SELECT DISTINCT n FROM effects)", 14)
	m.await("sekali_consumers", 1)
	m.awaitDuplicates(2) // only the resends: each deploy began where the last one had ended
}

func TestMoveWarnsIfItMayNotSeeThePrivateTopics(t *testing.T) {
	m := newMove(t)
	stop := m.start(m.onRecipe(pubsub.InTopics))
	m.send(m.recipe(pubsub.InTopics).ToTopics(), m.topic, 1)
	m.await("effects", 1)
	m.awaitNoLag()
	stop()

	user := kafkakit.NewUser(t, "read topic "+m.topic, "read group "+pubsub.PrivateName(m.queue))
	m.start(m.onTransport(user.URL() + "?sasl=scram-sha-256"))
	m.log.Line(t, "may not describe", pubsub.PrivateName(m.queue+".dlq"))
}

// Without private topics, the check at the start cannot see the recipe.
func TestTransportWaitsWhileTheRecipeHasTheGroup(t *testing.T) {
	m := newMove(t)
	stop := m.start(m.onRecipe(pubsub.InDatabase))
	m.send(m.recipe(pubsub.InTopics).ToTopics(), m.topic, 1)
	m.await("effects", 1)

	app := m.onTransport(m.url + "?start=oldest&session_timeout=6s")
	m.start(app)
	testkit.Until(t, "the log names the wait", func() bool { return m.log.Count("another program still reads") > 0 })
	m.await(offsets.Table, 0)

	stop()
	m.leaveInOutbox(app, 2)
	testkit.Until(t, "the transport takes over", func() bool {
		return testkit.Count(t, m.db, "SELECT count(*) FROM effects WHERE n = 2") > 0
	})
	m.await("effects", 2)
}

// move is one service on the real Kafka, through several deploys. Its events are numbers.
type move struct {
	t                 *testing.T
	url, topic, queue string
	db                *sql.DB
	log               testkit.Log

	failing    atomic.Int64 // the event that waits for a retry
	duplicates atomic.Int64
}

func newMove(t *testing.T) *move {
	t.Parallel()
	m := &move{t: t, url: testkit.KafkaURL(t), topic: testkit.Name(t)}
	m.queue = m.topic + ".stock"
	m.db = testkit.Pool(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "stock.db")))
	testkit.Exec(t, m.db, "CREATE TABLE effects (n INTEGER)")
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(&m.log)
		}
	})

	return m
}

func (m *move) recipe(queues pubsub.Queues) broker.Broker {
	b, err := openWith(strings.TrimPrefix(m.url, "kafka://"), "stock", queues)
	testkit.Must(m.t, err)
	m.t.Cleanup(func() { b.Close() })

	return b
}

func (m *move) onRecipe(queues pubsub.Queues) *service.App {
	database := sqliteinbox.Database(m.db, sqliteinbox.Config{})
	return m.withHandler(service.OpenOn(m.t.Context(), database, m.recipe(queues), m.config()))
}

func (m *move) onTransport(url string) *service.App {
	return m.withHandler(service.Open(m.t.Context(), sqliteinbox.Database(m.db, sqliteinbox.Config{}), url, m.config()))
}

func (m *move) config() service.Config {
	c := service.Config{Name: "stock", Migrate: true, Logger: m.log.Logger()}
	c.Router.Stack.Delays = []time.Duration{10 * time.Minute}
	c.Hooks.Done = func(_ context.Context, e inbox.Event) {
		if e.Outcome == inbox.Duplicate {
			m.duplicates.Add(1)
		}
	}

	return c
}

func (m *move) withHandler(app *service.App, err error) *service.App {
	testkit.Must(m.t, err)
	m.t.Cleanup(func() { app.Close() })

	service.Handle(app, service.Topic[int64]{Name: m.topic}, func(ctx context.Context, n int64) error {
		if n == m.failing.Load() {
			return inbox.RetryAfter(errors.New("not yet"), 10*time.Minute)
		}
		_, err := app.DB().ExecContext(ctx, "INSERT INTO effects VALUES (?)", n)
		return err
	}, service.Options{})

	return app
}

func (m *move) start(app *service.App) (stop func()) {
	m.t.Helper()
	return testkit.Serve(m.t, app)
}

func (m *move) refused(words ...string) {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), time.Minute)
	defer cancel()
	testkit.Says(m.t, fmt.Sprint(m.onTransport(m.url).Run(ctx)), words...)
}

// send gives each event a UUID as its only key. The UUID is so long that the recipe packs it.
func (m *move) send(p broker.Publisher, to string, events ...int) {
	for _, n := range events {
		msg := message.NewMessage(fmt.Sprintf("%040d", n), []byte(strconv.Itoa(n)))
		testkit.Must(m.t, recipetest.Publish(m.t, p, to, msg))
	}
}

// leaveInOutbox publishes an event through a service that does not run.
func (m *move) leaveInOutbox(app *service.App, n int64) {
	testkit.Must(m.t, app.InTx(m.t.Context(), func(ctx context.Context) error {
		return service.Topic[int64]{Name: m.topic}.Publish(ctx, app, n)
	}))
}

func (m *move) await(from string, rows int) {
	m.t.Helper()
	testkit.Until(m.t, fmt.Sprint(rows, " rows in ", from), func() bool {
		return testkit.Count(m.t, m.db, "SELECT count(*) FROM "+from) == rows
	})
}

// awaitNoLag returns when the recipe's groups have committed all records. A stop right after an effect can lose its
// offset, because watermill-kafka then chooses at random between the ack and the end of its context.
func (m *move) awaitNoLag() {
	m.t.Helper()
	client, err := sarama.NewClient([]string{strings.TrimPrefix(m.url, "kafka://")}, newConfig())
	testkit.Must(m.t, err)
	defer func() { _ = client.Close() }()
	admin, err := sarama.NewClusterAdminFromClient(client)
	testkit.Must(m.t, err)

	retries, letters := pubsub.PrivateName(m.queue), pubsub.PrivateName(m.queue+".dlq")
	for topic, group := range map[string]string{m.topic: retries, retries: retries + "-own", letters: letters + "-own"} {
		partitions, err := client.Partitions(topic)
		testkit.Must(m.t, err)
		for _, p := range partitions {
			testkit.Until(m.t, "no lag in "+topic, func() bool {
				end, endErr := client.GetOffset(topic, p, sarama.OffsetNewest)
				commits, err := admin.ListConsumerGroupOffsets(group, map[string][]int32{topic: {p}})
				if endErr != nil || err != nil {
					return false
				}
				commit := commits.GetBlock(topic, p)
				return end == 0 || commit != nil && commit.Offset == end
			})
		}
	}
}

func (m *move) awaitDuplicates(n int64) {
	m.t.Helper()
	testkit.Until(m.t, "the duplicates", func() bool { return m.duplicates.Load() >= n })
	if got := m.duplicates.Load(); got != n {
		m.t.Fatalf("%d duplicates, want %d", got, n)
	}
}

// acceptOffsets changes the rows as "sekali offsets accept" does, and returns their number.
func (m *move) acceptOffsets() (accepted int) {
	db, err := queued.Open(m.t.Context(), m.db)
	testkit.Must(m.t, err)
	testkit.Must(m.t, db.Write(m.t.Context(), func(q *sqldb.Tx) error {
		for _, row := range offsets.All(q) {
			if adopted, stopped := row.Adopt(); stopped && offsets.Save(q, adopted) {
				accepted++
			}
		}
		return nil
	}))

	return accepted
}
