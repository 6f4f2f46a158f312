//go:build cluster

package failover

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// backUp returns the folder of a base backup.
func (p *postgresPair) backUp(name string) (dir string) {
	dir = filepath.Join(p.root, name)
	p.run("pg_basebackup", "-d", postgresURL(p.primary.port), "-D", dir, "-c", "fast", "--no-sync")

	return dir
}

func (p *postgresPair) shutDown() {
	testkit.Must(p.t, p.primary.Cmd.Process.Signal(syscall.SIGINT))
	<-p.primary.Ended()
}

// switchTo puts another folder behind the pooler, whose clients stay connected. The server has the same address.
func (p *postgresPair) switchTo(dir string) {
	p.primary.dir = dir
	p.launch(p.primary)
	p.await(&p.pooler, "SELECT 1")
}

// upgrade takes the programs in $SEKALI_NEWER_POSTGRES, or else the same version. Either gives a new cluster.
func (p *postgresPair) upgrade() {
	p.shutDown()
	oldBin := p.bin
	p.bin = cmp.Or(os.Getenv("SEKALI_NEWER_POSTGRES"), p.bin)
	dir := p.primary.dir + "-upgraded"
	p.initialize(dir)
	p.run("pg_upgrade", "-b", oldBin, "-B", p.bin, "-d", p.primary.dir, "-D", dir, "-U", "shop", "--no-sync",
		"-p", p.standby.port, "-P", p.standby.port)
	p.switchTo(dir)
}

var reminders = service.Topic[string]{Name: "reminders"}

// reminding is a service whose timers have their names as effects.
type reminding struct {
	t           *testing.T
	db          *sql.DB
	broker      string
	environment string
	app         *service.App
	fired       chan string
}

func newReminding(p *postgresPair, broker string) *reminding {
	return &reminding{t: p.t, db: testkit.Pool(p.t, "postgres", postgresURL(p.pooler.port)), broker: broker, fired: make(chan string, 10)}
}

func (r *reminding) open() {
	c := service.Config{Name: "shop", Environment: r.environment, Migrate: true, Logger: slog.New(slog.DiscardHandler)}
	app, err := service.Open(r.t.Context(), pginbox.Database(r.db, pginbox.Config{}), r.broker, c)
	testkit.Must(r.t, err)
	r.t.Cleanup(func() { app.Close() })
	r.app = app
}

func (r *reminding) start() {
	r.open()
	service.Handle(r.app, reminders, func(_ context.Context, name string) error {
		r.fired <- name
		return nil
	}, service.Options{})
	testkit.Must(r.t, r.app.Start(r.t.Context()))
}

func (r *reminding) stop() {
	testkit.Must(r.t, errors.Join(r.app.Stop(r.t.Context()), r.app.Close()))
}

// schedule sets a timer for tomorrow. The first try can get a connection that the pooler has closed.
func (r *reminding) schedule(name string) {
	eventually(r.t, "a timer", func() error {
		return r.app.InTx(r.t.Context(), func(ctx context.Context) error {
			return reminders.PublishAt(ctx, r.app, time.Now().Add(service.Day), name, name)
		})
	})
}

func (r *reminding) makeDue() {
	testkit.Exec(r.t, r.db, "UPDATE sekali_outbox_later SET send_at = created_at")
}

// leaveTimer leaves a stopped service with a timer that is due.
func (r *reminding) leaveTimer() {
	r.start()
	r.stop()
	r.open()
	r.schedule("production's")
	r.makeDue()
	testkit.Must(r.t, r.app.Close())
}

// wantFired makes all timers due. They fire in the order in which they were set, so an older one would come first.
func (r *reminding) wantFired(names ...string) {
	r.t.Helper()
	r.makeDue()

	var fired []string
	testkit.Until(r.t, "the timers "+strings.Join(names, ", "), func() bool {
		for len(r.fired) > 0 {
			fired = append(fired, <-r.fired)
		}
		return len(fired) >= len(names)
	})
	if !slices.Equal(slices.Sorted(slices.Values(fired)), slices.Sorted(slices.Values(names))) {
		r.t.Fatalf("the timers %q have fired, want %q", fired, names)
	}
}

