package inbox_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// distantStore keeps claims in memory, and takes a fixed time for each request. Its registry is that of a real store.
type distantStore struct {
	driver.Store

	trip      time.Duration
	poolSize  int
	refuses   bool                        // its sessions allow no early claim
	earlyHook func(context.Context) error // runs in the Begin of each early claim; may be nil

	mu        sync.Mutex
	committed map[string]driver.Claim
	open      int
	early     int // claims that have begun early
}

func (s *distantStore) MaxOpen() int { return s.poolSize }

func (s *distantStore) Begin(ctx context.Context, c driver.Claim, _ time.Duration) (driver.Session, driver.Record, error) {
	if txn.From(ctx).Early {
		s.change(func() { s.early++ })
		if s.earlyHook != nil {
			if err := s.earlyHook(ctx); err != nil {
				return nil, driver.Record{}, err
			}
		}
	}
	<-time.After(s.trip)

	record := driver.Record{Claim: c}
	s.change(func() {
		s.open++
		stored, found := s.committed[c.Key]
		record.New = !found
		record.Found = found
		record.Fingerprint = stored.Fingerprint
	})
	return &distantSession{store: s, record: record}, record, nil
}

func (s *distantStore) change(fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fn()
}

func (s *distantStore) openTransactions() (n int) {
	s.change(func() { n = s.open })
	return n
}

type distantSession struct {
	store  *distantStore
	record driver.Record
}

func (s *distantSession) Handle() any                 { return s }
func (s *distantSession) Check(context.Context) error { return nil }
func (s *distantSession) AllowsEarlyClaim() bool      { return !s.store.refuses }

func (s *distantSession) Commit(ctx context.Context) error {
	if s.record.New {
		s.store.change(func() { s.store.committed[s.record.Claim.Key] = s.record.Claim })
	}
	return s.Rollback(ctx)
}

func (s *distantSession) Rollback(context.Context) error {
	<-time.After(s.store.trip)
	s.store.change(func() { s.store.open-- })
	return nil
}

// loop is a consumer that handles one message at a time.
type loop struct {
	t       *testing.T
	box     *inbox.Inbox
	store   *distantStore
	handler time.Duration
	sent    int
}

// withLoop calls test on a simulated clock. It then checks that no transaction stays open.
func withLoop(t *testing.T, store *distantStore, concurrency int, test func(l *loop)) {
	dsn := sqliteDSN(t)
	synctest.Test(t, func(t *testing.T) {
		store.Store = inboxlink.Of(openWith(t, dsn, inbox.Config{})).Store
		store.committed = map[string]driver.Claim{}
		store.trip = cmp.Or(store.trip, time.Millisecond)
		box, err := inbox.New(store, inbox.Config{Service: "shop", Logger: slog.New(slog.DiscardHandler)})
		testkit.Must(t, err)
		testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))
		private.Of(box).SetConcurrency("stock", concurrency)

		test(&loop{t: t, box: box, store: store, handler: store.trip})

		inboxlink.Of(box).ReturnConnections()
		if n := store.openTransactions(); n != 0 {
			t.Errorf("%d transactions are open after the stop", n)
		}
	})
}

// prediction is the claim of the waiting message.
type prediction inbox.Claim

func (p prediction) NextClaim(string) (inbox.Claim, inbox.Reading, bool) {
	return inbox.Claim(p), inbox.Reading{}, true
}

func nthClaim(n int) inbox.Claim {
	return inbox.Claim{Consumer: "stock", Key: fmt.Sprint("k", n), Fingerprint: inbox.Fingerprint([]byte("tea"))}
}

type messageKey struct{}

// do handles a message whose handler returns result.
func (l *loop) do(c, next inbox.Claim, result error) (inbox.Outcome, error) {
	ctx := context.WithValue(l.t.Context(), messageKey{}, c.Key)
	return private.Of(l.box).DoBefore(ctx, c, func(ctx context.Context) error {
		current, _ := inbox.Current(ctx)
		if current.Key != c.Key || ctx.Value(messageKey{}) != c.Key {
			l.t.Errorf("the handler of %q has the claim %q, and the context of %v", c.Key, current.Key, ctx.Value(messageKey{}))
		}
		inbox.NoWrites(ctx)
		<-time.After(l.handler)
		return cmp.Or(ctx.Err(), result)
	}, prediction(next))
}

// handle processes n new messages with right predictions, and returns the round trips that the last one has waited for.
func (l *loop) handle(n int) (trips int) {
	for range n {
		began := time.Now()
		if out, err := l.do(nthClaim(l.sent), nthClaim(l.sent+1), nil); out != inbox.Processed {
			l.t.Fatalf("message %d is %v: %v", l.sent, out, err)
		}
		l.sent++
		trips = int(time.Since(began) / l.store.trip)
	}
	return trips
}

