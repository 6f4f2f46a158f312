package cli

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/components/requestreply"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// lacks fails if either stream has one of the words.
func (r result) lacks(words ...string) result {
	r.t.Helper()
	for _, word := range words {
		if strings.Contains(r.both, word) {
			r.t.Errorf("sekali %s says %q:\n%s", strings.Join(r.args, " "), word, r.both)
		}
	}

	return r
}

// addProcess adds the rows of an instance to a situation on SQLite. A negative silence stays recent in a slow test.
func (s *situation) addProcess(name string, started, silent time.Duration) {
	since := time.Now().Add(-started).UnixMilli()
	seen := time.Now().Add(-silent).UnixMilli()
	s.sql(fmt.Sprintf("INSERT INTO sekali_processes (consumer, process, stopped, since, seen) VALUES ('$Q', '%s', '', %d, %d)",
		name, since, seen))
	s.sql(fmt.Sprintf("INSERT INTO sekali_instances (id, service, process, ended, stalls, seen) "+
		"VALUES ('%[1]s', 'sekali', '%[1]s', FALSE, '[]', %[2]d)", name, seen))
}

func TestStatusTheConsoleAndTheAlertsNameASilentInstance(t *testing.T) {
	t.Parallel()
	s := situationMaker(t)(t, places[0])
	s.mute()
	s.addProcess("peer/1", time.Hour, -time.Hour)
	s.addProcess("lost/1", time.Hour, 12*time.Minute)
	_, err := s.channel.Consume(s.queue, "lost", false, false, false, false, nil)
	s.must(err)

	status := s.run("status").wants(exitLeft, "running 0+", "Messages may be held by lost/1", "the broker still counts it")
	s.run("status --json").wants(exitLeft, `"silent_instance":"lost/1"`, `"connection":"connected"`, `"holds_prefetched":true`)
	views := new(views)
	get := func(path string) string { _, text := s.visit(path, ""); return text }
	views.add(t, status, get, "sekali: instance lost/1 has sent no heartbeat", "1 instance silent")
	views.checkAlerts(t)

	s.must(s.channel.Cancel("lost", false))
	s.holdsNothing("peer/1")
	s.run("status").wants(exitDone, "Healthy; 1 notice", "instance lost/1", "no longer counts it")
}

func TestStatusListsNoKilledInstanceOnceItsSuccessorRuns(t *testing.T) {
	t.Parallel()
	s := situationMaker(t)(t, places[0])
	s.addProcess("killed/1", time.Hour, 16*time.Second) // raw/1 has just started
	s.holdsNothing("1")

	s.run("status").wants(exitDone, "1 instance: raw/1", "Status: Healthy").lacks("killed/1")
}

func TestStatusShowsNoBacklogThatADeadInstanceHasCounted(t *testing.T) {
	t.Parallel()
	s := situationMaker(t)(t, places[0])
	inboxlink.Of(s.box).History.Sample(s.queue, history.Sample{Waiting: 4711, At: time.Now()})
	s.did(0, history.Counts{Processed: 1}) // which also writes the sample
	withoutBroker := caller{t: t, env: []string{"SEKALI_INBOX=" + s.dsn}}
	withoutBroker.call("status").wants(exitDone, "running 4711")

	s.mute()
	s.addProcess("killed/1", time.Hour, 40*time.Second)
	withoutBroker.call("status").wants(exitLeft, "silent ?")
}

func TestTheHandoverOfTheRelayIsNoProblem(t *testing.T) {
	t.Parallel()
	s := situationMaker(t)(t, places[0])
	s.write("t", "a")
	s.sql("UPDATE sekali_outbox SET created_at = created_at - 20 * 1000")
	s.run("status").wants(exitLeft, "no relay runs")

	s.sql(fmt.Sprintf("INSERT INTO sekali_instances (id, service, process, ended, stalls, seen) "+
		"VALUES ('2', 'sekali', 'old/1', TRUE, '[]', %d)", time.Now().UnixMilli()))
	s.run("status").wants(exitDone)

	s.sql("UPDATE sekali_instances SET seen = seen - 31 * 1000 WHERE ended")
	s.run("status").wants(exitLeft, "no relay runs")
}

func TestAWatermillApplicationIsFineRightAfterItsStart(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock"})
	a.handle("reserve", "orders", newGoChannel(), a.write)
	a.start()

	a.operator().call("status").wants(exitDone, "1 instance", "running")
}

func TestAServiceOnKafkaIsFineRightAfterItsStart(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.start()

	s.call("status").wants(exitDone, "1 instance", "running")
}

