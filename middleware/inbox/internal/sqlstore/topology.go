package sqlstore

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.TopologyStore = (*Admin)(nil)

// topologyColumn is missing until the tables are migrated, which can happen while a console runs.
const topologyColumn = "queue_topology"

// lacksTopology reports whether a statement failed for lack of the column. Every server names it then.
func lacksTopology(err error) bool {
	return err != nil && strings.Contains(err.Error(), topologyColumn)
}

// Topologies implements driver.TopologyStore.
func (a *Admin) Topologies(ctx context.Context) (map[string]driver.Topology, error) {
	all := make(map[string]driver.Topology)
	statement := "SELECT " + a.d.Admin.text("name") + ", " + a.d.Admin.text(topologyColumn) + " FROM " + a.t.Consumers +
		" WHERE " + topologyColumn + " IS NOT NULL"

	err := a.read(ctx, "read the registry", func(tx *sql.Tx) error {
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
	if lacksTopology(err) {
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
		return err
	})
	if lacksTopology(err) {
		return fmt.Errorf("%w: call Migrate, or run sekali migrate --apply", err)
	}

	return err
}
