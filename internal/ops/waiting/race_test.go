package waiting_test

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestRaces(t *testing.T) {
	each(t, aTimerThatTheRelayMovesIsNotCancelled, aHandlersCancelComesFirst, aLeaseIsNotCutShort,
		twoOperatorsRunOneRetryOnce, eachTimerIsSentOrCancelled)
}

// race lets operators act while another transaction has changed their row, and has not committed.
func (s *shop) race(first func(q *sqldb.Tx), operators ...func()) {
	var acting sync.WaitGroup
	s.must(s.db.Write(s.Context(), func(q *sqldb.Tx) error {
		first(q)
		for _, act := range operators {
			acting.Go(act)
		}
		s.awaitBlocked(len(operators))

		return nil
	}))
	acting.Wait()
}

// awaitBlocked waits until so many statements wait for a row. SQLite does not show them.
func (s *shop) awaitBlocked(n int) {
	blocked := "information_schema.processlist WHERE db = DATABASE() AND info LIKE '%FOR UPDATE'"
	if s.db.Dialect == sqldb.Postgres {
		blocked = "pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
	}
	if s.db.Dialect != sqldb.SQLite {
		testkit.Until(s, "the operators wait for the row", func() bool { return s.count(blocked) >= n })
	}
}

func aTimerThatTheRelayMovesIsNotCancelled(s *shop) {
	const columns = "event_id, topic, uuid, metadata, payload"
	timer := s.schedule(-time.Hour, "pay")

	var cancelErr, runErr error
	s.race(func(q *sqldb.Tx) {
		q.One([]any{new(int64)}, "SELECT id FROM sekali_outbox_later FOR UPDATE")
		q.Exec("INSERT INTO sekali_outbox (" + columns + ") SELECT " + columns + " FROM sekali_outbox_later")
		q.Exec("DELETE FROM sekali_outbox_later")
	},
		func() { _, cancelErr = waiting.CancelTimer(s.Context(), s.system, timer, note) },
		func() { _, runErr = waiting.RunTimer(s.Context(), s.system, timer, note) })

	s.wantRefusal(cancelErr, "already sent")
	s.wantRefusal(runErr, "already sent")
	s.wantActions(0)
}

func aHandlersCancelComesFirst(s *shop) {
	for _, commits := range []bool{true, false} {
		timer := s.schedule(time.Hour, "pay")
		tx, err := s.pool.BeginTx(s.Context(), nil)
		s.must(err)
		_, err = s.outbox.In(tx).Cancel("pay")
		s.must(err)

		result := make(chan error, 1)
		go func() {
			_, err := waiting.RunTimer(s.Context(), s.system, timer, note)
			result <- err
		}()
		s.awaitBlocked(1)

		if commits {
			s.must(tx.Commit())
			s.wantRefusal(<-result, "no longer waits")
		} else {
			s.must(tx.Rollback())
			s.must(<-result)
		}
	}
	s.wantActions(1)
}

// A probe leases a retry before it is due. If the operator made it due, a second instance would take it.
func aLeaseIsNotCutShort(s *shop) {
	s.put(time.Hour, failed("a1", "ada"))
	ref := s.retry("a1").Ref

	var res waiting.Result[waiting.Retry]
	var err error
	s.race(func(q *sqldb.Tx) { q.Exec("UPDATE sekali_queued SET holder = 'first', due_at = ?", time.Hour) },
		func() { res, err = waiting.RunRetry(s.Context(), s.system, ref, note) })

	if err != nil || res.Changed || res.Before.State != waiting.Running {
		s.Errorf("got %+v, %v, want a running retry", res, err)
	}
	if taken := s.take("second"); len(taken) > 0 {
		s.Errorf("a second instance takes %q", taken)
	}
	s.wantActions(0)
}

func twoOperatorsRunOneRetryOnce(s *shop) {
	s.put(time.Hour, failed("a1", "ada"))
	ref := s.retry("a1").Ref

	var changes atomic.Int64
	run := func() {
		res, err := waiting.RunRetry(s.Context(), s.system, ref, note)
		if err != nil {
			s.Error(err)
		}
		if res.Changed {
			changes.Add(1)
		}
	}
	s.race(func(q *sqldb.Tx) { q.Exec("UPDATE sekali_queued SET version = version + 1") }, run, run)

	if changes.Load() != 1 {
		s.Errorf("%d operators have changed the retry, want one", changes.Load())
	}
	s.wantActions(1)
}

// Two operators and a handler cancel timers, one operator runs them, and a relay sends them.
func eachTimerIsSentOrCancelled(s *shop) {
	timers := testkit.Size(24, 400)
	refs := make([]waiting.Ref, timers)
	for n := range refs {
		refs[n] = s.schedule(time.Hour, fmt.Sprint("pay-", n))
	}

	var audited atomic.Int64
	cancels := make([]atomic.Int64, timers)
	changed := func(res waiting.Result[waiting.Timer], err error) bool {
		if err != nil && !errors.Is(err, waiting.ErrGone) {
			s.Error(err)
		}
		if res.Changed {
			audited.Add(1)
		}

		return res.Changed
	}
	operatorCancels := func(n int) {
		if changed(waiting.CancelTimer(s.Context(), s.system, refs[n], note)) {
			cancels[n].Add(1)
		}
	}
	handlerCancels := func(n int) {
		// MySQL can roll it back after a deadlock with an operator. A handler is then run again.
		if removed, err := s.outbox.In(s.pool).Cancel(fmt.Sprint("pay-", n)); err == nil {
			cancels[n].Add(removed)
		}
	}

	sent := s.relayDuring(func() {
		for n := range refs {
			var racing sync.WaitGroup
			racing.Go(func() { changed(waiting.RunTimer(s.Context(), s.system, refs[n], note)) })
			if n%2 == 0 { // so the relay may come first
				racing.Wait()
			}
			if n%4 != 0 {
				racing.Go(func() { operatorCancels(n) })
				racing.Go(func() { operatorCancels(n) })
			}
			if n%4 == 1 {
				racing.Go(func() { handlerCancels(n) })
			}
			racing.Wait()
		}
	}, 0)

	for n := range refs {
		copies := len(sent[fmt.Sprint("pay-", n)])
		if int64(min(copies, 1))+cancels[n].Load() != 1 { // a relay that stalls can send a copy, which consumers skip
			s.Errorf("timer %d was sent %d times, and cancelled %d times", n, copies, cancels[n].Load())
		}
	}
	s.wantActions(int(audited.Load()))
}
