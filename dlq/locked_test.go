package dlq_test

import (
	"database/sql"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// between runs f until it waits for a row that another transaction has locked. Then it commits that
// transaction.
func (r *rig) between(lock func(tx *sql.Tx) error, then func(), f func() error) error {
	r.Helper()
	tx, err := r.db.BeginTx(r.Context(), nil)
	r.must(err)
	defer tx.Rollback()
	r.must(lock(tx))
	done := make(chan error, 1)
	go func() { done <- f() }()
	testkit.Until(r, "it comes to the row", func() bool {
		if len(done) > 0 {
			r.Fatalf("it did not wait: %v", <-done)
		}
		return testkit.Count(r, r.db,
			"SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'") > 0
	})
	if then != nil {
		then()
	}
	r.must(tx.Commit())
	return <-done
}

// A run takes the letter while an operator parks it.
func TestALetterThatARunTakesMeanwhileIsNotParked(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, databases[0], dlq.Config{})
	id := r.fill(1)[0]
	_, err := r.db.ExecContext(t.Context(), "UPDATE sekali_dead_letters SET state = 'sending', run_id = 'dead'")
	r.must(err)
	err = r.between(func(tx *sql.Tx) error {
		_, err := tx.ExecContext(t.Context(), "UPDATE sekali_dead_letters SET run_id = 'live'")
		return err
	}, func() {
		_, err := r.db.ExecContext(t.Context(), "INSERT INTO sekali_run_leases (queue, run_id, owner, until) VALUES ('orders', 'live', 'o', now() + interval '1 minute')")
		r.must(err)
	}, func() error {
		_, err := r.letters.Park(t.Context(), dlq.Filter{IDs: []int64{id}}, note)
		return err
	})
	if err == nil || !strings.Contains(err.Error(), "is being sent by run live") {
		t.Errorf("parked: %v", err)
	}
	r.want(id, dlq.Sending)
}

func TestALetterThatWaitsAgainMeanwhileKeepsItsHistory(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, databases[0], dlq.Config{})
	id := r.fill(1)[0]
	_, err := r.db.ExecContext(t.Context(), "UPDATE sekali_dead_letters SET state = 'resolved', changed_at = changed_at - interval '100 days'")
	r.must(err)
	var got retention.Result
	r.must(r.between(func(tx *sql.Tx) error {
		_, err := tx.ExecContext(t.Context(), "UPDATE sekali_dead_letters SET state = 'waiting', changed_at = now()")
		return err
	}, nil, func() (err error) {
		got, err = private.Of(r.letters).Retain(t.Context(), retention.Config{})
		return err
	}))
	if got.Letters != 0 {
		t.Errorf("removed, as it says: %d", got.Letters)
	}
	if h := r.history(id); h != "collected" {
		t.Errorf("history %q", h)
	}
}

// An operator sends the letter to another queue after a run has read it, and before the run marks it.
func TestALetterThatIsEditedMeanwhileDoesNotGoToItsOldQueue(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, databases[0], dlq.Config{})
	id := r.fill(1)[0]
	var run dlq.Run
	r.must(r.between(func(tx *sql.Tx) error {
		_, err := tx.ExecContext(t.Context(), "UPDATE sekali_dead_letters SET queue = 'orders.v2', changed_at = clock_timestamp()")
		return err
	}, nil, func() (err error) {
		run, err = r.letters.Redrive(t.Context(), r.pub, all())
		return err
	}))
	if len(r.pub.to) > 0 {
		t.Errorf("it was sent to %v", r.pub.to)
	}
	if run.Looked != 1 || run.Stayed[dlq.New] != 1 {
		t.Errorf("the run does not say that the letter stayed: %+v", run.Counts)
	}
	r.want(id, dlq.Waiting)
}
