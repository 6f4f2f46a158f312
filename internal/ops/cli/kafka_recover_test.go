package cli

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/router/service"
)

// eachTable runs statements in one transaction, with the name of each table for %1$I, and its columns for %2$s.
func (s *kafkaShop) eachTable(statements string) {
	s.t.Helper()
	testkit.Exec(s.t, s.db, `DO $$ DECLARE t text; c text; BEGIN
		FOR t, c IN SELECT table_name, string_agg(quote_ident(column_name), ',') FROM information_schema.columns
		WHERE table_schema = 'public' AND is_generated = 'NEVER' GROUP BY 1 LOOP
			EXECUTE format('`+statements+`', t, c);
		END LOOP; END $$`)
}

func (s *kafkaShop) backUp() {
	s.stop()
	s.eachTable("CREATE SCHEMA IF NOT EXISTS backup; CREATE TABLE backup.%1$I AS TABLE %1$I")
}

func (s *kafkaShop) restore() {
	s.stop()
	s.eachTable("DELETE FROM %1$I; INSERT INTO %1$I (%2$s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM backup.%1$I")
}

// loseHalf leaves a stopped service whose database has 50 of 100 records.
func (s *kafkaShop) loseHalf() {
	s.t.Helper()
	s.start()
	s.produce(s.orders.Name, 1, 50)
	s.awaitEffects(50)
	s.backUp()

	s.start()
	s.produce(s.orders.Name, 51, 100)
	s.awaitEffects(100)
	s.restore()
}

// addOther starts a second service, whose database stays intact.
func (s *kafkaShop) addOther() *kafkaShop {
	other := newKafkaShop(s.t, 2, service.Day)
	s.env, other.config.Name = append(s.env, strings.Replace(other.env[0], "STOCK", "OTHER", 1)), "other"
	other.start()

	return other
}

func (s *kafkaShop) publish(topic service.Topic[int], first, last int) {
	s.t.Helper()
	testkit.Must(s.t, s.app.InTx(s.t.Context(), func(ctx context.Context) (err error) {
		for n := first; n <= last; n++ {
			err = errors.Join(err, topic.Publish(ctx, s.app, n))
		}
		return err
	}))
}

// recoverHeld declares the restore before the service starts.
func (s *kafkaShop) recoverHeld(flags ...string) result {
	s.t.Helper()
	command := append([]string{"recover", "stock", "--why", "restored", "--yes"}, flags...)
	s.call(append(command, "--wait", "1ms")...).wants(exitLeft, "Start the service")
	s.start()

	return s.call(append(command, "--wait", patience.String())...)
}

func TestRecoverReadsTheRecordsOfAForeignProducerAgain(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 3, 0)
	s.loseHalf()
	s.start()
	status := s.awaitStatus(exitLeft, "sekali recover stock", s.orders.Name, "its group is at offset", suggestedAccept)
	caller{t: t, env: s.env[:1]}.call("recover", "stock", "--dry-run").wants(exitFailed, "kafka://")
	s.call("recover", "stock", "--dry-run").wants(exitDone, "up to 50 records")
	s.wantsEffects(50)

	s.paste(status, "sekali recover", "--yes").wants(exitDone, "50 records", "Recovered")
	s.wantsEffects(100)
	s.produce(s.orders.Name, 101, 110)
	s.awaitEffects(110)
	s.awaitStatus(exitDone, "Healthy")
}

func TestRecoverKeepsTheOrderOfKeysThatChangeTheirPartition(t *testing.T) {
	t.Parallel()
	const partitions, records = 3, 50
	s := newKafkaShop(t, partitions, service.Day)
	s.start()
	s.backUp()
	s.start()

	producer := kafkakit.Client(t, s.url, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	first := time.Now()
	for n := range int32(records) {
		record := numbered(s.orders.Name, int(n))
		record.Partition, record.Timestamp = n/10%partitions, first.Add(time.Duration(n)*time.Millisecond)
		testkit.Must(t, producer.ProduceSync(t.Context(), record).FirstErr())
		s.awaitEffects(int(n) + 1)
	}
	s.restore()

	s.recoverHeld().wants(exitDone, "Recovered")
	s.wantsEffects(records)
}

func TestRecoverDoesNotTakeASecondRestoreForTheFirst(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 2, service.Day)
	s.loseHalf()
	s.recoverHeld().wants(exitDone, "Recovered")

	testkit.Exec(t, s.db, "DROP SCHEMA backup CASCADE")
	s.backUp()
	s.start()
	s.produce(s.orders.Name, 101, 110)
	s.awaitEffects(110)
	s.restore()

	refused := s.call("recover", "stock", "--why", "restored", "--yes").wants(exitFailed, "another restore", "--at")
	s.paste(refused, "sekali recover", "--yes", "--wait", "1ms").wants(exitLeft, "Start the service")
	s.start()
	s.paste(refused, "sekali recover", "--yes", "--wait", patience.String()).wants(exitDone, "Recovered")
	s.wantsEffects(110)
}

