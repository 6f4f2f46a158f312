package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	backlogKeys    = 100
	backlogRecords = 500
	// otherKeys follow the backlogKeys, and have no stored records. Their delay shows what the backlog costs the rest of
	// the topic. Together, they get a record in every fifth trafficTick.
	otherKeys = 10
	// trafficShare is the traffic during a backlog, as a share of the live rate.
	trafficShare = 0.6
	trafficTick  = 20 * time.Millisecond
	backlogLimit = time.Minute
)

func init() {
	for _, path := range []string{onKafka, onLanes, onDropIn} {
		for _, database := range []string{"PostgreSQL", "MariaDB", "MySQL"} {
			name := fmt.Sprintf("backlog, %s, %s", path, database)
			scenarios = append(scenarios, scenario{name, func(ctx context.Context, t *tool, _, _ int) {
				measureBacklog(ctx, t, name, path, database)
			}})
		}
	}
}

// backlogTrial sends records to a service in another process, whose database is 1 ms away.
type backlogTrial struct {
	t        *tool
	name     string
	database *database
	settings backlogSettings
	service  *child
	publish  func(records []backlogRecord)

	sent   int
	ofKey  [backlogKeys + otherKeys]int // the records that each key has sent
	mu     sync.Mutex
	delays []time.Duration // of the otherKeys
}

func measureBacklog(ctx context.Context, t *tool, name, path, database string) {
	if database == "MySQL" {
		if os.Getenv(mySQLVariable) == "" {
			fmt.Fprintf(os.Stderr, "row %q is left out: set %s\n", name, mySQLVariable)
			return
		}
		mariaDB := os.Getenv("SEKALI_MARIADB_DSN")
		defer func() { t.must(os.Setenv("SEKALI_MARIADB_DSN", mariaDB)) }()
		useMySQL(t)
	}

	fmt.Fprintln(os.Stderr, name)
	b := &backlogTrial{t: t, name: name, database: newDatabase(ctx, t, database != "PostgreSQL", time.Millisecond)}
	b.database.exec(ctx, t, "CREATE TABLE books (id INT PRIMARY KEY, runs INT NOT NULL, misordered INT NOT NULL)")
	for key := range b.ofKey {
		b.database.exec(ctx, t, fmt.Sprintf("INSERT INTO books VALUES (%d, 0, 0)", key))
	}
	b.settings = backlogSettings{Path: path, Database: b.database.far.url, MySQL: b.database.mariaDB}
	b.connect(ctx)
	b.start(ctx)
	defer b.kill()

	b.liveRate(ctx, 2*backlogKeys) // the connections are open, and the statements are prepared
	live := b.liveRate(ctx, 3*backlogRecords)
	t.add(name+": live", live, "/s")

	b.store(ctx)
	b.drain(ctx, name, trafficShare*live)

	b.store(ctx)
	b.kill()
	b.start(ctx)
	b.drain(ctx, name+", after a kill", trafficShare*live)
	t.add(name+", after a kill: live", b.liveRate(ctx, 3*backlogRecords), "/s")

	t.add("messages", float64(b.sent), "")
	misordered := b.count("SELECT sum(misordered) FROM books")
	if behind := b.behind(); behind != 0 || misordered > 0 {
		t.faultf("%s: %d effects of %d records, and %d out of order", name, b.sent-behind, b.sent, misordered)
	}
}

// connect makes the topic or the virtual host, and its producer.
func (b *backlogTrial) connect(ctx context.Context) {
	if b.settings.Path == onKafka {
		b.settings.Broker = kafkaURL(b.t) + "&session_timeout=6s" // so the partition moves soon after the kill
		b.settings.Topic = kafkaTopic(b.t)
		client, err := dialKafka(b.settings.Broker, kgo.DefaultProduceTopic(b.settings.Topic), kgo.ProducerLinger(0))
		b.t.must(err)
		b.t.Cleanup(client.Close)

		b.publish = func(records []backlogRecord) {
			var all []*kgo.Record
			for _, r := range records {
				all = append(all, kgo.KeySliceRecord([]byte(strconv.Itoa(r.Key)), r.body()))
			}
			b.t.must(client.ProduceSync(ctx, all...).FirstErr())
		}
		return
	}

	b.settings.Broker = testkit.NewVirtualHost(b.t)
	b.settings.Topic = "records"
	exchange := ""
	if b.settings.Path == onDropIn {
		exchange = b.settings.Topic
	}
	channel := testkit.Channel(b.t, b.settings.Broker)
	b.publish = func(records []backlogRecord) {
		for _, r := range records {
			p := amqp.Publishing{DeliveryMode: amqp.Persistent, ContentType: "application/json", Body: r.body()}
			b.t.must(channel.PublishWithContext(ctx, exchange, b.settings.Topic, false, false, p))
		}
	}
}

// start returns when a new instance consumes.
func (b *backlogTrial) start(ctx context.Context) {
	service, err := start(os.Stderr, "backlog-service")
	b.t.must(err)
	b.service = service
	b.t.must(service.in.Encode(b.settings))
	b.t.must(service.out.Decode(new(time.Duration))) // its queue exists

	go func() {
		var delay time.Duration
		for service.out.Decode(&delay) == nil {
			b.mu.Lock()
			b.delays = append(b.delays, delay)
			b.mu.Unlock()
		}
	}()

	b.publish([]backlogRecord{b.next(backlogKeys)})
	b.await(ctx, "the instance consumes", func() bool { return len(b.takeDelays()) > 0 })
}

