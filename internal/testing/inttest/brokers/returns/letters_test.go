package returns

import (
	"context"
	"database/sql"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// defaultLimit is the delivery limit of RabbitMQ 4.
const defaultLimit = 20

// fillToTheLimit puts n letters into the dead letter queue that one more return would drop. On RabbitMQ 4.3, they die
// of the work queue's limit, and keep their count. Older brokers reset it, so there they are returned by readers.
func (s *shop) fillToTheLimit(n int) {
	if versionOf(s.T, s.broker) < "4.3" {
		s.send(deadLetters, n)
		s.returnAll(deadLetters, n, defaultLimit)
	} else {
		s.replaceQueue(amqp.Table{
			"x-queue-type": "quorum", "x-dead-letter-exchange": "", "x-dead-letter-routing-key": deadLetters,
		})
		s.death = "delivery_limit"
		s.send(orders, n)
		s.returnAll(orders, n, defaultLimit+1)
	}

	testkit.Until(s, "all letters are in their queue", func() bool { return s.queue(deadLetters).Messages == n })
}

func (s *shop) storedLetters() (n int) {
	s.must(s.books.QueryRow("SELECT count(*) FROM sekali_dead_letters").Scan(&n))
	return n
}

// slowLetters makes the storing of each letter take a moment, so that a collector is stopped in the midst of its work.
func slowLetters(s *shop) func() {
	s.exec(`CREATE FUNCTION linger() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(0.03); RETURN NEW; END $$`)
	s.exec("CREATE TRIGGER linger AFTER INSERT ON sekali_dead_letters FOR EACH ROW EXECUTE FUNCTION linger()")
	return func() { s.exec("DROP FUNCTION linger CASCADE") }
}

func TestLettersAtTheirLimitSurviveStopsAndAnOutage(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const letters, stops = 400, 25

	for name, c := range map[string]struct {
		program program
		hints   bool // at its start, it names the policy that removes the limit
		long    bool
	}{
		"service":     {asService, true, false},
		"console":     {asConsole, false, false},
		"own router":  {concurrently(asCollector), false, true},
		"dlq collect": {asCommand(), true, true},
	} {
		t.Run(name, func(t *testing.T) {
			if c.long && testkit.Size(true, false) {
				t.Skip("it needs the tag long")
			}
			t.Parallel()
			s := newShop(t)
			s.noDeclare = true
			s.start(asService).stop() // it registers the consumer
			s.fillToTheLimit(letters)

			speedUp := slowLetters(s)
			collectSome := func(n int) instance {
				want := min(s.storedLetters()+n, letters)
				i := s.start(c.program)
				testkit.Until(t, "letters are stored, unless they are lost", func() bool {
					return s.storedLetters() >= want || s.queue(deadLetters).Messages == 0
				})
				return i
			}

			hints := s.log.Count("set_policy")
			i := collectSome(1)
			end := outage(s)
			s.log.Line(t, "dead letter could not be stored")
			i.stop()
			end()
			if want := c.hints && versionOf(t, s.broker) >= "4.3"; (s.log.Count("set_policy") > hints) != want {
				t.Errorf("the start names a policy: %t", !want)
			}

			for stop := range stops {
				collectSome(1 + stop%12).stop() // before, while and after the prefetch widens
			}
			t.Logf("%d letters were stored by the last stop", s.storedLetters())

			speedUp()
			s.start(c.program)
			s.wantAll(deadLetters, letters)
		})
	}
}

// asConsole is the web console, with an operator who presses its button for collecting again and again.
func asConsole(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	box, err := s.openInbox(ctx, db)
	if err != nil {
		return err
	}
	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}, Logger: s.log.Logger()})
	if err != nil {
		return err
	}
	conn := s.connect()
	defer conn.Close()
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Concurrency: 4})
	if err != nil {
		return err
	}
	defer sub.Close()

	handler, err := console.New(letters, console.Config{
		Broker: conn, DeadLetters: sub, Logger: s.log.Logger(),
		Authorize: func(*http.Request) (string, error) { return "ada", nil },
	})
	if err != nil {
		return err
	}
	defer handler.Close()

	started(conn.Ready)
	form := url.Values{"queue": {wire.QueueName(conn.VirtualHost(), orders)}}.Encode()
	testkit.Poll(testkit.Patience, func() bool {
		request := httptest.NewRequestWithContext(ctx, http.MethodPost, "/collect", strings.NewReader(form))
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		handler.ServeHTTP(httptest.NewRecorder(), request)
		return ctx.Err() != nil
	})
	return nil
}

// asCommand returns the program "sekali dlq collect", which is stopped with Ctrl-C. Its first run builds the CLI.
func asCommand() program {
	var cli string
	return func(ctx context.Context, s *shop, _ *sql.DB, started func(func() error)) error {
		if cli == "" {
			cli = filepath.Join(s.TempDir(), "sekali")
			build := exec.CommandContext(ctx, "go", "build", "-C", "../../../../..", "-o", cli, "./cmd/sekali")
			build.Stderr = s.log
			if err := build.Run(); err != nil {
				return err
			}
		}

		command := exec.CommandContext(ctx, cli, "dlq", "collect", deadLetters,
			"--inbox", "shop="+s.dsn, "--amqp", s.tap.URL)
		command.Env = []string{"HOME=" + s.TempDir()}
		command.Stderr = s.log
		command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
		if err := command.Start(); err != nil {
			return err
		}
		started(nil)
		return command.Wait()
	}
}
