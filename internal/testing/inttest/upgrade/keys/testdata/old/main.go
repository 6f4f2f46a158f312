// Old prints the outcome of one message. Its arguments are store, address, consumer, key, type and body.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func open(ctx context.Context, store, address string) (*inbox.Inbox, error) {
	c := inbox.Config{Service: "shop"}
	switch store {
	case "redis":
		return redisinbox.Open(ctx, redis.NewClient(must(redis.ParseURL(address))), redisinbox.Config{Config: c})
	case "mysql":
		return mysqlinbox.Open(ctx, must(sql.Open(store, address)), mysqlinbox.Config{Config: c})
	case "sqlite":
		return sqliteinbox.Open(ctx, must(sql.Open(store, address)), sqliteinbox.Config{Config: c})
	}
	return pginbox.Open(ctx, must(sql.Open("postgres", address)), pginbox.Config{Config: c})
}

func main() {
	ctx := context.Background()
	box := must(open(ctx, os.Args[1], os.Args[2]))
	must(0, box.Register(ctx, inbox.Consumer{Name: os.Args[3], Queue: os.Args[3], KeyRule: inbox.DefaultKey.String()}))

	msg, out := message.NewMessage(os.Args[4], []byte(os.Args[6])), inbox.Duplicate
	msg.Metadata.Set("amqp-type", os.Args[5])
	once := must(middleware.NewIdempotent(box, middleware.Config{Consumer: os.Args[3]}))
	_, err := once.Middleware(func(*message.Message) ([]*message.Message, error) {
		out = inbox.Processed
		return nil, nil
	})(msg)

	if errors.Is(err, inbox.ErrConflict) {
		out, err = inbox.Conflict, nil
	}
	fmt.Print(must(out, err))
}
