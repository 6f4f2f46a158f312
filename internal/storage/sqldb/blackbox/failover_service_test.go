package blackbox

import (
	"context"
	"database/sql"
	"log/slog"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// service reaches its database through a proxy. Its name is that of its consumer and its outbox.
type service struct {
	*proxy

	name, driver, dsn string
	db                *sql.DB
	box               *inbox.Inbox
}

// setUp lets services start one at a time, because each needs several connections.
var setUp sync.Mutex

func newService(t *testing.T, driver, dsn string, deadline time.Duration) *service {
	setUp.Lock()
	defer setUp.Unlock()

	s := &service{name: testkit.Name(t), driver: driver}
	if driver == "mysql" {
		c, err := mysql.ParseDSN(dsn)
		testkit.Must(t, err)
		s.proxy = newProxy(t, c.Addr)
		c.Addr = s.address
		s.dsn = c.FormatDSN()
	} else {
		u, err := url.Parse(dsn)
		testkit.Must(t, err)
		s.proxy = newProxy(t, u.Host)
		u.Host = s.address
		s.dsn = u.String()
	}

	d := database(t, driver, s.dsn)
	c := inbox.Config{Service: "shop", LockWait: time.Second, Deadline: deadline, Logger: slog.New(slog.DiscardHandler)}
	var err error
	s.db = d.Pool
	s.box, err = d.Open(t.Context(), c)
	testkit.Must(t, err)
	testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: s.name}))
	return s
}

func database(t *testing.T, driver, dsn string) inbox.Database {
	native := func(pool *pgxpool.Pool, err error) inbox.Database {
		testkit.Must(t, err)
		d := pgxinbox.Database(pool, pgxinbox.Config{})
		t.Cleanup(func() { d.Pool.Close(); pool.Close() })
		return d
	}

	var db *sql.DB
	switch driver {
	case "pgxpool":
		return native(pgxpool.New(t.Context(), dsn))
	case "New2":
		return native(pgxpool.New2(t.Context(), dsn, pgxpool.Options{}))
	case "OpenDB2":
		db = stdlib.OpenDB2(dsn, stdlib.Options2{})
		t.Cleanup(func() { db.Close() })
	default:
		db = testinbox.Open(t, driver, dsn)
	}

	db.SetMaxOpenConns(2)
	if driver == "mysql" {
		return mysqlinbox.Database(db, mysqlinbox.Config{})
	}
	return pginbox.Database(db, pginbox.Config{})
}

// do handles the service's only message.
func (s *service) do(t *testing.T, handler func(context.Context) error) error {
	_, err := s.box.Do(t.Context(), inbox.Claim{Consumer: s.name, Key: "k"}, handler)
	return err
}

// redeliver repeats do until it succeeds.
func (s *service) redeliver(t *testing.T) {
	for end := time.Now().Add(time.Minute); ; {
		err := s.do(t, func(context.Context) error { return nil })
		if err == nil || time.Now().After(end) {
			testkit.Must(t, err)
			return
		}
	}
}

// fence makes the idle connections read-only.
func (s *service) fence(t *testing.T) {
	statement := "SET default_transaction_read_only = on"
	if s.driver == "mysql" {
		statement = "SET SESSION TRANSACTION READ ONLY"
	}
	for range 2 {
		conn, err := s.db.Conn(t.Context())
		testkit.Must(t, err)
		defer conn.Close()
		_, err = conn.ExecContext(t.Context(), statement)
		testkit.Must(t, err)
	}
}

type publisher func(msg *message.Message)

func (p publisher) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	for _, msg := range msgs {
		p(msg)
	}
	return make([]error, len(msgs))
}

// relayAround wants each of two messages once. The fault comes while the first one is published.
func (s *service) relayAround(t *testing.T, fault func()) {
	out, err := outbox.Open(t.Context(), s.db, outbox.Config{Owner: s.name, Logger: slog.New(slog.DiscardHandler)})
	testkit.Must(t, err)
	testkit.Must(t, out.In(s.db).Publish("mail", message.NewMessage("1", []byte("1"))))

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var sent string
	testkit.Must(t, out.Relay(ctx, publisher(func(msg *message.Message) {
		if sent += string(msg.Payload); sent != "1" {
			cancel()
			return
		}
		testkit.Must(t, out.In(s.db).Publish("mail", message.NewMessage("2", []byte("2"))))
		fault()
	})))

	if sent != "12" {
		t.Errorf("sent %q, want 12", sent)
	}
}
