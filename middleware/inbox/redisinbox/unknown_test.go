package redisinbox_test

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
)

// lostCommands is a hook that drops each command with one of its keys as an argument, and returns that key's error.
type lostCommands map[string]error

func (lostCommands) DialHook(next redis.DialHook) redis.DialHook { return next }

func (lostCommands) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (l lostCommands) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		for key, err := range l {
			if slices.Contains(cmd.Args(), any(key)) {
				return err
			}
		}
		return next(ctx, cmd)
	}
}

func TestACommitWithoutAnAnswerIsUnknown(t *testing.T) {
	lost := lostCommands{
		"timeout":  &net.OpError{Op: "read", Net: "tcp", Err: os.ErrDeadlineExceeded},
		"deadline": context.DeadlineExceeded,
		"closed":   io.EOF,
	}
	client := connect(t, testkit.Start(t, "redis").URL(), 0)
	client.AddHook(lost)
	box, err := redisinbox.Open(t.Context(), client, redisinbox.Config{Config: inbox.Config{Service: "shop"}})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "mails"}))

	for key := range lost {
		out, err := box.Do(t.Context(), inbox.Claim{Consumer: "mails", Key: "mail-" + key}, func(ctx context.Context) error {
			tx, err := redisinbox.Tx(ctx)
			return errors.Join(err, tx.Do("INCR", key))
		})
		if out != inbox.Failed || inbox.ClassOf(err) != driver.Unknown {
			t.Errorf("%s: %s, %v; want an unknown outcome", key, out, err)
		}
	}
}
