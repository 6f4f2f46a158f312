package mysqlinbox

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// variables of the server, and of a session as the pool opens it.
type variables map[string]string

// renewSessions makes sure that Open reads the server's present defaults, and that the pool's sessions agree with them.
// A program may have prepared the only session of a pool by hand, so that session stays unless the server's isolation
// level is stronger.
func renewSessions(ctx context.Context, db *sql.DB) error {
	const level = "/*M!100000 @@%[1]s.tx_isolation */ /*!80000 @@%[1]s.transaction_isolation */"

	if db.Stats().MaxOpenConnections == 1 {
		var server, session string
		err := db.QueryRowContext(ctx, "SELECT "+fmt.Sprintf(level, "GLOBAL")+", "+fmt.Sprintf(level, "SESSION")).Scan(&server, &session)
		if err != nil || join.ParseLevel(server) <= join.ParseLevel(session) {
			return err
		}
	}
	sqldb.MySQL.RenewSessions(db)
	return nil
}

func readVariables(ctx context.Context, db *sql.Tx) (variables, error) {
	v := make(variables)
	return v, sqlstore.Each(ctx, db, "SHOW SESSION VARIABLES", nil, func(rows *sql.Rows) error {
		var name string
		var value sql.NullString
		err := rows.Scan(&name, &value)
		v[strings.ToLower(name)] = value.String
		return err
	})
}

func (v variables) on(names ...string) bool {
	for _, name := range names {
		if v[name] == "ON" || v[name] == "1" {
			return true
		}
	}
	return false
}

// check returns an error if the inbox cannot work with these variables.
func (v variables) check(c Config) error {
	if v.on("read_only", "super_read_only", "innodb_read_only") {
		return &driver.Error{Op: opOpen, Class: driver.Down, Err: errors.New("the server is read-only: connect to the primary")}
	}
	flush, charset, binlog := v["innodb_flush_log_at_trx_commit"], v["character_set_client"], v.on("log_bin")
	var errs []error
	for _, f := range []struct {
		wrong bool
		text  string
	}{
		{v.on("tx_read_only", "transaction_read_only"), "the transactions of the session are read-only: remove transaction_read_only from the data source name"},
		{
			!strings.HasPrefix(charset, "utf8") && charset != "ascii" && charset != "latin1" && charset != "binary",
			"character_set_client is " + charset + ", in which a part of a character can look like a quote: use charset=utf8mb4 in the data source name",
		},
		{v["completion_type"] != "NO_CHAIN", "completion_type is " + v["completion_type"] + ", so COMMIT begins a new transaction or disconnects: set it to NO_CHAIN"},
		{binlog && v["binlog_format"] == "STATEMENT", "binlog_format is STATEMENT, which refuses writes at READ COMMITTED: SET GLOBAL binlog_format = 'ROW'"},
	} {
		if f.wrong {
			errs = append(errs, errors.New(f.text))
		}
	}

	lossy := func(name string) {
		errs = append(errs, advice.Errorf("%s is %s, so a crash can undo commits whose messages were acknowledged: "+
			"SET GLOBAL %s = 1, or %s", name, v[name], name, advice.AllowLoss("AllowLossOnCrash")))
	}
	if !c.AllowLossOnCrash && flush != "1" && flush != "3" {
		lossy("innodb_flush_log_at_trx_commit")
	}
	if !c.AllowLossOnCrash && binlog && v["sync_binlog"] != "1" {
		lossy("sync_binlog")
	}
	if name := v.earlyWaitPoint(); name != "" && !c.AllowLossOnCrash {
		errs = append(errs, advice.Errorf("%s is AFTER_COMMIT, so a failover can undo commits whose messages were "+
			"acknowledged: SET GLOBAL %s = 'AFTER_SYNC', or %s", name, name, advice.AllowLoss("AllowLossOnCrash")))
	}

	return errors.Join(errs...)
}

