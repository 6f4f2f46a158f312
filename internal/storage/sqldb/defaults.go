package sqldb

import (
	"context"
	"database/sql"
)

// adoptDefaults gives a transaction of PostgreSQL the values that ALTER DATABASE and ALTER ROLE hold for new sessions.
// A value from the URL or from SET stays, because it would override the default in a new session, too. A new
// connection would not be enough: a pooler can give it an old session.
const adoptDefaults = `SELECT set_config(name, value, true) FROM (
	SELECT DISTINCT ON (name) name, substr(entry, length(name) + 2) AS value
	FROM pg_catalog.pg_db_role_setting, unnest(setconfig) entry, pg_catalog.pg_settings
	WHERE name = split_part(entry, '=', 1) AND source NOT IN ('client', 'session')
		AND name IN ('default_transaction_isolation', 'default_transaction_read_only', 'synchronous_commit',
			'idle_in_transaction_session_timeout', 'bytea_output')
		AND setdatabase IN (0, (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database()))
		AND setrole IN (0, (SELECT oid FROM pg_catalog.pg_roles WHERE rolname = session_user))
	ORDER BY name, setrole DESC, setdatabase DESC) defaults`

// BeginCheck begins the transaction in which a component reads the settings of its pool. On PostgreSQL these are the
// settings of a new session, although a migration may have changed a default since the session began. The transaction
// is read-only, because lib/pq can begin no other on a standby.
func (d *Dialect) BeginCheck(ctx context.Context, db *sql.DB) (*TimedTx, error) {
	tx, err := d.Begin(ctx, db, sql.TxOptions{ReadOnly: true}, DefaultTimeout)
	if err != nil || d != Postgres {
		return tx, err
	}

	if _, err = tx.ExecContext(tx.ctx, adoptDefaults); err != nil {
		tx.End(&err)
		return nil, err
	}
	return tx, nil
}

// RenewSessions closes the idle connections of db. A session of MySQL keeps the defaults from its beginning, and does
// not show whether a value comes from them or from the data source name.
func (d *Dialect) RenewSessions(db *sql.DB) {
	d.dropIdle(db)
	forgetSession(db)
}
