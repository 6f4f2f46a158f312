//go:build long

package drill

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/router/service"
)

const asService process.Role[settings] = "service"

// retryDelay is that of all failures, except those of a warehouse that is closed.
const retryDelay = time.Second

// settings of an instance.
type settings struct {
	Service  string   `json:"service"`
	Database database `json:"database"`
	Broker   string   `json:"broker"`
	Provider string   `json:"provider"`
	// Watermill makes it an application with its own router and stock Pub/Subs.
	Watermill bool       `json:"watermill"`
	Stock     stockTopic `json:"stock"`
	// Lanes replaces Options.Order with Options.Lane in stock.
	Lanes bool `json:"lanes"`
	// Second is the release after the restore, whose handlers publish other events.
	Second bool `json:"second"`
}

func TestMain(m *testing.M) {
	asService.Serve(serve)
	m.Run()
	os.RemoveAll(cliFolder)
}

// program is a service. It never stops gracefully.
type program struct {
	settings

	app *service.App
}

func serve(ctx context.Context, s settings) (err error) {
	p := &program{settings: s}
	if p.app, err = p.open(ctx); err != nil {
		return err
	}
	if p.Watermill {
		p.addWatermillHandlers()
	} else {
		handlersOf[p.Service](p)
	}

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
	case p.Watermill:
		return service.Open(ctx, db, service.Watermill, p.watermillConfig(c))
	case strings.HasPrefix(p.Broker, "nats"):
		b, err := nats.Open(p.Broker, p.Service)
		if err != nil {
			return nil, err
		}
		return service.OpenOn(ctx, db, b, c)
	}
	c.PubSub = true

	return service.Open(ctx, db, p.Broker, c)
}
