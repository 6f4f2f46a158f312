package erase_test

import (
	"context"
	"log"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/erase"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

var (
	letters *dlq.Letters
	mails   *outbox.Outbox
)

func ExampleMessage() {
	note := dlq.Note{Who: "privacy job", Why: "ticket 881"}
	done, err := erase.Message(context.Background(), letters, "order-4711", note, erase.Service{Name: "mail", Outbox: mails})
	if err != nil {
		log.Fatal(err)
	}

	log.Printf("%d dead letters erased, %d messages kept for review", done.Letters, done.Kept)
}