func TestARedriveAfterAForgottenKeyRuleRunsResendsOnce(t *testing.T) {
	t.Parallel()
	t.Run("Key", func(t *testing.T) { redriveResends(t, "header:event_id", service.Options{Key: "header:event_id"}) })
	t.Run("KeyBy", func(t *testing.T) {
		key := service.Topic[int]{}.KeyBy("number", strconv.Itoa)
		redriveResends(t, key.String(), service.Options{KeyFunc: key})
	})
}

func redriveResends(t *testing.T, rule string, corrected service.Options) {
	s := newKafkaShop(t, 1, 0)
	options := service.Options{Key: "header:misspelt", PassDeadLetters: true} // so the resends become letters, too
	s.handle = func(app *service.App) { service.Handle(app, s.orders, s.store, options) }
	s.start()
	s.produce(s.orders.Name, 1, kafkaKeys)
	s.produce(s.orders.Name, 1, kafkaKeys)
	s.awaitCount(2*kafkaKeys, "SELECT count(*) FROM sekali_dead_letters")
	s.stop()

	options = corrected
	s.call("inbox", "accept-key-rule", s.consumer(), rule, "--why", "typo", "--yes").wants(exitDone)
	s.start()
	s.call("dlq", "redrive", "--queue", s.consumer(), "--accept-unknown", "--why", "typo", "--yes").wants(exitDone)
	s.awaitCount(kafkaKeys, "SELECT count(*) FROM effects")
	s.awaitCount(1, "SELECT 1 - count(*) FROM sekali_queued")
	s.wantsEffects(kafkaKeys)
}

func TestRecoverWithoutKeepSentRefusesToDoubleEvents(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	stored := service.Topic[int]{Name: kafkakit.Topic(t, s.client, 1)}
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			return errors.Join(s.store(ctx, n), stored.Publish(ctx, app, n))
		}, service.Options{})
	}
	s.loseHalf()
	s.start()

	status := s.awaitStatus(exitLeft, "sekali recover stock")
	s.paste(status, "sekali recover", "--yes").wants(exitFailed, "take effect twice", "--force")
	s.paste(status, "sekali recover", "--force", "--dry-run").wants(exitDone, "take effect twice")
	s.paste(status, suggestedAccept, "--yes").wants(exitDone, "offset 100")
	s.produce(s.orders.Name, 101, 110)
	s.awaitEffects(60)
}

func TestRecoverOnKafkaChargesOnceAndKeepsCausesFirst(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 2, service.Day)
	topic := func() service.Topic[int] { return service.Topic[int]{Name: kafkakit.Topic(t, s.client, 1)} }
	charges, receipts, bonuses := topic(), topic(), topic()

	var charged [101]atomic.Int32
	pay := func(ctx context.Context, n int) error { // before the order, it would change nothing
		_, err := s.app.DB().ExecContext(ctx, "UPDATE effects SET paid = paid + 1 WHERE n = $1", n)
		return err
	}
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			return errors.Join(s.store(ctx, n), charges.Publish(ctx, app, n))
		}, service.Options{})
		find := service.FindBy(charges, receipts, func(_ context.Context, n int) (int, bool, error) {
			return n, charged[n].Load() > 0, nil
		})
		service.HandleCall(app, charges, receipts, func(_ context.Context, n int) (int, error) {
			charged[n].Add(1)
			return n, nil
		}, service.CallConfig{
			FindBy: find, FindAfter: time.Millisecond, StableReference: true, Timeout: 2 * time.Second,
		}, service.Options{})
		service.Handle(app, receipts, pay, service.Options{})
		service.Handle(app, bonuses, pay, service.Options{})
	}

	const payments = "SELECT coalesce(sum(paid), 0) FROM effects"
	s.start()
	s.produce(s.orders.Name, 1, 50)
	s.awaitEffects(50)
	s.backUp()
	s.start()
	s.produce(s.orders.Name, 51, 100)
	s.awaitCount(100, payments)
	s.produce(bonuses.Name, 96, 100)
	s.awaitCount(105, payments)
	s.restore()

	s.recoverHeld().wants(exitDone, "Recovered")
	s.wantsEffects(100)
	if n := testkit.Count(t, s.db, payments); n != 105 {
		t.Errorf("%d payments, want 105", n)
	}
	for n := 1; n < len(charged); n++ {
		if times := charged[n].Load(); times != 1 {
			t.Errorf("order %d was charged %d times", n, times)
		}
	}
}

