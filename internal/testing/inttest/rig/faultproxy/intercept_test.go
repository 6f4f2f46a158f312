package faultproxy_test

import (
	"errors"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// intercepted returns the URL of a server through an intercepting proxy.
func intercepted(t *testing.T, server string, p faultproxy.Protocol, decide func(faultproxy.Request) faultproxy.Decision) string {
	t.Helper()
	u, err := url.Parse(server)
	testkit.Must(t, err)
	u.Host = faultproxy.NewIntercepting(t, u.Host, p, decide).Addr()

	return u.String()
}

// strikeDurable gives each durable request a fate. The channel is closed before the first cut.
func strikeDurable(fate faultproxy.Fate) (func(faultproxy.Request) faultproxy.Decision, <-chan struct{}) {
	cut := make(chan struct{})
	beforeCut := sync.OnceFunc(func() { close(cut) })

	return func(r faultproxy.Request) faultproxy.Decision {
		if !r.Durable {
			return faultproxy.Decision{}
		}
		return faultproxy.Decision{Fate: fate, BeforeCut: beforeCut}
	}, cut
}

// executions says how often a server executes a request with each fate.
var executions = map[string]struct {
	fate faultproxy.Fate
	want int
}{
	"request lost":  {faultproxy.RequestLost, 0},
	"answer lost":   {faultproxy.AnswerLost, 1},
	"executed late": {faultproxy.ExecutedLate, 1},
	"refused":       {faultproxy.Refused, 0},
}

func TestEachFateOfACommit(t *testing.T) {
	for name, c := range executions {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			database := testkit.NewPostgresDatabase(t)
			beside := connect(t, database)
			exec(t, beside, "CREATE TABLE orders (id int PRIMARY KEY)")
			decide, cut := strikeDurable(c.fate)
			client := connect(t, intercepted(t, database, faultproxy.Postgres, decide))

			err := insertOrder(t, client)
			if err == nil {
				t.Fatal("the commit succeeds")
			}
			if c.fate == faultproxy.Refused {
				if refusal, ok := errors.AsType[*pgconn.PgError](err); !ok || refusal.Code != "53100" {
					t.Errorf("the commit fails with %v, want a full disk", err)
				}
				exec(t, client, "SELECT 1")
			} else {
				<-cut
			}

			if got := orders(t, beside); got != c.want {
				t.Errorf("%d orders, want %d", got, c.want)
			}
		})
	}
}

func TestEachFateOfAPublish(t *testing.T) {
	for name, c := range executions {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			broker := testkit.NewVirtualHost(t)
			beside := testkit.Channel(t, broker)
			testkit.Declare(t, beside, nil, "orders")
			testkit.Declare(t, beside, faultproxy.FullQueueArguments, faultproxy.FullQueue)
			decide, _ := strikeDurable(c.fate)
			client := testkit.Channel(t, intercepted(t, broker, faultproxy.AMQP, decide))
			testkit.Must(t, client.Confirm(false))

			severalFrames := amqp.Publishing{Body: make([]byte, 300_000)}
			confirm, err := client.PublishWithDeferredConfirm("", "orders", true, false, severalFrames)
			testkit.Must(t, err)
			if confirm.Wait() {
				t.Error("the publish is confirmed")
			}
			if c.fate == faultproxy.Refused && client.IsClosed() {
				t.Error("the channel is closed")
			}

			testkit.Until(t, "the queue has the messages", func() bool { return testkit.Depth(t, beside, "orders") == c.want })
		})
	}
}

func TestRequestsAreNamedWithoutTheirValues(t *testing.T) {
	var mu sync.Mutex
	var seen []faultproxy.Request
	note := func(r faultproxy.Request) faultproxy.Decision {
		mu.Lock()
		defer mu.Unlock()
		seen = append(seen, r)

		return faultproxy.Decision{}
	}
	client := connect(t, intercepted(t, testkit.NewPostgresDatabase(t), faultproxy.Postgres, note))

	steps := []struct{ statement, name string }{
		{"CREATE TABLE IF NOT EXISTS orders (id int, item text)", "COMMIT after CREATE orders"},
		{"INSERT INTO orders VALUES (1, 'lamp; red')", "COMMIT after INSERT orders"},
		{"INSERT INTO orders VALUES (2, 'sofa'), (3, 'desk')", "COMMIT after INSERT orders"},
		{"BEGIN; DELETE FROM orders", "DELETE orders"},
		{"ROLLBACK", "ROLLBACK"},
		{"BEGIN; SELECT id FROM orders FOR UPDATE", "BEGIN orders"},
		{"COMMIT; BEGIN", "COMMIT"},
		{`UPDATE "public"."orders" AS o SET id = 4`, "UPDATE orders"},
		{"COMMIT", "COMMIT after UPDATE orders"},
	}
	for _, step := range steps {
		exec(t, client, step.statement)
	}

	mu.Lock()
	defer mu.Unlock()
	seen = slices.DeleteFunc(seen, func(r faultproxy.Request) bool { return r.Name == "connect" })
	if len(seen) != len(steps) {
		t.Fatalf("%d statements are the requests %+v", len(steps), seen)
	}
	for i, step := range steps {
		durable := strings.HasPrefix(step.name, "COMMIT after")
		if seen[i].Name != step.name || seen[i].Durable != durable {
			t.Errorf("%s is %+v, want the name %q", step.statement, seen[i], step.name)
		}
	}
	if seen[1].Text != seen[2].Text {
		t.Errorf("the texts of two inserts differ: %q and %q", seen[1].Text, seen[2].Text)
	}
}
