package faults

// A failure handler is tested as a part of the delivery that reaches it, so it meets the same faults as its handler. A
// handler that returns Permanent reaches it at once. One that always fails reaches it when no other job is left that could
// help: the test then makes its error permanent, in place of repeating it for MaxAttempts.

import (
	"errors"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/txn"
)

// FailureSuffix follows the name of a handler in the name of its failure handler.
const FailureSuffix = " (OnFailure)"

func isFailureHandler(name string) bool { return strings.HasSuffix(name, FailureSuffix) }

// gaveUp reports whether a failure handler has run.
func (r *result) gaveUp() bool { return slices.ContainsFunc(r.reached, isFailureHandler) }

// MayGiveUp implements Observer. After an injected fault, the message becomes a dead letter, which the test knows how to
// judge. But a message whose time for NotYet is over has no other way to end.
func (t *turn) MayGiveUp(cause error) (may bool) {
	t.locked(func() {
		may = !t.disturbed || errors.Is(cause, txn.ErrNotYet)
		t.on.givenUp.Add(1)
	})
	if may {
		t.result.mu.Lock()
		defer t.result.mu.Unlock()
		t.result.cause = cause
	}

	return may
}

// runAsLastAttempt runs a job that has failed, and whose handler may have a failure handler. It returns nil if none has run.
func (a *App) runAsLastAttempt(b *bench, j job) (*result, error) {
	isPaused := a.first.service.Ready() != nil // as for a missing table, which costs no attempt
	if isPaused || !slices.ContainsFunc(a.consumerOf(j).Handlers, isFailureHandler) {
		return nil, nil //nolint:nilnil,nilerr // see above
	}

	j.lastAttempt = true
	b.subject = trial{a, j}
	r, err := b.run(story{warm: true})
	if err != nil || !r.gaveUp() {
		return nil, err
	}

	return r, nil
}

// resetBreakers replaces the instances before their circuit breakers take the repetitions of one message for a bad deploy.
// A breaker opens after 20 runs of a failure handler in a row, or after 5 failed calls, and one story makes a few of them.
func (a *App) resetBreakers(next job) error {
	limit := int32(12)
	if a.consumerOf(next).Calls != nil {
		limit = 2
	}

	for max(a.first.givenUp.Load(), a.second.givenUp.Load()) >= limit {
		if err := a.restart(); err != nil {
			return err
		}
	}

	return nil
}