func TestRecoverOnKafkaKeepsTheOrderBehindARetryOfTheBackup(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	var fixed atomic.Bool
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			if n == 1 && !fixed.Load() {
				return service.RetryAfter(errors.New("frozen"), time.Hour)
			}
			return s.store(ctx, n)
		}, service.Options{})
	}
	s.start()
	s.produce(s.orders.Name, 1, 10)
	s.awaitCount(10, "SELECT max(next_offset) FROM sekali_offsets")
	s.backUp()
	s.start()
	s.produce(s.orders.Name, 11, 20)
	s.awaitEffects(16)
	s.restore()

	s.recoverHeld().wants(exitLeft, "has yet to finish 4 records")
	s.produce(s.orders.Name, 21, 30)
	s.awaitEffects(24)

	fixed.Store(true)
	s.call("inbox", "retry-now", s.consumer(), "--why", "thawed").wants(exitDone)
	s.awaitEffects(30)
	s.awaitCount(1, "SELECT 1 - count(*) FROM sekali_queued")
	s.call("recover", "stock", "--why", "restored").wants(exitDone, "Recovered")
}

func TestRecoverRefusesRecordsThatKafkaHasDeleted(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	other := s.addOther()
	s.start()
	s.backUp()
	s.start()
	other.publish(s.orders, 1, 1)
	s.awaitEffects(1)
	s.produce(s.orders.Name, 2, 5)
	s.awaitEffects(5)
	s.restore()
	s.deleteBefore(2)

	s.call("recover", "stock", "--why", "restored", "--yes").wants(exitFailed, "offsets 0 to 1", "--force")
	s.recoverHeld("--force").wants(exitDone, "1 kept message", "the records of topic")
	s.wantsEffects(4)
}

// The position is older than the lost commits, so the group is not ahead.
func TestAPositionDoesNotPassLostCommits(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	s.config.Concurrency = kafkaKeys
	lost, lose := context.WithCancel(t.Context())
	defer lose()
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			if n == 1 {
				<-lost.Done()
			}
			return s.store(ctx, n)
		}, service.Options{})
	}
	s.start()
	s.produce(s.orders.Name, 1, kafkaKeys)
	s.awaitEffects(kafkaKeys - 1)
	testkit.Exec(t, s.db, "DELETE FROM effects", "DELETE FROM processed_messages")
	lose()

	s.awaitCount(1, "SELECT count(*) FROM sekali_restores")
	s.call("recover", "stock", "--why", "failover", "--yes", "--skip", "hold", "--skip", "overtaken").wants(exitDone)
	s.wantsEffects(kafkaKeys)
}

func TestRecoverOnKafkaDoublesNeitherKeptMessagesNorTheirAnswers(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 2, service.Day)
	other := s.addOther()

	key := func(n int) string { return strconv.Itoa(n % kafkaKeys) }
	own := service.Topic[int]{Name: kafkakit.Topic(t, s.client, 1), RecordKey: key}
	s.orders.RecordKey, other.orders.RecordKey = key, key
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			return errors.Join(own.Publish(ctx, app, n), other.orders.Publish(ctx, app, n))
		}, service.Options{})
		service.Handle(app, own, s.store, service.Options{})
	}

	s.start()
	s.backUp()
	s.start()
	other.publish(s.orders, 1, 50)
	other.awaitEffects(50)
	s.restore()
	other.publish(s.orders, 51, 60)

	s.recoverHeld().wants(exitDone, "Recovered")
	s.awaitEffects(60)
	other.awaitEffects(60)
}

