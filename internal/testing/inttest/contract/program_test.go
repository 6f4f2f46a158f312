package contract

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

const asProgram process.Role[settings] = "program"

// settings of an instance.
type settings struct {
	Service  string        `json:"service"` // chooses the handlers
	Database string        `json:"database"`
	Store    store         `json:"store"`
	Path     string        `json:"path"`   // the name of a path, or any other name for package service with a URL
	Prefix   string        `json:"prefix"` // of the bank's topics
	Address  string        `json:"address"`
	PubSub   bool          `json:"pub_sub"`
	Delay    time.Duration `json:"delay"` // of a retry

	// Wiring is how a Watermill application joins its router to Sekali.
	Wiring wiring `json:"wiring"`
	// Provider is the URL of a payment provider. It gives a Watermill application the handlers of addCQRS.
	Provider string `json:"provider"`

	Concurrency int `json:"concurrency"`
	MaxAttempts int `json:"max_attempts"`
	// README replaces Concurrency, MaxAttempts, Delay and the size of the pool by what the README's program has.
	README bool `json:"readme"`
	// Bare leaves every optional setting out of service.Config. It goes with README.
	Bare bool `json:"bare"`
	// Deadline and LeaveAfter shorten the inbox's Deadline and letter.LeaveAfter, unless they are zero.
	Deadline   time.Duration `json:"deadline"`
	LeaveAfter time.Duration `json:"leave_after"`
	// Locks makes the repository lock an account. Otherwise it relies on the order of the messages.
	Locks bool `json:"locks"`
	// Numbered turns on the ordering of jobs by their numbers.
	Numbered bool `json:"numbered"`
	// PassDeadLetters lets an account's jobs pass its dead letter.
	PassDeadLetters bool `json:"pass_dead_letters"`
	// Release gives the jobs a handler for each type.
	Release release `json:"release"`
	// IgnoreOtherTypes acknowledges the jobs of a type that the Release does not know.
	IgnoreOtherTypes bool `json:"ignore_other_types"`
	// GivesUpAt is the jobs' Options.MaxAttempts, unless it is zero. It gives them a failure handler, see cancellation.
	GivesUpAt int `json:"gives_up_at"`
	// MaxDelay is the jobs' Options.MaxDelay.
	MaxDelay time.Duration `json:"max_delay"`
	// Overlaps gives the jobs of newRelease further handlers, see bindOverlapping and addEventGroup.
	Overlaps bool `json:"overlaps"`
	// Split leaves the jobs to the service bank, and their events to the service till. Both have KeepSent.
	Split bool `json:"split"`
	// Task makes the instance start, publish this job as done, and stop.
	Task *job `json:"task"`

	// WithoutClaims gives each delivery a new key, so that no claim stops a copy.
	WithoutClaims bool `json:"without_claims"`
	// WithoutLane leaves Options.Lane out on a path that has it.
	WithoutLane bool `json:"without_lane"`
}

func TestMain(m *testing.M) {
	asProgram.Serve(serve)
	m.Run()
	removeBuilds()
}

// program is the service. It reports to the test on standard output, and takes its orders over HTTP.
type program struct {
	settings
	application

	pool    *sql.DB
	app     *service.App
	closers []io.Closer

	laneRule string // the jobs' Options.Lane, see withLaneRule

	mu     sync.Mutex
	trap   point
	opened chan struct{}
	tries  map[string]int // by the ID of the job, see attempt
}

// point is a place in the path of a message at which the test can hold it.
type point string

const (
	nowhere         point = ""
	beforeCommit    point = "before the commit"
	inSlowJob       point = "in a slow job"
	whileEarly      point = "in a job that is early"
	afterWait       point = "in a job that is no longer early"
	afterCommit     point = "after the commit"
	afterRetry      point = "before a retry" // it is stored, or Retry is about to wait
	afterDeadLetter point = "after the dead letter is sent"
	afterCall       point = "after the provider has answered"
	afterRelay      point = "after the relay has sent"
)

func serve(ctx context.Context, s settings) error {
	db, err := sql.Open(s.Store.dialect().driver, s.Database)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxOpenConns(16)
	db.SetMaxIdleConns(16)
	if s.README {
		db.SetMaxOpenConns(0)
		db.SetMaxIdleConns(8)
		s.Concurrency = 1
	}
	s.shortenTimers()

	p := &program{settings: s, pool: db, tries: map[string]int{}}
	defer p.close()
	if p.application, err = entryOf(s.Path)(ctx, p); err != nil {
		return err
	}
	if s.Task != nil {
		return p.runTask(ctx)
	}

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	http.Handle("/sekali/", p.web)
	http.HandleFunc("POST /trap", p.setTrap)
	http.HandleFunc("POST /publish", p.publish)
	http.HandleFunc("POST /forward", p.forward)
	go http.Serve(l, nil)
	fmt.Printf("listening http://%s\n", l.Addr())

	if p.attached != nil {
		return p.attached.Run(ctx)
	}

	return p.app.Run(ctx)
}

// runTask runs the service only for as long as it takes to publish the Task.
func (p *program) runTask(ctx context.Context) error {
	stop, err := p.start(ctx)
	if err != nil {
		return err
	}

	err = p.app.InTx(ctx, func(ctx context.Context) error { return p.emit(ctx, done, *p.Task) })

	return errors.Join(err, stop())
}

// start returns when the service runs.
func (p *program) start(ctx context.Context) (stop func() error, err error) {
	if p.attached == nil {
		return func() error { return p.app.Stop(ctx) }, p.app.Start(ctx)
	}

	running, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- p.attached.Run(running) }()
	stop = func() error {
		cancel()
		return <-ended
	}

	select {
	case <-p.attached.Running():
		return stop, nil
	case err := <-ended:
		cancel()
		return nil, errors.Join(errors.New("the router has not started"), err)
	}
}

func (p *program) database() inbox.Database {
	return p.Store.dialect().database(p.pool, inbox.Config{Deadline: p.Deadline, LockWait: p.Deadline / 5})
}

func (p *program) close() {
	for _, c := range slices.Backward(p.closers) {
		c.Close()
	}
}

// routerConfig has the settings that all entry points share.
func (p *program) routerConfig() router.Config {
	var c router.Config
	if !p.README {
		c.Stack.MaxAttempts = p.MaxAttempts
		c.Stack.Delays = []time.Duration{p.Delay}
	}
	if p.WithoutClaims {
		c.Stack.Key = inbox.KeyFunc("random", func(inbox.Message) (string, error) { return rand.Text(), nil })
	}

	return c
}

func (p *program) hooks() inbox.Hooks {
	return inbox.Hooks{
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
}

func (p *program) outboxConfig() (c outbox.Config) {
	c.Hooks.Publish = func([]string, []*message.Message) func([]error) {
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

// forward publishes messages through the outbox outside any transaction, as an HTTP handler with a plain pool does.
func (p *program) forward(w http.ResponseWriter, r *http.Request) {
	var msgs []*message.Message
	if err := json.NewDecoder(r.Body).Decode(&msgs); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	out, err := outbox.Open(r.Context(), p.pool, outbox.Config{})
	if err == nil {
		err = out.In(p.pool).Publish(p.Prefix+jobs.Name, msgs...)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}
