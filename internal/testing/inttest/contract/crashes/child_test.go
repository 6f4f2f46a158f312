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
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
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
	log := slog.New(slog.NewTextHandler(os.Stderr, nil))
	box, err := s.open(ctx, inbox.Config{Service: "crash", Logger: log, Hooks: inbox.Hooks{
		Done: func(_ context.Context, e inbox.Event) { fmt.Println(e.Outcome) },
	}})
	if err != nil {
		return err
	}
	svc, err := router.New(s.Broker, box, router.Config{Topology: topology(), Logger: log})
	if err != nil {
		return err
	}
	svc.Watermill().AddMiddleware(func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			reach(beforeClaim)
			produced, err := h(msg)
			reach(beforeAck)
			return produced, err
		}
	})
	err = svc.Handle(s.Queue, func(msg *message.Message) error {
		err := write(msg.Context(), "INSERT INTO effects VALUES ($1)", string(msg.Payload))
		reach(inHandler)
		return err
	})
	if err != nil {
		return err
	}
	go func() {
		<-svc.Watermill().Running()
		fmt.Println(ready)
	}()
	return svc.Run(ctx)
}

// open opens the inbox. Its pool ends with the process.
func (s settings) open(ctx context.Context, c inbox.Config) (*inbox.Inbox, error) {
	if s.Store == "pgxinbox" {
		pool, err := pgxpool.New(ctx, s.Database)
		if err != nil {
			return nil, err
		}
		return pgxinbox.Open(ctx, pool, pgxinbox.Config{Config: c})
	}
	db, err := sql.Open("postgres", s.Database)
	if err != nil {
		return nil, err
	}
	return pginbox.Open(ctx, db, pginbox.Config{Config: c})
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

func topology() *rabbit.Topology { return &rabbit.Topology{RetrySteps: []time.Duration{}} }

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
