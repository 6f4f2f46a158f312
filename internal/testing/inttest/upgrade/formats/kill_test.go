package formats

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// childVariable makes the test a process that migrates: "<write that it dies before> <driver> <dsn>".
const childVariable = "SEKALI_TEST_KILLED_MIGRATION"

const lastWords = "killed before: "

func TestKilledMigrationRunsAgain(t *testing.T) {
	testkit.FullOnly(t)
	if job := os.Getenv(childVariable); job != "" {
		migrateAndDie(t, strings.SplitN(job, " ", 3))
		return
	}

	eachRecording(t, release1, func(t *testing.T, r recording) {
		d, kills := r.loadDump(t), 0
		for write := 4; killMigration(t, d, write); write *= 2 {
			kills++
			checkRefusedOrWhole(t, d)
		}
		if kills < 2 {
			t.Errorf("the migration ended after %d kills", kills)
		}

		r.checkAll(t, d, "/") // format 1 stored no virtual host, so it is also a recording of this one
	})
}

// killMigration migrates in a process that gets SIGKILL before its nth write. It returns false if there were fewer.
func killMigration(t *testing.T, d shop.Database, n int) (killed bool) {
	t.Helper()
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestKilledMigrationRunsAgain$")
	child.Env = append(os.Environ(), fmt.Sprintf("%s=%d %s %s", childVariable, n, d.Driver, d.DSN))
	out, err := child.CombinedOutput()
	if err != nil && !strings.Contains(string(out), lastWords) {
		t.Fatalf("migrate: %v\n%s", err, out)
	}

	t.Logf("write %d: %s", n, out)
	return err != nil
}

// checkRefusedOrWhole wants a service that starts on half-migrated tables to be told to migrate, or to see its data.
func checkRefusedOrWhole(t *testing.T, d shop.Database) {
	t.Helper()
	opens := func(err error) bool {
		if err != nil && !strings.Contains(strings.ToLower(err.Error()), "migrate") {
			t.Errorf("the error does not name the fix: %v", err)
		}
		return err == nil
	}

	if box, err := d.OpenInbox(t.Context()); opens(err) {
		billing, _, err := box.Consumer(t.Context(), "billing")
		shop.Must(t, err)
		want(t, "billing is paused", billing.Paused(), true)
	}

	if letters, err := dlq.Open(t.Context(), d.DB, dlq.Config{}); opens(err) {
		for l, err := range letters.Each(t.Context(), dlq.Filter{States: dlq.States()}, dlq.OldestFirst) {
			shop.Must(t, err)
			_, err = letters.Get(t.Context(), l.ID)
			shop.Must(t, err)
		}
		_, err := letters.Runs(t.Context(), 100)
		shop.Must(t, err)
	}
}

func migrateAndDie(t *testing.T, job []string) {
	n, err := strconv.Atoi(job[0])
	shop.Must(t, err)
	plain, err := sql.Open(job[1], job[2])
	shop.Must(t, err)

	migrateByHand(t, shop.Database{Driver: job[1], DB: sql.OpenDB(&killer{plain.Driver(), job[2], n})})
}

// killer is a connector that counts writes: each Exec, and each commit.
type killer struct {
	driver driver.Driver
	dsn    string
	left   int
}

func (k *killer) Driver() driver.Driver { return k.driver }

func (k *killer) Connect(context.Context) (driver.Conn, error) {
	c, err := k.driver.Open(k.dsn)
	if err != nil {
		return nil, err
	}
	return countedConn{c.(conn), k}, nil
}

func (k *killer) before(statement string) {
	if k.left--; k.left > 0 {
		return
	}

	fmt.Printf("%s%.120q", lastWords, statement)
	self, _ := os.FindProcess(os.Getpid())
	self.Kill()
	select {}
}

type conn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ExecerContext
	driver.QueryerContext
}

type countedConn struct {
	conn
	killer *killer
}

func (c countedConn) ExecContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Result, error) {
	c.killer.before(text)
	return c.conn.ExecContext(ctx, text, args)
}

func (c countedConn) BeginTx(ctx context.Context, o driver.TxOptions) (driver.Tx, error) {
	tx, err := c.conn.BeginTx(ctx, o)
	return countedTx{tx, c.killer}, err
}

type countedTx struct {
	driver.Tx
	killer *killer
}

func (tx countedTx) Commit() error {
	tx.killer.before("COMMIT")
	return tx.Tx.Commit()
}
