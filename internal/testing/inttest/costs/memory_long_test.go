//go:build long && linux && !race

package costs

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	largeScan   = 15_000_000
	largeScans  = 48
	memoryLimit = 600_000_000
)

// scan is a message of an archive.
type scan struct {
	ID     int    `json:"id"`
	Folder int    `json:"folder"`
	Image  string `json:"image"`
}

// archive is a service that runs as a process. Its handler begins its work after SIGUSR1, or at its stop.
type archive struct {
	Driver, DSN, Broker, Topic, Lane string
	Concurrency                      int
	Fails                            bool
}

const archiveRole process.Role[archive] = "archive"

func TestMain(m *testing.M) {
	archiveRole.Serve(serveArchive)
	m.Run()
}

func serveArchive(ctx context.Context, a archive) error {
	waiting, stop := signal.NotifyContext(ctx, syscall.SIGUSR1)
	defer stop()

	pool, err := sql.Open(a.Driver, a.DSN)
	if err != nil {
		return err
	}
	pool.SetMaxOpenConns(20)
	database := pginbox.Database(pool, pginbox.Config{})
	if a.Driver == mysql {
		database = mysqlinbox.Database(pool, mysqlinbox.Config{})
	}

	config := service.Config{Name: "archive", Migrate: true, Concurrency: a.Concurrency, Keep: 30 * service.Day}
	app, err := service.Open(ctx, database, a.Broker, config)
	if err != nil {
		return err
	}
	service.Handle(app, service.Topic[scan]{Name: a.Topic}, func(ctx context.Context, s scan) error {
		<-waiting.Done()
		if a.Fails {
			return inbox.RetryAfter(errors.New("the disk is full"), time.Hour)
		}

		tx, err := inbox.Tx(ctx)
		if err == nil {
			_, err = tx.ExecContext(ctx, fmt.Sprintf("INSERT INTO scans (id, folder, size) VALUES (%d, %d, %d)",
				s.ID, s.Folder, strings.Count(s.Image, "x")))
		}
		return err
	}, service.Options{Key: "json:/id", Lane: a.Lane})

	if err := app.Start(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	fmt.Println("started")
	<-ctx.Done()
	err = app.Stop(context.WithoutCancel(ctx))

	// The kernel's figure for a child that has ended would include the memory of its parent.
	status, _ := os.ReadFile("/proc/self/status")
	fmt.Println(string(status))

	return err
}

// archiveTest starts archives, and sends them scans.
type archiveTest struct {
	*testing.T
	archive

	db      *sql.DB
	publish func(body []byte)
}

func newArchiveTest(t *testing.T, a archive) *archiveTest {
	a.Topic = testkit.Name(t)
	if a.DSN == "" {
		a.Driver = "postgres"
		a.DSN = testkit.NewPostgresDatabase(t)
	}

	s := &archiveTest{T: t, archive: a, db: testkit.Pool(t, a.Driver, a.DSN)}
	testkit.Exec(t, s.db, "CREATE TABLE scans (seq SERIAL, id INT, folder INT, size INT)")

	return s
}

func (s *archiveTest) onRabbitMQ() *archiveTest {
	ch := testkit.Channel(s, s.Broker)
	testkit.Must(s, ch.Confirm(false))
	s.publish = func(body []byte) {
		confirm, err := ch.PublishWithDeferredConfirm("", s.Topic, true, false, amqp.Publishing{Body: body})
		testkit.Must(s, err)
		if !confirm.Wait() {
			s.Fatal("the broker has refused a message")
		}
	}

	return s
}

func (s *archiveTest) on(b broker.Broker) *archiveTest {
	s.Cleanup(func() { _ = b.Close() })
	s.publish = func(body []byte) {
		testkit.Must(s, b.ToTopics().PublishEach(s.Context(), s.Topic, message.NewMessage("", body))[0])
	}

	return s
}

func (s *archiveTest) send(firstID, count, size int) {
	image := strings.Repeat("x", size)
	for id := firstID; id < firstID+count; id++ {
		body, err := json.Marshal(scan{ID: id, Folder: id % 8, Image: image})
		testkit.Must(s, err)
		s.publish(body)
	}
}

func (s *archiveTest) start() *process.Process {
	cmd := archiveRole.Command(s, s.archive)
	cmd.Env = append(cmd.Env, "GOGC=100")
	p := process.Start(s, cmd)
	p.Until(s, "the start", func() bool { return p.Out.Count("started") > 0 })

	return p
}

// figure reads a number from the text of a file in /proc.
func (s *archiveTest) figure(text, name string) int {
	found := regexp.MustCompile(name + `:\s*(\d+)`).FindStringSubmatch(text)
	if found == nil {
		s.Fatalf("%q has no %s", text, name)
	}
	n, err := strconv.Atoi(found[1])
	testkit.Must(s, err)

	return n
}

// awaitPrefetch returns when the process has read so many large scans. A broker may send fewer, so it does not insist.
func (s *archiveTest) awaitPrefetch(p *process.Process, scans int) {
	read := 0
	testkit.Poll(10*time.Second, func() bool {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", p.Cmd.Process.Pid))
		testkit.Must(s, err)
		read = s.figure(string(text), "rchar")

		return read >= scans*largeScan
	})
	s.Logf("the process has read %d MB ahead", read/1e6)
}

func (s *archiveTest) work(p *process.Process, until string, rows int) {
	testkit.Must(s, p.Signal(syscall.SIGUSR1))
	p.Until(s, until, func() bool { return testkit.Count(s, s.db, "SELECT count(*) FROM "+until) >= rows })
}

func (s *archiveTest) stopWithinLimit(p *process.Process) {
	testkit.Must(s, p.Signal(syscall.SIGTERM))
	p.AwaitSuccess(s)

	peak := s.figure(p.Out.String(), "VmHWM") << 10
	s.Logf("peak RSS: %d MB", peak/1e6)
	if peak > memoryLimit {
		s.Errorf("the process needed more than %d MB", memoryLimit/1_000_000)
	}
}

func (s *archiveTest) wantEachLargeScanOnceAndWhole() {
	whole := testkit.Count(s, s.db, fmt.Sprint("SELECT count(DISTINCT id) FROM scans WHERE size = ", largeScan))
	all := testkit.Count(s, s.db, "SELECT count(*) FROM scans WHERE size > 1")
	if whole != largeScans || all != largeScans {
		s.Errorf("%d scans are whole, and %d were archived, want %d", whole, all, largeScans)
	}
}

// fromBroker stops a process that has a full prefetch, and lets a second one do the work.
func (s *archiveTest) fromBroker(prefetch int) {
	first := s.start()
	s.send(0, largeScans, largeScan)
	s.awaitPrefetch(first, prefetch)
	s.stopWithinLimit(first)

	second := s.start()
	s.awaitPrefetch(second, prefetch-8) // the first process has finished some
	s.work(second, "scans", largeScans)
	s.stopWithinLimit(second)
	s.wantEachLargeScanOnceAndWhole()
}

func (s *archiveTest) wantOrder() {
	const overtaken = "SELECT count(*) FROM scans a JOIN scans b ON a.folder = b.folder AND a.id < b.id AND a.seq > b.seq"
	if n := testkit.Count(s, s.db, overtaken); n > 0 {
		s.Errorf("%d pairs of scans are out of order", n)
	}
}

// fromTable runs large retries after many small ones, which make the table's reader take many rows at once.
func (s *archiveTest) fromTable() {
	const smallScans = 600

	s.Fails = true
	failing := s.start()
	testkit.Must(s, failing.Signal(syscall.SIGUSR1))
	s.send(largeScans, smallScans, 1)
	s.send(0, largeScans, largeScan)
	s.work(failing, "sekali_queued", smallScans+largeScans)
	s.stopWithinLimit(failing)

	s.Fails = false
	testkit.Exec(s, s.db, "UPDATE sekali_queued SET due_at = created_at")
	repaired := s.start()
	s.work(repaired, "scans", smallScans+largeScans)
	s.stopWithinLimit(repaired)
	s.wantEachLargeScanOnceAndWhole()
}

// The brokers are private, because each case fills one with 720 MB.
func TestLargeBodiesStayWithinTheMemoryLimit(t *testing.T) {
	t.Run("RabbitMQ", func(t *testing.T) {
		url := testkit.Start(t, "rabbitmq").URL()

		t.Run("lanes", func(t *testing.T) {
			s := newArchiveTest(t, archive{Broker: url, Lane: "json:/folder", Concurrency: 8}).onRabbitMQ()
			s.fromBroker(largeScans)
			s.wantOrder()
		})
		t.Run("one loop", func(t *testing.T) {
			s := newArchiveTest(t, archive{Broker: url}).onRabbitMQ()
			s.fromBroker(20)
			s.wantOrder()
		})
		t.Run("concurrent", func(t *testing.T) {
			newArchiveTest(t, archive{Broker: url, Concurrency: 32}).onRabbitMQ().fromBroker(17)
		})
		t.Run("retries in PostgreSQL", func(t *testing.T) {
			newArchiveTest(t, archive{Broker: url, Concurrency: 32}).onRabbitMQ().fromTable()
		})
		t.Run("retries in MariaDB", func(t *testing.T) {
			dsn := testkit.Start(t, "mariadb").NewDatabase()
			newArchiveTest(t, archive{Driver: mysql, DSN: dsn, Broker: url, Concurrency: 32}).onRabbitMQ().fromTable()
		})
	})

	t.Run("ActiveMQ", func(t *testing.T) {
		url := testkit.Start(t, "activemq").URL()
		b, err := activemq.New(url, activemq.Config{})
		testkit.Must(t, err)
		newArchiveTest(t, archive{Broker: url, Concurrency: 32}).on(b).fromBroker(largeScans)
	})

	t.Run("Artemis", func(t *testing.T) {
		url := testkit.Start(t, "artemis").URL()
		b, err := artemis.New(url, artemis.Config{})
		testkit.Must(t, err)
		newArchiveTest(t, archive{Broker: url, Concurrency: 32}).on(b).fromBroker(largeScans)
	})
}
