//go:build long

package cli

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// guardedShop is a consumer, its producer and the CLI, which all have one URL. It works on every broker.
type guardedShop struct {
	*kafkaShop

	producer *kafkaShop
	sent     int
	printed  *testkit.Log // by the services and the CLI
	hidden   []string     // must not be printed
}

func newGuardedShop(t *testing.T, brokerURL string) *guardedShop {
	s := &guardedShop{printed: new(testkit.Log)}
	env := []string{"SEKALI_BROKER_URL=" + brokerURL}
	open := func(name string) *kafkaShop {
		dsn := testkit.NewPostgresDatabase(t)
		env = append(env, "SEKALI_INBOX_"+strings.ToUpper(name)+"="+dsn)

		return &kafkaShop{
			caller: caller{t: t, env: env}, db: testkit.Pool(t, "pgx", dsn), url: brokerURL, handle: func(*service.App) {},
			config: service.Config{
				Name: name, Migrate: true, Keep: 30 * service.Day, KeepSent: service.Day, Logger: s.printed.Logger(),
			},
		}
	}
	s.producer = open("shop")
	s.kafkaShop = open("stock")
	s.orders.Name = testkit.Name(t)
	s.handle = func(app *service.App) { service.Handle(app, s.orders, s.store, service.Options{}) }
	testkit.Exec(t, s.db, "CREATE TABLE effects (id serial, n int)")

	t.Cleanup(func() {
		for _, secret := range s.hidden {
			if s.printed.Count(secret) > 0 {
				t.Errorf("the secret %q was printed", secret)
			}
		}
		if t.Failed() {
			t.Log(s.printed)
		}
	})

	return s
}

func (s *guardedShop) record(r result) { fmt.Fprintln(s.printed, r.both) }

// order sends one event, and waits for its effect.
func (s *guardedShop) order() {
	s.t.Helper()
	s.sent++
	s.producer.publish(s.orders, s.sent, s.sent)
	s.awaitEffects(s.sent)
}

// restoreAndRecover loses an effect, which only the broker can bring back.
func (s *guardedShop) restoreAndRecover() {
	s.t.Helper()
	s.record(s.awaitStatus(exitDone, "Healthy"))
	s.backUp()
	s.start()
	s.order()
	s.restore()
	s.wantsEffects(s.sent - 1)

	s.record(s.recoverHeld().wants(exitDone, "Recovered"))
	s.wantsEffects(s.sent)
	s.order()
	s.record(s.awaitStatus(exitDone, "Healthy"))
}

// refuses checks what status says with another URL.
func (s *guardedShop) refuses(brokerURL string, words ...string) {
	s.t.Helper()
	r := s.call("status", "--broker", brokerURL)
	if r.exit == exitDone {
		s.t.Errorf("status has logged in, and should say %q", words)
	}
	s.record(r.wants(r.exit, words...))
}

// cannotStart checks what another instance says with another URL.
func (s *guardedShop) cannotStart(brokerURL string, words ...string) {
	s.t.Helper()
	app, err := service.Open(s.t.Context(), pginbox.Database(s.db, pginbox.Config{}), brokerURL, s.config)
	if err == nil {
		defer app.Close()
		ctx, cancel := context.WithTimeout(s.t.Context(), patience)
		defer cancel()

		s.handle(app)
		err = app.Run(ctx)
	}
	fmt.Fprintln(s.printed, err)
	testkit.Says(s.t, fmt.Sprint(err), words...)
}

func parsedURL(t *testing.T, raw string) *url.URL {
	u, err := url.Parse(raw)
	testkit.Must(t, err)

	return u
}

func TestOneURLLogsInWithAClientCertificate(t *testing.T) {
	for _, c := range []struct{ server, scheme, login, stranger string }{
		{"rabbitmq", "amqps", "&auth_mechanism=external", "the name in the certificate"},
		{"activemq", "stomp+ssl", "", "the name in the certificate"},
		{"artemis", "artemis+ssl", "", "the name in the certificate"},
		{"kafka", "kafka+ssl", "", "grant this user Read"},
	} {
		t.Run(c.server, func(t *testing.T) {
			authority := testkit.NewAuthority(t)
			server := testkit.StartWithCertificates(t, c.server, authority)
			prefix := "SEKALI_" + strings.ToUpper(c.server)
			listener := parsedURL(t, cmp.Or(server.Variable(prefix+"_TLS_URL"), server.URL()))
			bare := c.scheme + "://" + listener.Host + "/"
			trusting := bare + "?cacertfile=" + cmp.Or(server.Variable(prefix+"_CA"), authority.File) + c.login
			with := func(path string) string { return trusting + "&certfile=" + path + ".pem&keyfile=" + path + ".key" }

			own := filepath.Join(t.TempDir(), "own")
			authority.IssueFiles(t, "sekali", own)
			key, err := os.ReadFile(own + ".key")
			testkit.Must(t, err)

			s := newGuardedShop(t, with(own))
			s.hidden = strings.Split(string(key), "\n")[1:3]
			s.start()
			s.producer.start()
			s.order()
			s.restoreAndRecover()

			other := filepath.Join(t.TempDir(), "other")
			s.refuses(bare, "cacertfile=FILE")
			s.refuses(trusting, " certfile=FILE", "keyfile=FILE")
			s.cannotStart(trusting, " certfile=FILE", "keyfile=FILE")
			testkit.NewAuthority(t).IssueFiles(t, "sekali", other)
			s.refuses(with(other), " certfile=FILE")
			authority.IssueFiles(t, "stranger", other)
			s.cannotStart(with(other), c.stranger)
			s.refuses(trusting+"&certfile="+own+".pem&keyfile="+url.QueryEscape(string(key)), "keyfile", "not its content")
			s.refuses(trusting + "&certfile=" + own + ".pem&keyfile=" + string(key))

			if c.login != "" { // without the parameter, the password is the login
				plain := parsedURL(t, strings.Replace(with(own), c.login, "", 1))
				s.refuses(plain.String(), "auth_mechanism=external")
				plain.User = listener.User
				s.call("status", "--broker", plain.String()).wants(exitDone, "Healthy")
			}

			// The running services take a wrong certificate from the files, and then the next valid certificate.
			testkit.NewAuthority(t).IssueFiles(t, "sekali", own)
			server.Restart()
			const alert = "refuses the TLS handshake"
			before := s.printed.Count(alert)
			testkit.Until(t, "a service is refused", func() bool { return s.printed.Count(alert) > before })
			authority.IssueFiles(t, "sekali", own)
			s.order()
		})
	}
}

