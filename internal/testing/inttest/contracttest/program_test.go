//go:build long

package contracttest

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// settingsVariable makes the test binary an instance of the service.
const settingsVariable = "CONTRACTTEST_SETTINGS"

// settings of an instance.
type settings struct {
	Service  string        `json:"service"` // chooses the handlers
	Database string        `json:"database"`
	Broker   string        `json:"broker"` // a key of recipes, or any other name for a URL
	Address  string        `json:"address"`
	PubSub   bool          `json:"pub_sub"`
	Delay    time.Duration `json:"delay"` // of a retry

	// WithoutClaims gives each delivery a new key, so that no claim stops a copy.
	WithoutClaims bool `json:"without_claims"`
}

func TestMain(m *testing.M) {
	text := os.Getenv(settingsVariable)
	if text == "" {
		os.Exit(m.Run())
	}

	var s settings
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		log.Fatal(err)
	}
	if err := serve(s); err != nil {
		log.Fatal(err)
	}
}

// program is the service. It reports to the test on standard output, and takes its orders over HTTP.
type program struct {
	app *service.App

	mu     sync.Mutex
	trap   point
	opened chan struct{}
}

// point is a place in the path of a message at which the test can hold it.
type point string

const (
	nowhere         point = ""
	beforeCommit    point = "before the commit"
	inSlowJob       point = "in a slow job"
	afterCommit     point = "after the commit"
	afterRetry      point = "after the retry is stored"
	afterDeadLetter point = "after the dead letter is sent"
	afterRelay      point = "after the relay has sent"
)

func serve(s settings) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	go func() { io.Copy(io.Discard, os.Stdin); log.Fatal("the test has ended") }()

	db, err := sql.Open("postgres", s.Database)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxOpenConns(16)
	db.SetMaxIdleConns(16)

	p := &program{}
	database, c := pginbox.Database(db, pginbox.Config{}), p.config(s)
	if open := recipes[s.Broker]; open != nil {
		b, err := open(s.Address, s.Service)
		if err != nil {
			return err
		}
		defer b.Close()
		p.app, err = service.OpenOn(ctx, database, b, c)
		if err != nil {
			return err
		}
	} else {
		c.PubSub = s.PubSub
		if p.app, err = service.Open(ctx, database, s.Address, c); err != nil {
			return err
		}
	}
	defer p.app.Close()
	handlersOf[s.Service](p)

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	http.Handle("/sekali/", p.app.Handler(func(*http.Request) (string, error) { return "ada", nil }))
	http.HandleFunc("POST /trap", p.setTrap)
	http.HandleFunc("POST /publish", p.publish)
	go http.Serve(l, nil)
	fmt.Printf("listening http://%s\n", l.Addr())

	return p.app.Run(ctx)
}

func (p *program) config(s settings) service.Config {
	c := service.Config{Name: s.Service, Migrate: true, Keep: 30 * service.Day, Propagate: []string{"Tenant"}}
	c.Router.Concurrency, c.Router.Stack.MaxAttempts, c.Router.Stack.Delays = 8, maxAttempts, []time.Duration{s.Delay}
	if s.WithoutClaims {
		c.Router.Stack.Key = inbox.KeyFunc("random", func(inbox.Message) (string, error) { return rand.Text(), nil })
	}
	if s.Broker == "rabbitmq" {
		c.Router.Topology = &rabbit.Topology{RetrySteps: c.Router.Stack.Delays}
	}

	c.Hooks = inbox.Hooks{
		Done: func(_ context.Context, e inbox.Event) {
			fmt.Println("outcome", e.Outcome, e.Claim.Consumer)
			if e.Outcome == inbox.Processed {
				p.reach(afterCommit)
			}
		},
		State: func(_ context.Context, e inbox.Event) {
			if e.Err != nil {
				fmt.Println("paused")
			}
		},
		Delayed:    func(context.Context, inbox.Event) { fmt.Println("delayed"); p.reach(afterRetry) },
		DeadLetter: func(context.Context, inbox.Event) { fmt.Println("dead letter"); p.reach(afterDeadLetter) },
	}
	c.Outbox.Hooks.Publish = func([]string, []*message.Message) func([]error) {
		return func(errs []error) {
			if errors.Join(errs...) == nil {
				p.reach(afterRelay)
			}
		}
	}

	return c
}

// reach waits while the trap is at this point.
func (p *program) reach(at point) {
	p.mu.Lock()
	trap, opened := p.trap, p.opened
	p.mu.Unlock()

	if trap == at {
		fmt.Println("trapped")
		<-opened
	}
}

func (p *program) setTrap(_ http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.opened != nil {
		close(p.opened)
	}
	p.trap, p.opened = point(r.FormValue("point")), make(chan struct{})
}

// request asks an instance to publish through its outbox, or to cancel.
type request struct {
	Topic  string    `json:"topic"`
	Type   string    `json:"type"`
	Tenant string    `json:"tenant"`
	At     time.Time `json:"at"`
	Cancel string    `json:"cancel"`
	Jobs   []job     `json:"jobs"`
}

func (p *program) publish(w http.ResponseWriter, r *http.Request) {
	var req request
	err := json.Unmarshal([]byte(r.FormValue("request")), &req)
	if err == nil {
		err = p.app.InTx(service.WithHeader(r.Context(), "Tenant", req.Tenant), func(ctx context.Context) (err error) {
			if req.Cancel != "" {
				_, err = p.app.Cancel(ctx, req.Cancel)
			}

			topic := service.Topic[job]{Name: req.Topic, Type: req.Type}
			for _, j := range req.Jobs {
				if req.At.IsZero() {
					err = errors.Join(err, topic.Publish(ctx, p.app, j))
				} else {
					err = errors.Join(err, topic.PublishAt(ctx, p.app, req.At, j.ID, j))
				}
			}

			return err
		})
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}
