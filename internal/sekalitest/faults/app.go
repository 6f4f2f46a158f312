package faults

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Service is one instance of the user's service, with its handlers.
type Service interface {
	Run(ctx context.Context) error
	Ready() error
	Close() error
	// Relay is that of its outbox.
	Relay(ctx context.Context, target broker.Publisher) error
}

// AppConfig describes a service.
type AppConfig struct {
	// Migrate creates Sekali's tables, and Seed is SQL that runs afterwards.
	Migrate func(ctx context.Context) error
	Seed    string
	// Open returns a new instance that does not run yet.
	Open func(ctx context.Context, b Broker) (Service, error)
	// Effects count what happens outside of the database.
	Effects []*Counter
	// KeepsSent reports that the service has KeepSent, so its handlers run again after a restore.
	KeepsSent bool
}

// App takes a whole service through a history of messages. It tests each delivery on the tables that the earlier ones
// have left. It is not safe for concurrent use.
type App struct {
	*Place

	config        AppConfig
	first, second *instance // the same until a test needs two
	restarts      bool      // each run gets new instances, which is slow

	reached   map[string]bool // by handler
	tested    map[string]bool // the paths through handlers that met all faults, see path
	noted     map[string]bool // lines of the log
	tables    *sqldb.DB       // of the outbox; nil until it is needed
	published []Event
	ids       []*issued
	waited    map[int64]time.Duration // by timer, see Input.Elapse

	clock    time.Duration // the sum of the time that has elapsed
	elapseTo time.Duration // the clock at the end of this Deliver
	pending  []job         // each has one message; see pending.go
	waits    int           // counts the messages that have been pending
}

// Start creates the tables, and starts the service. It ends with the test of the Place.
func (p *Place) Start(c AppConfig) (*App, error) {
	a := &App{
		Place: p, config: c,
		reached: map[string]bool{}, tested: map[string]bool{}, noted: map[string]bool{}, waited: map[int64]time.Duration{},
	}

	if err := p.fill(c.Seed, c.Migrate); err != nil {
		return nil, err
	}

	p.owner.Cleanup(a.stop)
	if err := a.restart(); err != nil {
		return nil, err
	}
	a.second = a.first

	return a, p.database.remember(p.owner.Context())
}

// Unreached names the handlers that no message has reached.
func (a *App) Unreached() (names []string) {
	for _, topic := range slices.Sorted(maps.Keys(a.first.consumers)) {
		for _, name := range a.first.consumers[topic].Handlers {
			if !a.reached[name] {
				names = append(names, name)
			}
		}
	}

	return names
}

// notef logs a line once.
func (a *App) notef(t testing.TB, format string, args ...any) {
	t.Helper()
	if line := fmt.Sprintf(format, args...); !a.noted[line] {
		a.noted[line] = true
		t.Logf("servicetest: %s", line)
	}
}

// instance is a running Service.
type instance struct {
	*queues

	service Service
	stop    func()
	givenUp atomic.Int32 // counts the runs of failure handlers, see resetBreakers
}

// restart replaces the older instance with a new one, which becomes the first.
func (a *App) restart() error {
	started, err := a.start()
	if err != nil {
		return err
	}

	if a.second != a.first {
		a.second.stop()
	}
	a.first, a.second = started, a.first

	return nil
}

func (a *App) start() (*instance, error) {
	i := &instance{queues: newQueues()}
	ctx, cancel := context.WithCancel(context.WithoutCancel(a.owner.Context()))

	var err error
	unlabel := a.wire.label(context.Background()) // the goroutines that setUp starts are its handlers'
	i.service, err = a.config.Open(ctx, i.queues)
	unlabel()
	if err != nil {
		cancel()
		return nil, err
	}

	ended := make(chan struct{})
	go func() {
		defer close(ended)
		err = i.service.Run(ctx)
	}()
	i.stop = sync.OnceFunc(func() {
		cancel()
		<-ended
		_ = i.service.Close() // nothing is left to protect
	})

	notReady := poll(ended, waits, func() (bool, error) { return i.service.Ready() == nil, nil })
	if notReady == nil {
		return i, nil
	}

	why := i.service.Ready()
	if i.stop(); err != nil {
		return nil, err
	}

	return nil, fmt.Errorf("the service does not become ready: %w", why)
}

func (a *App) stop() {
	for _, i := range []*instance{a.first, a.second} {
		if i != nil {
			i.stop()
		}
	}
}

var (
	errEnded   = errors.New("it has ended")
	errTooLong = errors.New("it takes too long")
)

// poll asks until the answer is true. It is for states that send no signal.
func poll(ended <-chan struct{}, limit time.Duration, ask func() (bool, error)) error {
	const longest = 20 * time.Millisecond
	for pause, began := time.Millisecond, time.Now(); time.Since(began) < limit; pause = min(2*pause, longest) {
		select {
		case <-ended:
			return errEnded
		case <-time.After(pause):
		}

		if yes, err := ask(); yes || err != nil {
			return err
		}
	}

	return errTooLong
}
