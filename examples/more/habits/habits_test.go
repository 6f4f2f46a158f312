package habits

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jmoiron/sqlx"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/logger"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func TestHabitsAreRightOrRefused(t *testing.T) {
	for _, driver := range testkit.Sample(t, "postgres", "pgx", "mysql", "sqlite") {
		t.Run(driver, func(t *testing.T) {
			pool, box := open(t, driver)
			for _, h := range habits {
				if h.only != nil && !slices.Contains(h.only, driver) {
					continue
				}
				if h.refusedOn != "" && h.refusedOn != driver {
					h.refused = ""
				}
				t.Run(h.name, func(t *testing.T) { h.test(t, pool, box) })
			}
		})
	}
}

func (h habit) test(t *testing.T, pool *sql.DB, box *inbox.Inbox) {
	lenient := must(box.DB(inbox.DBConfig{Lenient: true}))
	defer lenient.Close()
	strict := must(box.DB(inbox.DBConfig{Strict: true, StatementSavepoints: true}))
	defer strict.Close()

	unclaimed := func(db *sql.DB) string {
		ctx, cancel := context.WithCancel(t.Context())
		err := try(func() { h.run(ctx, db) })
		cancel()
		if err != nil {
			t.Errorf("without a claim: %v", err)
		}
		return takeFacts(pool)
	}
	want := unclaimed(pool)
	if got := unclaimed(lenient); got != want {
		t.Errorf("without a claim: rows %q, want %q", got, want)
	}

	var err error
	for _, result := range []error{errLate, nil, nil} { // a failure, its retry, and a duplicate
		_, err = box.Do(t.Context(), inbox.Claim{Consumer: "habits", Key: h.name}, func(ctx context.Context) error {
			return cmp.Or(try(func() { h.run(ctx, strict) }), result)
		})
	}

	switch got := takeFacts(pool); {
	case h.refused == "", h.racy && err == nil:
		if want = cmp.Or(h.differs, want); err != nil || got != want {
			t.Errorf("rows %q, %v; want %q", got, err, want)
		}
	case err == nil, got != "", !strings.Contains(err.Error(), h.refused):
		t.Errorf("rows %q, %v; want no rows and an error with %q", got, err, h.refused)
	}
}

func open(t *testing.T, driver string) (db *sql.DB, box *inbox.Inbox) {
	var err error
	switch driver {
	case "mysql":
		db, box, err = testinbox.Databases["mariadb"](t)
	case "sqlite":
		db, box, err = testinbox.Databases["sqlite"](t)
	default:
		db = testinbox.Open(t, driver, testkit.NewPostgresDatabase(t))
		must(db.Exec("CREATE TABLE deferred (id INT UNIQUE INITIALLY DEFERRED)"))
		check(pginbox.Migrate(t.Context(), db, pginbox.Config{}))
		box, err = pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	}
	check(err)

	must(db.Exec("CREATE TABLE work (id INT)"))
	must(db.Exec("CREATE TABLE facts (v TEXT)"))
	must(db.Exec("CREATE TABLE known (id INT PRIMARY KEY)"))
	must(db.Exec("INSERT INTO known VALUES (1), (2)"))
	check(box.Register(t.Context(), inbox.Consumer{Name: "habits"}))
	return db, box
}

// Fact is a row of facts.
type Fact struct{ V string }

var errLate = errors.New("fails after its writes")

func takeFacts(db *sql.DB) string {
	var all []string
	check(sqlx.NewDb(db, "").Select(&all, "SELECT v FROM facts ORDER BY v"))
	must(db.Exec("DELETE FROM facts"))
	return strings.Join(all, ",")
}

// check stands for "if err != nil { return err }". try returns that error.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func try(fn func()) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = p.(error)
		}
	}()
	fn()
	return nil
}

func insert(v string) string { return fmt.Sprintf("INSERT INTO facts VALUES ('%s')", v) }

func put(ctx context.Context, db inbox.DBTX, v string) { must(db.ExecContext(ctx, insert(v))) }

func putInTx(ctx context.Context, db *sql.DB, v string) {
	tx := must(db.BeginTx(ctx, nil))
	defer tx.Rollback()
	must(tx.Exec(insert(v)))
	check(tx.Commit())
}

func text(ctx context.Context, db inbox.DBTX, query string) (s string) {
	check(db.QueryRowContext(ctx, query).Scan(&s))
	return s
}

func orm(db *sql.DB, prepare bool) *gorm.DB {
	c := &gorm.Config{Logger: logger.Discard, PrepareStmt: prepare}
	return must(gorm.Open(postgres.New(postgres.Config{Conn: db}), c))
}

func inParallel(fn func()) {
	var group sync.WaitGroup
	errs := make([]error, 4)
	for i := range errs {
		group.Go(func() { errs[i] = try(fn) })
	}
	group.Wait()
	check(errors.Join(errs...))
}
