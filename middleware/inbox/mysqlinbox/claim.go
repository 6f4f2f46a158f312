package mysqlinbox

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// claimer inserts claims into one table of one server.
type claimer struct {
	// mariaDB takes several statements as one (BEGIN NOT ATOMIC), a limit for one statement (SET
	// STATEMENT), and INSERT ... RETURNING.
	mariaDB bool
	galera  bool
	// share is the number of prepared statements that a connection may have.
	share int
	// prepared is nil if that share is too small for our own statements.
	prepared *preparedClaim
	// timestamp: processed_at is a TIMESTAMP. exact: it is a DATETIME(6), as in our own table. local:
	// it is a DATETIME that others filled in the time zone of their sessions.
	timestamp, exact, local bool
	// set and restore change a session of the pool for the claim, and back. Empty if there is
	// nothing to change.
	set, restore string
	// waitTimeout is that of the pool's sessions, in seconds.
	waitTimeout int
}

func newClaimer(v variables, at sqlstore.Column, c Config) (*claimer, error) {
	cl := &claimer{
		mariaDB:   strings.Contains(v["version"], "MariaDB"),
		galera:    v.on("wsrep_on"),
		share:     v.mayKeep(),
		timestamp: at.Type == "timestamp",
		exact:     at.Type == "datetime" && at.Length == 6,
		local:     at.Type == "datetime" && strings.HasPrefix(at.Default, "current_timestamp"),
	}
	session, err := c.session()
	if err != nil {
		return nil, err
	}
	if _, ok := v["transaction_isolation"]; !ok {
		session[0][0] = "tx_isolation" // MariaDB before 11.1
	}
	var set, restore []string
	for _, s := range session {
		now := v[s[0]]
		if _, err := strconv.Atoi(now); err != nil {
			now = "'" + now + "'"
		} else if cl.mariaDB {
			continue // the waits are limited for the claim only
		}
		// A session that was in use during Open may have an older level. Beside autocommit, the level costs no round trip.
		if now != s[1] || s == session[0] && v.on("autocommit") {
			set, restore = append(set, "SESSION "+s[0]+" = "+s[1]), append(restore, "SESSION "+s[0]+" = "+now)
		}
	}

	// The server ends the transaction of an instance that has fallen silent.
	idle := seconds(cmp.Or(c.Deadline, defaultDeadline)) + 2
	cl.waitTimeout, _ = strconv.Atoi(v["wait_timeout"])
	if cl.waitTimeout > idle {
		const setting = "SESSION wait_timeout = "
		set = append(set, setting+strconv.Itoa(idle))
		restore = append(restore, setting+strconv.Itoa(cl.waitTimeout))
	}

	if len(set) > 0 {
		cl.set, cl.restore = "SET "+strings.Join(set, ", "), "SET "+strings.Join(restore, ", ")
	}
	return cl, nil
}

const (
	savepoint = "SAVEPOINT " + join.ClaimSavepoint
	release   = "RELEASE " + savepoint
)

func (c *claimer) claim(ctx context.Context, tx *sql.Tx, t sqlstore.Table, claim driver.Claim, wait time.Duration) (i sqlstore.Inserted, err error) {
	if claim.Key == "" {
		_, err := tx.ExecContext(ctx, savepoint)
		return i, err
	}

	claimWait := txn.ClaimWait(ctx, wait)
	limited := !c.mariaDB && seconds(claimWait) != seconds(wait) // MySQL has no limit for one statement
	if limited {
		if err := limitSession(ctx, tx, claimWait); err != nil {
			return i, err
		}
	}
	if i.At, err = c.insert(ctx, tx, t, []driver.Claim{claim}, claimWait); err == nil && limited {
		err = limitSession(ctx, tx, wait) // after an error, the connection is discarded
	}
	return i, err
}

