package environment

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// decisionPoll is how often a process that withholds work looks for the operator's decision.
	decisionPoll = time.Second
	// refreshEvery is how often a running service records the address of its database server.
	refreshEvery = 5 * time.Minute
)

// State is what a process must leave alone.
type State struct {
	Withheld

	// Topics have withheld events, so their new events wait, too. They are percent-encoded, as in sekali_outbox.
	Topics []string
}

// Watch tells one process what is withheld. It is safe for concurrent use. A nil Watch withholds nothing.
type Watch struct {
	db     *sqldb.DB
	logger *slog.Logger

	isFree atomic.Bool // the process has arrived, and nothing is withheld

	mu        sqldb.Mutex
	arrived   bool
	service   string
	brokers   []string
	state     State
	pollAt    time.Time
	refreshAt time.Time
}

// NewWatch returns nil on SQLite, where a database has no identity apart from its file.
func NewWatch(db *sqldb.DB, logger *slog.Logger) *Watch {
	if db.Dialect == sqldb.SQLite {
		return nil
	}

	return &Watch{db: db.WithTimeout(sqldb.ServiceTimeout), logger: logger}
}

// Arrive compares where a service starts with the record, and brings that up to date. On a copy, it withholds the waiting
// work. brokers has the address of each node of the service's broker, and is empty if they are unknown.
func (w *Watch) Arrive(ctx context.Context, service string, brokers []string) error {
	if w == nil {
		return nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.service = service
	w.brokers = digests(brokers)

	return w.arrive(ctx)
}

// State returns what is withheld. It asks the database only while something is, and at the first call in a process that has
// not called Arrive. It needs a connection then, so do not call it in a transaction.
func (w *Watch) State(ctx context.Context) (State, error) {
	if w == nil || w.isFree.Load() {
		return State{}, nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	if !w.arrived {
		if err := w.arrive(ctx); err != nil {
			return State{}, err
		}
	}
	if w.isFree.Load() || time.Now().Before(w.pollAt) {
		return w.state, nil
	}
	if err := w.poll(ctx); err != nil {
		return State{}, fmt.Errorf("read which work this copy of the database withholds: %w", err)
	}

	return w.state, nil
}

// Refresh records the server's address, if that is due. Without it, a failover under a running service and a move of its
// broker months later would together look like a copy. It never withholds anything.
func (w *Watch) Refresh(ctx context.Context) {
	if w == nil {
		return
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.brokers) == 0 || time.Now().Before(w.refreshAt) {
		return
	}

	w.refreshAt = time.Now().Add(refreshEvery)
	here, r, stored, err := w.look(ctx)
	if err == nil && r.whyCopy(here) == "" {
		err = w.learn(ctx, here, r, stored)
	}
	if err != nil { // the relay reports an outage
		w.logger.DebugContext(ctx, "the address of the database server was not recorded", "err", err)
	}
}

func (w *Watch) arrive(ctx context.Context) error {
	here, r, stored, err := w.look(ctx)
	if err != nil {
		return fmt.Errorf("check whether the database is a copy: %w", err)
	}

	if reason := r.whyCopy(here); reason != "" {
		r, err = w.withhold(ctx, here)
		if err != nil {
			return advice.Errorf("the database may be a copy, because %s, and its waiting work cannot be withheld: %w. %s",
				reason, err, Choices(""))
		}
	} else if err := w.learn(ctx, here, r, stored); err != nil {
		return fmt.Errorf("record where the service runs: %w", err)
	}

	w.arrived = true
	w.refreshAt = time.Now().Add(refreshEvery)
	w.isFree.Store(r.Withheld == nil)
	if r.Withheld != nil {
		w.logger.WarnContext(ctx, "the database may be a copy, so the work that was waiting in it is withheld. "+
			Choices("").String(), "reason", r.Withheld.Reason)
	}

	return nil
}

// look reads where the process runs, and the record with its stored form.
func (w *Watch) look(ctx context.Context) (here place, r record, stored string, err error) {
	here, err = readPlace(ctx, w.db)
	if err != nil {
		return here, r, "", err
	}
	here.service = w.service
	here.brokers = w.brokers

	r, stored, err = readRecord(ctx, w.db)
	return here, r, stored, err
}

// learn stores what is new about a place that is no copy. A process that may not write leaves that to the others.
func (w *Watch) learn(ctx context.Context, here place, seen record, stored string) error {
	seen.learn(here)
	if seen.encode() == stored {
		return nil
	}

	err := w.db.Write(ctx, func(q *sqldb.Tx) error {
		r, stored := selectRecord(q, " FOR UPDATE")
		r.learn(here)
		replaceRecord(q, stored, r)
		return nil
	})
	if sqldb.IsDenied(err) || sqldb.IsReadOnly(err) {
		return nil
	}

	return err
}

// withhold returns the new record. Of instances that start together, only the first finds a copy: the others would also
// withhold its new work.
func (w *Watch) withhold(ctx context.Context, here place) (r record, err error) {
	tables, err := openWorkTables(ctx, w.db)
	if err != nil {
		return r, err
	}

	err = w.db.Write(ctx, func(q *sqldb.Tx) error {
		var stored string
		r, stored = selectRecord(q, " FOR UPDATE")
		if reason := r.whyCopy(here); reason != "" {
			r.Withheld = tables.withholdAll(q, reason)
			r.moveTo(here)
		} else {
			r.learn(here)
		}
		replaceRecord(q, stored, r)
		return nil
	})

	return r, err
}

// poll reads the state. A large backlog gets a small share of the database's time.
func (w *Watch) poll(ctx context.Context) error {
	began := time.Now()
	var r record
	var topics []string
	err := w.db.Read(ctx, func(q *sqldb.Tx) {
		r, _ = selectRecord(q, "")
		if r.Withheld != nil {
			topics = sqldb.Column[string](q, "SELECT DISTINCT topic FROM sekali_outbox WHERE id <= ? ORDER BY topic", r.Withheld.LastEvent)
		}
	})
	if err != nil {
		return err
	}

	if r.Withheld == nil {
		w.state = State{}
		w.isFree.Store(true)
		w.logger.InfoContext(ctx, "an operator has decided about the withheld work, so nothing is withheld")
		return nil
	}

	w.state = State{Withheld: *r.Withheld, Topics: topics}
	w.pollAt = time.Now().Add(max(decisionPoll, 10*time.Since(began)))

	return nil
}
