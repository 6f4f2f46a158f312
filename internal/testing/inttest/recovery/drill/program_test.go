//go:build long

package drill

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// settingsVariable makes the test binary an instance of a service.
const settingsVariable = "DRILLTEST_SETTINGS"

// retryDelay is that of all failures, except those of a warehouse that is closed.
const retryDelay = time.Second

// settings of an instance.
type settings struct {
	Service  string   `json:"service"`
	Database database `json:"database"`
	Broker   string   `json:"broker"`
	Provider string   `json:"provider"`
	// Second is the release after the restore, whose handlers publish other events.
	Second bool `json:"second"`
}

func TestMain(m *testing.M) {
	text := os.Getenv(settingsVariable)
	if text == "" {
		status := m.Run()
		os.RemoveAll(cliFolder)
		os.Exit(status)
	}

	var p program
	if err := json.Unmarshal([]byte(text), &p.settings); err != nil {
		log.Fatal(err)
	}
	log.Fatal(p.serve(context.Background()))
}

// program is a service. It never stops gracefully.
type program struct {
	settings

	app *service.App
}

func (p *program) serve(ctx context.Context) (err error) {
	go func() { io.Copy(io.Discard, os.Stdin); log.Fatal("the test has ended") }()

	if p.app, err = p.open(ctx); err != nil {
		return err
	}
	handlersOf[p.Service](p)

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	http.Handle("/sekali/", p.app.Handler(nil))
	go http.Serve(l, nil)
	fmt.Printf("http://%s\n", l.Addr())

	return p.app.Run(ctx)
}

func (p *program) open(ctx context.Context) (*service.App, error) {
	db, err := p.Database.forService()
	if err != nil {
		return nil, err
	}

	c := service.Config{Name: p.Service, Migrate: true, Keep: 30 * service.Day, KeepSent: 7 * service.Day}
	c.Router.Concurrency, c.Router.Stack.Delays = 8, []time.Duration{retryDelay}
	switch {
	case strings.HasPrefix(p.Broker, "nats"):
		b, err := nats.Open(p.Broker, p.Service)
		if err != nil {
			return nil, err
		}
		return service.OpenOn(ctx, db, b, c)
	case strings.HasPrefix(p.Broker, "amqp"):
		c.Router.Topology = &rabbit.Topology{RetrySteps: []time.Duration{retryDelay, time.Hour}}
	}
	c.PubSub = true

	return service.Open(ctx, db, p.Broker, c)
}