func limitSession(ctx context.Context, tx *sql.Tx, wait time.Duration) error {
	_, err := tx.ExecContext(ctx, "SET SESSION innodb_lock_wait_timeout = "+strconv.Itoa(seconds(wait)))
	return err
}

// claimAll inserts nothing if one of the claims exists. On MariaDB, it waits a second for those of other
// transactions.
func (c *claimer) claimAll(ctx context.Context, tx *sql.Tx, t sqlstore.Table, cs []driver.Claim, _ time.Duration) (records []driver.Record, err error) {
	at, err := c.insert(ctx, tx, t, cs, time.Second)
	for _, c := range cs {
		if !at.IsZero() {
			records = append(records, driver.Record{Claim: c, ProcessedAt: at})
		}
	}
	return records, err
}

// insert runs one plain INSERT for all claims. Only the error "duplicate entry" means that the key exists:
// INSERT IGNORE would also hide a key that was cut, or a foreign key. The savepoint after it is
// the proof. at is zero if one of them exists.
func (c *claimer) insert(ctx context.Context, tx *sql.Tx, t sqlstore.Table, cs []driver.Claim, wait time.Duration) (time.Time, error) {
	return inserting(ctx, tx, cs, func() (time.Time, error) {
		if !c.mariaDB {
			return c.insertMySQL(ctx, tx, t, cs)
		}
		return sendBlock(ctx, tx, c.claimBlock("", t, cs, wait))
	})
}

// inserting checks the claims, calls insert, and reads its error.
func inserting(ctx context.Context, tx *sql.Tx, cs []driver.Claim, insert func() (time.Time, error)) (at time.Time, err error) {
	for _, claim := range cs {
		if len(claim.Fingerprint) > maxFingerprint {
			return at, &driver.Error{Op: "claim", Claim: claim, Class: driver.Permanent, Err: fmt.Errorf("the fingerprint has %d bytes, the column holds %d", len(claim.Fingerprint), maxFingerprint)}
		}
	}
	switch at, err = insert(); number(err) {
	case duplicateEntry:
		_, err := tx.ExecContext(ctx, savepoint)
		return time.Time{}, err
	case lockWaitTimeout:
		err = fmt.Errorf("%w: %w", driver.ErrBusy, err)
	}
	return at, err
}

// claimBlock returns a block of MariaDB that runs begin, inserts the claims, and sets the savepoint. With begin, it
// also reads parsedWith.
func (c *claimer) claimBlock(begin string, t sqlstore.Table, cs []driver.Claim, wait time.Duration) string {
	settings := "0"
	if begin != "" {
		settings = parsedWith
	}
	return block + begin + limitWaits(wait) + c.insertion(t, cs, "") + c.returning(settings) + "; " + savepoint + "; END"
}

// limitWaits precedes a statement of MariaDB.
func limitWaits(wait time.Duration) string {
	n := strconv.Itoa(seconds(wait))
	return "SET STATEMENT innodb_lock_wait_timeout = " + n + ", lock_wait_timeout = " + n + " FOR "
}

// returning selects the columns that sendBlock reads.
func (c *claimer) returning(settings string) string {
	return " RETURNING " + c.micros("processed_at") + ", " + settings
}

// sendBlock runs a block that inserts claims.
func sendBlock(ctx context.Context, tx *sql.Tx, text string) (at time.Time, err error) {
	rows, err := tx.QueryContext(ctx, text)
	if err != nil {
		return at, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }() // reads the answer to the savepoint
	for rows.Next() {
		var micros int64
		if err := rows.Scan(&micros, new(any)); err != nil {
			return at, err
		}
		at = time.UnixMicro(micros)
	}
	return at, rows.Err()
}

// insertMySQL inserts the claims, and sets the savepoint.
func (c *claimer) insertMySQL(ctx context.Context, tx *sql.Tx, t sqlstore.Table, cs []driver.Claim) (time.Time, error) {
	at, err := c.insertRows(ctx, tx, t, cs, sqldb.MySQL.Now())
	if err == nil {
		_, err = tx.ExecContext(ctx, savepoint)
	}
	return at, err
}

