package testkit_test

import (
	"context"
	"database/sql"
	"regexp"
	"testing"

	_ "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func connectPostgres(t *testing.T, url string) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

func execPostgres(t *testing.T, conn *pgx.Conn, statement string) {
	t.Helper()
	if _, err := conn.Exec(t.Context(), statement); err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
}

func openMariaDB(t *testing.T, dsn string) *sql.DB {
	t.Helper()
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func openChannel(t *testing.T, url string) *amqp.Channel {
	t.Helper()
	conn, err := amqp.Dial(url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	channel, err := conn.Channel()
	if err != nil {
		t.Fatal(err)
	}
	return channel
}

func TestEachTestHasAPostgresDatabaseOfItsOwn(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for range 2 {
		conn := connectPostgres(t, testkit.NewPostgresDatabase(t))
		execPostgres(t, conn, "CREATE TABLE same_name (id int)")
	}
}

func TestEachTestHasAMariaDBDatabaseOfItsOwn(t *testing.T) {
	t.Parallel()
	for range 2 {
		db := openMariaDB(t, testkit.NewMariaDBDatabase(t))
		if _, err := db.ExecContext(t.Context(), "CREATE TABLE same_name (id int)"); err != nil {
			t.Fatal(err)
		}
	}
}

func TestEachTestHasAVirtualHostOfItsOwn(t *testing.T) {
	t.Parallel()
	for _, durable := range []bool{true, false} {
		channel := openChannel(t, testkit.NewVirtualHost(t))
		// The second declaration would be refused if the queue were there with the first one's arguments.
		if _, err := channel.QueueDeclare("same-name", durable, false, false, false, nil); err != nil {
			t.Fatal(err)
		}
	}
}

func TestDatabasesGoWithTheirTest(t *testing.T) {
	t.Parallel()
	server := connectPostgres(t, testkit.Postgres(t))
	var name string
	t.Run("inner", func(t *testing.T) {
		conn := connectPostgres(t, testkit.NewPostgresDatabase(t))
		name = conn.Config().Database
		// A connection that the test forgot must not keep the database.
		if _, err := pgx.Connect(t.Context(), conn.Config().ConnString()); err != nil {
			t.Fatal(err)
		}
	})
	var left int
	if err := server.QueryRow(t.Context(), "SELECT count(*) FROM pg_database WHERE datname = $1", name).Scan(&left); err != nil {
		t.Fatal(err)
	}
	if left != 0 {
		t.Errorf("database %q is still there", name)
	}
}

func TestNamesFitEveryServer(t *testing.T) {
	t.Parallel()
	fits := regexp.MustCompile(`^[a-z0-9_]{1,48}$`)
	t.Run("a rather long name/with Odd Ünïcode characters, which servers would quote", func(t *testing.T) {
		one, other := testkit.Name(t), testkit.Name(t)
		if !fits.MatchString(one) {
			t.Errorf("name %q", one)
		}
		if one == other {
			t.Errorf("two names are both %q", one)
		}
	})
}
