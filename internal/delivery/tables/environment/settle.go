package environment

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// A restore has ended when quietLooks looks in a row, each quietGap after the last, have found the same tables.
const (
	quietLooks = 4
	quietGap   = time.Second
)

// ErrSettling means that a process takes no waiting work for a few seconds.
var ErrSettling = errors.New("tables have just been replaced, so waiting work is not taken until their restore has ended")

// settling waits for the end of a restore under a running process. A dump loads one table after another. If the process
// compared itself in between, it would find work without its record, or withhold only the work that has arrived so far.
type settling struct {
	picture string // of the last look
	looks   int    // in a row that have found the picture; 0 if no restore is suspected
	nextAt  time.Time
}

// note counts a look, and reports whether the restore has ended.
func (s *settling) note(picture string, now time.Time) (ended bool) {
	if picture != s.picture {
		*s = settling{picture: picture}
	}
	s.looks++
	s.nextAt = now.Add(quietGap)

	return s.looks >= quietLooks
}

// readPicture returns a text that changes while a restore goes on. On MySQL, a dump locks the table that it loads, so the
// result waits for a table that takes long. On PostgreSQL, view.awaitedTable does that job.
func readPicture(ctx context.Context, db *sqldb.DB, v *view) (picture string, err error) {
	picture = fmt.Sprint(v.server, v.stored, v.tables)
	if !db.MySQL() {
		return picture, nil
	}

	var tables []string
	err = db.Read(ctx, func(q *sqldb.Tx) {
		var anyRows selection
		tables = sqldb.Column[string](q,
			"SELECT table_name"+mysqlTables(db)+" AND table_name REGEXP '^sekali_[a-z_]+$' ORDER BY table_name")
		for _, table := range tables {
			anyRows.add(new(bool), "EXISTS (SELECT 1 FROM "+table+")")
		}
		anyRows.read(q)
	})
	if err != nil && !sqldb.IsDenied(err) {
		return "", err
	}

	var created string
	err = db.Read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&created}, "SELECT coalesce(sum(unix_timestamp(create_time)), 0)"+mysqlTables(db)+" AND table_name LIKE 'sekali%'")
	})

	return picture + strings.Join(tables, " ") + created, err
}
