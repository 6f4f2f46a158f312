package main

import (
	"context"
	"database/sql"
	"log/slog"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	_ "github.com/sekali-mq/sekali/router/artemis" // registers artemis://
	_ "github.com/sekali-mq/sekali/router/kafka"   // registers kafka://
)

// linkedTransport is what the CLI needs of the transports that it imports.
type linkedTransport interface {
	transport.Broker
	transport.Counter
	transport.Connector
}

// registeredBroker opens a transport that has registered its URL scheme.
func (a *app) registeredBroker(b *broker, list string, open transport.Opener) error {
	log := &muted{Handler: a.logger().Handler()}
	opened, err := open(list, transport.URLConfig{PubSub: a.virtualTopics, Logger: slog.New(log)})
	if err != nil {
		return usagef("%s: %s", b.from, err)
	}
	a.opened = append(a.opened, opened)

	linked, ok := opened.(linkedTransport)
	if !ok {
		return usagef("%s: the CLI cannot ask this broker: give no URL", b.from)
	}

	b.address = hostsOf(list)
	b.port = linked
	b.probe = func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, b.timeout)
		defer cancel()

		_, err := linked.Connect(ctx)
		log.heard.Store(err == nil)

		return err
	}

	return nil
}

// withQueues returns the broker with the private queues of the services in db.
func (a *app) withQueues(ctx context.Context, b *broker, db *sql.DB) (transport.Broker, error) {
	if b.sendsCopies() {
		return b.port, nil
	}

	return a.withTable(ctx, b, db)
}

// withTable adds the queues in db to a broker. Their messages are as safe as in the outbox or the table of letters, which is
// in the same database.
func (a *app) withTable(ctx context.Context, b *broker, db *sql.DB) (transport.Broker, error) {
	return sqlqueue.Open(ctx, db, b.port, sqlqueue.Config{AllowLossOnCrash: true, Logger: a.logger()})
}

// hostsOf returns the nodes of a URL, without its login.
func hostsOf(list string) string {
	var hosts []string
	for _, node := range hostlist.Split(list) {
		if u, err := url.Parse(node); err == nil {
			hosts = append(hosts, u.Host)
		}
	}

	return strings.Join(hosts, ", ")
}
