package crashes

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	asChild    process.Role[settings] = "child"
	asPoisoned process.Role[scenario] = "poisoned"
)

func TestMain(m *testing.M) {
	asChild.Serve(runChild)
	asPoisoned.Serve(servePoisoned)
	m.Run()
}

// Points at which a child stops, says so, and waits to be killed.
const (
	nowhere     = ""
	beforeClaim = "before claim"
	inHandler   = "in handler"
	beforeAck   = "after commit, before ack"
)

type settings struct {
	Store    string `json:"store"`
	Database string `json:"database"`
	Broker   string `json:"broker"`
	Queue    string `json:"queue"`
	Point    string `json:"point"`
}

// runChild consumes until ctx ends.
func runChild(ctx context.Context, s settings) error {
	reach := func(point string) {
		if point == s.Point {
			fmt.Println(point)
			select {}
		}
	}
	db, err := s.database(ctx)
	if err != nil {
		return err
	}

	done := func(_ context.Context, e inbox.Event) {
		fmt.Println(e.Outcome)
		reach(beforeAck)
	}
	app, err := service.Open(ctx, db, s.Broker, service.Config{
		Name: "crash", Hooks: inbox.Hooks{Done: done}, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	})
	if err != nil {
		return err
	}
	defer app.Close()

	key := inbox.KeyFunc("default", func(msg inbox.Message) (string, error) {
		reach(beforeClaim)
		found, err := inbox.ReadKey(inbox.DefaultKey, msg)
		return found.Key, err
	})
	service.Handle(app, service.Topic[[]byte]{Name: s.Queue}, func(ctx context.Context, body []byte) error {
		err := write(ctx, "INSERT INTO effects VALUES ($1)", string(body))
		reach(inHandler)
		return err
	}, service.Options{KeyFunc: key})

	if err := app.Start(ctx); err != nil {
		return err
	}
	fmt.Println(ready)
	<-ctx.Done()

	return app.Stop(context.WithoutCancel(ctx))
}

// database opens a pool, which ends with the process.
func (s settings) database(ctx context.Context) (inbox.Database, error) {
	if s.Store == "pgxinbox" {
		pool, err := pgxpool.New(ctx, s.Database)
		if err != nil {
			return inbox.Database{}, err
		}
		return pgxinbox.Database(pool, pgxinbox.Config{}), nil
	}

	db, err := sql.Open("postgres", s.Database)
	if err != nil {
		return inbox.Database{}, err
	}
	return pginbox.Database(db, pginbox.Config{}), nil
}

// write sends a statement through the claim's transaction.
func write(ctx context.Context, statement string, args ...any) error {
	if tx, err := pgxinbox.Tx(ctx); err == nil {
		_, err = tx.Exec(ctx, statement, args...)
		return err
	}
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, statement, args...)
	return err
}

// ready is what a child says when it consumes.
const ready = "ready"

// child is a consumer as its test sees it.
type child struct {
	*process.Process

	t    *testing.T
	read int // bytes of its output
}

func start(t *testing.T, s settings) *child {
	t.Helper()
	return &child{Process: process.Start(t, asChild.Command(t, s)), t: t}
}

// says checks that the child's next lines are these, in any order.
func (c *child) says(want ...string) {
	c.t.Helper()
	for len(want) > 0 {
		var line string
		c.Until(c.t, fmt.Sprintf("the child says %q", want), func() (whole bool) {
			line, _, whole = strings.Cut(c.Out.String()[c.read:], "\n")
			return whole
		})
		c.read += len(line) + 1

		i := slices.Index(want, line)
		if i < 0 {
			c.t.Fatalf("the child says %q, want %q", line, want)
		}
		want = slices.Delete(want, i, i+1)
	}
}

// kill ends the child with SIGKILL, and checks that this was the cause of its end.
func (c *child) kill() {
	c.t.Helper()
	c.Kill()
	if c.Cmd.ProcessState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL {
		c.t.Fatalf("the child ended with %s, not by SIGKILL", c.Cmd.ProcessState)
	}
}

// stop has the child drain and end.
func (c *child) stop() {
	c.t.Helper()
	testkit.Must(c.t, c.Signal(syscall.SIGTERM))
	c.AwaitSuccess(c.t)
}
