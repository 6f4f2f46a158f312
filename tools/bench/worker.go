package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const stormConsumer = "storm"

// worker is a process of a storm.
type worker struct {
	config stormConfig
	store  store

	mu  sync.Mutex
	out *json.Encoder
}

func (w *worker) say(v verdict) {
	w.mu.Lock()
	defer w.mu.Unlock()
	_ = w.out.Encode(v) // fails if the parent is gone, and then this process is killed
}

func stormWorker(ctx context.Context, t *tool) {
	w := &worker{out: json.NewEncoder(os.Stdout)}
	t.must(json.Unmarshal([]byte(os.Args[2]), &w.config))
	w.store = stores[w.config.Store]
	deliveries := make(chan delivery)
	go func() {
		defer close(deliveries)
		in := json.NewDecoder(os.Stdin)
		for {
			var d delivery
			if in.Decode(&d) != nil {
				return
			}
			deliveries <- d
		}
	}()
	var instances sync.WaitGroup
	for range 2 {
		instances.Go(func() {
			for w.instance(ctx, deliveries) {
			}
		})
	}
	instances.Wait()
	os.Exit(0) // without a report
}

// instance opens an inbox, handles messages for some seconds, and shuts down. It returns
// false when there are no more.
func (w *worker) instance(ctx context.Context, deliveries <-chan delivery) (more bool) {
	ctx, cancel := context.WithTimeout(ctx, time.Second+rand.N(20*time.Second))
	defer cancel()
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})).With("pid", os.Getpid())
	level := []sql.IsolationLevel{sql.LevelReadCommitted, sql.LevelReadCommitted, sql.LevelRepeatableRead, sql.LevelSerializable}[rand.IntN(4)]
	box, _, stop, err := w.store.inbox(ctx, w.config.URL, 1+w.config.Workers/2, level, inbox.Config{Service: "storm", LockWait: time.Second, Deadline: 2 * time.Second, Logger: log})
	if err != nil {
		log.Error("open", "err", err)
		time.Sleep(50 * time.Millisecond)
		return true
	}
	defer stop()
	s := settle.New(settle.Config{
		Inbox: box, Key: inbox.DefaultKey, PublishTimeout: time.Second, Logger: log,
		Policy: settle.Policy{MaxAttempts: 100, InPlace: 100 * time.Millisecond, Delays: []time.Duration{10 * time.Millisecond, 200 * time.Millisecond}},
	})
	batches := settle.NewBatcher(s, handleBatch)
	unwrapsAt := time.Now().Add(rand.N(20*time.Second) - 5*time.Second)
	var handling sync.WaitGroup
	defer handling.Wait()
	for {
		select {
		case d, ok := <-deliveries:
			if !ok {
				return false
			}
			handling.Go(func() {
				m := &stormMessage{worker: w, delivery: d, box: box, rnd: rand.New(rand.NewPCG(w.config.Seed, uint64(d.Tag)))}
				m.unwrapsAt = unwrapsAt
				ctx := ctx
				if m.rnd.IntN(20) == 0 {
					limited, cancel := context.WithTimeout(ctx, time.Duration(m.rnd.IntN(50))*time.Millisecond)
					defer cancel()
					ctx = limited
				}
				if w.config.Batches {
					batches.Settle(ctx, stormConsumer, new(inbound.Delivery), m)
				} else {
					s.Delivery(ctx, stormConsumer, new(inbound.Delivery), m, m.handle).Settle()
				}
			})
		case <-ctx.Done():
			return true
		}
	}
}

// stormMessage is a settle.Message.
type stormMessage struct {
	*worker
	delivery

	box     *inbox.Inbox
	rnd     *rand.Rand
	batch   []*stormMessage // that it is handled with
	tainted bool

	unwrapsAt time.Time // see mayUnwrap
}

// Header implements inbox.Message.
func (m *stormMessage) Header(string) (any, bool) { return nil, false }

// MessageID implements inbox.Message.
func (m *stormMessage) MessageID() string { return fmt.Sprintf(`%d 'ä\`, m.N) }

// Body implements inbox.Message.
func (m *stormMessage) Body() []byte { return []byte(m.MessageID()) }

// Fingerprint implements settle.Message.
func (m *stormMessage) Fingerprint() ([]byte, error) { return inbox.Fingerprint(m.Body()), nil }

// CustomFingerprint implements settle.Message.
func (*stormMessage) CustomFingerprint() bool { return false }

// Register implements settle.Message.
func (m *stormMessage) Register(ctx context.Context) error {
	if private.Of(m.box).Observes(stormConsumer) {
		return errors.New("no consumer observes here")
	}
	return m.box.Register(ctx, inbox.Consumer{Name: stormConsumer, KeyRule: inbox.DefaultKey.String()})
}

// Before implements settle.Message.
func (m *stormMessage) Before() wire.Facts { return m.Facts }

// Delay implements settle.Message.
func (m *stormMessage) Delay(_ context.Context, f wire.Facts, wait time.Duration) error {
	return m.publish(verdict{What: "delay", Facts: f, Wait: wait})
}

// DeadLetter implements settle.Message.
func (m *stormMessage) DeadLetter(_ context.Context, f wire.Facts) error {
	return m.publish(verdict{What: "dead", Reason: f.Reason.Error()})
}

// publish fails at times, as brokers do.
func (m *stormMessage) publish(v verdict) error {
	if m.rnd.IntN(20) == 0 {
		return errors.New("not confirmed, by chance")
	}
	v.Tag, v.Facts.Reason, v.Facts.LastError = m.Tag, nil, nil // the pipe takes no errors
	m.say(v)
	return nil
}

// Settle implements settle.Message.
func (m *stormMessage) Settle(ack bool) {
	what := "requeue"
	if ack {
		what = "ack"
	}
	m.say(verdict{Tag: m.Tag, What: what})
}
