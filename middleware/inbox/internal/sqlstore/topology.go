package sqlstore

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.TopologyStore = (*Admin)(nil)

// topologyColumn is missing until the tables are migrated, which can happen while a console runs.
const topologyColumn = "queue_topology"

// markMissing adds errMissing to the error of a statement that failed for lack of the column.
func (a *Admin) markMissing(ctx context.Context, tx *sql.Tx, err error) error {
	if a.d.Admin.missing(ctx, tx, err, ConsumerTable, topologyColumn) {
		return fmt.Errorf("%w: %w", errMissing, err)
	}
	return err
}

// Topologies implements driver.TopologyStore.
func (a *Admin) Topologies(ctx context.Context) (map[string]driver.Topology, error) {
	all := make(map[string]driver.Topology)
	statement := "SELECT " + a.d.Admin.text("name") + ", " + a.d.Admin.text(topologyColumn) + " FROM " + a.t.Consumers +
		" WHERE " + topologyColumn + " IS NOT NULL"

	err := a.read(ctx, "read the registry", func(tx *sql.Tx) error {
		err := Each(ctx, tx, statement, nil, func(rows *sql.Rows) error {
			var name, text string
			if err := rows.Scan(&name, &text); err != nil {
				return err
			}

			var t driver.Topology
			err := json.Unmarshal([]byte(text), &t)
			all[name] = t

			return err
		})
		return a.markMissing(ctx, tx, err)
	})
	if errors.Is(err, errMissing) {
		return nil, nil
	}

	return all, err
}

// SetTopology implements driver.TopologyStore.
func (a *Admin) SetTopology(ctx context.Context, consumer string, t driver.Topology) error {
	text, err := json.Marshal(t)
	if err != nil {
		return err
	}

	err = a.write(ctx, "record the consumer's queues", func(tx *sql.Tx) error {
		_, err := a.exec(ctx, tx, func(b *Binder) string {
			return "UPDATE " + a.t.Consumers + " SET " + topologyColumn + " = " + b.Text(string(text)) +
				" WHERE name = " + b.Text(consumer)
		})
		return a.markMissing(ctx, tx, err)
	})
	if errors.Is(err, errMissing) {
		return fmt.Errorf("%w: call Migrate, or run sekali migrate --apply", err)
	}

	return err
}
