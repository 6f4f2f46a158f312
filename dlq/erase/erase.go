// Package erase deletes what Sekali's tables store of one message and of the messages that it caused, as for a request
// under the GDPR. You need it if your own code handles such requests; operators run "sekali erase" instead. A program
// on package [github.com/sekali-mq/sekali/router/service] gets the arguments from its App:
//
//	done, err := erase.Message(ctx, app.Letters(), "order-4711", note, erase.Service{
//		Name: "shop", Outbox: app.Outbox(), Calls: app.Calls(), Order: app.Order(),
//	})
//
// For the stored responses of HTTP endpoints, also set [Service.Responses] to the result of [endpoint.Open]. Without
// package service, the other values come from the Open functions of their packages, too.
//
// # What stays
//
// Claims stay, so later copies of the message are still skipped. Of a dead letter that was edited or sent as new, the key
// and the hashes that recognise a resend stay too. Messages in the broker's queues are not reached, so collect dead letters
// first.
//
// The audit logs and the redrive runs get a hash in place of the key. Those of their entries that are about the message also
// lose the operator's reason, and the texts of filters and edits. A reason that was given for several letters goes with
// the last of them. The note of the erase itself stays, so it should name a ticket, and no person. The errors in the
// history of all consumers are cleared, and their counts stay.
//
// A lane's name is not a key, and customers may share a lane. For such a name, "sekali erase" only lists the keys of the
// lane's stored messages and dead letters. Messages that only share the correlation ID stay as well, with one exception: an
// unsent message that records no cause is erased.
//
// With KeepSent, the producer's copy is found by its event_id or its causes, never by its body. If the consumer uses another
// key, erase the event_id, too.
//
// See the [runbook].
//
// [runbook]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/runbook.md
package erase

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// Service is where one service stores messages.
type Service struct {
	// Name is for errors.
	Name string
	// Outbox defaults to none.
	Outbox *outbox.Outbox
	// Calls defaults to none.
	Calls *calls.Ledger
	// Order has the held messages of ordered consumers. Defaults to none.
	Order *order.Store
	// Responses of its HTTP endpoints, whose keys endpoint.Key builds. Defaults to none.
	Responses *endpoint.Store
}

// Result of Message.
type Result struct {
	// Letters, Unsent messages and Answers to calls that were deleted.
	Letters, Unsent, Answers int64
	// Kept counts the messages that only have the key as their correlation id or lane. They may be another customer's.
	Kept int64
	// Held messages that were deleted. Their groups wait until their numbers are skipped.
	Held int64
	// Responses of HTTP endpoints that were deleted.
	Responses int64
	// Sent messages that outbox.Config.KeepSent had kept, and that were deleted.
	Sent int64
}

// Message erases the message with a key. If a service is unreachable, it erases the rest and returns an error.
func Message(ctx context.Context, letters *dlq.Letters, key string, n dlq.Note, services ...Service) (Result, error) {
	if letters == nil || key == "" || strings.TrimSpace(n.Who) == "" || strings.TrimSpace(n.Why) == "" {
		return Result{}, errors.New("erase a message: pass the letters, a key, and a note with Who and Why")
	}

	sys := system.New(letters, 0)
	for _, s := range services {
		d := system.Stores{Name: s.Name, Calls: s.Calls, Order: s.Order, Responses: s.Responses}
		if s.Outbox != nil {
			d.Outbox = s.Outbox
		}
		sys.AddDatabase(d)
	}

	plan, err := trace.PlanErase(ctx, sys, key)
	if err != nil {
		return Result{}, fmt.Errorf("erase %q: %w", key, err)
	}
	done, err := trace.Erase(ctx, sys, plan, n)

	return Result{done.Letters, done.Unsent, done.Answers, done.Kept, done.Held, done.Responses, done.Sent}, errors.Join(err, done.Unreached())
}
