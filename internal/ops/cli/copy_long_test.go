//go:build long

package cli

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net"
	"net/url"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/router/service"
)

// client runs a program of the database's server on the service's database, and returns its output.
func (m *movable) client(input []byte, program string, args ...string) []byte {
	m.t.Helper()
	if m.driver == "mysql" {
		c, err := mysql.ParseDSN(m.dsn)
		testkit.Must(m.t, err)
		host, port, _ := net.SplitHostPort(c.Addr)
		login := []string{"--no-defaults", "--protocol=tcp", "--host=" + host, "--port=" + port, "--user=" + c.User, "--password=" + c.Passwd}
		args = append(append(login, args...), c.DBName)
	} else {
		args = append(args, "--dbname="+m.dsn)
	}

	var log bytes.Buffer
	cmd := exec.CommandContext(m.t.Context(), program, args...)
	cmd.Stdin = bytes.NewReader(input)
	cmd.Stderr = &log
	out, err := cmd.Output()
	if err != nil {
		m.t.Fatalf("%s: %v: %s", program, err, &log)
	}

	return out
}

func (m *movable) databaseName() string {
	if c, err := mysql.ParseDSN(m.dsn); err == nil && m.driver == "mysql" {
		return c.DBName
	}
	u, err := url.Parse(m.dsn)
	testkit.Must(m.t, err)

	return u.Path[1:]
}

// A refresh replaces the database of staging by a dump of production. It calls midway when production's waiting work has
// arrived, and the restore is not complete.
type refresh struct {
	driver string
	run    func(production, staging *movable, midway func())
}

// loadInTwoParts stops a dump of MariaDB after the events and timers, before their record.
func loadInTwoParts(staging *movable, dump []byte, midway func()) {
	header, _, _ := bytes.Cut(dump, []byte("DROP TABLE"))
	at := bytes.Index(dump, []byte("DROP TABLE IF EXISTS `sekali_outbox_relay`"))

	staging.client(dump[:at], "mariadb")
	midway()
	staging.client(append(bytes.Clone(header), dump[at:]...), "mariadb")
}

var refreshes = map[string]refresh{
	"pg_restore into the same database": {"postgres", func(production, staging *movable, _ func()) {
		dump := production.client(nil, "pg_dump", "--format=custom")
		staging.client(dump, "pg_restore", "--clean", "--if-exists", "--no-owner", "--exit-on-error")
	}},
	"pg_restore into a new database": {"postgres", func(production, staging *movable, midway func()) {
		dump := production.client(nil, "pg_dump", "--format=custom")
		name := staging.databaseName()
		testkit.Exec(staging.t, production.db, "DROP DATABASE "+name+" WITH (FORCE)", "CREATE DATABASE "+name)
		staging.client(dump, "pg_restore", "--no-owner", "--exit-on-error", "--section=pre-data", "--section=data")
		midway()
		staging.client(dump, "pg_restore", "--no-owner", "--exit-on-error", "--section=post-data")
	}},
	"mariadb-dump": {"mysql", func(production, staging *movable, midway func()) {
		loadInTwoParts(staging, production.client(nil, "mariadb-dump", "--single-transaction"), midway)
	}},
}

// noticing is a log that signals when a process has noticed a restore.
type noticing struct {
	once    sync.Once
	noticed chan struct{}
}

func (n *noticing) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("been replaced")) {
		n.once.Do(func() { close(n.noticed) })
	}

	return len(line), nil
}

// newStaging returns a service beside a production that has an event, a timer and a retry due.
func newStaging(t *testing.T, driver string) (production, staging *movable, log *noticing) {
	if _, err := exec.LookPath("mariadb-dump"); err != nil && driver == "mysql" {
		testkit.Install(t, "mariadb-client")
	}
	production = newMovable(t, driver)
	production.leaveWork()

	log = &noticing{noticed: make(chan struct{})}
	staging = newMovable(t, driver)
	staging.isCopy = true
	// Another port makes it another broker. Its virtual host has the same name, so production's retries are for its queues.
	staging.broker, _ = testkit.VanishingLink(t, production.broker)
	staging.use(staging.dsn)
	staging.config.Logger = slog.New(slog.NewTextHandler(log, nil))
	staging.storeRetries()

	// As an earlier copy would, staging has the random name of production's outbox. Otherwise only a new instance could publish.
	var name string
	testkit.Must(t, production.db.QueryRow("SELECT holder FROM sekali_outbox_relay WHERE id = 0").Scan(&name))
	testkit.Must(t, staging.open().Close())
	testkit.Exec(t, staging.db, "UPDATE sekali_outbox_relay SET holder = '"+name+"' WHERE id = 0")

	return production, staging, log
}

// awaitNextSecond is for MariaDB, which dates its tables in whole seconds. Only a test replaces a table that is so new.
func (m *movable) awaitNextSecond() {
	if m.driver == "mysql" {
		m.awaitRows("information_schema.tables WHERE table_schema = database() AND create_time >= now()", 0)
	}
}

