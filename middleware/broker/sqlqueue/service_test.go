package sqlqueue_test

import (
	"context"
	"database/sql/driver"
	"errors"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"modernc.org/sqlite"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// SQLite takes its time from Go, so that rows become due on a simulated clock.
func init() {
	sqlite.MustRegisterScalarFunction("unixepoch", 1, func(*sqlite.FunctionContext, []driver.Value) (driver.Value, error) {
		return float64(time.Now().UnixMilli()) / 1000, nil
	})
}

// stock is a service on SQLite and a simulated clock. Its messages are numbered from 0.
type stock struct {
	*rig

	broker broker.Broker
	sent   int

	mu   sync.Mutex
	runs int
	done []int
}

func withStock(t *testing.T, c service.Config, handle func(n int) error, test func(s *stock)) {
	source := testinbox.NewSource(t, "sqlite")
	synctest.Test(t, func(t *testing.T) {
		s := &stock{rig: newRig(t, testinbox.Open(t, "sqlite", source))}
		s.broker = s.open(t, "stock")
		defer s.broker.Close()

		c.Name = "stock"
		c.Migrate = true
		c.Logger = new(testkit.Log).Logger()
		app, err := service.OpenOn(t.Context(), sqliteinbox.Database(s.db, sqliteinbox.Config{}), s.broker, c)
		testkit.Must(t, err)
		defer app.Close()

		service.Handle(app, service.Topic[int]{Name: topic}, func(_ context.Context, n int) error {
			s.mu.Lock()
			defer s.mu.Unlock()

			s.runs++
			err := handle(n)
			if err == nil {
				s.done = append(s.done, n)
			}

			return err
		}, service.Options{Key: "header:event_id"})
		testkit.Must(t, app.Start(t.Context()))

		test(s)
		testkit.Must(t, app.Stop(t.Context()))
	})
}

// send publishes messages whose lanes take turns.
func (s *stock) send(messages, lanes int) {
	producer := s.server.Connect("shop")
	defer producer.Close()

	for range messages {
		msg := event(strconv.Itoa(s.sent%lanes), s.sent)
		msg.Metadata["event_id"] = msg.UUID
		testkit.Must(s.t, producer.ToTopics().PublishEach(s.t.Context(), topic, msg)[0])
		s.sent++
	}
}

// after lets simulated time pass.
func (s *stock) after(d time.Duration) (runs int, done []int) {
	<-time.After(d)
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.runs, slices.Clone(s.done)
}

func (s *stock) letters() int {
	return testkit.Count(s.t, s.db, "SELECT count(*) FROM sekali_dead_letters")
}

var errBroken = errors.New("broken")

// passingLetters is a service in which a few lanes can make many dead letters.
func passingLetters() service.Config {
	c := service.Config{Concurrency: 32}
	c.Router.PassDeadLetters = true

	return c
}

func TestGoodMessagesBehindABurstOfBadOnesTakeEffect(t *testing.T) {
	c := passingLetters()
	c.Router.Stack.Delays = []time.Duration{time.Hour}
	withStock(t, c, func(n int) error {
		if n < 30 {
			return service.Permanent(errBroken)
		}
		return nil
	}, func(s *stock) {
		s.send(60, 3)
		if _, done := s.after(time.Minute); len(done) != 30 || s.letters() != 30 {
			s.t.Errorf("%d effects and %d letters, want 30 of each", len(done), s.letters())
		}
	})
}

// The waits between probes have jitter, so three lanes make 43 letters with a standard deviation of 2.3. The upper bound is
// therefore on the mean of several deploys.
func TestTheBreakerSlowsABadDeploy(t *testing.T) {
	const deploys = 6

	for lanes, most := range map[int]int{3: 50, 100: 20} {
		total := 0
		for range deploys {
			withStock(t, passingLetters(), func(int) error { return service.Permanent(errBroken) }, func(s *stock) {
				s.send(200, lanes)
				s.after(time.Minute)

				letters := s.letters()
				total += letters
				if letters < 20 {
					s.t.Errorf("%d lanes: %d letters, want at least 20", lanes, letters)
				}
			})
		}
		if total > most*deploys {
			t.Errorf("%d lanes: %d letters in %d deploys, want at most %d in each on average", lanes, total, deploys, most)
		}
	}
}

func TestOnlyTheDefaultBackoffOfABlockedLaneIsProbed(t *testing.T) {
	for name, c := range map[string]struct {
		err    error
		delays []time.Duration
		lanes  int
		probed bool
	}{
		"default":        {err: errBroken, lanes: 2, probed: true},
		"nothing behind": {err: errBroken, lanes: 4},
		"RetryAfter":     {err: service.RetryAfter(errBroken, time.Hour), lanes: 2},
		"own delays":     {err: errBroken, lanes: 2, delays: []time.Duration{time.Hour}},
	} {
		t.Run(name, func(t *testing.T) {
			var config service.Config
			config.Router.Stack.Delays = c.delays
			withStock(t, config, func(int) error { return c.err }, func(s *stock) {
				s.send(4, c.lanes)
				before, _ := s.after(80 * time.Second) // by default, attempt 5 ran at 70 s, and attempt 6 is due at 190 s
				runs, _ := s.after(45 * time.Second)
				if c.probed && (runs != before+2 || s.rows("metadata LIKE '%sekali-attempt=5&%'") != 2) {
					s.t.Errorf("%d probes, want one for each lane, at no cost of an attempt", runs-before)
				}

				s.mu.Lock()
				c.err = nil
				s.mu.Unlock()
				runs, done := s.after(45 * time.Second)
				if c.probed && len(done) != 4 || !c.probed && runs != before {
					s.t.Errorf("%d early runs, and %v are done", runs-before, done)
				}
			})
		})
	}
}

// A crash repeats the rows that are still in the table, and a skipped message has no claim.
func TestASkippedRowIsDeletedBeforeTheNextRuns(t *testing.T) {
	var running *stock
	left := make(map[int]int)
	withStock(t, service.Config{}, func(n int) error {
		left[n] = running.rows("1 = 1")
		switch {
		case running.runs == 1:
			return errBroken
		case n == 3:
			return service.Skip
		}
		return nil
	}, func(s *stock) {
		running = s
		s.send(6, 1)
		if _, done := s.after(10 * time.Second); !slices.Equal(done, []int{0, 1, 2, 4, 5}) || left[3] != 6 || left[4] != 2 {
			s.t.Errorf("%v are done, and each saw so many rows: %v", done, left)
		}
	})
}

func TestRedrivesAndReplaysOfAKeyKeepTheirOrderThroughARetry(t *testing.T) {
	for _, header := range []string{wire.HeaderRedrive, wire.HeaderReplay} {
		failed := false
		withStock(t, service.Config{}, func(n int) error {
			if n == 1 && !failed {
				failed = true
				return errBroken
			}
			return nil
		}, func(s *stock) {
			for n := range 4 {
				msg := event("a", n)
				msg.Metadata["event_id"] = msg.UUID
				msg.Metadata[header] = strconv.Itoa(n)
				testkit.Must(s.t, s.broker.ToQueues().PublishEach(s.t.Context(), queue, msg)[0])
			}
			if _, done := s.after(10 * time.Second); !slices.Equal(done, []int{0, 1, 2, 3}) {
				s.t.Errorf("with %s, they ran as %v", header, done)
			}
		})
	}
}
