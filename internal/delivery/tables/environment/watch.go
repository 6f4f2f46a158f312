package environment

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// decisionPoll is how often a process that withholds work looks for the operator's decision.
	decisionPoll = time.Second
	// lookTimeout limits the look of a running process, whose relay must leave a frozen server soon.
	lookTimeout = 8 * time.Second
	// takeTries limits Take. A guard fails again if another process has just added to the record.
	takeTries = 3
	// recordTries limits a comparison. Each repetition means that another process has stored the record first.
	recordTries = 2 * maxServices
)

// Watch tells one process what is withheld. It is safe for concurrent use. A nil Watch withholds nothing.
type Watch struct {
	db     *sqldb.DB
	logger *slog.Logger

	free atomic.Pointer[State] // nil unless the last comparison has succeeded, and nothing is withheld

	mu       sqldb.Mutex
	service  Service
	views    []view // the last one of each server, the newest at the end; empty before the first comparison
	state    State
	isStale  bool // the next State must compare
	settling settling
	pollAt   time.Time
}

// NewWatch returns nil on SQLite, where a database has no identity apart from its file.
func NewWatch(db *sqldb.DB, logger *slog.Logger) *Watch {
	if db.Dialect == sqldb.SQLite {
		return nil
	}

	return &Watch{db: db.WithTimeout(sqldb.ServiceTimeout), logger: logger, isStale: true}
}

