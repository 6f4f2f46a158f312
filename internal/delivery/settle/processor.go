package settle

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Processor describes a handler that is one of Watermill's CQRS processors. Two messages of different types are never
// copies there, whatever their fingerprints say.
type Processor struct {
	// Calls says that it runs without a transaction, so that a run cannot be rolled back.
	Calls bool
}

// doProcessor is Inbox.Do for a Processor. A message of a type that it ignores is no conflict.
func (s *Settler) doProcessor(ctx context.Context, claim *inbox.Claim, handle Handler, next Followed) (inbox.Outcome, error) {
	claim.Content = identity.Dispatched(claim.Content)
	out, err := private.Of(s.config.Inbox).DoBefore(ctx, *claim, handle, next)

	canTry := !s.config.Processor.Calls && !s.config.Ordered
	if out != inbox.Conflict || !errors.Is(err, identity.ErrOtherType) || !canTry {
		return out, err
	}

	// Only a run shows which types a processor ignores.
	var wanted bool
	trial, trialErr := s.config.Inbox.DoUnclaimed(ctx, claim.Consumer, func(ctx context.Context) error {
		txn.From(ctx).Trial = true
		wanted = !errors.Is(handle(ctx), errIgnored)
		return inbox.Skip
	})
	if wanted {
		return out, err
	}

	return trial, trialErr
}

var errIgnored = fmt.Errorf("the processor ignores this type: %w", inbox.Skip)

// SkipIfIgnored is the result of a successful run. It skips a message that a processor has ignored, so that its key stays
// free for the handled type. If a middleware has used the transaction, the claim must commit.
func SkipIfIgnored(tx *txn.Tx) error {
	if tx != nil && tx.Ignored.Load() && tx.Untouched() {
		return errIgnored
	}

	return nil
}
