package calls_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// fate is what becomes of a request at the acquirer.
type fate int

const (
	charged  fate = iota
	refused       // it promises that it did nothing
	unheard       // it charges, and the response is lost
	vanished      // the request is lost
	lateDone      // it charges after the handler has given up
)

// acquirer is a provider in memory. A restore does not touch it.
type acquirer struct {
	stable bool // its callers declare StableReference

	remembers, refusalsToo bool
	search                 string // "key", "reference" or ""
	mayRepeat              bool

	next    []fate
	keys    []string          // of all requests
	seen    map[string]fate   // by key
	orders  map[string]string // by key
	charges map[string]int    // by order
	running []string          // keys whose charge is late
	mixedUp bool              // two orders had one key
}

var errUnheard = errors.New("no response")

func (b *acquirer) charge(key, order string) error {
	b.keys = append(b.keys, key)
	b.mixedUp = b.mixedUp || cmp.Or(b.orders[key], order) != order
	b.orders[key] = order

	f, known := b.seen[key]
	if !known || !b.remembers || f == refused && !b.refusalsToo {
		if f = charged; len(b.next) > 0 {
			f, b.next = b.next[0], b.next[1:]
		}

		switch f {
		case charged, unheard:
			b.charges[order]++
			b.seen[key] = charged
		case lateDone:
			b.running = append(b.running, key)
			b.seen[key] = f
		case refused:
			b.seen[key] = f
		case vanished:
		}
	}

	switch f {
	case charged:
		return nil
	case refused:
		return calls.NotMade(errors.New("429"))
	default:
		return errUnheard
	}
}

func (b *acquirer) config() calls.Config {
	c := calls.Config{Timeout: time.Minute, FindAfter: time.Millisecond, MayRepeat: b.mayRepeat, Logger: slog.New(slog.DiscardHandler)}
	receipt := func(found bool) (*message.Message, error) {
		if !found {
			return nil, nil
		}
		return message.NewMessage("found", []byte("receipt")), nil
	}

	if b.remembers {
		c.Remembers = 24 * time.Hour
	}
	switch b.search {
	case "key":
		c.Find = func(_ context.Context, key string) (*message.Message, error) {
			f, known := b.seen[key]
			return receipt(known && f == charged)
		}
	case "reference":
		c.StableReference = b.stable
		c.FindBy = func(_ context.Context, request *message.Message) (*message.Message, error) {
			return receipt(b.charges[string(request.Payload)] > 0)
		}
	}
	return c
}

// restoreRig is a service with KeepSent whose tables can be set back.
type restoreRig struct {
	*rig

	store    *recovery.Store
	acquirer *acquirer
	caller   *inbox.Inbox
	headers  map[string]string // of all messages
	backups  int
	keyless  bool // the handler does not read its key
}

func newRestoreRig(t testing.TB, database string) *restoreRig {
	r := &restoreRig{rig: newRig(t, database, courier.Config{})}
	testkit.Must(t, recovery.Tables.Migrate(t.Context(), r.db))

	var err error
	r.outbox, err = outbox.Open(t.Context(), r.db, outbox.Config{KeepSent: time.Hour, Service: "shop"})
	testkit.Must(t, err)
	r.store, err = outboxlink.Of(r.outbox).Recovery.Store(t.Context())
	testkit.Must(t, err)
	return r
}

// story begins with empty tables, a new acquirer, and messages that are an hour old.
func (r *restoreRig) story(t testing.TB, b acquirer) {
	r.TB = t
	r.dropBackups()
	for _, table := range restoredTables {
		testkit.Exec(r, r.db, "DELETE FROM "+table)
	}

	b.seen, b.orders, b.charges = map[string]fate{}, map[string]string{}, map[string]int{}
	r.acquirer, r.headers = &b, firstTime(-time.Hour)
	r.caller = r.process(b.config())
}

func firstTime(fromNow time.Duration) map[string]string {
	return map[string]string{wire.HeaderFirstTime: wire.FormatFirstTime(time.Now().Add(fromNow))}
}

var restoredTables = []string{"sekali_calls", "processed_messages", "sekali_outbox", "sekali_restores"}

