package failover_test

import (
	"context"
	"database/sql"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/failover"
)

func TestAnInterruptedCommitNamesTheInterruption(t *testing.T) {
	db, err := sql.Open("sqlite", ":memory:")
	must(t, err)
	defer db.Close()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	tx, err := failover.Begin(ctx, db, sql.TxOptions{})
	must(t, err)
	defer tx.End(&err)

	cancel()
	_ = tx.Rollback() // unless database/sql was faster
	if err = tx.Commit(); !errors.Is(err, context.Canceled) {
		t.Errorf("commit: %v, want the error of the context", err)
	}
}
