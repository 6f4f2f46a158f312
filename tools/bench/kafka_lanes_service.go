package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	// The keys from 0 to quietKey have several records, whose order is checked.
	quietKey = 50
	laneRows = 1000
)

type laneRecord struct {
	N    int       `json:"n"`
	Key  int       `json:"key"`
	Sent time.Time `json:"sent"`
}

// laneService reads one partition. Its handler makes one UPDATE, so the table's cost weighs as much as it can.
type laneService struct {
	t           *tool
	name        string
	concurrency int
	database    *database
	producer    *kgo.Client
	unsent      []*kgo.Record
	sent        int
	stop        func()

	gate           sync.RWMutex // handlers wait while it is locked
	down, failOnce atomic.Bool

	mu        sync.Mutex
	handled   int
	latest    [quietKey + 1]int
	reordered int
	times     laneTimes
}

// laneTimes describes the runs since the last takeTimes.
type laneTimes struct {
	first       time.Time
	span        time.Duration
	quietDelays []time.Duration
}

func startLaneService(ctx context.Context, t *tool, name string, st store, concurrency int) *laneService {
	s := &laneService{t: t, name: name, concurrency: concurrency, database: newDatabase(ctx, t, st.name == onMariaDB, 0)}
	s.database.createEffects(ctx, t, laneRows)

	pool, err := work{Database: s.database.url, store: st}.openSQL()
	t.must(err)
	database := pginbox.Database(pool, pginbox.Config{})
	if s.database.mariaDB {
		database = mysqlinbox.Database(pool, mysqlinbox.Config{})
	}

	topic := kafkaTopic(t)
	s.producer, err = dialKafka(kafkaURL(t), kgo.DefaultProduceTopic(topic), kgo.ProducerLinger(0))
	t.must(err)

	config := service.Config{Name: "bench", Concurrency: concurrency, Migrate: true, Logger: errorsOnly}
	svc, err := service.Open(ctx, database, kafkaURL(t), config)
	t.must(err)

	statement := st.text(update)
	service.Handle(svc, service.Topic[laneRecord]{Name: topic}, func(ctx context.Context, r laneRecord) error {
		if err := s.admit(r); err != nil {
			return err
		}
		if _, err := svc.DB().ExecContext(ctx, statement, r.N%laneRows); err != nil {
			return err
		}
		s.note(r)

		return nil
	}, service.Options{Key: "json:/n"})

	t.must(svc.Start(ctx))
	s.stop = sync.OnceFunc(func() {
		s.producer.Close()
		t.must(errors.Join(svc.Stop(context.WithoutCancel(ctx)), svc.Close(), pool.Close()))
	})

	return s
}

func (s *laneService) admit(r laneRecord) error {
	s.gate.RLock()
	defer s.gate.RUnlock()

	if s.down.Load() {
		return service.RetryAfter(errors.New("an outage"), time.Hour)
	}
	if r.Key == 0 && s.failOnce.CompareAndSwap(true, false) {
		return errors.New("one failure")
	}

	return nil
}

func (s *laneService) note(r laneRecord) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.handled++
	if s.times.first.IsZero() {
		s.times.first = time.Now()
	}
	s.times.span = time.Since(s.times.first)
	if r.Key == quietKey {
		s.times.quietDelays = append(s.times.quietDelays, time.Since(r.Sent))
	}

	if r.Key <= quietKey {
		if r.N < s.latest[r.Key] {
			s.reordered++
		}
		s.latest[r.Key] = r.N
	}
}

func (s *laneService) takeTimes() laneTimes {
	s.mu.Lock()
	defer s.mu.Unlock()

	times := s.times
	s.times = laneTimes{}

	return times
}

// behind counts the records that have not run.
func (s *laneService) behind() int {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.sent - s.handled
}

// add makes a record for the next produce.
func (s *laneService) add(key int) {
	s.sent++
	body, err := json.Marshal(laneRecord{N: s.sent, Key: key, Sent: time.Now()})
	s.t.must(err)
	s.unsent = append(s.unsent, kgo.KeySliceRecord([]byte(strconv.Itoa(key)), body))
}

// produce sends records whose keys take turns, see spread.
func (s *laneService) produce(ctx context.Context, keys, records int) {
	for i := range records {
		if keys == 0 {
			s.add(quietKey + 1 + i)
		} else {
			s.add(i % keys)
		}
	}

	s.t.must(s.producer.ProduceSync(ctx, s.unsent...).FirstErr())
	s.unsent = nil
}

func (s *laneService) await(ctx context.Context, what string, done func() bool) {
	const limit = 5 * time.Minute
	if !wait(ctx, limit, done) {
		s.t.must(fmt.Errorf("%s: waited in vain until %s; %d records have not run", s.name, what, s.behind()))
	}
}

func (s *laneService) count(query string) (n int) {
	s.t.must(s.database.db.QueryRow(query).Scan(&n))
	return n
}

func (s *laneService) tableIsEmpty() bool {
	return s.count("SELECT coalesce(max(id), 0) FROM sekali_queued") == 0
}

func (s *laneService) checkBooks() {
	s.stop()
	s.t.add("messages", float64(s.sent), "")
	if effects := s.count("SELECT sum(n) FROM effects"); effects != s.sent || s.reordered > 0 {
		s.t.faultf("%s: %d effects of %d records, and %d out of order", s.name, effects, s.sent, s.reordered)
	}
}
