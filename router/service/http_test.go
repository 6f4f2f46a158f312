package service_test

import (
	"io"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/servicelink"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// countedConsole counts how often a service opens and closes its console.
type countedConsole struct{ opened, closed int }

func (c *countedConsole) open(*servicelink.Parts) io.Closer {
	c.opened++
	return c
}

func (c *countedConsole) Close() error {
	c.closed++
	return nil
}

// A redrive that was begun in the console must end before the service closes its pool and its broker.
func TestAServiceHasOneConsoleAndClosesIt(t *testing.T) {
	app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop"})
	var console countedConsole
	private.Of(app).Console(console.open)
	private.Of(app).Console(console.open)
	if console != (countedConsole{opened: 1}) {
		t.Errorf("before Close: %+v", console)
	}

	testkit.Must(t, app.Close())
	if console != (countedConsole{opened: 1, closed: 1}) {
		t.Errorf("after Close: %+v", console)
	}
}

func TestTheConsoleOfAClosedServiceIsClosed(t *testing.T) {
	app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop"})
	testkit.Must(t, app.Close())

	var console countedConsole
	private.Of(app).Console(console.open)
	if console != (countedConsole{opened: 1, closed: 1}) {
		t.Errorf("got %+v", console)
	}
}