// awaitWithheld waits until a process has noted the waiting work.
func (m *movable) awaitWithheld() {
	testkit.Until(m.t, "the withheld work", func() bool {
		var n int // the first query can get a connection to the dropped database
		_ = m.db.QueryRow(`SELECT count(*) FROM sekali_outbox_relay WHERE id = -1 AND holder LIKE '%"withheld"%'`).Scan(&n)
		return n == 1
	})
}

// wantOnlyOwnWork checks that a service runs its own event and timer, and production's work only after a decision.
func (m *movable) wantOnlyOwnWork(app *service.App) {
	m.publish(app, errands, errand{Name: "new", Lane: "b"})
	m.schedule(app, errands, "new timer")
	m.wantEffects("new", "new timer")
	m.call("environment").wants(exitDone, "withhold 1 unsent event, 2 timers, 1 queued message")

	m.decide("--original")
	m.wantEffects("event", "timer", "cancelled", "retry")
}

func TestAServiceOnStagingNeverRunsTheWorkInADumpOfProduction(t *testing.T) {
	t.Parallel()
	all := map[string]refresh{
		"mariadb-dump with the same names": {"mysql", func(production, staging *movable, midway func()) {
			dump := production.client(nil, "mariadb-dump", "--single-transaction")
			dump = bytes.ReplaceAll(dump, []byte(production.databaseName()), []byte(staging.databaseName()))
			loadInTwoParts(staging, dump, midway)
		}},
	}
	for name, r := range refreshes {
		all[name] = r
		t.Run(name+"/stopped", func(t *testing.T) {
			t.Parallel()
			production, staging, _ := newStaging(t, r.driver)
			staging.stop(staging.start())
			r.run(production, staging, func() {})

			staging.use(staging.dsn)
			staging.wantOnlyOwnWork(staging.start())
		})
	}

	for name, r := range all {
		t.Run(name+"/running", func(t *testing.T) {
			t.Parallel()
			production, staging, log := newStaging(t, r.driver)
			app := staging.start()
			staging.awaitNextSecond()
			r.run(production, staging, func() { <-log.noticed })

			staging.awaitWithheld()
			staging.wantOnlyOwnWork(app)
		})
	}
}

func TestARunningRelayOnStagingNeverSendsTheEventsInADumpOfProduction(t *testing.T) {
	t.Parallel()
	programs := map[string]func(m *movable) (publish func(topic string)){"sekali outbox relay": runRelayCommand, "Attach": runAttached}
	for name, instance := range relays {
		programs[name] = func(m *movable) func(string) { return instance(m, true) }
	}

	for program, start := range programs {
		for name, r := range refreshes {
			t.Run(program+"/"+name, func(t *testing.T) {
				t.Parallel()
				production, staging, _ := newStaging(t, r.driver)
				publish := start(staging)
				staging.awaitNextSecond()
				r.run(production, staging, func() {})

				staging.awaitWithheld()
				publish(errands.Name)
				staging.wantEffects(errands.Name)
				staging.call("environment").wants(exitDone, "withhold 1 unsent event, 2 timers")
			})
		}
	}
}

// runRelayCommand makes an effect of each message that the command sends. Production has declared the queues.
func runRelayCommand(m *movable) (publish func(topic string)) {
	publish = relays["wired by hand"](m, false)
	channel := testkit.Channel(m.t, m.broker)
	for _, queue := range []string{errands.Name, charges.Name} {
		deliveries, err := channel.Consume(queue, "", true, false, false, false, nil)
		testkit.Must(m.t, err)
		go func() {
			for range deliveries {
				_ = m.handle(m.t.Context(), errand{Name: queue})
			}
		}()
	}

	ctx, stop := context.WithCancel(m.t.Context())
	var relay sync.WaitGroup
	relay.Go(func() {
		newApp(strings.NewReader(""), io.Discard, io.Discard, m.env).run(ctx, []string{"outbox", "relay"})
	})
	m.t.Cleanup(func() { stop(); relay.Wait() })
	m.awaitRows("sekali_outbox_relay WHERE id > 0", 1)

	return publish
}

// runAttached runs a Watermill router with one idle handler.
func runAttached(m *movable) (publish func(topic string)) {
	router, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	testkit.Must(m.t, err)
	app, err := middleware.Attach(m.t.Context(), router, m.database(), m.config)
	testkit.Must(m.t, err)
	router.AddMiddleware(app.Middleware)
	events := app.Publisher("events", effectPublisher{m})
	subscriber := gochannel.NewGoChannel(gochannel.Config{}, watermill.NopLogger{})
	router.AddConsumerHandler("idle", "idle", subscriber, func(*message.Message) error { return nil })

	ended := make(chan error, 1)
	go func() { ended <- router.Run(m.t.Context()) }()
	select {
	case <-router.Running():
	case err := <-ended:
		m.t.Fatalf("the router has ended: %v", err)
	}
	m.t.Cleanup(func() { <-ended; app.Close() })
	m.awaitRows("sekali_outbox_relay WHERE id > 0", 1)

	return func(topic string) {
		testkit.Must(m.t, app.InTx(m.t.Context(), func(ctx context.Context) error {
			return events.Publish(topic, message.NewMessageWithContext(ctx, topic, nil))
		}))
	}
}
