package blackbox

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

// Run waits one CloseTimeout for a handler that hangs, not one in each layer, and says that it
// is still running. Kubernetes would kill the process after 30 s.
func TestRunReturnsAfterOneCloseTimeout(t *testing.T) {
	t.Parallel()
	const timeout = 4 * time.Second
	r := newRig(t)
	begun, release := make(chan struct{}, 1), make(chan struct{})
	app := r.service(r.store(4), service.Config{Router: router.Config{CloseTimeout: timeout}}, func(ctx context.Context, body []byte) error {
		begun <- struct{}{}
		<-release
		return effect(ctx, body)
	})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- app.Run(ctx) }()
	r.eventually("the service is ready", func() bool { return app.Ready() == nil })
	r.send(event("event", "effect"))
	<-begun

	start := time.Now()
	cancel()
	err := <-done
	if spent := time.Since(start); spent < timeout || spent > 2*timeout {
		t.Errorf("ended after %s, want %s and a little", spent, timeout)
	}
	if err == nil {
		t.Fatal("no error although a handler was still running")
	}
	r.says(err.Error(), "1 handlers", "4s", "delivered again", "CloseTimeout")
	for _, word := range []string{"All messages processed", "Cannot close router"} {
		if strings.Contains(r.log.String(), word) {
			t.Errorf("the log contains %q", word)
		}
	}
	r.eventually("the message is in its queue again", func() bool { return r.ready(queue) == 1 })
	close(release)
	r.eventually("the handler commits after all", func() bool { return r.of(inbox.Processed) == 1 })
	r.effects(1)
}

// After a clean end, operators do not see the last state of the old process beside the new one.
func TestOperatorsDoNotSeeAProcessThatEnded(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	app := r.service(r.store(4), service.Config{}, effect)
	box := app.Inbox()
	seen := func() int {
		all, err := box.Processes(t.Context())
		r.must(err)
		return len(slices.DeleteFunc(all, func(p inbox.Process) bool { return p.Ended }))
	}
	stop := r.run(app)
	private.Of(box).Stopped(queue, errors.New("no such item"))
	r.eventually("operators see the process", func() bool { return seen() == 1 })
	stop()
	if n := seen(); n != 0 {
		t.Errorf("operators still see %d processes", n)
	}
}