// insertRows gets now, an expression for the server's time, as the "last insert id" of the answer.
func (c *claimer) insertRows(ctx context.Context, tx *sql.Tx, t sqlstore.Table, cs []driver.Claim, now string) (at time.Time, err error) {
	res, err := tx.ExecContext(ctx, c.insertion(t, cs, "LAST_INSERT_ID("+now+")"))
	if err != nil {
		return at, err
	}
	micros, err := res.LastInsertId()
	if err == nil && !c.exact {
		err = tx.QueryRowContext(ctx, "SELECT "+c.micros("processed_at")+" FROM "+t.Claims+" WHERE consumer_name = "+text(cs[0].Consumer)+" AND message_key = "+text(cs[0].Key)).Scan(&micros)
	}
	return time.UnixMicro(micros), err
}

// clock is the value of processed_at for a new claim.
func (c *claimer) clock() string {
	if c.timestamp { // the server converts it from the time zone of the session
		return "CURRENT_TIMESTAMP(6)"
	}
	return "UTC_TIMESTAMP(6)"
}

// insertion of claims. If aside is not empty, the server evaluates that expression, too.
func (c *claimer) insertion(t sqlstore.Table, cs []driver.Claim, aside string) string {
	return insertInto(t) + sqlstore.Join(cs, ", ", func(_ int, claim driver.Claim) string {
		consumer := text(claim.Consumer)
		if aside != "" {
			consumer = "IF(" + aside + " IS NULL, NULL, " + consumer + ")"
		}
		return "(" + consumer + ", " + text(claim.Key) + ", " + c.clock() + t.OptionalValues(claim, binary) + ")"
	})
}

func insertInto(t sqlstore.Table) string {
	return "INSERT INTO " + t.Claims + " (consumer_name, message_key, processed_at" + t.OptionalColumns() + ") VALUES "
}

// prove releases the savepoint. It disappears with the transaction in which it was set: after COMMIT,
// ROLLBACK, DDL or a deadlock.
func prove(ctx context.Context, tx *sql.Tx, _ sqlstore.Inserted) error {
	_, err := tx.ExecContext(ctx, release)
	if number(err) == noSuchSavepoint {
		return fmt.Errorf("%w: %w", driver.ErrEnded, err)
	}
	return err
}

// pin prepares a connection. Without autocommit, nothing stays of what a handler sends after
// the server has ended the transaction.
func (c *claimer) pin(ctx context.Context, conn *sql.Conn) (restore func(broken bool) bool, err error) {
	_, err = conn.ExecContext(ctx, c.set)
	return func(broken bool) bool {
		if broken { // autocommit would commit a transaction that is still open
			return false
		}
		ctx, cancel := context.WithTimeout(context.Background(), restoreTimeout)
		defer cancel()
		_, err := conn.ExecContext(ctx, c.restore)
		return err == nil
	}, err
}

const (
	restoreTimeout  = 5 * time.Second
	defaultDeadline = time.Minute // of inbox.Config
)

// bind writes values into the text: a statement with arguments costs a second round trip.
func bind() *sqldb.Binder {
	return &sqldb.Binder{Literal: func(v any) string {
		switch v := v.(type) {
		case string:
			return text(v)
		case []byte:
			return binary(v)
		}
		return fmt.Sprint(v)
	}}
}

// binary returns the literal of b. As in Binder.Bytes, an empty b is NULL.
func binary(b []byte) string {
	if len(b) == 0 {
		return "NULL"
	}
	return "x'" + hex.EncodeToString(b) + "'"
}

// text of a UTF-8 string, in digits: it means the same with every SQL mode and character set.
func text(s string) string { return "_utf8mb4 x'" + hex.EncodeToString([]byte(s)) + "'" }
