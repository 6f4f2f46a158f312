//go:build long

package tools

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/migrated"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestThePrintedFilesAndGrantsAreAllThatAServiceNeeds(t *testing.T) {
	cli := migrated.CLI(t)
	readme := buildREADME(t)

	var setups []migrated.Setup
	for _, tool := range []string{"goose", "golang-migrate"} {
		for _, dialect := range []string{"postgres", "mysql", "sqlite"} {
			setups = append(setups, migrated.Setup{Tool: tool, Dialect: dialect},
				migrated.Setup{Tool: tool, Dialect: dialect, Previous: true})
		}
		setups = append(setups, migrated.Setup{Tool: tool, Dialect: "postgres", Schema: "Sekali's own"})
	}

	for _, s := range setups {
		t.Run(fmt.Sprintf("%s/%s/previous=%t/ownSchema=%t", s.Tool, s.Dialect, s.Previous, s.Schema != ""), func(t *testing.T) {
			d := migrated.New(t, cli, s)
			d.Run(t, "migrate")

			createTable(t, d, "invoices", "n INT NOT NULL")
			runWatermill(t, s.Dialect, d)
			if s.Previous { // the recording's consumers have queues that this broker lacks
				return
			}

			d.Run(t, "inbox", "check")
			if s.Dialect == "postgres" {
				runREADME(t, readme, d)
			}
		})
	}
}

// createTable makes a table of the application.
func createTable(t *testing.T, d *migrated.Database, name, columns string) {
	testkit.Exec(t, d.Owner, "DROP TABLE IF EXISTS "+name, "CREATE TABLE "+name+" ("+columns+")")
	if d.Role != "" {
		testkit.Exec(t, d.Owner, "GRANT SELECT, INSERT, UPDATE ON "+name+" TO "+d.Role)
	}
}

func database(t *testing.T, dialect, dsn string) inbox.Database {
	switch dialect {
	case "postgres":
		return pginbox.Database(testkit.Pool(t, dialect, dsn), pginbox.Config{})
	case "mysql":
		return mysqlinbox.Database(testkit.Pool(t, dialect, dsn), mysqlinbox.Config{})
	}
	return sqliteinbox.Database(testkit.Pool(t, dialect, sqliteinbox.DSN(dsn)), sqliteinbox.Config{})
}

// runWatermill sends a message twice to a handler that publishes, so it uses the claims, the outbox and the kept messages.
func runWatermill(t *testing.T, dialect string, d *migrated.Database) {
	var log testkit.Log
	var duplicates, sent atomic.Int64
	config := service.Config{
		Name: "billing", AllowLoss: service.LossOnRestart, Keep: 30 * service.Day, KeepSent: service.Day, Logger: log.Logger(),
		Alongside: []string{"shop"}, // the service of the recording
	}
	config.Hooks.Done = func(_ context.Context, e inbox.Event) {
		if e.Outcome == inbox.Duplicate {
			duplicates.Add(1)
		}
	}
	app, err := service.Open(t.Context(), database(t, dialect, d.DSN), service.Watermill, config)
	testkit.Must(t, err)
	defer app.Close()

	pubSub := gochannel.NewGoChannel(gochannel.Config{}, watermill.NopLogger{})
	router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	testkit.Must(t, err)
	router.AddHandler("bill", "placed", pubSub, "billed", pubSub, func(msg *message.Message) ([]*message.Message, error) {
		_, err := app.DB().ExecContext(msg.Context(), "INSERT INTO invoices VALUES (1)")
		return []*message.Message{message.NewMessage("invoice-1", nil)}, err
	})
	router.AddConsumerHandler("book", "billed", pubSub, func(*message.Message) error {
		sent.Add(1)
		return nil
	})

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- app.Run(ctx) }()
	select {
	case <-router.Running():
	case err := <-ended:
		t.Fatalf("the service did not start: %v", err)
	}

	order := message.NewMessage("order-1", []byte("{}"))
	testkit.Must(t, pubSub.Publish("placed", order, order))
	testkit.Until(t, "the copy is skipped, and the invoice is sent", func() bool { return duplicates.Load() > 0 && sent.Load() > 0 })
	stop()
	testkit.Must(t, <-ended)

	wantCount(t, d.Owner, "SELECT count(*) FROM invoices", 1)
	wantNoRefusal(t, log.String())
}

// buildREADME compiles the README's program, with its two addresses taken from the environment.
func buildREADME(t *testing.T) string {
	page, err := os.ReadFile("../../../../../README.md")
	testkit.Must(t, err)
	const clause = "package main\n"
	_, source, _ := strings.Cut(string(page), "```go\n"+clause)
	source, _, _ = strings.Cut(clause+source, "```")

	for from, variable := range map[string]string{
		"postgres://shop:secret@localhost/shop?sslmode=disable": "DATABASE_URL",
		"amqp://localhost": "AMQP_URL",
	} {
		if !strings.Contains(source, strconv.Quote(from)) {
			t.Fatalf("the README's program lacks %q: adapt the test", from)
		}
		source = strings.Replace(source, strconv.Quote(from), `os.Getenv("`+variable+`")`, 1)
	}
	source = strings.Replace(source, "import (", `import ("os";`, 1)

	program := filepath.Join(t.TempDir(), "shop")
	testkit.Must(t, os.WriteFile(program+".go", []byte(source), 0o600))
	if out, err := exec.Command("go", "build", "-o", program, program+".go").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return program
}

// runREADME keeps the program's Migrate, which must find the tables and change nothing.
func runREADME(t *testing.T, program string, d *migrated.Database) {
	createTable(t, d, "stock", "item TEXT PRIMARY KEY, n INT NOT NULL")
	testkit.Exec(t, d.Owner, "INSERT INTO stock VALUES ('apple', 10), ('pear', 10)")

	broker := testkit.NewVirtualHost(t)
	conn, err := amqp.Dial(broker)
	testkit.Must(t, err)
	defer conn.Close()
	channel, err := conn.Channel()
	testkit.Must(t, err)
	_, err = channel.QueueDeclare("orders.stock", true, false, false, false, nil)
	testkit.Must(t, err)

	const apple = `{"id": "order-1", "item": "apple"}`
	for _, body := range []string{apple, apple, `{"id": "order-2", "item": "pear"}`} {
		testkit.Must(t, channel.Publish("", "orders.stock", false, false, amqp.Publishing{Body: []byte(body)}))
	}

	cmd := exec.Command(program)
	cmd.Env = []string{"DATABASE_URL=" + d.DSN, "AMQP_URL=" + broker}
	shop := process.Start(t, cmd)
	shop.Until(t, "the last order is handled", func() bool {
		return testkit.Count(t, d.Owner, "SELECT n FROM stock WHERE item = 'pear'") == 9
	})

	wantCount(t, d.Owner, "SELECT n FROM stock WHERE item = 'apple'", 9)
	wantCount(t, d.Owner, "SELECT count(DISTINCT schemaname) FROM pg_tables WHERE tablename LIKE 'sekali%'", 1)
	wantNoRefusal(t, shop.Log.String())
}

func wantCount(t *testing.T, db *sql.DB, query string, want int) {
	t.Helper()
	if got := testkit.Count(t, db, query); got != want {
		t.Errorf("%s: got %d, want %d", query, got, want)
	}
}

func wantNoRefusal(t *testing.T, log string) {
	t.Helper()
	if strings.Contains(log, "denied") || strings.Contains(log, "GRANT") {
		t.Errorf("the service lacked a privilege:\n%s", log)
	}
}
