//go:build cluster

package failover

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// startPgpool returns the URL of a Pgpool-II that sends every statement to the standby if it may.
func (p *postgresPair) startPgpool() string {
	if _, err := exec.LookPath("pgpool"); err != nil {
		testkit.Program(p.t, "pgpool2")
	}
	node, file := &postgresNode{port: postgresPort(16900)}, filepath.Join(p.root, "pgpool.conf")
	testkit.Must(p.t, os.WriteFile(file, fmt.Appendf(nil, `backend_clustering_mode = 'streaming_replication'
listen_addresses = '127.0.0.1'
port = %[1]s
pcp_listen_addresses = ''
socket_dir = '%[2]s'
pcp_socket_dir = '%[2]s'
logdir = '%[2]s'
pid_file_name = '%[2]s/pgpool.pid'
pool_passwd = ''
num_init_children = 16
sr_check_user = 'shop'
backend_hostname0 = '127.0.0.1'
backend_port0 = %[3]s
backend_weight0 = 0
backend_hostname1 = '127.0.0.1'
backend_port1 = %[4]s
backend_weight1 = 1
`, node.port, p.root, p.primary.port, p.standby.port), 0o644))

	node.member = spawn(p.t, "pgpool", p.command("pgpool", "-n", "-f", file))
	p.t.Cleanup(node.stop) // it removes its shared memory
	p.await(node, "SELECT 1")
	return postgresURL(node.port)
}

// A repository reads a number on a joining pool, outside or inside a transaction. The transaction is rolled back if
// the query fails.
type repository struct {
	read   func(ctx context.Context, query string) (int, error)
	readTx func(ctx context.Context, readOnly bool, query string) (int, error)
}

func openRepository(t *testing.T, driver, url string) (*inbox.Inbox, repository) {
	ctx, c := t.Context(), inbox.Config{Service: "shop"}
	if driver == "pgxpool" {
		pool, err := pgxpool.New(ctx, url)
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		config := pgxinbox.Config{Config: c, Table: driver + ".claims"}
		testkit.Must(t, pgxinbox.Migrate(ctx, pool, config))
		box, err := pgxinbox.Open(ctx, pool, config)
		testkit.Must(t, err)
		return box, pgxRepository(pgxinbox.DB(pool, inbox.DBConfig{Lenient: true}))
	}

	pool, config := testkit.Pool(t, driver, url), pginbox.Config{Config: c, Table: driver + ".claims"}
	testkit.Must(t, pginbox.Migrate(ctx, pool, config))
	box, err := pginbox.Open(ctx, pool, config)
	testkit.Must(t, err)
	db, err := box.DB(inbox.DBConfig{Lenient: true})
	testkit.Must(t, err)
	t.Cleanup(func() { db.Close() })
	return box, sqlRepository(db)
}

func pgxRepository(db *pgxinbox.Pool) repository {
	return repository{
		func(ctx context.Context, query string) (n int, err error) {
			err = db.QueryRow(ctx, query).Scan(&n)
			return n, err
		},
		func(ctx context.Context, readOnly bool, query string) (n int, err error) {
			var o pgx.TxOptions
			if readOnly {
				o.AccessMode = pgx.ReadOnly
			}
			err = pgx.BeginTxFunc(ctx, db, o, func(tx pgx.Tx) error { return tx.QueryRow(ctx, query).Scan(&n) })
			return n, err
		},
	}
}

func sqlRepository(db *sql.DB) repository {
	return repository{
		func(ctx context.Context, query string) (n int, err error) {
			err = db.QueryRowContext(ctx, query).Scan(&n)
			return n, err
		},
		func(ctx context.Context, readOnly bool, query string) (n int, err error) {
			tx, err := db.BeginTx(ctx, &sql.TxOptions{ReadOnly: readOnly})
			if err != nil {
				return 0, err
			}
			defer tx.Rollback()
			if err := tx.QueryRowContext(ctx, query).Scan(&n); err != nil {
				return 0, err
			}
			return n, tx.Commit()
		},
	}
}

func TestARunStaysOnThePrimaryBehindPgpool(t *testing.T) {
	p := startPostgres(t)
	url := p.startPgpool()
	for _, driver := range []string{"postgres", "pgx", "pgxpool"} {
		t.Run(driver, func(t *testing.T) {
			testkit.Must(t, p.exec(p.primary, "CREATE SCHEMA "+driver))
			box, r := openRepository(t, driver, url)
			testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))

			const server = "SELECT inet_server_port()"
			handler := func(ctx context.Context) error {
				first, err1 := r.read(ctx, server)
				second, err2 := r.readTx(ctx, false, server)
				third, err3 := r.readTx(ctx, true, server)
				_, _ = r.readTx(ctx, false, "SELECT 1 / (inet_server_port() * 0)")
				last, err4 := r.read(ctx, server)
				for _, port := range []int{first, second, third, last} {
					if fmt.Sprint(port) == p.standby.port {
						return errors.New("the handler has read from the standby")
					}
				}
				return errors.Join(err1, err2, err3, err4)
			}

			for _, key := range []string{"1", "2", "3", "4"} { // the first one takes no shortcut
				for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
					if got, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: key}, handler); got != want {
						t.Errorf("message %s: %s, %v; want %s", key, got, err, want)
					}
				}
			}
			if err := box.InTx(t.Context(), handler); err != nil {
				t.Errorf("InTx: %v", err)
			}
			if err := box.InTxAt(t.Context(), sql.LevelSerializable, handler); err != nil {
				t.Errorf("InTxAt: %v", err)
			}
			batch := []inbox.Claim{{Consumer: "stock", Key: "5"}, {Consumer: "stock", Key: "6"}}
			done, err := box.DoBatch(t.Context(), "stock", batch, func(ctx context.Context, _ []int) error { return handler(ctx) })
			if err != nil || !done[0] || !done[1] {
				t.Errorf("a batch: %v, %v", done, err)
			}
		})
	}
}
