package sqlstore

import (
	"context"
	"database/sql"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// ClaimsTable implements sqldb.InboxStore.
func (a *Admin) ClaimsTable() sqldb.ClaimsTable {
	return sqldb.ClaimsTable{
		Dialect: a.d.Dialect, Name: strings.ToLower(a.t.Name), Quoted: a.t.Claims,
		Schema:      strings.TrimSuffix(a.t.Actions, quoteOf(a.d.Dialect)(ActionTable)),
		Fingerprint: a.t.Fingerprint, Content: a.t.Content, Lanes: a.t.Lanes,
	}
}

// ClaimOwners implements sqldb.InboxStore. It reads one entry of the table's key for each name.
func (a *Admin) ClaimOwners(ctx context.Context) (names []string, err error) {
	first := "SELECT min(consumer_name) FROM " + a.t.Claims
	query := "WITH RECURSIVE owners (name) AS (" + first + " UNION ALL SELECT (" + first + " WHERE consumer_name > owners.name) " +
		"FROM owners WHERE name IS NOT NULL) SELECT " + a.d.Text("name") + " FROM owners WHERE name IS NOT NULL"
	if a.d.MySQL() { // it skips through an index by itself
		query = "SELECT " + a.d.Text("consumer_name") + " FROM " + a.t.Claims + " GROUP BY consumer_name"
	}

	err = a.query(ctx, "list the consumers that have claims", sqldb.DefaultTimeout, query, nil, func(rows *sql.Rows) error {
		var name string
		err := rows.Scan(&name)
		names = append(names, name)
		return err
	})
	return names, err
}
