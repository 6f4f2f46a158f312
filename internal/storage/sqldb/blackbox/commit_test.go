package blackbox

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAnInterruptedCommitNamesTheInterruption(t *testing.T) {
	db, err := sql.Open("sqlite", ":memory:")
	testkit.Must(t, err)
	defer db.Close()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	tx, err := sqldb.SQLite.Begin(ctx, db, sql.TxOptions{}, time.Minute)
	testkit.Must(t, err)
	defer tx.End(&err)

	cancel()
	_ = tx.Rollback() // unless database/sql was faster
	if err = tx.Commit(); !errors.Is(err, context.Canceled) {
		t.Errorf("commit: %v, want the error of the context", err)
	}
}
