package dlq_test

import (
	"database/sql"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestAResendHasNoVerdictWhileItsOtherVersionsCannotBeRead(t *testing.T) {
	t.Parallel()
	pool := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	faulty := databases[3]
	faulty.open = func(testing.TB) *sql.DB { return pool.DB }
	r := newRig(t, faulty, dlq.Config{})
	r.processEdited("k", false)
	resent := r.store(r.died("k", "wrong"))

	pool.Fail("FROM sekali_letter_identities", faultdb.ErrLost)
	if judged, err := r.letters.Judge(t.Context(), resent); !errors.Is(err, faultdb.ErrLost) {
		t.Errorf("the letter is judged as %+v (%v), want the lost connection", judged, err)
	}

	pool.Set(faultdb.Faults{})
	r.sendsNothingAsNew(resent, dlq.Resolved)
}
