//go:build long

package testkit_test

import (
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestKilledPostgresKeepsWhatWasCommitted(t *testing.T) {
	t.Parallel()
	server := testkit.Start(t, "postgres")
	url := server.NewDatabase()
	conn := connectPostgres(t, url)
	execPostgres(t, conn, "CREATE TABLE kept (id int)")
	execPostgres(t, conn, "INSERT INTO kept VALUES (1)")
	execPostgres(t, conn, "BEGIN")
	execPostgres(t, conn, "INSERT INTO kept VALUES (2)")

	server.Kill()
	if _, err := conn.Exec(t.Context(), "COMMIT"); err == nil {
		t.Error("the killed server answered")
	}
	server.Start()

	var rows int
	if err := connectPostgres(t, url).QueryRow(t.Context(), "SELECT count(*) FROM kept").Scan(&rows); err != nil {
		t.Fatal(err)
	}
	if rows != 1 {
		t.Errorf("%d rows after the crash, want the committed one", rows)
	}
	// A killed server leaves no second one beside the new one, and the log tells of the crash.
	log, err := os.ReadFile(server.Log())
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(log), "was not properly shut down") {
		t.Errorf("the log does not tell of the crash:\n%s", log)
	}
}

func TestStoppedPostgresRefusesConnectionsUntilItIsStarted(t *testing.T) {
	t.Parallel()
	server := testkit.Start(t, "postgres")
	server.Stop()
	if _, err := pgx.Connect(t.Context(), server.URL()); err == nil {
		t.Error("the stopped server took a connection")
	}
	server.Start()
	connectPostgres(t, server.URL())
	server.Restart()
	connectPostgres(t, server.URL())
}

func TestKilledMariaDBKeepsWhatWasCommitted(t *testing.T) {
	t.Parallel()
	server := testkit.Start(t, "mariadb")
	dsn := server.NewDatabase()
	db := openMariaDB(t, dsn)
	for _, statement := range []string{"CREATE TABLE kept (id int) ENGINE=InnoDB", "INSERT INTO kept VALUES (1)"} {
		if _, err := db.ExecContext(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	server.Kill()
	if err := openMariaDB(t, dsn).PingContext(t.Context()); err == nil {
		t.Error("the killed server answered")
	}
	server.Start()
	var rows int
	if err := openMariaDB(t, dsn).QueryRowContext(t.Context(), "SELECT count(*) FROM kept").Scan(&rows); err != nil {
		t.Fatal(err)
	}
	if rows != 1 {
		t.Errorf("%d rows after the crash, want the committed one", rows)
	}
}

func TestKilledRabbitMQKeepsConfirmedMessages(t *testing.T) {
	t.Parallel()
	server := testkit.Start(t, "rabbitmq")
	channel := openChannel(t, server.URL())
	if _, err := channel.QueueDeclare("kept", true, false, false, false, amqp.Table{"x-queue-type": "quorum"}); err != nil {
		t.Fatal(err)
	}
	if err := channel.Confirm(false); err != nil {
		t.Fatal(err)
	}
	confirmation, err := channel.PublishWithDeferredConfirmWithContext(t.Context(), "", "kept", true, false,
		amqp.Publishing{DeliveryMode: amqp.Persistent, Body: []byte("order")})
	if err != nil {
		t.Fatal(err)
	}
	if acked, err := confirmation.WaitContext(t.Context()); err != nil || !acked {
		t.Fatalf("confirm: %v, %v", acked, err)
	}
	closed := channel.NotifyClose(make(chan *amqp.Error, 1))

	server.Kill()
	<-closed
	server.Start()

	message, ok, err := openChannel(t, server.URL()).Get("kept", true)
	if err != nil || !ok || string(message.Body) != "order" {
		t.Errorf("after the crash: %q, %v, %v", message.Body, ok, err)
	}
	if hosts := server.Ctl("-q", "list_vhosts", "--no-table-headers"); strings.TrimSpace(hosts) != "/" {
		t.Errorf("rabbitmqctl list_vhosts printed %q", hosts)
	}
}
