package sqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"

	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.TopologyStore = (*Admin)(nil)

// These columns are missing until the tables are migrated, which can happen while a console runs.
const (
	topologyColumn = "queue_topology"
	traitsColumn   = "broker_traits"
)

var errNoTopology = errors.New("not migrated: table " + ConsumerTable + " has no column " + topologyColumn +
	": call Migrate, or run sekali migrate --apply")

// lacksColumn reports whether the registry lacks a column.
func (a *Admin) lacksColumn(ctx context.Context, tx *sql.Tx, column string) (bool, error) {
	presence, err := a.d.Find(ctx, tx, a.t.Schema, ConsumerTable, column)
	return presence == sqldb.Missing && err == nil, err
}

// Topologies implements driver.TopologyStore.
func (a *Admin) Topologies(ctx context.Context) (map[string]driver.Topology, error) {
	all := make(map[string]driver.Topology)

	err := a.read(ctx, "read the registry", func(ctx context.Context, tx *sql.Tx) error {
		if lacks, err := a.lacksColumn(ctx, tx, topologyColumn); lacks || err != nil {
			return err
		}

		lacksTraits, err := a.lacksColumn(ctx, tx, traitsColumn)
		if err != nil {
			return err
		}
		traits := a.d.Text(traitsColumn)
		if lacksTraits {
			traits = "NULL"
		}
		statement := "SELECT " + a.d.Text("name") + ", " + a.d.Text(topologyColumn) + ", " + traits +
			" FROM " + a.t.Consumers + " WHERE " + topologyColumn + " IS NOT NULL"

		return Each(ctx, tx, statement, nil, func(rows *sql.Rows) error {
			var name, text string
			var bound sql.NullString
			if err := rows.Scan(&name, &text, &bound); err != nil {
				return err
			}

			var t driver.Topology
			err := json.Unmarshal([]byte(text), &t)
			t.Traits = registryrow.BoundTraits(text, bound.String)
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
		if lacks, err := a.lacksColumn(ctx, tx, topologyColumn); lacks || err != nil {
			return cmp.Or(err, errNoTopology)
		}

		lacksTraits, err := a.lacksColumn(ctx, tx, traitsColumn)
		if err != nil {
			return err
		}

		_, err = a.exec(ctx, tx, func(b *sqldb.Binder) string {
			set := topologyColumn + " = " + b.Text(string(text))
			if !lacksTraits {
				set += ", " + traitsColumn + " = " + b.Text(registryrow.BindTraits(string(text), t.Traits))
			}
			return "UPDATE " + a.t.Consumers + " SET " + set + " WHERE name = " + b.Text(consumer)
		})
		return err
	})
}
