package calls

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// find calls Config.Find or FindBy. A panic is an error, so that the call can still be concluded.
func (r *run) find(ctx context.Context, began time.Time) (found *message.Message, err error) {
	limited, cancel := r.callContext(ctx, r.claim, began)
	defer cancel()
	defer func() {
		if v := recover(); v != nil {
			err = errortext.Panic("panic", v)
		}
	}()

	limited = scope{key: r.row.key, harmless: true}.in(limited)
	if r.config.FindBy != nil {
		received := inbound.SourceOf(ctx).Received()
		request := message.NewMessage(received.UUID, bytes.Clone(received.Body))
		maps.Copy(request.Metadata, received.Metadata)
		request.SetContext(inbound.WithMetadata(limited, received.Metadata, request.Metadata))
		found, err = r.config.FindBy(request.Context(), request)
		if err != nil || found == nil {
			return nil, err
		}
		return found, r.checkFound(ctx, r.claim, r.row)
	}

	found, err = r.config.Find(limited, r.row.providerKey())
	if j := r.row.journal; found != nil && max(len(j.Sent), len(j.Steps)) > 1 && !j.Read && r.warned.First("part found") {
		r.config.Logger.WarnContext(ctx, "Find ended a call of several requests, and was given the key of only one: "+
			"send calls.Key as the reference of all, and return an error if one is missing", "consumer", r.claim.Consumer)
	}
	return found, err
}

// search asks the provider what became of the call, and makes it again if nothing did.
func (r *run) search(ctx context.Context) (inbox.Outcome, error) {
	found, err := r.find(ctx, r.row.began)
	switch {
	case errors.Is(err, txn.ErrCodecUnavailable):
		return inbox.Failed, r.failure(driver.Plain, err)
	case r.config.MayRepeat && (err != nil || found == nil && !r.findable(r.row)):
		return r.repeatUnfound(ctx, err)
	case errors.Is(err, errReusedReference):
		const advice = "%w: %w. Otherwise ask the other service for the content of the message, then run: sekali calls resolve %d"
		return r.leaveUncertain(ctx, fmt.Errorf(advice, ErrUncertain, err, r.row.id))
	case err != nil:
		r.result.Failed = true
		return inbox.Failed, r.failure(driver.Plain, fmt.Errorf("find out whether the call took effect: %w", err))
	case found != nil:
		return r.write(ctx, r.box, r.claim, r.row, r.publish(found))
	case !r.findable(r.row):
		return r.leaveUncertain(ctx, uncertain(r.row))
	}

	r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.notMade(ctx, r.row, false) })
	return r.advance(ctx)
}

// leaveUncertain ends a search that has decided nothing.
func (r *run) leaveUncertain(ctx context.Context, reason error) (inbox.Outcome, error) {
	r.open = false
	r.result.Uncertain = true
	r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.giveUp(ctx, r.row, true) })

	return inbox.Conflict, r.failure(driver.Permanent, r.withCause(reason))
}

// conclude ends a call whose message gets no more attempts: as answered, not made, or uncertain. With
// MayRepeat, it stays open for a redrive.
func (r *run) conclude(ctx context.Context, reason error) error {
	if r.canSearch(r.row) {
		wait := time.Until(r.row.quiet) + r.config.FindAfter
		settled := wait <= holdLimit && backoff.Sleep(ctx, max(0, wait)) == nil

		switch found, err := r.find(ctx, time.Now()); {
		case err != nil:
		case found != nil:
			if _, err := r.write(ctx, r.box, r.claim, r.row, r.publish(found)); err == nil {
				return nil
			}
		case settled && r.findable(r.row):
			r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.notMade(ctx, r.row, false) })
			return fmt.Errorf("the call was not made: %w", reason)
		}
	}

	if r.config.MayRepeat {
		return reason
	}
	r.result.Uncertain = true
	r.repeat(ctx, r.claim, func(ctx context.Context) error { return r.giveUp(ctx, r.row, false) })
	return fmt.Errorf("%w; %w", uncertain(r.row), reason)
}

// Instead implements txn.Call. The row is done from then on, so a copy of the message makes no request.
func (r *run) Instead(fn func(ctx context.Context) error) (committed bool, err error) {
	txn.ScopeOf(r.ctx).Around.ExpectHandler()
	out, err := r.box.Do(r.ctx, r.claim, func(ctx context.Context) error {
		if err := r.endUnanswered(ctx); err != nil {
			return err
		}
		return fn(ctx)
	})

	return out == inbox.Processed || out == inbox.Duplicate, err
}

// endUnanswered fails unless the row still shows that the call has had no effect, or that its effect does no harm.
func (r *run) endUnanswered(ctx context.Context) error {
	condition := "id = ? AND requests = ? AND state = 'open'"
	if !r.config.MayRepeat {
		condition += " AND first_at IS NULL"
	}
	db := r.ledger.db
	text, args := db.Compose("UPDATE "+db.Schema+"sekali_calls SET state = 'done', "+noAnswer+", until_at = now() WHERE "+condition,
		r.row.id, r.row.requests)

	result, err := txn.From(ctx).Exec(ctx, text, args...)
	if err != nil {
		return err
	}
	ended, err := result.RowsAffected()
	if err == nil && ended == 0 {
		return errors.New("the call may have been made meanwhile, as by a copy of the message: redrive the letter to find out")
	}

	return err
}

// uncertain is the error of a call that needs an operator.
func uncertain(r row) error {
	const advice = "%w: ask the other service for %s, then run: sekali calls resolve %d"
	j, what := r.journal, r.providerKey()
	if others := j.OtherKeys(what); others != "" {
		what += " and " + others
	}
	switch {
	case j.Forgotten:
		decides := "calls.Config.FindBy would decide"
		if r.repeated {
			decides = "a handler that ran again has published it, so do not search by an ID that it generates; " +
				"if the reference is the same in every run, " + decides + " with StableReference"
		}
		what = "the content of the message (a restore of the database may have lost requests, with the key " + what +
			" or with others; " + decides + ")"
	case j.Unkeyed || j.Unrecorded || !j.Read && len(j.Keys()) == 0:
		what += " (it may not have got this key: also search by the content of the message)"
	}

	err := fmt.Errorf(advice, ErrUncertain, what, r.id)
	if j.Changed {
		return fmt.Errorf("%w (its request has changed: %s, then redrive)", err, changedAdvice)
	}
	return err
}