func TestTheStatementsOfARereadWorkOnEachDatabase(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, p := range places {
		s, ctx := newShop(t, p), t.Context()
		s.create("outbox", "queues")
		db, err := queued.Open(ctx, s.db)
		testkit.Must(t, err)
		queue, row := queued.NewQueue(db, "kafka:a", "b"), queued.Row{Message: message.NewMessage("1", nil), Lane: "k"}

		before, beforeErr := recovery.HasPublished(ctx, db)
		testkit.Must(t, db.Write(ctx, func(q *sqldb.Tx) error {
			queue.Append(q, row)
			queue.MoveToOutbox(q)
			q.Exec("DELETE FROM sekali_outbox")
			queue.Append(q, row)
			queue.Append(q, row)
			return nil
		}))
		after, afterErr := recovery.HasPublished(ctx, db)
		testkit.Must(t, recovery.MarkReread(ctx, db, queue, time.Now()))
		fronts, frontsErr := queue.RereadFronts(ctx)
		n, err := queue.CountReread(ctx)

		testkit.Must(t, errors.Join(beforeErr, afterErr, frontsErr, err))
		if before || !after || len(fronts) != 1 || n != 2 {
			t.Errorf("%s: published %v, then %v; %d rows, in front %v", p.name, before, after, n, fronts)
		}
	}
}

func TestRecoverDoesNotTakeRedrivesAfterTheBackupForLostEvents(t *testing.T) {
	t.Parallel()
	testkit.FullOnly(t)
	const events = 25
	s := newKafkaShop(t, 1, service.Day)
	other := s.addOther()
	other.orders.EventID = strconv.Itoa
	var fixed atomic.Bool
	s.handle = func(app *service.App) {
		service.Handle(app, s.orders, func(ctx context.Context, n int) error {
			if n > 0 && !fixed.Load() {
				return service.Permanent(errors.New("frozen"))
			}
			err := s.store(ctx, n)
			for i := range max(1, n*events) {
				err = errors.Join(err, other.orders.Publish(ctx, app, n+i))
			}
			return err
		}, service.Options{})
	}
	s.start()
	s.produce(s.orders.Name, 0, 1)
	testkit.Must(t, s.client.ProduceSync(t.Context(), &kgo.Record{Topic: other.orders.Name, Value: []byte("99")}).FirstErr())
	s.awaitCount(1, "SELECT count(*) FROM sekali_dead_letters")
	s.awaitCount(1, "SELECT count(*) FROM sekali_sent")
	other.awaitCount(1, "SELECT count(*) FROM sekali_dead_letters") // it has no key
	s.backUp()

	redrive := func() {
		s.call("dlq", "redrive", "--all", "--accept-unknown", "--why", "thawed", "--yes").wants(exitDone)
		s.awaitCount(2, "SELECT count(*) FROM effects")
	}
	fixed.Store(true)
	s.start()
	redrive()
	other.awaitCount(events+2, "SELECT count(*) FROM effects")
	s.restore()

	s.recoverHeld().wants(exitLeft, "received 25 events", "first redrive or discard", "and 5 more")
	again := []string{"recover", "stock", "--why", "restored", "--yes", "--wait", patience.String()}
	if out := s.call(append(again, "--json")...).wants(exitLeft, "received 25 events").out; strings.Contains(out, "5 more") {
		t.Errorf("JSON lacks keys: %s", out)
	}

	redrive()
	s.call(again...).wants(exitDone, "Recovered")
	if n := testkit.Count(t, other.db, "SELECT count(*) FROM effects"); n != events+2 {
		t.Errorf("%d effects, want %d", n, events+2)
	}
}

func TestRecoverFromALostBrokerReportsStoppedPartitions(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	s.start()
	s.publish(s.orders, 1, 10)
	s.awaitCount(10, "SELECT max(next_offset) FROM sekali_offsets")

	kafkakit.DeleteTopic(t, s.client, s.orders.Name)
	kafkakit.CreateTopic(t, kafkakit.Client(t, s.url), s.orders.Name, 1)
	s.awaitStatus(exitLeft, "created again")

	command := []string{"recover", "--lost-broker", "--why", "lost", "--yes", "--wait", patience.String()}
	s.paste(s.call(command...).wants(exitLeft, "topic-recreated"), suggestedAccept, "--yes").wants(exitDone)
	s.call(command...).wants(exitDone, "Nothing is left")
}

func TestReconcileIgnoresPeekOnKafka(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, service.Day)
	s.start()
	s.publish(s.orders, 1, 1)
	s.awaitEffects(1)
	s.stop()
	s.produce(s.orders.Name, 2, 3)

	s.awaitStatus(exitLeft, "absent 2")
	s.call("reconcile", s.consumer(), "--peek", "10").wants(exitDone)
}

func TestRecoverSaysThatAKafkaConsumerWithoutKeepSentGoesAlone(t *testing.T) {
	t.Parallel()
	s := newKafkaShop(t, 1, 0)
	s.loseHalf()
	s.addOther().stop()
	s.call("recover", "stock", "other", "--dry-run").wants(exitFailed, "in a command of its own")
}