const warmUp = 40 // messages, after which early claims have begun

func TestAMessageOfABacklogWaitsForTwoRoundTrips(t *testing.T) {
	for _, poolSize := range []int{0, 3} {
		withLoop(t, &distantStore{poolSize: poolSize}, 1, func(l *loop) {
			if trips := l.handle(warmUp); trips != 2 {
				t.Errorf("with a pool of %d, it waits for %d round trips, want 2", poolSize, trips)
			}
		})
	}
}

func TestNoClaimIsEarlyWhereThatIsUnsafeOrDoesNotPay(t *testing.T) {
	for name, c := range map[string]struct {
		store       *distantStore
		concurrency int
		handler     time.Duration
	}{
		"a local database":       {store: &distantStore{trip: 100 * time.Microsecond}},
		"a pool of one":          {store: &distantStore{poolSize: 1}},
		"a pool of two":          {store: &distantStore{poolSize: 2}},
		"a store that refuses":   {store: &distantStore{refuses: true}},
		"two messages at a time": {store: &distantStore{}, concurrency: 2},
		"a slow handler":         {store: &distantStore{}, handler: 50 * time.Millisecond},
	} {
		withLoop(t, c.store, max(1, c.concurrency), func(l *loop) {
			l.handler = c.handler
			l.handle(2 * warmUp)
			if c.store.early != 0 {
				t.Errorf("%s: %d claims were early", name, c.store.early)
			}
		})
	}
}

func TestAnEarlyClaimEndsIfItsMessageDoesNotCome(t *testing.T) {
	withLoop(t, &distantStore{}, 1, func(l *loop) {
		l.handle(warmUp)
		synctest.Wait()
		if n := l.store.openTransactions(); n != 1 {
			t.Fatalf("%d transactions are open, want the early one", n)
		}

		<-time.After(101 * time.Millisecond)
		if n := l.store.openTransactions(); n != 0 {
			t.Errorf("%d transactions are open after 101 ms", n)
		}
		if trips := l.handle(1); trips != 3 {
			t.Errorf("the late message waits for %d round trips, want a claim of its own", trips)
		}
	})
}

func TestAnAdoptedTransactionHasTheWholeDeadline(t *testing.T) {
	withLoop(t, &distantStore{}, 1, func(l *loop) {
		l.handle(warmUp)
		l.handler = 59 * time.Second
		l.handle(1)
	})
}

func TestAnEarlyClaimThatFailsOrHangsFailsNoMessage(t *testing.T) {
	hang := func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
	fail := func(context.Context) error { return errors.New("too many connections") }

	for _, hook := range []func(context.Context) error{hang, fail} {
		withLoop(t, &distantStore{earlyHook: hook}, 1, func(l *loop) {
			for range 1000 {
				if trips := l.handle(1); trips > 103 {
					t.Fatalf("a message waits for %d ms", trips)
				}
			}
			inboxlink.Of(l.box).ReturnConnections()
			if l.store.early == 0 || l.store.early > 10 {
				t.Errorf("%d claims were early, want a backoff", l.store.early)
			}
		})
	}
}

func TestNoPredictionChangesAnOutcomeOrAStoredClaim(t *testing.T) {
	errHandler := errors.New("no stock")
	for seed := range uint64(5) {
		random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- a test's inputs
		vary := func(c inbox.Claim) inbox.Claim {
			switch random.IntN(20) {
			case 0:
				return nthClaim(random.IntN(600))
			case 1:
				c.Fingerprint = inbox.Fingerprint([]byte("coffee"))
			case 2:
				c.Lane = "order-7"
			}
			return c
		}

		withLoop(t, &distantStore{}, 1, func(l *loop) {
			processed := map[string]inbox.Claim{}
			for n := range 600 {
				c := vary(nthClaim(n))
				first, isCopy := processed[c.Key]
				var result error
				want := inbox.Processed
				switch {
				case isCopy && slices.Equal(first.Fingerprint, c.Fingerprint):
					want = inbox.Duplicate
				case isCopy:
					want = inbox.Conflict
				case random.IntN(20) == 0:
					result = errHandler
					want = inbox.Failed
				default:
					processed[c.Key] = c
				}

				if out, err := l.do(c, vary(nthClaim(n+1)), result); out != want {
					t.Fatalf("seed %d: message %d is %v, want %v: %v", seed, n, out, want, err)
				}
			}

			inboxlink.Of(l.box).ReturnConnections()
			if fmt.Sprintf("%#v", l.store.committed) != fmt.Sprintf("%#v", processed) {
				t.Errorf("seed %d: the stored claims differ from the processed messages", seed)
			}
			if l.store.early < 200 {
				t.Errorf("seed %d: only %d claims were early", seed, l.store.early)
			}
		})
	}
}