// Arrive is the first Compare of a process that knows its service.
func (w *Watch) Arrive(ctx context.Context, s Service) error {
	if w == nil {
		return nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.service = s
	w.views = nil

	return w.compare(ctx)
}

// Compare compares where the process runs with the record, and brings that up to date. On a copy, it withholds the
// waiting work. After an error, State fails until a comparison has succeeded.
func (w *Watch) Compare(ctx context.Context) error {
	if w == nil {
		return nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	return w.compare(ctx)
}

// Take calls take, which reads waiting work with the Guard of its State. If that fails with sqldb.ErrGuard, Take compares
// again, and repeats the call. Do not call it in a transaction, because it may need a connection.
func (w *Watch) Take(ctx context.Context, take func(State) error) error {
	for try := 1; ; try++ {
		state, err := w.State(ctx)
		if err != nil {
			return err
		}

		err = take(state)
		if !errors.Is(err, sqldb.ErrGuard) || try == takeTries {
			return err
		}
		if err := w.Compare(ctx); err != nil {
			return err
		}
	}
}

// State returns what is withheld. It asks the database only while something is, and if a comparison is due.
func (w *Watch) State(ctx context.Context) (State, error) {
	if w == nil {
		return State{}, nil
	}
	if state := w.free.Load(); state != nil {
		return *state, nil
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	if w.isStale {
		if err := w.compare(ctx); err != nil {
			return State{}, err
		}
	}
	if w.free.Load() == nil && !time.Now().Before(w.pollAt) {
		if err := w.poll(ctx); err != nil {
			return State{}, fmt.Errorf("read which work this copy of the database withholds: %w", err)
		}
	}

	return w.state, nil
}

// errOvertaken means that the record has changed between a look and the write that follows from it.
var errOvertaken = errors.New("other processes keep changing the record of where the services run")

func (w *Watch) compare(ctx context.Context) (err error) {
	w.free.Store(nil)
	w.isStale = true
	if time.Now().Before(w.settling.nextAt) {
		return ErrSettling
	}

	for range recordTries {
		if err = w.compareOnce(ctx); !errors.Is(err, errOvertaken) {
			break
		}
	}

	return err
}

func (w *Watch) compareOnce(ctx context.Context) error {
	db := w.db
	var before *view
	if len(w.views) > 0 {
		db = db.WithTimeout(lookTimeout)
		before = &w.views[len(w.views)-1]
	}

	now, err := look(ctx, db, w.service)
	if err != nil {
		return fmt.Errorf("check whether the database is a copy: %w", err)
	}
	reason := now.whyCopy(before)
	if before != nil {
		if err := w.awaitRestore(ctx, &now, before, reason != ""); err != nil {
			return err
		}
	}

	if reason != "" {
		if err := w.withhold(ctx, &now, reason); err != nil {
			return advice.Errorf("the database may be a copy, because %s, and its waiting work cannot be withheld: %w. %s",
				reason, err, Choices(""))
		}
	} else if err := w.learn(ctx, &now); err != nil {
		return fmt.Errorf("record where the service runs: %w", err)
	}
	w.accept(ctx, now)

	return nil
}

// viewOf returns the last view of a server, or nil.
func (w *Watch) viewOf(server string) *view {
	if i := slices.IndexFunc(w.views, func(v view) bool { return v.server == server }); i >= 0 {
		return &w.views[i]
	}

	return nil
}

// awaitRestore returns an error while a restore may be under way.
func (w *Watch) awaitRestore(ctx context.Context, now, before *view, isCopy bool) error {
	if table := now.awaitedTable(before); table != "" {
		w.settling = settling{}
		return fmt.Errorf("the database has been replaced, and its table %s is missing or incomplete: "+
			"wait for the end of the restore, or restart the service", table)
	}

	earlier := w.viewOf(now.server)
	hasLostTable := earlier != nil && now.hasLostTableOf(earlier)
	hasLostRecord := now.stored == "" && before.stored != ""
	if !isCopy && !hasLostTable && !hasLostRecord {
		return nil
	}

	if w.settling.looks == 0 {
		w.logger.InfoContext(ctx, ErrSettling.Error())
	}
	picture, err := readPicture(ctx, w.db.WithTimeout(lookTimeout), now)
	if err != nil {
		return fmt.Errorf("look for the end of a restore: %w", err)
	}
	if !w.settling.note(picture, time.Now()) {
		return ErrSettling
	}

	return nil
}

// learn stores what is new about a place that is no copy. A process that may not write leaves that to the others.
func (w *Watch) learn(ctx context.Context, v *view) error {
	// A full record forgets addresses. Processes that added theirs again after each change would never stop.
	if earlier := w.viewOf(v.server); earlier != nil && !v.replaces(earlier) && v.stored != "" && v.record.whyCopy(v.here) == "" {
		return nil
	}

	change := func(_ *sqldb.Tx, r *record) {
		if r.whyCopy(v.here) == "" {
			r.learn(v.here)
		} else { // the process has moved with its database
			r.moveTo(v.here)
		}
	}
	learnt, _ := decodeRecord(v.stored) // look has decoded it before
	change(nil, &learnt)
	if learnt.encode() == v.stored {
		return nil
	}

	err := w.changeRecord(ctx, v, change)
	if sqldb.IsDenied(err) || sqldb.IsReadOnly(err) {
		return nil
	}

	return err
}

func (w *Watch) withhold(ctx context.Context, v *view, reason string) error {
	tables, err := openWorkTables(ctx, w.db)
	if err != nil {
		return err
	}

	return w.changeRecord(ctx, v, func(q *sqldb.Tx, r *record) {
		r.Withheld = tables.withholdAll(q, reason)
		r.moveTo(v.here)
	})
}

// changeRecord changes the record in the database, and then in the view. It fails with errOvertaken if the view is out of
// date. So of instances that start together, only the first finds a copy: the others would also withhold its new work.
func (w *Watch) changeRecord(ctx context.Context, v *view, change func(*sqldb.Tx, *record)) error {
	var changed record
	err := w.db.Write(ctx, func(q *sqldb.Tx) error {
		var stored string
		changed, stored = selectRecord(q, " FOR UPDATE")
		if stored != v.stored {
			return errOvertaken
		}

		change(q, &changed)
		replaceRecord(q, stored, changed)
		return nil
	})
	if err == nil {
		v.record = changed
		v.stored = changed.encode()
	}

	return err
}

// accept makes a view the one that the guards expect.
func (w *Watch) accept(ctx context.Context, v view) {
	wasWithheld := w.state.Reason != ""
	isWithheld := v.record.Withheld != nil
	if isWithheld && !wasWithheld {
		w.logger.WarnContext(ctx, "the database may be a copy, so the work that was waiting in it is withheld. "+
			Choices("").String(), "reason", v.record.Withheld.Reason)
	}
	if wasWithheld && !isWithheld {
		w.logger.InfoContext(ctx, "an operator has decided about the withheld work, so nothing is withheld")
	}

	others := slices.DeleteFunc(w.views, func(earlier view) bool { return earlier.server == v.server })
	w.views = lastOf(append(others, v), maxAddresses)
	w.state = newState(w.db, w.views)
	w.isStale = false
	w.settling = settling{}
	w.pollAt = time.Time{}
	if !isWithheld {
		w.free.Store(new(w.state))
	}
}

// poll looks for the decision, and reads State.Topics. A large backlog gets a small share of the database's time.
func (w *Watch) poll(ctx context.Context) error {
	for range takeTries {
		began := time.Now()
		guard := w.state.Guard(Events)
		var topics []string
		err := w.db.Read(ctx, func(q *sqldb.Tx) {
			topics = sqldb.Column[string](q, "SELECT topic FROM sekali_outbox WHERE id <= ? UNION "+
				"SELECT topic FROM sekali_outbox_aside WHERE id <= ? AND "+outboxrow.IsParked+" ORDER BY topic",
				w.state.LastEvent, w.state.LastParked)
			q.One([]any{guard.Check()}, "SELECT "+guard.Column())
		})
		if err == nil {
			w.state.Topics = topics
			w.pollAt = time.Now().Add(max(decisionPoll, 10*time.Since(began)))
		}
		if !errors.Is(err, sqldb.ErrGuard) {
			return err
		}

		if err := w.compare(ctx); err != nil || w.free.Load() != nil {
			return err
		}
	}

	return sqldb.ErrGuard
}