func (b *backlogTrial) kill() {
	_ = b.service.Process.Kill() // it may have ended
	_ = b.service.Wait()         // it reports the signal
}

func (b *backlogTrial) takeDelays() []time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()

	delays := b.delays
	b.delays = nil

	return delays
}

func (b *backlogTrial) next(key int) backlogRecord {
	r := backlogRecord{N: b.sent, Key: key, Earlier: b.ofKey[key], Sent: time.Now()}
	b.sent++
	b.ofKey[key]++

	return r
}

// inTurns returns records whose keys take turns.
func (b *backlogTrial) inTurns(n int) (records []backlogRecord) {
	for range n {
		least := slices.Min(b.ofKey[:backlogKeys])
		records = append(records, b.next(slices.Index(b.ofKey[:backlogKeys], least)))
	}

	return records
}

// liveRate measures records that wait in the broker. It leaves out the first fifth, beside which the producer still works.
func (b *backlogTrial) liveRate(ctx context.Context, records int) float64 {
	b.publish(b.inTurns(records))

	var left int
	b.await(ctx, "the first records have run", func() bool {
		left = b.behind()
		return left <= records*4/5
	})
	began := time.Now()
	b.await(ctx, "the records have run", func() bool { return b.behind() == 0 })

	return float64(left) / time.Since(began).Seconds()
}

// store lets the first record of each key fail, so that the others are stored behind its retry.
func (b *backlogTrial) store(ctx context.Context) {
	b.await(ctx, "the table is empty", func() bool { return b.stored() == 0 })
	records := b.inTurns(backlogRecords)
	for i := range backlogKeys {
		records[i].FailsLive = true
	}

	b.publish(records)
	b.await(ctx, "all records are stored", func() bool { return b.stored() == backlogRecords })
	time.Sleep(2 * time.Second) // the broker gets the acks
}

// drain makes the retries due, and sends traffic until the table is empty and the service is level with that traffic.
func (b *backlogTrial) drain(ctx context.Context, name string, rate float64) {
	b.takeDelays()
	b.database.exec(ctx, b.t, "UPDATE sekali_queued SET due_at = created_at WHERE behind = 0")

	began := time.Now()
	var sent, mostStored int
	var emptyAfter, levelAfter time.Duration
	for tick := 0; levelAfter == 0 && time.Since(began) < backlogLimit && ctx.Err() == nil; tick++ {
		time.Sleep(trafficTick)
		due := int(rate * time.Since(began).Seconds())
		records := b.inTurns(due - sent)
		sent = due
		if tick%5 > 0 {
			b.publish(records)
			continue
		}
		b.publish(append(records, b.next(backlogKeys+tick/5%otherKeys)))

		stored := b.stored()
		mostStored = max(mostStored, stored)
		if stored == 0 && emptyAfter == 0 {
			emptyAfter = time.Since(began)
		}
		if stored == 0 && float64(b.behind()) < rate/5 {
			levelAfter = time.Since(began)
		}
	}
	if emptyAfter > 0 {
		b.t.add(name+": table empty after", emptyAfter.Seconds(), "s")
	}
	if levelAfter == 0 { // no fault, because other work on the machine can cause it
		b.t.add(name+": NOT LEVEL after a minute, still stored", float64(b.stored()), "records")
		b.t.add(name+": NOT LEVEL after a minute, not run", float64(b.behind()), "records")
	} else {
		b.t.add(name+": level after", levelAfter.Seconds(), "s")
	}

	b.await(ctx, "the records have run", func() bool { return b.behind() <= 0 })
	b.t.add(name+": most stored", float64(mostStored), "records")
	b.t.add(name+": longest delay of another key", slices.Max(append(b.takeDelays(), 0)).Seconds(), "s")
}

// behind counts the records that have not run.
func (b *backlogTrial) behind() int { return b.sent - b.count("SELECT sum(runs) FROM books") }

func (b *backlogTrial) stored() int { return b.count("SELECT count(*) FROM sekali_queued") }

func (b *backlogTrial) count(query string) (n int) {
	b.t.must(b.database.db.QueryRow(query).Scan(&n))
	return n
}

func (b *backlogTrial) await(ctx context.Context, what string, done func() bool) {
	if !wait(ctx, 3*time.Minute, done) {
		b.t.Fatalf("%s: waited in vain until %s; %d records have not run", b.name, what, b.behind())
	}
}

// backlogRecord is the body of a message.
type backlogRecord struct {
	N   int `json:"n"`
	Key int `json:"key"`
	// Earlier counts the earlier records of its key.
	Earlier int       `json:"earlier"`
	Sent    time.Time `json:"sent"`
	// FailsLive makes its first run ask for a retry in an hour.
	FailsLive bool `json:"fails_live"`
}

func (r backlogRecord) body() []byte {
	body, _ := json.Marshal(r) // cannot fail
	return body
}
