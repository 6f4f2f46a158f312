package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// openService wires the shop: plain handlers, an ordered one, and a call with steps and an SDK's keys.
func openService(ctx context.Context) (*shop, error) {
	db, err := database(ctx)
	if err != nil {
		return nil, err
	}
	app, err := service.Open(ctx, db, *broker, service.Config{
		Name: "shop", Migrate: *migrate, Keep: 30 * service.Day, Router: routerConfig(),
		Hooks: inbox.Hooks{Done: done}, Outbox: outboxConfig(),
	})
	if err != nil {
		return nil, err
	}

	s := &shop{outbox: app.Outbox(), letters: app.Letters()}
	changes, answers := topic("changes", "changed"), topic("events", "charged")
	changes.Group = groupOf

	service.Handle(app, topic("orders", ""), func(ctx context.Context, id []byte) error {
		if err := changes.Publish(ctx, app, id); err != nil {
			return err
		}
		return s.order(received(ctx, id))
	}, service.Options{})
	service.Handle(app, topic("events", ""), func(ctx context.Context, id []byte) error {
		return event(received(ctx, id))
	}, service.Options{})
	service.Handle(app, changes, change, service.Options{Order: &order.Config{}})
	service.HandleCall(app, topic("charges", ""), answers, chargeWithSDK, callConfig, service.Options{})

	var request func(key string)
	if *requests != "" {
		request = idempotentEndpoint(app)
	}

	s.serve = func(ctx context.Context) error {
		go func() {
			for tick := time.Tick(20 * time.Millisecond); app.Ready() != nil; {
				<-tick
			}
			for key := range strings.FieldsSeq(*requests) {
				request(key)
			}
			fmt.Println("ready")
		}()
		return app.Run(ctx)
	}
	return s, nil
}

func database(ctx context.Context) (inbox.Database, error) {
	if *driver == "pgx" {
		pool, err := pgxpool.New(ctx, *dsn)
		return pgxinbox.Database(pool, pgxinbox.Config{}), err
	}

	db, err := openSQL()
	switch *driver {
	case "postgres":
		return pginbox.Database(db, pginbox.Config{}), err
	case "mysql":
		return mysqlinbox.Database(db, mysqlinbox.Config{}), err
	default:
		return sqliteinbox.Database(db, sqliteinbox.Config{}), err
	}
}

func topic(name, step string) service.Topic[[]byte] {
	return service.Topic[[]byte]{Name: name, Metadata: map[string]string{"step": step, "writer": *build}}
}

// received returns the message that a handler was called for.
func received(ctx context.Context, body []byte) *message.Message {
	msg := message.NewMessageWithContext(ctx, "", body)
	msg.Metadata = service.Metadata(ctx)
	return msg
}

// groupOf spreads the orders over five groups. Those that leave a gap, and wait behind it, share one for each fix.
func groupOf(id []byte) string {
	parts := strings.Split(string(id), "-")
	if parts[0] == "gap" || parts[0] == "held" {
		return "gap-" + parts[1]
	}
	number, _ := strconv.Atoi(parts[2])
	return strconv.Itoa(number % 5)
}

// change notes the number of a message beside its place among the effects of its group.
func change(ctx context.Context, id []byte) error {
	msg := received(ctx, id)
	number, err := strconv.Atoi(msg.Metadata.Get(order.NumberHeader))
	if err != nil {
		return err
	}

	const insert = "INSERT INTO changes SELECT '%s', %d, count(*) + 1 FROM changes WHERE group_key = '%[1]s'"
	if err := exec(ctx, fmt.Sprintf(insert, groupOf(id), number)); err != nil {
		return err
	}
	if err := event(msg); err != nil {
		return err
	}

	crashIfAsked("before an ordered commit")
	overtaken := number%20 == 3 && inbox.Attempt(ctx) == 1
	if overtaken || blocked(msg, "gap") || blocked(msg, "held") { // the sweep can give a held one to either build
		return inbox.RetryAfter(errNotFixed, retryDelay)
	}
	return nil
}

// chargeWithSDK makes two requests, each with a random key. Only the ledger lets another instance repeat them.
func chargeWithSDK(ctx context.Context, id []byte) ([]byte, error) {
	key := func() http.Header { return http.Header{"Idempotency-Key": {rand.Text()}} }

	return id, call(received(ctx, id), func() error {
		if err := post(calls.Step(ctx, "deposit"), "deposit/"+string(id), key()); err != nil {
			return err
		}
		crashIfAsked("between two requests")
		return post(ctx, "price/"+string(id), key())
	})
}
