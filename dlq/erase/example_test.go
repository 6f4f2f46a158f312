package erase_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "modernc.org/sqlite"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/erase"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// A customer asks to be forgotten while a mail to them waits in the outbox. The mail of another order stays.
func ExampleMessage() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "sekali-")
	check(err)
	defer os.RemoveAll(dir)
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	check(err)
	defer db.Close()

	check(errors.Join(dlq.Migrate(ctx, db), outbox.Migrate(ctx, db)))
	letters, err := dlq.Open(ctx, db, dlq.Config{})
	check(err)
	mails, err := outbox.Open(ctx, db, outbox.Config{})
	check(err)

	tx, err := db.BeginTx(ctx, nil)
	check(err)
	check(mails.In(tx).Publish("mail.send", message.NewMessage("order-4711", []byte("Dear Ana"))))
	check(mails.In(tx).Publish("mail.send", message.NewMessage("order-4712", []byte("Dear Budi"))))
	check(tx.Commit())

	note := dlq.Note{Who: "privacy job", Why: "ticket 881"}
	done, err := erase.Message(ctx, letters, "order-4711", note, erase.Service{Name: "mail", Outbox: mails})
	check(err)

	left, _, err := mails.Waiting(ctx)
	check(err)
	fmt.Printf("%d unsent message erased, %d left\n", done.Unsent, left)
	// Output: 1 unsent message erased, 1 left
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
