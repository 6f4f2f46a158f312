package inbox

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Hooks observe the inbox, and what happens to its messages. They run on the goroutine of the
// message: they must not block, and must be safe for concurrent use. Each one defaults to nil.
type Hooks struct {
	// Done is called once for every Do, after the transaction ended.
	Done Hook
	// Delayed is called when a message that failed was stored for a later attempt. The event has
	// its Claim, Attempt and Err.
	Delayed Hook
	// DeadLetter is called when a message became a dead letter, with the same fields.
	DeadLetter Hook
	// State is called when this process registers a consumer, and when the consumer pauses or
	// resumes. Claim has the name of the consumer. Err is the reason of the pause, or nil if the
	// consumer runs. A pause by an operator is noticed with the next message.
	State Hook
	// Purged is called after each Purge, with the name of the consumer in Claim, Purged, and Err. A service that skips
	// a purge, because an instance has completed one in this period, calls it with counts of zero.
	Purged Hook
}

// Hook gets an event.
type Hook = func(ctx context.Context, e Event)

// each returns hooks that have been passed through fn, one by one.
func (h Hooks) each(others Hooks, fn func(a, b Hook) Hook) Hooks {
	return Hooks{
		Done: fn(h.Done, others.Done), Delayed: fn(h.Delayed, others.Delayed), DeadLetter: fn(h.DeadLetter, others.DeadLetter),
		State: fn(h.State, others.State), Purged: fn(h.Purged, others.Purged),
	}
}

// And returns hooks that call these and then the others.
func (h Hooks) And(others Hooks) Hooks {
	return h.each(others, func(a, b Hook) Hook {
		switch {
		case a == nil:
			return b
		case b == nil:
			return a
		}
		return func(ctx context.Context, e Event) {
			a(ctx, e)
			b(ctx, e)
		}
	})
}

// protected returns hooks that may panic: that must not turn a committed message into a failed one.
func (h Hooks) protected(log *slog.Logger) Hooks {
	return h.each(h, func(hook, _ Hook) Hook {
		if hook == nil {
			return nil
		}
		return func(ctx context.Context, e Event) {
			defer func() {
				if v := recover(); v != nil {
					log.ErrorContext(ctx, "hook panicked", identity.LogAttrs(e.Claim, "panic", fmt.Sprint(v))...)
				}
			}()
			hook(ctx, e)
		}
	})
}

// Hooks returns the hooks of the Config, for code that settles messages.
func (b privateInbox) Hooks() Hooks { return b.config.Hooks }

// Event is what a hook learns. Done gets all fields but Purged.
type Event struct {
	// Claim with its key in stored form. Without a claim, only the consumer is set.
	Claim Claim
	// Outcome as Do returned it. Failed if the handler panicked or called
	// runtime.Goexit.
	Outcome Outcome
	// WouldBe is the outcome that Enforce would have had, in mode Observe. Otherwise it
	// equals Outcome.
	WouldBe Outcome
	// Err as Do returned it.
	Err error
	// Attempt as the handler sees it, see Attempt.
	Attempt int
	// Duration of the whole Do.
	Duration time.Duration
	// Wait is the part of Duration before the handler: for other copies of the message, for a
	// connection, and for the claim.
	Wait time.Duration
	// Handler is the part of Duration that the handler took. A batch has one time for all of its
	// messages. Zero if the handler was not called.
	Handler time.Duration
	// Age of the claim that made this message a duplicate or a conflict, by the
	// database's clock. Zero otherwise.
	Age time.Duration
	// Redelivered reports that the broker may have delivered this very copy of the message
	// before. Only our RabbitMQ subscriber knows that.
	Redelivered bool
	// Purged is what a purge did.
	Purged Purged
}

// Cause says in one word why a message was not processed, or why a consumer is paused. It is empty
// if there is nothing to explain. Metrics can use it as a label: Outcome.Causes has all words.
//
//	handler         the handler returned an error, or panicked; as the cause of a pause, its last messages
//	                all became dead letters, or 5 new calls in a row failed
//	rejected        the handler returned Permanent, or the database will never accept the data
//	no_key          the message has no idempotency key
//	conflict        the key was processed before with other content
//	split           the handler ended the transaction of its claim
//	uncertain_call  it is not known whether a call took effect
//	busy            another copy of the message was running
//	not_yet         the handler returned service.NotYet
//	undone          the database rolled the transaction back, as after a deadlock
//	lost_commit     the answer to a commit was lost; the next run finds out whether it succeeded
//	database        the database is unavailable, or is being recovered after a restore
//	configuration   a configuration error, such as a missing table
//	operator        an operator paused the consumer
//	shutdown        the process was shutting down
//	redelivered     a duplicate: the broker delivered the same copy again
//	copy            a duplicate: the producer or an operator sent the message again
//
// In mode Observe, "would_be_duplicate" and "would_be_conflict" mark a processed message that Enforce would skip or refuse.
func (e Event) Cause() string {
	switch {
	case e.Outcome == Duplicate && e.Redelivered:
		return "redelivered"
	case e.Outcome == Duplicate:
		return "copy"
	case e.Outcome == Processed && (e.WouldBe == Duplicate || e.WouldBe == Conflict): // in mode Observe
		return "would_be_" + e.WouldBe.String()
	case e.Err == nil:
		return ""
	case e.Outcome == Later && ClassOf(e.Err) == driver.Plain:
		return "not_yet"
	}
	for _, known := range [...]struct {
		err  error
		word string
	}{
		{driver.ErrBusy, "busy"}, {ErrNoKey, "no_key"}, {ErrPaused, "operator"}, {ErrSplit, "split"}, {ErrConflict, "conflict"},
		{errortext.ErrUncertain, "uncertain_call"},
	} {
		if errors.Is(e.Err, known.err) {
			return known.word
		}
	}
	return [...]string{"handler", "undone", "lost_commit", "database", "shutdown", "rejected", "configuration"}[ClassOf(e.Err)%7]
}

// Causes returns all words that Event.Cause has for this outcome.
func (o Outcome) Causes() []string {
	switch o {
	case Duplicate:
		return []string{"redelivered", "copy"}
	case Conflict:
		return []string{"conflict", "split", "uncertain_call"}
	case Later:
		return []string{"busy", "undone", "not_yet"}
	case Failed:
		return []string{"handler", "rejected", "no_key", "split", "undone", "lost_commit", "database", "configuration", "operator", "shutdown"}
	case Processed:
		return []string{"", "would_be_duplicate", "would_be_conflict"}
	case Unclaimed:
	}
	return []string{""}
}
