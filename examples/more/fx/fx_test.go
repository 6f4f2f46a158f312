package fxshop

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"net"
	"net/url"
	"testing"

	_ "github.com/lib/pq"
	"go.uber.org/fx"
	"go.uber.org/fx/fxtest"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

type shop struct {
	*fxtest.App

	service *service.App
	db      *sql.DB
}

func newShop(t *testing.T, broker string) (s shop) {
	s.db = testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))
	testkit.Exec(t, s.db, "CREATE TABLE orders (id TEXT)")
	s.App = fxtest.New(t, Module, fx.Supply(s.db, BrokerURL(broker)), fx.Populate(&s.service), fx.NopLogger)

	return s
}

// away returns the URL of a broker that closes each connection until back is called.
func away(t *testing.T, broker string) (_ *url.URL, back func()) {
	u, err := url.Parse(broker)
	testkit.Must(t, err)
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	t.Cleanup(func() { _ = listener.Close() })

	server := u.Host
	outage, back := context.WithCancel(t.Context())
	forward := func(client net.Conn) {
		defer client.Close()
		if outage.Err() == nil {
			return
		}
		if to, err := new(net.Dialer).DialContext(t.Context(), "tcp", server); err == nil {
			go func() { _, _ = io.Copy(to, client); _ = to.Close() }()
			_, _ = io.Copy(client, to)
		}
	}
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go forward(client)
		}
	}()

	u.Host = listener.Addr().String()
	return u, back
}

func TestFxStartsTheServiceBeforeItsBroker(t *testing.T) {
	t.Parallel()
	broker, back := away(t, testkit.NewVirtualHost(t))
	s := newShop(t, broker.String())
	s.RequireStart()
	defer s.RequireStop()

	testkit.Must(t, s.service.InTx(t.Context(), func(ctx context.Context) error {
		return placed.Publish(ctx, s.service, Order{"o-1"})
	}))
	back()
	testkit.Until(t, "the order is handled", func() bool { return testkit.Count(t, s.db, "SELECT count(*) FROM orders") == 1 })
}

func TestFxExitsIfTheServiceEndsByItself(t *testing.T) {
	t.Parallel()
	broker, back := away(t, testkit.NewVirtualHost(t))
	broker.User = url.UserPassword(broker.User.Username(), "wrong")
	s := newShop(t, broker.String())
	s.RequireStart()

	back()
	if code := (<-s.Wait()).ExitCode; code != 1 {
		t.Errorf("the exit status is %d, want 1", code)
	}
	testkit.Says(t, fmt.Sprint(s.Stop(t.Context())), "login refused")
}
