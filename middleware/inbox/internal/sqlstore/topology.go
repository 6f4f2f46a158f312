package sqlstore

import (
	"context"
	"database/sql"
	"encoding/json"

	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.TopologyStore = (*Admin)(nil)

// Topologies implements driver.TopologyStore.
func (a *Admin) Topologies(ctx context.Context) (map[string]driver.Topology, error) {
	all := make(map[string]driver.Topology)

	statement := "SELECT " + a.d.Text("name") + ", " + a.d.Text("queue_topology") + ", " + a.d.Text("broker_traits") +
		" FROM " + a.t.Consumers + " WHERE queue_topology IS NOT NULL"

	err := a.query(ctx, "read the registry", sqldb.DefaultTimeout, statement, nil, func(rows *sql.Rows) error {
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
	return all, err
}

// SetTopology implements driver.TopologyStore.
func (a *Admin) SetTopology(ctx context.Context, consumer string, t driver.Topology) error {
	text, err := json.Marshal(t)
	if err != nil {
		return err
	}

	return a.write(ctx, "record the consumer's queues", func(ctx context.Context, tx *sql.Tx) error {
		_, err := a.exec(ctx, tx, func(b *sqldb.Binder) string {
			return "UPDATE " + a.t.Consumers + " SET queue_topology = " + b.Text(string(text)) +
				", broker_traits = " + b.Text(registryrow.BindTraits(string(text), t.Traits)) + " WHERE name = " + b.Text(consumer)
		})
		return err
	})
}
