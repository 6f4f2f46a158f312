// Package console has the command that serves the web console, and its logins.
package console

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/redriving"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/visit"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali console".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).consoleCommand() }

type consoleFlags struct {
	listen, url, secretFile string
	readOnly                bool
	proxy                   proxyLogin
}

func (a *app) consoleCommand() *cobra.Command {
	var f consoleFlags
	c := &cobra.Command{
		Use:   "console",
		Short: "Serve the web console",
		Long: `Serves the web console for all given databases, until you interrupt it. It prints a link
with a secret, with which others can use the console under your name. The secret is new at each
start. If you set SEKALI_CONSOLE_SECRET or give --secret-file, add ?secret= and yours to the
link. As a bearer token, it lets Prometheus scrape the page "metrics".

For a team, put an authenticating proxy with TLS in front, and give --url and --user-header. Users
are then viewers unless --operator or --operator-group names them, and the audit log has their names.
The proxy proves itself with a secret of its own, in the header Sekali-Proxy-Secret. Give the console
that secret in SEKALI_CONSOLE_PROXY_SECRET or --proxy-secret-file.

A redrive that was begun in the console pauses when the console ends, and never loses or doubles a letter.`,
		Example: "  sekali console\n  sekali console --listen 127.0.0.1:8080 --url https://example.com/sekali/ \\\n" +
			"    --user-header Remote-User --proxy-secret-file proxy-secret --operator ada",
		Args: usage.NoOperands,
		RunE: func(c *cobra.Command, _ []string) error { return a.console(c.Context(), f) },
	}
	c.Flags().StringVar(&f.listen, "listen", "127.0.0.1:0", "the `address` of the console; port 0 means any free port")
	c.Flags().BoolVar(&f.readOnly, "read-only", false, "the console changes nothing")
	c.Flags().StringVar(&f.url, "url", "", "the `URL` that users open, if a proxy is in front")
	c.Flags().StringVar(&f.secretFile, "secret-file", "", "a `file` with the secret, instead of $SEKALI_CONSOLE_SECRET")
	f.proxy.register(c.Flags())

	return c
}

func (a *app) console(ctx context.Context, f consoleFlags) error {
	login, err := a.newLogin(f)
	if err != nil {
		return err
	}
	b, err := brokers.Named(a.App)
	if err != nil {
		return err
	}
	sys, err := a.consoleSystem(ctx)
	if err != nil {
		return err
	}
	databases.WarnUnknown(a.App, sys.Unknown)

	config := console.Config{Name: a.consoleName(), Authorize: login.authorize, Logger: a.Logger()}
	if b != nil {
		if err := b.Connect(ctx); err != nil { // its port keeps trying
			databases.WarnUnknown(a.App, []system.Unknown{{Kind: system.TheBroker, Err: err}})
		}
		sub, err := redriving.Letters(b)
		if err != nil {
			return err
		}
		defer func() { _ = sub.Close() }()
		config.Broker, config.Publisher, config.DeadLetters = port.DepthsOf(b.Port), port.Queues(b.Port), sub
		sys.ProbeBroker = b.Connect
		if !b.SendsCopies() {
			config.Publisher = port.Service{}
		}
	} else if all, _ := private.Of(sys.Letters).Queues(ctx, nil); len(sys.Unknown) > 0 || slices.ContainsFunc(all, serviceSends) {
		config.Publisher = port.Service{} // the console finds out which one
	}
	sys.Broker = config.Broker

	page, err := console.New(sys.Letters, config)
	if err != nil {
		return err
	}
	defer func() { _ = page.Close() }()

	var current atomic.Pointer[servedSystem]
	current.Store(&servedSystem{system: sys})
	var reopening sync.WaitGroup
	defer reopening.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	reopening.Go(func() { a.reopen(ctx, &current) })

	return a.serve(ctx, f.listen, login, func(v visit.Visit) http.Handler {
		served := current.Load()
		v.System, v.Memory = served.system, &served.memory
		return visit.Console(page, v)
	})
}

// consoleName returns the name of the chosen system, or else the address of the first database. The names of the
// inboxes would be the same in staging and in production.
func (a *app) consoleName() string {
	switch inboxes, err := databases.Sources(a.App); {
	case a.Flags.System != "", err != nil:
		return a.Flags.System
	case len(inboxes) > 1:
		return fmt.Sprintf("%s and %d more", inboxes[0].Source.Address, len(inboxes)-1)
	default:
		return inboxes[0].Source.Address
	}
}

func serviceSends(s dlq.Status) bool { return !queues.TraitsOf(s).CopiesPassRabbitMQ() }

// serve the console to those who log in, until ctx ends.
func (a *app) serve(ctx context.Context, address string, l *login, console func(visit.Visit) http.Handler) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return exit.Failf("--listen: %w", err)
	}
	address = listener.Addr().String()
	_, port, _ := net.SplitHostPort(address)
	l.cookie = "sekali-" + port // browsers send a cookie to all ports of a host

	server := &http.Server{Handler: l.guard(console), ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute}
	stop := context.AfterFunc(ctx, func() { _ = server.Close() })
	defer stop()

	link, hints := l.link(address), ""
	if l.given && l.proxy.userHeader == "" {
		hints += "To log in, add ?secret= and your secret to it.\n"
	}
	if l.public != nil {
		hints += "The proxy reaches the console at " + address + ".\n"
	}
	a.Out.Object(map[string]string{"url": link, "listen": address}, func() {
		a.Out.Linef("Open %s\n%sTo end it, press Ctrl-C.", link, hints)
	})
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return exit.Failf("serve the page: %w", err)
	}

	return nil
}