func TestTheLettersOfAWatermillApplicationComeWithoutAWarning(t *testing.T) {
	t.Parallel()
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock"})
	a.handle("reserve", "orders", newGoChannel(), a.write)
	a.start()

	a.operator().call("dlq", "list").wants(exitDone).lacks("on the broker")
	a.operator().call("dlq", "kinds").wants(exitDone).lacks("on the broker")
}

func TestErrorRepliesCountAsFailures(t *testing.T) {
	t.Parallel()
	type reservation struct{ N int }
	a := newMillApp(t, testinbox.NewServiceFile(t), service.Config{Name: "stock"})
	pubSub := newGoChannel()

	backend, err := requestreply.NewPubSubBackend(requestreply.PubSubBackendConfig{
		Publisher: a.Publisher("replies", pubSub), AckCommandErrors: true,
		SubscriberConstructor:  func(requestreply.PubSubBackendSubscribeParams) (message.Subscriber, error) { return pubSub, nil },
		GenerateSubscribeTopic: func(requestreply.PubSubBackendSubscribeParams) (string, error) { return "replies", nil },
		GeneratePublishTopic:   func(requestreply.PubSubBackendPublishParams) (string, error) { return "replies", nil },
	}, requestreply.BackendPubsubJSONMarshaler[struct{}]{})
	testkit.Must(t, err)
	handler := requestreply.NewCommandHandler("reserve", backend, func(ctx context.Context, r *reservation) error {
		return inbox.Savepoint(ctx, func(context.Context) error {
			if r.N < 5 {
				return nil
			}
			return errors.New("no such column")
		})
	})
	a.handle("reserve", "commands", pubSub, func(msg *message.Message) error {
		n, _ := strconv.Atoi(msg.UUID)
		return handler.Handle(cqrs.CtxWithOriginalMessage(msg.Context(), msg), &reservation{n})
	})
	stop := a.start()

	for n := range 30 {
		command := message.NewMessage(strconv.Itoa(n), nil)
		command.Metadata.Set(requestreply.OperationIDMetadataKey, command.UUID)
		testkit.Must(t, pubSub.Publish("commands", command))
	}
	a.awaitRows("processed_messages", 30)
	a.operator().awaitProblem("messages failed: replied with an error: no such column")
	stop() // which writes the last counts

	report, err := history.Read(t.Context(), inboxlink.Of(a.Inbox()).History, history.Hour)
	testkit.Must(t, err)
	var sum history.Counts
	for _, bucket := range report.Consumers["reserve"].Buckets {
		sum.Add(bucket.Counts)
	}
	if want := (history.Counts{Processed: 5, Failed: 25, FirstFailed: 25}); sum != want {
		t.Errorf("the counts are %+v, want %+v", sum, want)
	}
}

// loggingApp is a Watermill application with one handler, whose log the test reads.
type loggingApp struct {
	caller

	db     *sql.DB
	log    *testkit.Log
	pubSub message.Publisher
}

func startLoggingApp(t *testing.T) loggingApp {
	s := newShop(t, places[0])
	log := new(testkit.Log)
	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: log.Logger()}
	app, err := service.Open(t.Context(), sqliteinbox.Database(s.db, sqliteinbox.Config{}), service.Watermill, config)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	a := &millApp{App: app, t: t, dsn: s.dsn, db: s.db}
	pubSub := newGoChannel()
	a.handle("reserve", "orders", pubSub, func(*message.Message) error { return nil })
	a.start()

	return loggingApp{s.caller, s.db, log, pubSub}
}

func TestAPauseLogsNoError(t *testing.T) {
	t.Parallel()
	a := startLoggingApp(t)
	a.call("pause", "reserve", "--why", "test").wants(exitDone)
	go func() {
		for n := 0; t.Context().Err() == nil; n++ {
			_ = a.pubSub.Publish("orders", message.NewMessage(strconv.Itoa(n), nil)) // it blocks once the pause has arrived
			time.Sleep(100 * time.Millisecond)
		}
	}()

	testkit.Says(t, a.log.Line(t, "consumer paused by an operator"), "level=INFO")
}

func TestAStallInATableDoesNotBlameTheBroker(t *testing.T) {
	t.Parallel()
	t.Run("stored retries", func(t *testing.T) {
		t.Parallel()
		a := startLoggingApp(t)
		testkit.Exec(t, a.db, "ALTER TABLE sekali_queued RENAME TO away")

		testkit.Says(t, a.log.Line(t, "a stall has begun"), "part=database", "sekali_queued")
	})
	t.Run("positions", func(t *testing.T) {
		t.Parallel()
		s := newKafkaShop(t, 1, 0)
		log := new(testkit.Log)
		s.config.Logger = log.Logger()
		s.start()
		testkit.Exec(t, s.db, "ALTER TABLE "+offsets.Table+" RENAME TO away")

		testkit.Says(t, log.Line(t, "a stall has begun"), "part=database", offsets.Table)
	})
}
