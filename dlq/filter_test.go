package dlq_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
)

func TestAnEmptyListDoesNotChooseAllLetters(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.fill(2)

	for _, f := range []dlq.Filter{
		{IDs: []int64{}}, {States: []dlq.State{}}, {Verdicts: []dlq.Verdict{}}, {Headers: map[string]string{}},
		{Queue: queue, MinAge: -time.Hour},
	} {
		if n, err := r.letters.Discard(t.Context(), f, note); err == nil {
			t.Errorf("%#v discarded %d", f, n)
		}
		if run, err := r.letters.Redrive(t.Context(), r.pub, dlq.RedriveConfig{Filter: f}); err == nil {
			t.Errorf("%#v sent %d", f, run.Sent)
		}
	}
}
