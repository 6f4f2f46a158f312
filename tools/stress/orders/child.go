package main

import (
	"context"

	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// Roles of processes that are not services.
const (
	producerRole = "producer"
	resenderRole = "resender"
)

// Words of the children, besides those of the fleet.
const (
	linePublished = "published"  // the broker confirmed a message
	lineSent      = "sent"       // and a number: all orders below it are confirmed
	lineWouldSkip = "would-skip" // the inbox would skip it, and the old table did
	lineWouldLose = "would-lose" // the inbox would skip it, and the old table did not
	lineEnforces  = "enforces"   // the inbox skips duplicates
)

// settings of a child.
type settings struct {
	Driver   string `json:"driver"` // of database/sql
	Database string `json:"database"`
	Broker   string `json:"broker"`
	From     int    `json:"from"`    // the first order to send
	To       int    `json:"to"`      // the order after the last one; the parent can raise it
	Every    int    `json:"every"`   // of the resender: it sends every n-th order
	Release  string `json:"release"` // of a service
	Messages int    `json:"messages"`
	Poison   int    `json:"poison"`
	Batch    bool   `json:"batch"`
}

func runChild(ctx context.Context, w *fleet.Child, s settings) error {
	switch {
	case w.Role == producerRole:
		return produce(ctx, s, w)
	case w.Role == resenderRole:
		return resend(ctx, s, w)
	case s.Release == byHand:
		return serveByHand(ctx, w.Role, s, w)
	case s.Release == beside || s.Release == after:
		return serveAdopting(ctx, w.Role, s, w)
	}
	return serve(ctx, w.Role, s, w)
}
