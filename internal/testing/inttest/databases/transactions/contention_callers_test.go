package transactions

import (
	"context"
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAWaitingCallerOutlastsManyConflicts(t *testing.T) {
	t.Parallel()
	const losses = 21

	w := newWorld(t, libPQ)
	testkit.Exec(t, w.admin, "CREATE TABLE hot (ours INT, theirs INT)", "INSERT INTO hot VALUES (0, 0)")
	loser := repository{name: "loser", apply: func(ctx context.Context, in *instance, _ order) error {
		theirs, err := in.number(ctx, "SELECT theirs FROM hot")
		if err != nil {
			return err
		}
		if theirs < losses {
			if _, err := w.admin.ExecContext(ctx, "UPDATE hot SET theirs = theirs + 1"); err != nil {
				return err
			}
		}
		return in.exec(ctx, "UPDATE hot SET ours = ours + 1")
	}}
	in := w.open(1, sql.LevelSerializable).serve(loser).start()

	_, err := in.Once(t.Context(), "job", "today", func(ctx context.Context) error { return loser.apply(ctx, in, order{}) })
	if err != nil {
		t.Errorf("Once: %v", err)
	}
	testkit.Exec(t, w.admin, "UPDATE hot SET theirs = 0")
	in.post(loser, order{})

	if n := testkit.Count(t, w.admin, "SELECT ours FROM hot"); n != 2 {
		t.Errorf("%d effects of a job and a request", n)
	}
}
