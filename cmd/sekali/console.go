package main

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/port"
)

func (a *app) consoleCommand() *cobra.Command {
	listen, readOnly := "", false
	c := &cobra.Command{
		Use:   "console",
		Short: "Serve the web console",
		Long: `Serves the web console, which shows stopped consumers and dead letters, redrives letters,
and pauses consumers. It prints a link with a secret. With this link, others can use
the console under your name. The console runs until you interrupt it.

Only this machine can reach it, unless you give --listen. Then put a proxy with TLS
before it. A redrive that was begun in the console pauses when the console ends, and never
loses or doubles a letter.`,
		Example: "  sekali console\n  sekali console --read-only --listen 127.0.0.1:8080",
		Args:    cobra.NoArgs,
	}
	c.Flags().StringVar(&listen, "listen", "127.0.0.1:0", "the `address` of the console; port 0 means any free port")
	c.Flags().BoolVar(&readOnly, "read-only", false, "the console changes nothing")
	c.RunE = func(c *cobra.Command, _ []string) error {
		who, err := a.who()
		if err != nil {
			return err
		}
		if a.tablePerService() {
			return usagef("the console shows one table of dead letters: choose a service's own with --in NAME, or give " +
				"--db DSN, which keeps all inboxes for the page Missing; sekali status and sekali reconcile read all tables")
		}
		l, err := a.letters(c.Context())
		if err != nil {
			return err
		}
		config := console.Config{Logger: a.logger()}
		if !readOnly {
			config.Authorize = func(*http.Request) (string, error) { return who, nil }
		}
		if url, _ := a.brokerURL(); url != "" {
			b, err := a.broker(c.Context())
			if err != nil {
				return err
			}
			sub, err := b.letters()
			if err != nil {
				return err
			}
			defer func() { _ = sub.Close() }()
			config.Broker, config.Publisher, config.DeadLetters = port.DepthsOf(b.port), port.Queues(b.port), sub
		} else if queues, _ := l.Queues(c.Context(), nil); slices.ContainsFunc(queues, onOtherBroker) {
			config.Publisher = port.Service{} // the console finds out which one
		}
		system := a.system(c.Context(), l)
		a.warnUnknown(system.Unknown)
		a.warnOwnLetters(c.Context(), *l)
		system.Broker = config.Broker
		page, err := console.New(l.Letters, config)
		if err != nil {
			return err
		}
		defer func() { _ = page.Close() }()
		return a.serveSystem(c.Context(), listen, page, system)
	}
	return c
}

// warnOwnLetters names the tables with letters that the console does not show. It changes only its copy of l.
func (a *app) warnOwnLetters(ctx context.Context, l openLetters) {
	a.addOwnTables(ctx, &l)
	for _, t := range l.own {
		if n, err := t.Count(ctx, dlq.Filter{States: []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}}); err != nil || n > 0 {
			a.stderr.Linef("sekali: warning: the console does not show the dead letters in %s: %s",
				a.ownTable(t.Name), a.forTable(t.Name, "sekali dlq kinds"))
		}
	}
}

func onOtherBroker(s dlq.Status) bool { return s.BrokerName != "" }

// serve a page to those who have the secret, until ctx ends.
func (a *app) serve(ctx context.Context, address string, page http.Handler) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return failf("--listen: %w", err)
	}
	secret := rand.Text()
	_, port, _ := net.SplitHostPort(listener.Addr().String()) // browsers send a cookie to all ports of a host
	server := &http.Server{Handler: secretly("sekali-"+port, secret, page), ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute}
	stop := context.AfterFunc(ctx, func() { _ = server.Close() })
	defer stop()
	link := "http://" + listener.Addr().String() + "/?secret=" + secret
	a.out.Object(map[string]string{"url": link}, func() { a.out.Linef("Open %s\nTo end it, press Ctrl-C.", link) })
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return failf("serve the page: %w", err)
	}
	return nil
}

// secretly lets only those in who came by the link: other users of the machine can reach the page,
// too, and so can other sites in your browser, under a name of theirs.
func secretly(name, secret string, page http.Handler) http.Handler {
	same := func(text string) bool { return subtle.ConstantTimeCompare([]byte(text), []byte(secret)) == 1 }
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if same(r.URL.Query().Get("secret")) {
			http.SetCookie(w, &http.Cookie{Name: name, Value: secret, Path: "/", HttpOnly: true, SameSite: http.SameSiteStrictMode}) //nolint:gosec // there is no TLS on loopback
			http.Redirect(w, r, "/", http.StatusSeeOther)
			return
		}
		if cookie, err := r.Cookie(name); err != nil || !same(cookie.Value) {
			http.Error(w, "Open the link that sekali console has printed.", http.StatusForbidden)
			return
		}
		page.ServeHTTP(w, r)
	})
}
