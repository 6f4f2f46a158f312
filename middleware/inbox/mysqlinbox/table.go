package mysqlinbox

import (
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// live describes the table of claims. in has its schema and name as the server compares them.
func live(t, in sqlstore.Table) sqlstore.Live {
	schema, name, full := text(in.Schema), text(in.Name), text(t.Claims)
	where := " WHERE TABLE_SCHEMA = " + schema + " AND TABLE_NAME = " + name
	return sqlstore.Live{
		Package: "mysqlinbox",
		Faults: "SELECT CONCAT('is a ', LOWER(TABLE_TYPE), ': claims need a table of their own, set Table to another name') FROM information_schema.TABLES" + where + " AND TABLE_TYPE <> 'BASE TABLE'" +
			" UNION ALL SELECT CONCAT('has the engine ', ENGINE, ', which cannot undo a claim: ALTER TABLE ', " + full + ", ' ENGINE = InnoDB') FROM information_schema.TABLES" + where + " AND ENGINE <> 'InnoDB'" +
			" UNION ALL SELECT CONCAT('has the trigger ', TRIGGER_NAME, ', which may change or refuse a claim: DROP TRIGGER `', TRIGGER_NAME, '`') FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = " + schema + " AND EVENT_OBJECT_TABLE = " + name +
			" UNION ALL SELECT CONCAT('has the foreign key ', CONSTRAINT_NAME, ', which may refuse a claim: ALTER TABLE ', " + full + ", ' DROP FOREIGN KEY `', CONSTRAINT_NAME, '`') FROM information_schema.TABLE_CONSTRAINTS" + where + " AND CONSTRAINT_TYPE = 'FOREIGN KEY'",
		Columns: "SELECT LOWER(COLUMN_NAME), LOWER(DATA_TYPE), COLLATION_NAME, COALESCE(CHARACTER_MAXIMUM_LENGTH, DATETIME_PRECISION, 0)," +
			" IS_NULLABLE = 'NO' AND COLUMN_DEFAULT IS NULL AND COALESCE(LENGTH(EXTRA), 0) = 0, LOWER(COLUMN_DEFAULT) FROM information_schema.COLUMNS" + where,
		Keys: "SELECT INDEX_NAME, GROUP_CONCAT(COALESCE(LOWER(COLUMN_NAME), 'an expression') ORDER BY COLUMN_NAME)," +
			" IF(SUM(SUB_PART IS NOT NULL), CONCAT('which covers only the beginning of a column, so different keys look alike: ALTER TABLE ', " + full + ", ' DROP INDEX `', INDEX_NAME, '`, ADD UNIQUE KEY (consumer_name, message_key)'), NULL)" +
			" FROM information_schema.STATISTICS" + where + " AND NON_UNIQUE = 0 GROUP BY INDEX_NAME",
		Fault: func(c sqlstore.Column) string {
			reason, typ := columnFault(c)
			if reason == "" {
				return ""
			}
			return fmt.Sprintf("%s: ALTER TABLE %s MODIFY %s %s", reason, t.Claims, c.Name, typ)
		},
		Fingerprint: fingerprintType,
	}
}

// maxFingerprint is the length of our own column. Without strict mode, the server cuts longer ones
// silently.
const (
	maxFingerprint  = 255
	fingerprintType = "VARBINARY(255)"
)

// byteCollations compare a VARCHAR byte by byte, trailing blanks included.
var byteCollations = []string{"utf8mb4_nopad_bin", "utf8mb4_0900_bin"}

// columnFault returns why a column cannot hold claims, and the type that can.
func columnFault(c sqlstore.Column) (reason, typ string) {
	length := int64(driver.MaxKeyBytes)
	switch c.Name {
	case "processed_at":
		if c.Type != "datetime" && c.Type != "timestamp" {
			return "which is no time", "DATETIME(6) NOT NULL"
		}
		return "", ""
	case "fingerprint":
		if c.Type != "varbinary" || c.Length < maxFingerprint {
			return fmt.Sprintf("which cannot hold all fingerprints in %d bytes", c.Length), fingerprintType
		}
		return "", ""
	case "consumer_name":
		length = driver.MaxConsumerBytes
	}
	typ = fmt.Sprintf("VARBINARY(%d) NOT NULL", length)
	switch {
	case c.Type != "varbinary" && (c.Type != "varchar" || !slices.Contains(byteCollations, c.Collation)):
		return "which does not compare byte by byte, so different keys look alike", typ
	case c.Length < length:
		return fmt.Sprintf("which is too short: it holds %d of %d bytes", c.Length, length), typ
	}
	return "", ""
}
