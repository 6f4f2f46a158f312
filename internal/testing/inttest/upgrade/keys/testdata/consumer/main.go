// Command consumer handles the messages on its standard input, and prints what became of each. Its arguments are a
// database driver, an address and a key rule.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

type delivery struct {
	Consumer string
	Calls    bool // the consumer makes calls
	ID       string
	Headers  map[string]string
	Body     []byte
}

func main() {
	ctx := context.Background()
	claims, caller := open(ctx, os.Args[1], os.Args[2])
	key := must(inbox.ParseKey(os.Args[3]))

	consumers := map[string]*middleware.Idempotent{}
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var d delivery
		must(0, input.Decode(&d))
		if consumers[d.Consumer] == nil {
			box := claims
			if d.Calls {
				box = caller
			}
			must(0, box.Register(ctx, inbox.Consumer{Name: d.Consumer, Queue: d.Consumer, KeyRule: os.Args[3]}))
			consumers[d.Consumer] = must(middleware.NewIdempotent(box, middleware.Config{Consumer: d.Consumer, Key: key}))
		}
		fmt.Fprintln(os.Stdout, handle(consumers[d.Consumer], d))
	}
}

func handle(once *middleware.Idempotent, d delivery) string {
	msg := message.NewMessage(d.ID, d.Body)
	msg.Metadata = d.Headers

	result := "duplicate"
	_, err := once.Middleware(func(*message.Message) ([]*message.Message, error) {
		result = "ran"
		return nil, nil
	})(msg)

	switch {
	case err == nil:
		return result
	case errors.Is(err, inbox.ErrConflict):
		return "conflict"
	case result == "duplicate" && inbox.ClassOf(err) == driver.Transient:
		return "later"
	}
	return must("", err)
}

// open returns an inbox for plain handlers, and one for calls unless the store is Redis.
func open(ctx context.Context, store, address string) (claims, caller *inbox.Inbox) {
	c := inbox.Config{Service: "shop"}
	if store == "redis" {
		return must(redisinbox.Open(ctx, redis.NewClient(must(redis.ParseURL(address))), redisinbox.Config{Config: c})), nil
	}

	if store == "pgx" {
		store = "postgres"
	}
	db := must(sql.Open(store, address))
	switch store {
	case "mysql":
		claims = must(mysqlinbox.Open(ctx, db, mysqlinbox.Config{Config: c}))
	case "sqlite":
		claims = must(sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: c}))
	default:
		claims = must(pginbox.Open(ctx, db, pginbox.Config{Config: c}))
	}
	return claims, must(must(calls.Open(ctx, db)).Inbox(claims, nil, "", calls.Config{}))
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
