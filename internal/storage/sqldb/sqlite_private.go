package sqldb

import (
	"context"
	"database/sql"
	"os"
	"sync"
)

// SQLite lets every user of the machine read a file that it creates, and the tables hold customers' data. So a new
// database gets privateMode. SQLite gives the files beside it, such as the WAL, the mode of the database.
const (
	privateMode = 0o600
	sqliteMode  = 0o644
)

// creating keeps a second caller of CreatePrivate from connecting while the first still has the file open. To close a
// file releases all locks that the process has on it, including SQLite's.
var creating sync.Mutex

// CreatePrivate creates an empty SQLite database that only its owner can read, unless the file exists. It reports no
// error, because the first connection meets the same obstacle.
func CreatePrivate(path string) {
	if path == "" || path == ":memory:" {
		return
	}

	creating.Lock()
	defer creating.Unlock()
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, privateMode)
	if err == nil {
		_ = file.Close()
	}
}

// makeNewFilePrivate covers a database that a connection has just created, without CreatePrivate. A database that has
// tables, or a mode that someone has chosen, stays as it is: a backup or an operator may need to read it.
func makeNewFilePrivate(ctx context.Context, db *sql.DB) error {
	const query = `SELECT CASE WHEN EXISTS (SELECT 1 FROM sqlite_master) THEN '' ELSE coalesce(file, '') END
		FROM pragma_database_list WHERE name = 'main'`
	var path string
	if err := SQLite.ask(ctx, db, query, &path); err != nil || path == "" {
		return err
	}

	for _, file := range []string{path, path + "-wal", path + "-shm", path + "-journal"} {
		if info, err := os.Stat(file); err == nil && info.Mode().Perm() == sqliteMode {
			_ = os.Chmod(file, privateMode) // it fails on another user's file, and on a file system without modes
		}
	}

	return nil
}
