package mysqlinbox_test

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

// busyInbox uses MySQL's statements, and hands its only connection on.
type busyInbox struct {
	*inbox.Inbox

	t           *testing.T
	admin, pool *sql.DB
	proxy       *inboxtest.Proxy
	messages    int
}

func newBusyInbox(t *testing.T, v variant) *busyInbox {
	_, admin, direct := stock(t, v, mysqlinbox.Config{})
	proxy, proxied := proxyTo(t, direct)
	pool := openDB(t, v.source(t, proxied, mysqlinbox.Config{}))
	sqldb.ForceHandOn(pool)
	box, err := mysqlinbox.OpenPlain(t.Context(), pool, mysqlinbox.Config{Config: inbox.Config{Logger: slog.New(slog.DiscardHandler)}})
	testkit.Must(t, err)
	register(t, box)
	pool.SetMaxOpenConns(1)

	return &busyInbox{Inbox: box, t: t, admin: admin, pool: pool, proxy: proxy}
}

func send(ctx context.Context, statement string, args ...any) error {
	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, statement, args...)
	}
	return err
}

// process handles a new message with one statement.
func (b *busyInbox) process(statement string, arg any) {
	b.t.Helper()
	b.messages++
	out, err := b.Do(b.t.Context(), claim(strconv.Itoa(b.messages)), func(ctx context.Context) error {
		return send(ctx, statement, arg)
	})
	if out != inbox.Processed {
		b.t.Fatalf("%s: %v", out, err)
	}
}

const addToItem = "UPDATE stock SET n = n + 1 WHERE item = ?"

func (b *busyInbox) handOn() {
	b.t.Helper()
	testkit.Until(b.t, "the connection to be handed on", func() bool {
		b.process(addToItem, 3)
		return b.pool.Stats().InUse > 0
	})
}

// In a chained transaction, the savepoint precedes the claim.
func TestAHandlerCannotRollBackItsClaim(t *testing.T) {
	t.Parallel()
	b := newBusyInbox(t, variant{})
	exec(t, b.admin, "UPDATE stock SET n = 0")

	for range 2 {
		b.handOn()
		out, err := b.Do(t.Context(), claim("order"), func(ctx context.Context) error {
			return errors.Join(send(ctx, "ROLLBACK TO sekali_claim"), add(ctx, 1))
		})
		if out != inbox.Failed {
			t.Errorf("%s (%v), want a refusal", out, err)
		}
	}
	if n := count(t, b.admin, "SELECT n FROM stock WHERE item = 1"); n != 0 {
		t.Errorf("%d effects, want none", n)
	}
}

func TestTheEndOfAChainedTransactionIsNoticed(t *testing.T) {
	t.Parallel()
	b := newBusyInbox(t, variant{})
	for name, c := range map[string]struct {
		body    string
		commits int // of the write before it
	}{
		"commits":   {"COMMIT", 1},
		"chains":    {"COMMIT AND CHAIN", 1},
		"creates":   {"CREATE TABLE more (a INT)", 1},
		"rollsback": {"ROLLBACK", 0},
	} {
		exec(t, b.admin, "CREATE PROCEDURE "+name+"() "+c.body, "UPDATE stock SET n = 0")
		b.handOn()
		out, err := b.Do(t.Context(), claim(name), func(ctx context.Context) error {
			return errors.Join(add(ctx, 1), send(ctx, "CALL "+name+"()"), add(ctx, 1))
		})
		if n := count(t, b.admin, "SELECT n FROM stock WHERE item = 1"); out != inbox.Failed || n != c.commits {
			t.Errorf("%s: %s (%v) with %d writes, want a failure with %d", name, out, err, n, c.commits)
		}
		if out, _ := b.Do(t.Context(), claim(name), none); out == inbox.Duplicate {
			t.Errorf("%s: the message counts as processed", name)
		}
	}
}

// On a pool with autocommit=0, a claim sends no settings. So a session can look like one that a proxy has replaced.
func TestAChainedClaimRefusesASessionWithAutocommit(t *testing.T) {
	t.Parallel()
	b := newBusyInbox(t, variant{own: true})
	exec(t, b.pool, "SET autocommit = 1, sql_mode = ''")
	for range 10 {
		b.process(addToItem, 1)
	}

	if count(t, b.pool, "SELECT @@autocommit") != 0 {
		t.Error("the session is still in use")
	}
	if n := count(t, b.admin, "SELECT n FROM stock WHERE item = 1"); n != b.messages {
		t.Errorf("%d effects of %d messages", n, b.messages)
	}
}

// On MySQL, a statement that stayed prepared would fail both checks.
func TestAnArgumentKeepsItsValueAfterOtherArgumentsAndMigrations(t *testing.T) {
	t.Parallel()
	if testkit.IsMariaDB(t) {
		t.Skip("only MySQL remembers the types of arguments")
	}
	b := newBusyInbox(t, variant{})
	exec(t, b.admin, "CREATE TABLE accounts (id BIGINT, n INT)", "INSERT INTO accounts VALUES (9007199254740992, 0)")

	for _, id := range []string{"1", "1", "1", "1e90", "9007199254740993"} {
		b.process("UPDATE accounts SET n = n + 1 WHERE id = ?", id)
	}
	if count(t, b.admin, "SELECT n FROM accounts") != 0 {
		t.Error("an ID was rounded, and changed another account")
	}

	const insert = "INSERT INTO scratch VALUES (?)"
	for range 3 {
		b.process(insert, "1")
	}
	exec(t, b.admin, "ALTER TABLE scratch MODIFY a TEXT")
	b.process(insert, "007")
	if count(t, b.admin, "SELECT count(*) FROM scratch WHERE a = '007'") != 1 {
		t.Error("a text was converted to the column's old type")
	}
}
