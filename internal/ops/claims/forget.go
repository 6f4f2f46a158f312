package claims

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// PlanForget returns the claim of a key that an operator typed. It refuses unless the key names exactly one claim, and
// deleting that claim lets the message run again.
func PlanForget(ctx context.Context, d system.Database, c inbox.Consumer, key string) (inbox.Record, error) {
	if ledgers.MakesCalls(c) {
		return inbox.Record{}, system.Refusef("%s calls another service, and forgetting a claim does not repeat its "+
			"call: to call again, redrive the dead letter with --as-new and its --verdict, or send the message with a new event_id",
			c.Name)
	}

	records, err := letter.Lookup(ctx, d.Inbox, c.Name, key)
	switch {
	case err != nil:
		return inbox.Record{}, d.Explained(err)
	case len(records) > 1:
		return inbox.Record{}, system.Refusef("key %q is the printed form of one claim and the key of another: look "+
			`at both with "%s", and ask the authors of the producer`, key, advice.Explain)
	case !records[0].Found:
		return inbox.Record{}, system.Refusef("consumer %s has no claim of key %s: nothing to forget; "+
			"the next copy runs anyway", c.Name, records[0].Claim.Key)
	}

	return records[0], nil
}

// Forget deletes the claim that PlanForget has found, unless the message has run again since.
func Forget(ctx context.Context, d system.Database, planned inbox.Record, note inbox.Note) error {
	claim := planned.Claim
	note.Version = inboxlink.ClaimVersion(planned)
	deleted, err := private.Of(d.Inbox).Forget(ctx, claim, note)
	if err != nil {
		return d.Explained(err)
	}
	if !deleted {
		return system.Refusef("the claim of key %s is gone already: another operator was faster", claim.Key)
	}

	return nil
}
