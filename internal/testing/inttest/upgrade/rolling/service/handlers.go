package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

var errNotFixed = errors.New("this order needs a later fix")

// blocked reports whether the order of msg has this kind, and waits for a fix. Each body is "kind-fix-number".
func blocked(msg *message.Message, kind string) bool {
	parts := strings.Split(string(msg.Payload), "-")
	fix, _ := strconv.Atoi(parts[1])
	return parts[0] == kind && fix > *fixes
}

func (s *shop) order(msg *message.Message) error {
	id := string(msg.Payload)
	if err := record(msg, "ordered"); err != nil {
		return err
	}

	remindAt := time.Now().Add(100 * time.Millisecond)
	if blocked(msg, "timer") {
		remindAt = remindAt.Add(24 * time.Hour)
	}
	tx, err := s.outbox.Tx(msg.Context())
	if err != nil {
		return err
	}
	if err := tx.Publish("events", next(msg, "shipped")); err != nil {
		return err
	}
	if err := tx.Publish("charges", next(msg, "charge")); err != nil {
		return err
	}
	reminder := next(msg, "reminded")
	if *keep { // it is the second message to this topic
		reminder.Metadata.Set("event_id", "remind-"+id)
	}
	if err := tx.PublishAt(remindAt, id, "events", reminder); err != nil {
		return err
	}

	crashIfAsked("before the commit")
	switch {
	case blocked(msg, "dead"):
		return inbox.Permanent(errNotFixed)
	case blocked(msg, "retry"):
		fmt.Println("failed", id)
		return inbox.RetryAfter(errNotFixed, retryDelay)
	}
	return nil
}

func event(msg *message.Message) error { return record(msg, msg.Metadata.Get("step")) }

// call surrounds the requests of a call with its faults.
func call(msg *message.Message, requests func() error) error {
	crashIfAsked("before the call")
	if err := requests(); err != nil {
		return err
	}

	crashIfAsked("after the call")
	if blocked(msg, "call") { // the provider has charged, and the call stays open
		fmt.Println("failed", string(msg.Payload))
		return errNotFixed
	}
	return nil
}

func post(ctx context.Context, path string, header http.Header) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, *provider+"/"+path, nil)
	if err != nil {
		return err
	}
	req.Header = header

	res, err := (&http.Client{Transport: calls.Transport{}}).Do(req)
	if err != nil {
		return err
	}
	return res.Body.Close()
}

// next returns the message for a later step of the same order.
func next(cause *message.Message, step string) *message.Message {
	msg := message.NewMessage(watermill.NewUUID(), cause.Payload)
	msg.Metadata.Set("step", step)
	msg.Metadata.Set("writer", *build)
	return msg
}

// record writes an effect. Its table has no unique key, so only the inbox prevents a second row.
func record(msg *message.Message, step string) error {
	if _, leaked := msg.Metadata["sekali-keep"]; leaked {
		log.Fatalf("the marker of an outbox row has reached a consumer: %v", msg.Metadata)
	}

	args := []any{string(msg.Payload), step, *build, msg.Metadata.Get("writer"), msg.Metadata.Get("relay")}
	insert := "INSERT INTO effects VALUES ($1, $2, $3, $4, $5)"
	if *driver == "mysql" {
		insert = "INSERT INTO effects VALUES (?, ?, ?, ?, ?)"
	}
	return exec(msg.Context(), insert, args...)
}

func exec(ctx context.Context, statement string, args ...any) error {
	if *driver == "pgx" {
		tx, err := pgxinbox.Tx(ctx)
		if err == nil {
			_, err = tx.Exec(ctx, statement, args...)
		}
		return err
	}

	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, statement, args...)
	}
	return err
}