// earlyWaitPoint returns the name of the variable with which semi-synchronous replication shows a commit to others
// before a replica has it, or "". A copy of the message is then acknowledged, although a failover can lose its claim.
func (v variables) earlyWaitPoint() string {
	for _, prefix := range []string{"rpl_semi_sync_master_", "rpl_semi_sync_source_"} {
		if v.on(prefix+"enabled") && v[prefix+"wait_point"] == "AFTER_COMMIT" {
			return prefix + "wait_point"
		}
	}
	return ""
}

// session returns the variables that a claim needs, and their values as SQL. Without autocommit,
// nothing stays of what a handler sends after the server has ended the transaction. The isolation
// level comes first: its variable has two names.
func (c Config) session() ([4][2]string, error) {
	levels := map[sql.IsolationLevel]string{
		sql.LevelDefault: "READ-COMMITTED", sql.LevelReadCommitted: "READ-COMMITTED", sql.LevelRepeatableRead: "REPEATABLE-READ", sql.LevelSerializable: "SERIALIZABLE",
	}
	isolation, ok := levels[c.Isolation]
	if !ok {
		return [4][2]string{}, fmt.Errorf("Isolation is %s: use READ COMMITTED, REPEATABLE READ or SERIALIZABLE", c.Isolation)
	}
	n := strconv.Itoa(max(1, seconds(cmp.Or(c.LockWait, defaultLockWait))))
	return [4][2]string{{"transaction_isolation", "'" + isolation + "'"}, {"autocommit", "'OFF'"}, {"innodb_lock_wait_timeout", n}, {"lock_wait_timeout", n}}, nil
}

// DSN adds to dsn the lock wait timeouts of a claim, and Config.Isolation if it is set. They apply to every
// statement on the pool. It also sets rejectReadOnly, so that connections to a server that became
// read-only are closed. Unless dsn says otherwise, autocommit is on, and the driver asks the server
// for max_allowed_packet, so that a larger statement is an error and not a lost connection.
//
// If only Sekali uses the pool, put autocommit=0 and wait_timeout=62 (Config.Deadline and 2 s) into dsn, and set
// Isolation: on MySQL, each message of a quiet service then takes two round trips less.
// DSN uses only Config.Isolation and Config.LockWait.
// Pass the same Config to Open.
//
// Open warns about a pool with autocommit=0, because a db.Exec on it is not committed. On any other pool, a claim
// switches autocommit off and restores it afterwards.
func DSN(dsn string, c Config) (string, error) {
	const op = "make a data source name"
	session, err := c.session()
	if err != nil {
		return "", driver.ConfigErrorf(op, "%w", err)
	}
	d, err := mysql.ParseDSN(dsn)
	if err != nil { // its text may contain the password
		return "", driver.ConfigErrorf(op, "%w", errors.New("dsn is not of the form user:password@tcp(host:port)/database?param=value"))
	}
	d.RejectReadOnly = true
	if d.MaxAllowedPacket == mysql.NewConfig().MaxAllowedPacket { // the driver's guess
		d.MaxAllowedPacket = 0
	}
	if d.Params == nil {
		d.Params = make(map[string]string)
	}
	for _, s := range session[2:] {
		d.Params[s[0]] = s[1]
	}

	// The claim switches autocommit off for its own transaction, see pin.
	chosen := false
	for name := range d.Params {
		chosen = chosen || strings.HasSuffix(strings.ToLower(name), "autocommit")
	}
	if !chosen {
		d.Params["autocommit"] = "1"
	}

	// MariaDB before 11.1 has the other name. Each server skips the comment for the other one.
	if isolation := session[0][1]; c.Isolation != sql.LevelDefault {
		d.Params["lock_wait_timeout"] += " /*!80000 , SESSION transaction_isolation = " + isolation + " */ /*M!100000 , SESSION tx_isolation = " + isolation + " */"
	}
	return d.FormatDSN(), nil
}
