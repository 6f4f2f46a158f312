package dlq_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func newFaultyRig(t *testing.T) (*rig, *faultdb.Pool) {
	db := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	d := onDriver("sqlite", "sqlite", "?", "")
	d.open = func(testing.TB) *sql.DB { return db.DB }
	return newRig(t, d, dlq.Config{}), db
}

// The probe between the two tries succeeds, because it never commits.
func TestALetterThatWasNotRefusedGoesBackToItsQueue(t *testing.T) {
	t.Parallel()
	r, db := newFaultyRig(t)
	aside := &publisher{}
	collect := r.letters.Collector(dlq.CollectorConfig{Unstorable: aside})
	msg := r.died("k", "body")
	stopped, stop := context.WithCancel(msg.Context())
	stop() // skips the pause after a failure
	msg.SetContext(stopped)

	for _, cause := range []error{
		faultdb.ErrLost, sqldb.ErrUnresponsive, mysql.ErrInvalidConn, errors.New("never seen before"),
		&pq.Error{Code: "40P01"}, &pq.Error{Code: "57014"}, &pq.Error{Code: "53100"}, &pq.Error{Code: "23505"},
		&mysql.MySQLError{Number: 1205}, &mysql.MySQLError{Number: 1062, SQLState: [5]byte([]byte("23000"))},
	} {
		db.Set(faultdb.Faults{Commit: func(statements string, tx driver.Tx) error {
			if strings.Contains(statements, "INSERT INTO sekali_dead_letters") {
				return errors.Join(cause, tx.Rollback())
			}
			return tx.Commit()
		}})
		if err, n := collect(msg), len(aside.take()); !errors.Is(err, cause) || n != 0 {
			t.Errorf("after %v: the result is %v, and %d were put aside", cause, err, n)
		}
	}

	lost := db.LoseCommit("INSERT INTO sekali_dead_letters", true)
	r.must(collect(msg))
	if n := r.count(dlq.Filter{}); !lost() || n != 1 || len(aside.take()) != 0 {
		t.Errorf("%d letters after a COMMIT without an answer, want 1 and none put aside", n)
	}
}

func TestALetterThatBreaksAConstraintIsPutAside(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		testkit.Exec(r, r.db, "ALTER TABLE sekali_dead_letters ADD COLUMN rule INT CHECK (message_key <> 'bad')")
		aside := &publisher{}
		r.must(r.letters.Collector(dlq.CollectorConfig{Unstorable: aside})(r.died("bad", "body")))
		if n := len(aside.take()); n != 1 {
			r.Errorf("%d were put aside, want 1", n)
		}
	})
}
