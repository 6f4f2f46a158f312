package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// transfer is a deposit or a withdrawal. Its account is its lane.
type transfer struct {
	Account string       `json:"account"`
	N       int64        `json:"n"` // counts the messages of the account, from 1
	Amount  int64        `json:"amount"`
	Kind    transferKind `json:"kind"`
}

type transferKind string

const (
	valid       transferKind = "valid"
	skipped     transferKind = "skipped"     // the handler returns Skip
	invalid     transferKind = "invalid"     // the handler returns a permanent error
	undecodable transferKind = "undecodable" // it never reaches the handler
)

var transfers = service.Topic[transfer]{Name: "transfers"}

func (t transfer) id() string { return fmt.Sprint(t.Account, "-", t.N) }

// applyTo refuses a withdrawal that the balance does not cover. So the result depends on the order.
func (t transfer) applyTo(balance int64) int64 {
	if balance+t.Amount < 0 {
		return balance
	}

	return balance + t.Amount
}

func (t transfer) message() *message.Message {
	msg := message.NewMessage(t.id(), must(json.Marshal(t)))
	msg.Metadata["event_id"] = t.id()
	if t.Kind == undecodable {
		msg.Payload = msg.Payload[1:]
	}

	return msg
}

// send adds a transfer to its lane, and to the model.
func (b *bank) send(account string, kind transferKind) {
	b.modelMu.Lock()
	defer b.modelMu.Unlock()

	t := transfer{Account: account, N: int64(len(b.byAccount[account]) + 1), Kind: kind}
	t.Amount = int64(seeded(b.seed, t.id()).intN(200) - 110)
	b.byAccount[account] = append(b.byAccount[account], t)
	if kind == valid {
		b.due = append(b.due, sentTransfer{t, time.Now()})
	}

	b.log.append(account, t.message())
	if f, _ := b.operation("producer", site{atEnqueue, transfers.Name}, t.id()); f == duplicated {
		b.log.append(account, t.message())
	}
}

func (b *bank) setUp(in *instance) {
	if !b.plan.batches {
		service.Handle(in.app, transfers, func(ctx context.Context, t transfer) error { return b.book(ctx, in, t) }, service.Options{})
		return
	}

	service.HandleBatch(in.app, transfers, func(ctx context.Context, batch []transfer) error {
		for i, t := range batch {
			if err := b.book(ctx, in, t); err != nil {
				return inbox.Failures{i: err}
			}
		}
		return nil
	}, service.Options{})
}

// book is the handler: it reads the balance, and writes the new one.
func (b *bank) book(ctx context.Context, in *instance, t transfer) error {
	var last, balance int64
	err := in.app.DB().QueryRowContext(ctx, "SELECT coalesce(max(n), 0), coalesce(max(token), 0) FROM "+
		"(SELECT n, token FROM effects WHERE account = ? ORDER BY seq DESC LIMIT 1)", t.Account).Scan(&last, &balance)
	if err != nil {
		return err
	}
	b.checkTurn(t, last)

	switch {
	case b.dependencyDown.Load(), b.failsNow(t):
		return errInjected
	case t.Kind == invalid:
		return service.Permanent(errInjected)
	case t.Kind == skipped:
		b.skips.Store(t, true)
		return service.Skip
	}

	_, err = in.app.DB().ExecContext(ctx, "INSERT INTO effects VALUES (NULL, 'booked', ?, ?, ?, ?)",
		t.id(), t.applyTo(balance), t.Account, t.N)
	if err != nil {
		return err
	}

	return in.handlerFault(ctx, "booked", t.id())
}

// failsNow fails the busiest account for a moment. That is one attempt, for which a batch needs several runs.
func (b *bank) failsNow(t transfer) bool {
	return t.Account == account(0) && time.Duration(b.failUntil.Load()) > b.elapsed()
}

// checkTurn checks invariant I20: all earlier messages of the lane have committed, were skipped, or are dead letters.
// last is the latest one that has committed.
func (b *bank) checkTurn(t transfer, last int64) {
	b.modelMu.Lock()
	between := slices.Clone(b.byAccount[t.Account][min(last, t.N-1) : t.N-1])
	b.modelMu.Unlock()

	for _, earlier := range between {
		if !b.endedWithoutEffect(earlier) {
			b.failf("I20: %s runs before the %s message %s has ended", t.id(), earlier.Kind, earlier.id())
		}
	}
}

func (b *bank) endedWithoutEffect(t transfer) bool {
	switch t.Kind {
	case valid:
		return false
	case skipped:
		_, ran := b.skips.Load(t)
		return ran
	default: // the collector stores a letter before it deletes its row
		body := []byte(t.message().Payload)
		return countRows(b.service, "sekali_queued WHERE topic LIKE '%.dlq' AND payload = ?", body) > 0 ||
			countRows(b.service, "sekali_dead_letters WHERE body = ?", body) > 0
	}
}
