package service_test

import (
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// The next try to write the hold no longer finds a waiting letter, so it stores a second one. The lane waits for that.
func TestALaneWhoseLetterWasRedrivenBeforeItsHoldOpensWhenTheCopyIsResolved(t *testing.T) {
	t.Parallel()
	p := startProjection(t, sqlite(t), service.Options{})
	testkit.Exec(t, p.pool, "CREATE TRIGGER no_holds BEFORE INSERT ON sekali_queued WHEN NEW.held_for = 1 "+
		"BEGIN SELECT RAISE(ABORT, 'the hold cannot be written'); END")

	stored := make(chan struct{})
	go func() {
		defer close(stored)
		p.change("a1!", "a2")
	}()
	until(t, "the message is a letter", func() bool { return count(t, p.pool, "sekali_dead_letters") == 1 })

	p.treatBadAs(service.RetryAfter(errors.New("the warehouse opens later"), service.Day))
	until(t, "the letter is sent", func() bool { // a redrive leaves a letter into which a copy is merged meanwhile
		return p.redriveAll(dlq.Filter{IDs: []int64{1}}).Sent == 1
	})
	<-stored
	until(t, "the copy holds the lane, and the redrive waits for its retry", func() bool {
		return count(t, p.pool, "sekali_queued WHERE held_for = 2 OR metadata LIKE '%warehouse%'") == 2
	})

	p.treatBadAs(nil)
	testkit.Exec(t, p.pool, "UPDATE sekali_queued SET due_at = created_at, "+
		"metadata = replace(metadata, 'sekali-not-before', 'was-not-before') WHERE metadata LIKE '%warehouse%'")
	p.await("a1!")
	p.bad.Store(nil)
	p.wantHeld("a", "a1!")

	if run := p.redriveAll(dlq.Filter{IDs: []int64{2}}); run.Sent != 0 || run.Resolved != 1 {
		t.Fatalf("the copy was not resolved: %+v", run)
	}
	p.await("a1! a2")
}
