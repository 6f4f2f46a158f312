package mysqlinbox

import (
	"database/sql"
	driversql "database/sql/driver"
	"encoding/hex"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// ownStatements is the most that an inbox prepares on a connection: two claims, two commits, and a begin for each level.
const ownStatements = 8

// commitAndChain commits on a connection that is handed on. It keeps the settings, and begins the next transaction with
// the savepoint for its proof. InnoDB starts that transaction, with its locks and its snapshot, only at the claim.
const commitAndChain = block + release + "; COMMIT AND CHAIN; " + savepoint + "; END"

// preparedClaim has the texts that a connection prepares for its shortcuts, because MariaDB is slow to parse a block.
// The blocks among them have neither parameters nor tables, so no migration can outdate them.
type preparedClaim struct {
	begin          [sql.LevelLinearizable + 1]string
	insert, commit string
	chained        string // the whole claim after commitAndChain
}

func (c *claimer) prepare(t sqlstore.Table, commit string) *preparedClaim {
	const name = "CONVERT(UNHEX(?) USING utf8mb4)" // see digits
	optional := t.OptionalValues(driver.Claim{}, func([]byte) string { return "UNHEX(?)" })

	insert := func(consumer, settings string) string {
		row := "(" + consumer + ", " + name + ", " + c.clock() + optional + ")"
		return limitWaits(sqlstore.ShortcutWait) + insertInto(t) + row + c.returning(settings)
	}
	p := &preparedClaim{
		commit: commit,
		insert: insert(name, "?"),
		// A proxy may have replaced the session, and prepared the claim again. It must fail there, not commit by itself.
		chained: insert("IF(@@in_transaction, "+name+", NULL)", "NULL"),
	}
	for level := range p.begin {
		p.begin[level] = block + c.begin(sql.IsolationLevel(level)) + "END"
	}
	return p
}

func (c *claimer) prepares(sc *sqlstore.Shortcut) bool { return c.prepared != nil && sc.CanKeep() }

// claim is claimer.claimBlock with prepared statements. The block first prepares those that the connection lacks.
// parsedWith is an argument, because a prepared statement would report the database in which it was prepared.
func (p *preparedClaim) claim(sc *sqlstore.Shortcut, t sqlstore.Table, c driver.Claim, level sql.IsolationLevel) string {
	var missing string
	nameOf := func(statement string) string {
		name, isNew := sc.Name(statement)
		if isNew {
			missing += limitWaits(sqlstore.ShortcutWait) + "PREPARE " + name + " FROM " + binary([]byte(statement)) + "; "
		}
		return name
	}
	begin, insert := nameOf(p.begin[level]), nameOf(p.insert)
	nameOf(p.commit)
	nameOf(commitAndChain)

	return block + missing + "EXECUTE " + begin + "; EXECUTE " + insert +
		" USING " + digits([]byte(c.Consumer)) + ", " + digits([]byte(c.Key)) +
		t.OptionalValues(c, digits) + ", " + parsedWith + "; " + savepoint + "; END"
}

// end returns the statement that proves and commits the transaction.
func (p *preparedClaim) end(sc *sqlstore.Shortcut) string {
	statement := p.commit
	if sc.HandsOn() {
		statement = commitAndChain
	}
	name, _ := sc.Name(statement)
	return "EXECUTE " + name + " /* COMMIT */" // for the process list and the slow query log
}

// arguments returns the arguments of preparedClaim.chained, in hexadecimal as with digits.
func arguments(t sqlstore.Table, c driver.Claim) []driversql.NamedValue {
	args := make([]driversql.NamedValue, 0, 2+sqlstore.MaxOptional)
	add := func(b []byte) {
		arg := driversql.NamedValue{Ordinal: len(args) + 1}
		if len(b) > 0 {
			arg.Value = hex.EncodeToString(b)
		}
		args = append(args, arg)
	}

	add([]byte(c.Consumer))
	add([]byte(c.Key))
	for _, value := range t.AppendOptional(make([][]byte, 0, sqlstore.MaxOptional), c) {
		add(value)
	}
	return args
}

// digits returns an argument in hexadecimal. The server would convert a text to the connection's character set, and a
// replica would read bytes in that set if the binary log has statements.
func digits(b []byte) string {
	if len(b) == 0 {
		return "NULL"
	}
	return "'" + hex.EncodeToString(b) + "'"
}