// writeToken replaces a file by an unsigned JWT, and returns the token.
func (s *guardedShop) writeToken(file string, expires time.Time) string {
	encode := base64.RawURLEncoding.EncodeToString
	claims := encode(fmt.Appendf(nil, `{"sub":"sekali","exp":%d}`, expires.Unix()))
	token := encode([]byte(`{"alg":"none"}`)) + "." + claims + "."
	s.hidden = append(s.hidden, claims)
	testkit.Must(s.t, os.WriteFile(file+".new", []byte(token+"\n"), 0o600))
	testkit.Must(s.t, os.Rename(file+".new", file))

	return token
}

func TestOneURLLogsInWithARotatingToken(t *testing.T) {
	const lifetime = 15 * time.Second

	server := testkit.StartWithCertificates(t, "kafka", testkit.NewAuthority(t))
	trusting := "kafka+ssl://" + parsedURL(t, server.Variable("SEKALI_KAFKA_SASL_URL")).Host +
		"?cacertfile=" + server.Variable("SEKALI_KAFKA_CA")
	login := trusting + "&sasl=oauthbearer&sasl_extensions=logicalCluster=a,identityPoolId=b&token_file="
	file := filepath.Join(t.TempDir(), "token")
	s := newGuardedShop(t, login+file)

	// The agent renews each token long before it expires, until it is stopped.
	s.writeToken(file, time.Now().Add(lifetime))
	s.writeToken(file+".first", time.Now().Add(lifetime))
	stopAgent := s.renewToken(file, lifetime)
	s.start()
	s.producer.start()
	s.order()

	sessionsEnded := time.Now().Add(lifetime)
	testkit.Until(t, "the tokens of all first logins have expired", func() bool {
		s.order()
		return time.Now().After(sessionsEnded)
	})
	s.order()
	if s.printed.Count("SASL_AUTHENTICATION_FAILED") > 0 {
		t.Error("a login has failed, although the file always had a valid token")
	}
	s.restoreAndRecover()

	// The agent is late. The services say so, and go on with its next token.
	stopAgent()
	s.printed.Line(t, "token_file has not expired")
	s.sent++
	s.producer.publish(s.orders, s.sent, s.sent)
	s.refuses(login+file, "token_file has not expired")
	token := s.writeToken(file, time.Now().Add(time.Hour))
	s.order()
	s.record(s.awaitStatus(exitDone, "Healthy"))

	s.refuses(login+file+".first", "token_file has not expired")
	s.refuses(trusting, "add sasl=oauthbearer and token_file=FILE")
	s.refuses(login+token, "token_file", "not its content")
	s.config.Router.StartTimeout = 5 * time.Second // a missing file is awaited
	s.cannotStart(login+token, "token_file", "not its content")
}

func (s *guardedShop) renewToken(file string, lifetime time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for backoff.Sleep(ctx, time.Second) == nil {
			s.writeToken(file, time.Now().Add(lifetime))
		}
	})
	s.t.Cleanup(running.Wait)

	return func() { cancel(); running.Wait() }
}

// The --timeout is the CLI's default, which is shorter than each transport's wait for one host.
func TestASilentFirstHostIsPassed(t *testing.T) {
	for name, serverURL := range map[string]func(testing.TB) string{
		"rabbitmq": testkit.NewVirtualHost, "activemq": testkit.ActiveMQURL,
		"artemis": testkit.ArtemisURL, "kafka": testkit.KafkaURL,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := parsedURL(t, serverURL(t))
			u.Host = testkit.SilentAddress(t) + "," + testkit.ClosedAddress(t) + "," + u.Host
			s := newGuardedShop(t, u.String())
			s.start()
			s.producer.start()
			s.order()

			var status result
			testkit.Poll(time.Minute, func() bool {
				status = s.call("status", "--timeout", "10s")
				return status.exit == exitDone
			})
			status.wants(exitDone, "Healthy")
		})
	}
}