func (r *restoreRig) backUp() (backup int) {
	r.backups++
	for _, table := range restoredTables {
		testkit.Exec(r, r.db, fmt.Sprintf("CREATE TABLE %s_%d AS SELECT * FROM %[1]s", table, r.backups)) //nolint:unqueryvet // a backup
	}
	return r.backups
}

// setBack is a restore that is not recorded.
func (r *restoreRig) setBack(backup int) {
	for _, table := range restoredTables {
		testkit.Exec(r, r.db, "DELETE FROM "+table)
		testkit.Exec(r, r.db, fmt.Sprintf("INSERT INTO %s SELECT * FROM %[1]s_%d", table, backup)) //nolint:unqueryvet // a backup
	}
}

func (r *restoreRig) restore(backup int) {
	r.setBack(backup)
	r.write(func(q *sqldb.Tx) {
		r.store.BeginRestore(q, time.Time{})
		r.store.SetPhase(q, r.store.RestoreIn(q).ID, recovery.Done)
	})
}

func (r *restoreRig) write(fn func(q *sqldb.Tx)) {
	testkit.Must(r, r.store.DB.Write(r.Context(), func(q *sqldb.Tx) error { fn(q); return nil }))
}

// passTimeout lets the late requests take effect, and ends the waits of the ledger.
func (r *restoreRig) passTimeout() {
	for _, key := range r.acquirer.running {
		r.acquirer.charges[r.acquirer.orders[key]]++
		r.acquirer.seen[key] = charged
	}
	r.acquirer.running = nil
	r.write(func(q *sqldb.Tx) { q.Exec("UPDATE sekali_calls SET until_at = ?", -time.Minute) })
}

// pay delivers the message of an order once.
func (r *restoreRig) pay(order string) (inbox.Outcome, error) { return r.payAs(order, order) }

func (r *restoreRig) payAs(key, order string) (inbox.Outcome, error) {
	ctx := inbound.WithSource(r.Context(), inbound.Received{Metadata: r.headers, Body: []byte(order)})
	claim := inbox.Claim{Consumer: consumer, Key: key, Fingerprint: inbox.Fingerprint([]byte(order))}

	return r.caller.Do(ctx, claim, func(ctx context.Context) error {
		callKey := ""
		if !r.keyless {
			callKey = calls.Key(ctx)
		}
		if err := r.acquirer.charge(callKey, order); err != nil {
			return err
		}
		return r.outbox.Publish(answers, message.NewMessageWithContext(ctx, "own", []byte("receipt")))
	})
}

// finish delivers a message until it is acknowledged or its call is uncertain. It returns the error of the latter.
func (r *restoreRig) finish(order string) (err error) {
	r.Helper()
	for n := range 20 {
		if _, err = r.pay(order); err == nil || errors.Is(err, calls.ErrUncertain) {
			return err
		}
		if r.passTimeout(); n == 5 { // after a lost response the key stays, so a remembered refusal has to expire
			maps.DeleteFunc(r.acquirer.seen, func(_ string, f fate) bool { return f == refused })
		}
	}
	r.Fatalf("order %s does not end: %v", order, err)
	return nil
}

// resolve decides all uncertain calls as an operator who asks the acquirer for the order.
func (r *restoreRig) resolve() (resolved int) {
	r.passTimeout()
	all, err := r.ledger.List(r.Context(), calls.Filter{State: "uncertain"})
	testkit.Must(r, err)

	for _, c := range all {
		if r.acquirer.charges[c.Key] > 0 {
			testkit.Must(r, r.ledger.ResolveMade(r.Context(), c.ID, []byte("receipt"), note))
		} else {
			testkit.Must(r, r.ledger.ResolveNotMade(r.Context(), c.ID, note))
		}
	}
	return len(all)
}

// ends finishes order 1, and checks whether that took an operator, and how often it was charged.
func (r *restoreRig) ends(uncertain bool, charges int) {
	r.Helper()
	if err := r.finish("1"); (err != nil) != uncertain || r.acquirer.charges["1"] != charges {
		r.Errorf("%d charges, want %d; uncertain: %v, want %t", r.acquirer.charges["1"], charges, err, uncertain)
	}
}

func (r *restoreRig) dropBackups() {
	for ; r.backups > 0; r.backups-- {
		for _, table := range restoredTables {
			testkit.Exec(r, r.db, fmt.Sprintf("DROP TABLE %s_%d", table, r.backups))
		}
	}
}
