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
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const countLosses = "SELECT count(*) FROM sekali_actions WHERE action = 'lost-commits'"

// lossRig is a consumer with KeepSent, and a producer whose database loses nothing.
type lossRig struct {
	*testing.T

	producer, shop     *service.App
	producerDB, shopDB *sql.DB
	log                testkit.Log
	sent               int
	handled            atomic.Int64
}

func startLossRig(t *testing.T, in instance) *lossRig {
	r, broker := &lossRig{T: t}, testkit.NewVirtualHost(t)
	open := func(name string, db inbox.Database) *service.App {
		c := service.Config{Name: name, Migrate: true, KeepSent: service.Day, Logger: r.log.Logger()}
		c.Hooks.Done = func(_ context.Context, e inbox.Event) {
			if e.Outcome == inbox.Processed && e.Claim.Consumer != "once:job" {
				r.handled.Add(1)
			}
		}
		app, err := service.Open(t.Context(), db, broker, c)
		testkit.Must(t, err)
		t.Cleanup(func() { app.Stop(context.Background()); app.Close() })
		return app
	}

	db, _, err := in.open(t.Context())
	testkit.Must(t, err)
	r.shopDB, r.producerDB = db.Pool, testkit.Pool(t, "pgx", testkit.NewPostgresDatabase(t))
	r.shop, r.producer = open("shop", db), open("orders", pginbox.Database(r.producerDB, pginbox.Config{}))
	service.Handle(r.shop, paid, func(context.Context, order) error { return nil }, service.Options{})
	testkit.Must(t, r.shop.Start(t.Context()))
	testkit.Must(t, r.producer.Start(t.Context()))
	r.handle(20)

	return r
}

func (r *lossRig) send(n int) {
	testkit.Must(r, r.producer.InTx(r.Context(), func(ctx context.Context) error {
		for range n {
			r.sent++
			testkit.Must(r, paid.Publish(ctx, r.producer, order{ID: r.sent}))
		}
		return nil
	}))
}

func (r *lossRig) handle(n int) {
	r.send(n)
	testkit.Until(r, "all orders are handled", func() bool { return r.handled.Load() == int64(r.sent) })
}

func (r *lossRig) wantNoAlarm(after string) {
	r.handle(20)
	pause(r.Context(), 2*time.Second) // two checks
	if testkit.Count(r, r.shopDB, countLosses) > 0 {
		r.Fatalf("a false alarm after %s:\n%s", after, &r.log)
	}
}

// runJobs commits until the service is held. Unlike a consumer, it does not back off during an outage.
func (r *lossRig) runJobs() (ran int) {
	for pause(r.Context(), 5*time.Millisecond) {
		_, err := r.shop.Once(r.Context(), "job", strconv.Itoa(ran), func(context.Context) error { return nil })
		if errors.Is(err, recovery.ErrInProgress) {
			break
		}
		if err == nil {
			ran++
		}
	}
	return ran
}

// wantAlarm lets orders queue up while the database is unavailable, starts it, and recovers the service.
func (r *lossRig) wantAlarm(start func()) {
	before := r.handled.Load()
	r.send(100)
	pause(r.Context(), 3*time.Second) // until a cluster manager has noticed
	jobs := make(chan int, 1)
	go func() { jobs <- r.runJobs() }()
	start()

	began := time.Now()
	r.log.Line(r, "has lost commits", "sekali recover shop")
	took := time.Since(began).Round(time.Millisecond)
	ran := <-jobs
	handled := r.handled.Load() - before
	r.Logf("noticed after %s; %d of 100 waiting orders and %d jobs ran before the hold", took, handled, ran)
	if handled > 32 || ran > 1 { // runs that began early in the outage can wait in PgBouncer
		r.Error("new work began between the loss and the hold")
	}

	testkit.Must(r, replay.Recover(r.Context(), replay.Config{},
		replay.Recovery{Restored: []string{"shop"}, Skip: []string{"hold", "overtaken"}}, dlq.Note{Who: "ada", Why: "failover"},
		replay.Service{Name: "shop", DB: r.shopDB, Inbox: r.shop.Inbox()},
		replay.Service{Name: "orders", DB: r.producerDB}))
	for query, want := range map[string]int{
		"SELECT count(*) FROM processed_messages": r.sent + ran,
		"SELECT count(*) FROM sekali_restores":    1, countLosses: 1,
	} {
		if got := testkit.Count(r, r.shopDB, query); got != want {
			r.Errorf("%s: %d, want %d", query, got, want)
		}
	}
}

func TestLossOfOneCommitOnAPostgresStandbyIsNoticed(t *testing.T) {
	for _, route := range []string{"hosts", "pgbouncer"} {
		t.Run(route, func(t *testing.T) {
			p := startPostgres(t)
			in := instance{Driver: "postgres", Database: postgresURL(p.pooler.port)}
			if route == "hosts" {
				in = instance{Driver: "pgxpool", Database: fmt.Sprintf("host=127.0.0.1,127.0.0.1 port=%s,%s user=shop "+
					"dbname=postgres sslmode=disable target_session_attrs=read-write", p.primary.port, p.standby.port)}
			}
			r := startLossRig(t, in)

			p.primary.crash()
			p.launch(p.primary)
			r.wantNoAlarm("a crash")

			p.primary.crash()
			p.promote()
			p.set("synchronous_standby_names = ''")
			p.newStandby()
			r.wantNoAlarm("a lossless failover")

			p.standby.crash()
			p.set("synchronous_standby_names = ''")
			r.handle(1)
			p.primary.crash()
			p.launch(p.standby)
			r.wantAlarm(p.promote)
		})
	}
}

func TestLossInAnOlderCopyOfMariaDBIsNoticed(t *testing.T) {
	server := testkit.Start(t, "mariadb")
	r := startLossRig(t, instance{Driver: "mysql", Database: server.NewDatabase()})
	var files string
	testkit.Must(t, r.shopDB.QueryRow("SELECT @@datadir").Scan(&files))
	if files = filepath.Clean(files); !strings.HasPrefix(files, filepath.Dir(server.Log())) {
		t.Skip("the server's files are in a container: set SEKALI_SERVICES_VIA=local")
	}

	server.Kill()
	testkit.Must(t, exec.Command("cp", "-a", files, files+".old").Run())
	server.Start()
	r.wantNoAlarm("a crash")

	server.Kill()
	testkit.Must(t, os.RemoveAll(files))
	testkit.Must(t, os.Rename(files+".old", files))
	r.wantAlarm(server.Start)
}
