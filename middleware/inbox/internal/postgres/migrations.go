package postgres

import (
	"embed"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

//go:embed schema/*.sql
var schema embed.FS

// Migrations make the tables.
func Migrations(t sqlstore.Table) sqldb.Migrations {
	return t.Migrations(sqldb.Postgres, schema)
}

func init() { sqlstore.RegisterMigrations(sqldb.Postgres, schema) }
