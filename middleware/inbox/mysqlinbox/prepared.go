package mysqlinbox

import (
	"database/sql"
	"encoding/hex"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// ownStatements is the most that an inbox prepares on a connection: the claim, the commit, and a begin for each level.
const ownStatements = 6

// preparedClaim has the texts that a connection prepares for its shortcuts, because MariaDB is slow to parse a block.
// The blocks among them have neither parameters nor tables, so no migration can outdate them.
type preparedClaim struct {
	begin          [sql.LevelLinearizable + 1]string
	insert, commit string
}

func (c *claimer) prepare(t sqlstore.Table, commit string) *preparedClaim {
	const name, hash = "CONVERT(UNHEX(?) USING utf8mb4)", "UNHEX(?)" // see digits

	row := "(" + name + ", " + name + ", " + c.clock() + prints(t, hash, hash) + ")"
	p := &preparedClaim{commit: commit, insert: limitWaits(sqlstore.ShortcutWait) + insertInto(t) + row + c.returning("?")}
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

	return block + missing + "EXECUTE " + begin + "; EXECUTE " + insert +
		" USING " + digits([]byte(c.Consumer)) + ", " + digits([]byte(c.Key)) +
		prints(t, digits(c.Fingerprint), digits(c.Content)) + ", " + parsedWith + "; " + savepoint + "; END"
}

// digits returns an argument in hexadecimal. The server would convert a text to the connection's character set, and a
// replica would read bytes in that set if the binary log has statements.
func digits(b []byte) string {
	if len(b) == 0 {
		return "NULL"
	}
	return "'" + hex.EncodeToString(b) + "'"
}
