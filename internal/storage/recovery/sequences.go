package recovery

import (
	"context"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Sequences returns the application's sequences, and its tables that generate IDs. A restore sets them back.
func (s *Store) Sequences(ctx context.Context) (names []string, err error) {
	query := "SELECT t.name FROM sqlite_master AS t, pragma_table_info(t.name) AS c WHERE t.type = 'table' AND c.pk > 0 " +
		"GROUP BY t.name HAVING count(*) = 1 AND upper(max(c.type)) = 'INTEGER'"
	switch s.DB.Dialect {
	case sqldb.Postgres:
		query = "SELECT sequencename::text FROM pg_catalog.pg_sequences"
	case sqldb.MySQL:
		query = "SELECT table_name FROM information_schema.tables WHERE table_schema = database() " +
			"AND (auto_increment IS NOT NULL OR table_type = 'SEQUENCE')"
	}

	err = s.DB.Read(ctx, func(q *sqldb.Tx) {
		names = nil
		q.Each(func(scan func(...any)) {
			var name string
			if scan(&name); !strings.HasPrefix(name, "sekali_") {
				names = append(names, name)
			}
		}, query)
	})
	slices.Sort(names)

	return names, err
}
