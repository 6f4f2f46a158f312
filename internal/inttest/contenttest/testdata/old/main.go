// Old prints the outcome of one message. Its arguments are store, address, consumer, key and body.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"os"

	_ "github.com/lib/pq"
	"github.com/redis/go-redis/v9"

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

	c := inbox.Claim{Consumer: os.Args[3], Key: os.Args[4], Fingerprint: inbox.Fingerprint([]byte(os.Args[5]))}
	out, _ := box.Do(ctx, c, func(context.Context) error { return nil })
	fmt.Print(out)
}