// decide answers a finding that has one withheld timer.
func (r *reminding) decide(decision environment.Decision) {
	r.t.Helper()
	db := outboxlink.Of(r.app.Outbox()).Recovery.Outbox
	found, err := environment.Inspect(r.t.Context(), db)
	testkit.Must(r.t, err)
	if found.Work != (environment.Waiting{Timers: 1}) {
		r.t.Fatalf("%s is withheld, want one timer", found.Work.Summary())
	}
	testkit.Must(r.t, environment.Decide(r.t.Context(), db, found, decision, inbox.Note{Who: "ada", Why: "a test"}))
}

func (r *reminding) awaitRecord(condition string) {
	eventually(r.t, "a record with "+condition, func() error {
		return r.db.QueryRow("SELECT 1 FROM sekali_outbox_relay WHERE id = -1 AND " + condition).Scan(new(int))
	})
}

func TestABaseBackupBehindPgBouncerWithholdsTheTimersOfProduction(t *testing.T) {
	p := startPrimary(t)
	original := p.primary.dir
	production := newReminding(p, testkit.NewVirtualHost(t))
	production.leaveTimer()
	first, second := p.backUp("first"), p.backUp("second")

	t.Log("staging starts on a backup")
	p.shutDown()
	p.switchTo(first)
	otherBroker, _ := testkit.VanishingLink(t, production.broker) // it has another port
	staging := newReminding(p, otherBroker)
	staging.start()
	staging.schedule("after the start")
	staging.wantFired("after the start")
	staging.decide(environment.Discard)

	t.Log("staging gets a new backup while it runs")
	p.shutDown()
	p.switchTo(second)
	staging.awaitRecord(`holder LIKE '%"withheld"%'`)
	staging.schedule("after the refresh")
	staging.wantFired("after the refresh")
	staging.decide(environment.Discard)
	staging.stop()

	t.Log("production starts after a restart of its server")
	p.shutDown()
	p.switchTo(original)
	production.start()
	production.wantFired("production's")
}

func TestARunningServiceWithholdsABaseBackupThatOnlyItsEnvironmentShows(t *testing.T) {
	p := startPrimary(t)
	production := newReminding(p, testkit.NewVirtualHost(t))
	production.environment = "production"
	production.leaveTimer()
	backup := p.backUp("backup")

	staging := newReminding(p, production.broker)
	staging.environment = "staging"
	testkit.Exec(t, staging.db, "DELETE FROM sekali_outbox_later", "UPDATE sekali_outbox_relay SET environment = 'staging' WHERE id = 0")
	staging.start()

	p.shutDown()
	p.switchTo(backup)
	staging.awaitRecord(`holder LIKE '%"withheld"%'`)
	staging.schedule("staging's")
	staging.wantFired("staging's")
	staging.decide(environment.Discard)
}

func TestAnUpgradeUnderARunningServiceWithholdsNothing(t *testing.T) {
	for name, next := range map[string]func(r *reminding){
		"it stops at once": func(*reminding) {},
		"it stays idle": func(r *reminding) {
			r.awaitRecord("holder::json->>'cluster' = (SELECT system_identifier::text FROM pg_control_system())")
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := startPrimary(t)
			production := newReminding(p, testkit.NewVirtualHost(t))
			production.start()
			production.schedule("before")

			p.upgrade()
			production.schedule("after")
			next(production)
			production.stop()

			production.start()
			production.wantFired("before", "after")
		})
	}
}

func TestAnUpgradeUnderAStoppedServiceWithholdsOnlyEarlierTimers(t *testing.T) {
	p := startPrimary(t)
	production := newReminding(p, testkit.NewVirtualHost(t))
	production.start()
	production.schedule("before")
	production.stop()

	p.upgrade()
	production.start()
	production.schedule("after")
	production.stop()

	production.start()
	production.wantFired("after")
	production.decide(environment.Original)
	production.wantFired("before")
}
