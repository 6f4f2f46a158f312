package brokers

import (
	"context"
	"database/sql"
	"log/slog"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	_ "github.com/sekali-mq/sekali/router/artemis" // registers artemis://
	_ "github.com/sekali-mq/sekali/router/kafka"   // registers kafka://
)

// LinkedTransport is what the CLI needs of the transports that it imports.
type LinkedTransport interface {
	transport.Broker
	transport.Counter
	transport.Connector
}

// registeredBroker opens a transport that has registered its URL scheme.
func registeredBroker(a *invocation.App, b *Broker, list string, open transport.Opener) error {
	log := &muted{Handler: a.Logger().Handler()}
	opened, err := open(list, transport.URLConfig{PubSub: a.VirtualTopics, Logger: slog.New(log)})
	if err != nil {
		return exit.Usagef("%s: %s", b.from, err)
	}
	a.Opened = append(a.Opened, opened)

	linked, ok := opened.(LinkedTransport)
	if !ok {
		return exit.Usagef("%s: the CLI cannot ask this broker: give no URL", b.from)
	}

	b.Address = HostsOf(list)
	b.Port = linked
	b.Probe = func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, b.Timeout)
		defer cancel()

		_, err := linked.Connect(ctx)
		log.heard.Store(err == nil)

		return err
	}

	return nil
}

// WithQueues returns the broker with the private queues of the services in db.
func WithQueues(ctx context.Context, a *invocation.App, b *Broker, db *sql.DB) (transport.Broker, error) {
	if b.SendsCopies() {
		return b.Port, nil
	}

	return WithTable(ctx, a, b, db)
}

// WithTable adds the queues in db to a broker. Their messages are as safe as in the outbox or the table of letters, which is
// in the same database.
func WithTable(ctx context.Context, a *invocation.App, b *Broker, db *sql.DB) (transport.Broker, error) {
	return sqlqueue.Open(ctx, db, b.Port, sqlqueue.Config{AllowLossOnCrash: true, Logger: a.Logger()})
}

// HostsOf returns the nodes of a URL, without its login.
func HostsOf(list string) string {
	var hosts []string
	for _, node := range hostlist.Split(list) {
		if u, err := url.Parse(node); err == nil {
			hosts = append(hosts, u.Host)
		}
	}

	return strings.Join(hosts, ", ")
}
