package sqlstore

import (
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// consumers makes the SELECT of all rows of the registry, or of one.
func (d *Backend) consumers(b *sqldb.Binder, t Table, name ...string) string {
	var columns []string
	for _, c := range []string{"name", "service", "queue", "key_rule", "mode", "former_names", "paused_by", "paused_why"} {
		columns = append(columns, d.Text(c))
	}
	columns = append(columns, d.Time("horizon"), d.Time("paused_since"), d.Text("queue_topology"))
	query := "SELECT " + strings.Join(columns, ", ") + " FROM " + t.Consumers
	if len(name) > 0 {
		return query + " WHERE name = " + b.Text(name[0])
	}
	return query + " ORDER BY name"
}

// IsIn is an Among for lists of values.
func IsIn(b *sqldb.Binder, column string, keys []string) string {
	return column + " IN (" + Join(keys, ", ", func(_ int, key string) string { return b.Text(key) }) + ")"
}

// claimIs is the condition that a row is the claim.
func claimIs(b *sqldb.Binder, c driver.Claim) string {
	return "consumer_name = " + b.Text(c.Consumer) + " AND message_key = " + b.Text(c.Key)
}

// Join writes one piece for every element, separated by sep.
func Join[T any](vs []T, sep string, piece func(i int, v T) string) string {
	var sb strings.Builder
	for i, v := range vs {
		if i > 0 {
			sb.WriteString(sep)
		}
		sb.WriteString(piece(i, v))
	}
	return sb.String()
}
