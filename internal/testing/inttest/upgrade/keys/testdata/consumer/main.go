// Command consumer handles the messages on its standard input, and prints what became of each. Its arguments are a
// PostgreSQL URL, a consumer name and a key rule.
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

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func main() {
	ctx := context.Background()
	db, err := sql.Open("postgres", os.Args[1])
	check(err)
	check(pginbox.Migrate(ctx, db, pginbox.Config{}))
	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	check(err)

	key, err := inbox.ParseKey(os.Args[3])
	check(err)
	once, err := middleware.NewIdempotent(box, middleware.Config{Consumer: os.Args[2], Key: key})
	check(err)

	var all []struct {
		ID      string            `json:"id"`
		Headers map[string]string `json:"headers"`
		Body    []byte            `json:"body"`
	}
	check(json.NewDecoder(os.Stdin).Decode(&all))

	for _, s := range all {
		msg, result := message.NewMessage(s.ID, s.Body), "duplicate"
		msg.Metadata = s.Headers
		_, err := once.Middleware(func(*message.Message) ([]*message.Message, error) {
			result = "ran"
			return nil, nil
		})(msg)
		if errors.Is(err, inbox.ErrConflict) {
			result, err = "conflict", nil
		}
		check(err)
		fmt.Fprintln(os.Stdout, result)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
