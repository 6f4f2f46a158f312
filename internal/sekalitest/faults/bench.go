package faults

import (
	"log/slog"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
)

// bench is the test of one subject.
type bench struct {
	*Place

	t       testing.TB
	subject subject
	traits
	effects []*Counter
	vary    nature
	clean   *result
}

// subject is what a bench delivers its message to.
type subject interface {
	// prepare makes the two instances of the service that a story needs.
	prepare(s story) error
	// deliver delivers one copy until it is settled, or only once.
	deliver(s story, once bool, r *result)
	// redeliver delivers the message to the other instance.
	redeliver(r *result)
	// conclude completes a result whose tables were read. clean is nil for the first run.
	conclude(r, clean *result)
	// restartAlways gives each story new instances from now on. It reports false if that was so already.
	restartAlways() bool
}

// traits say by which rules a subject is judged.
type traits struct {
	calls    *calls.Config // nil if the handler makes no calls
	batch    bool
	service  bool // it is a handler of package service, and may rightly do nothing
	producer bool // it is a request or a job, which has no claim of the kit's

	hosted  bool // it is a handler of the application's Watermill router
	givesUp bool // its undisturbed run ends in a failure handler
}

// resolves reports whether one lost answer must not need an operator.
func (t traits) resolves() bool {
	return t.calls != nil && (t.calls.Remembers > 0 || t.searches() || t.mayRepeat())
}

// searches reports whether the other service can be asked what it did.
func (t traits) searches() bool {
	return t.calls != nil && (t.calls.Find != nil || t.calls.FindBy != nil)
}

// mayRepeat reports whether an effect must happen at least once, and not exactly once.
func (t traits) mayRepeat() bool { return t.calls != nil && t.calls.MayRepeat }

// answerTimeout is how long a message waits if the answer to its call was lost.
const answerTimeout = 2 * time.Second

// shortened returns the settings of a call without long waits.
func shortened(c calls.Config) calls.Config {
	c.Timeout, c.Logger = answerTimeout, slog.New(slog.DiscardHandler)
	c.FindAfter, c.Rate = min(c.FindAfter, answerTimeout), 0

	return c
}

// logGaps says what the test of a subject did not see.
func (b *bench) logGaps(name string) {
	b.t.Helper()
	if len(b.vary) > 0 {
		b.t.Logf("%s: compared only in part, because they differ between undisturbed runs: %s", name, b.vary)
	}
	if b.searches() {
		b.t.Logf("%s: not checked: that the search of the real service lags at most FindAfter (%s)", name, b.calls.FindAfter)
	}
}
