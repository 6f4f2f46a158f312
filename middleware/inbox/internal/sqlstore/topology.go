package sqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.TopologyStore = (*Admin)(nil)

// topologyColumn is missing until the tables are migrated, which can happen while a console runs.
const topologyColumn = "queue_topology"

var errNoTopology = errors.New("not migrated: table " + ConsumerTable + " has no column " + topologyColumn +
	": call Migrate, or run sekali migrate --apply")

// lacksTopology reports whether the registry lacks that column.
func (a *Admin) lacksTopology(ctx context.Context, tx *sql.Tx) (bool, error) {
	presence, err := a.d.Find(ctx, tx, a.t.Schema, ConsumerTable, topologyColumn)
	return presence == sqldb.Missing && err == nil, err
}

// Topologies implements driver.TopologyStore.
func (a *Admin) Topologies(ctx context.Context) (map[string]driver.Topology, error) {
	all := make(map[string]driver.Topology)
	statement := "SELECT " + a.d.Text("name") + ", " + a.d.Text(topologyColumn) + " FROM " + a.t.Consumers +
		" WHERE " + topologyColumn + " IS NOT NULL"

	err := a.read(ctx, "read the registry", func(ctx context.Context, tx *sql.Tx) error {
		if lacks, err := a.lacksTopology(ctx, tx); lacks || err != nil {
			return err
		}

		return Each(ctx, tx, statement, nil, func(rows *sql.Rows) error {
			var name, text string
			if err := rows.Scan(&name, &text); err != nil {
				return err
			}

			var t driver.Topology
			err := json.Unmarshal([]byte(text), &t)
			all[name] = t

			return err
		})
	})
	return all, err
}

// SetTopology implements driver.TopologyStore.
func (a *Admin) SetTopology(ctx context.Context, consumer string, t driver.Topology) error {
	text, err := json.Marshal(t)
	if err != nil {
		return err
	}

	return a.write(ctx, "record the consumer's queues", func(ctx context.Context, tx *sql.Tx) error {
		if lacks, err := a.lacksTopology(ctx, tx); lacks || err != nil {
			return cmp.Or(err, errNoTopology)
		}

		_, err := a.exec(ctx, tx, func(b *sqldb.Binder) string {
			return "UPDATE " + a.t.Consumers + " SET " + topologyColumn + " = " + b.Text(string(text)) +
				" WHERE name = " + b.Text(consumer)
		})
		return err
	})
}
