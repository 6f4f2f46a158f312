package cqrs

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

var errEmpty = errors.New("no such lamp")

func take(ctx context.Context, c *Take) error { return effect(ctx, c.Item) }

// partly writes, and then fails.
func partly(ctx context.Context, c *Take) error {
	if err := effect(ctx, c.Item); err != nil {
		return err
	}
	return errEmpty
}

func TestCommandTakesEffectOnce(t *testing.T) {
	w := newWorld(t)
	stop := w.release(w.commands(false, take))
	for range 3 {
		w.send("order-1", Take{"lamp"})
	}
	w.came(inbox.Processed, inbox.Duplicate, inbox.Duplicate)
	stop()
	w.noLetter()
	w.books(1, 1)
}

func TestFailingCommandBecomesADeadLetter(t *testing.T) {
	w := newWorld(t)
	stop := w.release(w.commands(false, partly))
	w.send("order-1", Take{"lamp"})
	w.came(inbox.Failed, inbox.Failed, inbox.Failed)
	letter := w.letter()
	stop()
	if r := letter.Error; !strings.Contains(r, errEmpty.Error()) || !strings.Contains(r, "3 attempts") {
		t.Errorf("the reason is %q", r)
	}
	w.books(0, 0)

	// The key is still free when the handler is fixed.
	stop = w.release(w.commands(false, take))
	w.send("order-1", Take{"lamp"})
	w.came(inbox.Processed)
	stop()
	w.books(1, 1)
}

// With AckCommandHandlingErrors, a failing handler loses the command: the writes before the
// error are committed, and later copies are skipped.
func TestHiddenCommandErrorLosesTheCommand(t *testing.T) {
	w := newWorld(t)
	stop := w.release(w.commands(true, partly))
	w.send("order-1", Take{"lamp"})
	w.came(inbox.Processed)
	stop()
	w.noLetter()
	w.books(1, 1)

	stop = w.release(w.commands(true, take))
	w.send("order-1", Take{"lamp"})
	w.came(inbox.Duplicate)
	stop()
	w.books(1, 1)
}

// Middleware can refuse commands of other types.
func TestMiddlewareCanRefuseCommandsOfOtherTypes(t *testing.T) {
	w := newWorld(t)
	stop := w.release(w.commands(false, take), only("Take", inbox.Permanent(errors.New("no handler for this command"))))
	w.send("order-1", Forgotten{"lamp"})
	w.came(inbox.Failed)
	if r := w.letter().Error; !strings.Contains(r, "no handler for this command") {
		t.Errorf("the reason is %q", r)
	}
	w.send("order-2", Take{"lamp"})
	w.came(inbox.Processed)
	stop()
	w.books(1, 1)
}
