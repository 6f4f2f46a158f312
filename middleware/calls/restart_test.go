package calls_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// crashBeforeKey leaves the row of a call whose process died long ago, before its handler got to the key.
func (r *rig) crashBeforeKey(box *inbox.Inbox, order string) {
	r.Helper()
	var journal []byte
	claim := inbox.Claim{Consumer: consumer, Key: order, Fingerprint: inbox.Fingerprint([]byte(order))}
	_, _ = box.Do(r.Context(), claim, func(context.Context) error {
		testkit.Must(r, r.db.QueryRow("SELECT answer FROM sekali_calls WHERE message_key = $1", order).Scan(&journal))
		return errors.New("killed")
	})

	_, err := r.db.Exec("UPDATE sekali_calls SET answer = $1, until_at = now() - interval '1 minute' WHERE message_key = $2",
		journal, order)
	testkit.Must(r, err)
}

func (r *rig) callWithoutKey(box *inbox.Inbox) {
	r.Helper()
	_, err := box.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: "bare"}, func(context.Context) error { return nil })
	testkit.Must(r, err)
}

func (r *rig) delivers(box *inbox.Inbox, order string, want inbox.Outcome) {
	r.Helper()
	if out, err := r.deliver(box, order); out != want || (want == inbox.Conflict) != errors.Is(err, calls.ErrUncertain) {
		r.Errorf("%s: %s, %v; want %s", order, out, err, want)
	}
}

func TestRestartedProcessLearnsWhetherItsHandlerUsesKeys(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	keys := calls.Config{Remembers: time.Hour, Timeout: time.Minute}
	repeated := func(r *rig, c calls.Config) {
		r.crashBeforeKey(r.process(c), "a")
		next := r.process(c)
		r.delivers(next, "a", inbox.Later)
		r.delivers(next, "b", inbox.Processed)
		r.delivers(next, "a", inbox.Processed)
		r.labels("a", 1, 2)
	}

	for name, test := range map[string]func(r *rig){
		"it does":            func(r *rig) { repeated(r, keys) },
		"it does, with Find": func(r *rig) { repeated(r, calls.Config{Find: r.client.Find, Timeout: time.Minute}) },
		"it does, and an older release gave up on the call": func(r *rig) {
			r.crashBeforeKey(r.process(keys), "a")
			testkit.Exec(r, r.db, "UPDATE sekali_calls SET state = 'uncertain'")
			next := r.process(keys)
			r.delivers(next, "a", inbox.Later)
			r.delivers(next, "b", inbox.Processed)
			r.delivers(next, "a", inbox.Processed)
			r.labels("a", 1, 2)
		},
		"it does not": func(r *rig) {
			r.crashBeforeKey(r.process(keys), "a")
			next := r.process(keys)
			r.callWithoutKey(next)
			r.delivers(next, "a", inbox.Conflict)
		},
		"only since the deploy": func(r *rig) {
			old, next := r.process(keys), r.process(keys)
			r.callWithoutKey(old)
			r.crashBeforeKey(old, "a")
			r.delivers(next, "b", inbox.Processed)
			r.delivers(next, "a", inbox.Conflict)
		},
		"no other call comes": func(r *rig) {
			r.crashBeforeKey(r.process(keys), "a")
			r.settle(r.process(calls.Config{Remembers: time.Hour, Timeout: 100 * time.Millisecond}), "a", inbox.Conflict)
			r.labels("a", 0, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			test(newRig(t, "pgx", courier.Config{Remembers: time.Hour, Search: true}))
		})
	}
}
