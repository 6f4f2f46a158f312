package service

import (
	"context"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const opNewID = "NewID"

// NewID returns a UUID that is the same each time a handler runs for one idempotency key, also after a restore of the
// database or a rename of the consumer. Use it in place of a random ID that leaves the database, such as the reference
// by which [FindBy] searches. It works in handlers, calls and their FindBy, [App.Idempotent] and [App.Once].
//
// The ID depends only on Config.Name, the consumer, the key and name, so it is no secret. One name gives one ID: use a
// name for each thing that the handler creates, such as "payment" or "parcel/2", and keep it in all releases. A key
// that is used again after Config.Keep gets the same ID again. So does an equal key in another installation of the
// service: if installations share a provider, add the region or the tenant to name.
//
// NewID returns an error if ctx has no idempotency key, and in mode Observe. A batch has no single key: it fails, and
// its messages then run one by one, and get their IDs.
func NewID(ctx context.Context, name string) (string, error) {
	if strings.TrimSpace(name) == "" {
		return "", driver.ConfigErrorf(opNewID, `the name is empty: say what the ID is for, such as "payment"`)
	}

	claim, claimed := inbox.Current(ctx)
	scope := txn.ScopeOf(ctx)
	origin := scope.Origin // set in a call, which has no transaction

	switch tx := scope.Tx; {
	case tx == nil:
	case !claimed && tx.Caller != nil: // InTx hides the claim of the handler around it
		return NewID(tx.Caller, name)
	case tx.Batch && claim.Key == "":
		return "", splitBatch(tx, name)
	case tx.Observing:
		return "", driver.ConfigErrorf(opNewID, "in mode Observe, different messages with one key would share the "+
			"ID %q: use mode Enforce, or take the ID from the message", name)
	default:
		origin = tx.Origin
	}

	switch {
	case claim.Key == "":
		return "", driver.ConfigErrorf(opNewID, "the context for %q has no idempotency key: pass the context of a "+
			"handler, of app.Once, or of a request with an Idempotency-Key", name)
	case origin == "":
		return "", driver.ConfigErrorf(opNewID, "consumer %q is not registered: call Inbox.Register", claim.Consumer)
	}

	// Users store the result, so its parts must never change. The message's content is no part, because a producer
	// that repeats its work can send the same event with another timestamp.
	return identity.Derive(claim.Key, "id", origin, name), nil
}

// splitBatch fails a batch even if its handler ignores the error, so that each message runs with its own claim.
func splitBatch(tx *txn.Tx, name string) error {
	const fix = "use Handle, or take the ID from the message"
	tx.Owner.Warn("a batch handler calls NewID, so its messages run one by one: " + fix)

	return tx.Abort(fmt.Errorf("%s: a batch has no single key for %q: %s", opNewID, name, fix))
}
