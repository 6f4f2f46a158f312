package dlq_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAnEditedLetterIsNotSentUnlessItsArrivalIsRecorded(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	edited := r.change(r.store(r.died("k", "wrong")), dlq.Edit{Body: []byte("right")})
	testkit.Exec(t, r.db,
		"CREATE TRIGGER fails BEFORE INSERT ON sekali_letter_identities BEGIN SELECT RAISE(FAIL, 'disk full'); END")

	_, err := r.letters.Redrive(t.Context(), r.pub, dlq.RedriveConfig{Filter: byID(edited), Rate: -1})

	if sent := r.pub.take(); len(sent) > 0 {
		t.Errorf("%d messages were sent", len(sent))
	}
	testkit.Says(t, fmt.Sprint(err), "disk full")
}
