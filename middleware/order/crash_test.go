//go:build long && unix

package order_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	crashOrders, crashKills = 3000, 40
	instanceVariable        = "SEKALI_TEST_ORDER_INSTANCE"
)

func openService(t *testing.T, driver, dsn, url string, migrate bool) *service.App {
	db := testinbox.Open(t, driver, dsn)
	app, err := service.Open(t.Context(), map[string]inbox.Database{
		"pgx":    pginbox.Database(db, pginbox.Config{}),
		"mysql":  mysqlinbox.Database(db, mysqlinbox.Config{}),
		"sqlite": sqliteinbox.Database(db, sqliteinbox.Config{}),
	}[driver], url, service.Config{
		Name: "shop", Migrate: migrate, Lenient: true, Logger: quiet, Concurrency: 8,
		Router: router.Config{Stack: middleware.StackConfig{Delays: []time.Duration{time.Second}}},
	})
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })
	return app
}

// runInstance is the child process. It ends with its parent.
func runInstance(t *testing.T, args []string) {
	go func() { io.Copy(io.Discard, os.Stdin); os.Exit(1) }()

	app := openService(t, args[0], args[1], args[2], false)
	service.Handle(app, service.Topic[[]byte]{Name: "orders"}, func(ctx context.Context, _ []byte) error {
		m := service.Metadata(ctx)
		err := record(ctx, m["name"], m["digit"])
		switch {
		case err != nil, m["sekali-redrive"] != "":
		case m["do"] == "die":
			err = inbox.Permanent(errors.New("declined"))
		case rand.IntN(100) == 0:
			err = errors.New("unlucky")
		}
		return err
	}, service.Options{Order: &order.Config{}})
	testkit.Must(t, app.Run(t.Context()))
}

func TestOrderSurvivesKillsAFreezeAndRedrives(t *testing.T) {
	if args := os.Getenv(instanceVariable); args != "" {
		runInstance(t, strings.Split(args, "\n"))
		return
	}

	t.Run("postgres", func(t *testing.T) { crash(t, "pgx", testkit.NewPostgresDatabase(t)) })
	t.Run("mariadb", func(t *testing.T) { crash(t, "mysql", testkit.NewMariaDBDatabase(t)) })
	t.Run("sqlite", func(t *testing.T) { crash(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "shop.db"))) })
}

// backlog returns the shuffled events, and the statement that creates their trails.
func backlog() (msgs []*message.Message, insert string) {
	random, rows := rand.New(rand.NewPCG(1, 2)), make([]string, crashOrders)
	for i := range rows {
		rows[i] = fmt.Sprintf("('%d', 0)", i)
		for n := range 3 {
			msg := event(fmt.Sprint(i), n+1)
			if random.IntN(100) == 0 {
				msg.Metadata["do"] = "die"
			}
			if msgs = append(msgs, msg); random.IntN(3) == 0 {
				msgs = append(msgs, msg.Copy())
			}
		}
	}

	random.Shuffle(len(msgs), func(i, j int) { msgs[i], msgs[j] = msgs[j], msgs[i] })
	return msgs, "INSERT INTO trails VALUES " + strings.Join(rows, ", ")
}

func crash(t *testing.T, driver, dsn string) {
	url := testkit.NewVirtualHost(t)
	app, pub := openService(t, driver, dsn, url, true), publisher(t, url)
	count := func(from string) (n int) {
		testkit.Must(t, app.DB().QueryRow("SELECT count(*) FROM "+from).Scan(&n))
		return n
	}

	msgs, insert := backlog()
	for _, statement := range []string{createTrails, insert} {
		_, err := app.DB().Exec(statement)
		testkit.Must(t, err)
	}

	start := func() *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=TestOrderSurvives")
		cmd.Env, cmd.Stdout = append(os.Environ(), instanceVariable+"="+driver+"\n"+dsn+"\n"+url), os.Stderr
		_, err := cmd.StdinPipe()
		testkit.Must(t, errors.Join(err, cmd.Start()))
		t.Cleanup(func() { cmd.Wait() })
		return cmd
	}
	instances := []*exec.Cmd{start(), start(), start()}

	tick := time.Tick(200 * time.Millisecond)
	await := func(done func() bool) {
		const stall = 5 * time.Minute
		for claims, limit := 0, time.Now().Add(stall); !done(); <-tick {
			if time.Now().Before(limit) {
				continue
			}

			before := claims
			if claims, limit = count("processed_messages"), time.Now().Add(stall); claims == before {
				t.Fatalf("%d orders are incomplete, %d messages held", count("trails WHERE trail <> 123"), count("sekali_order_held"))
			}
		}
	}
	await(func() bool { return count("sekali_consumers") > 0 })
	testkit.Must(t, errors.Join(pub.PublishEach(t.Context(), "orders", msgs...)...))

	for kill := range crashKills {
		await(func() bool { return count("processed_messages") >= (kill+1)*200 })
		testkit.Must(t, instances[kill%3].Process.Kill())
		instances[kill%3] = start()

		if kill == crashKills/2 {
			frozen := instances[(kill+1)%3].Process
			testkit.Must(t, frozen.Signal(syscall.SIGSTOP))
			<-time.After(5 * time.Second)
			testkit.Must(t, frozen.Signal(syscall.SIGCONT))
		}
		if kill%10 == 9 {
			t.Logf("%d kills, %d held", kill+1, count("sekali_order_held"))
		}
	}

	tick = time.Tick(2 * time.Second)
	await(func() bool {
		if n := count("trails WHERE trail NOT IN (0, 1, 12, 123)"); n > 0 {
			t.Fatalf("%d orders are disordered or doubled", n)
		}
		c := dlq.RedriveConfig{Filter: dlq.Filter{Queue: "orders"}, Ramp: true, Note: note}
		_, err := app.Letters().Redrive(t.Context(), pub.ToQueues(), c)
		incomplete, held := count("trails WHERE trail <> 123"), count("sekali_order_held")
		t.Logf("%d incomplete, %d held; redrive: %v", incomplete, held, err)
		return incomplete+held == 0
	})

	letters := count("sekali_dead_letters")
	t.Logf("%d messages, %d dead letters", len(msgs), letters)
	if letters == 0 || count("processed_messages") != 3*crashOrders {
		t.Errorf("%d dead letters, %d claims", letters, count("processed_messages"))
	}
}
