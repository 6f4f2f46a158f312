package letters

// A letter does not record the class of its error, but its text shows it. A consumer that has used up its retries begins
// the text with "gave up after". If it gives a message up at once, the text begins with the claim, as the handler's run
// has returned it. That happens for a permanent error, and for any error of a letter that a ramp has sent on trial.

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// FailsAgain says why a redrive of a letter's content is in vain while its handler stays the same. It is empty if the
// failure may have been temporary, or if an operator has edited the letter since.
func FailsAgain(ctx context.Context, s *system.System, j Judged) string {
	isUnprocessed := j.Verdict == dlq.New || j.Verdict == dlq.Unknown && j.MoveTo == ""
	if j.State != dlq.Waiting || !isUnprocessed || j.WaitsFor() != 0 || !wasGivenUpAtOnce(j.Letter) {
		return ""
	}

	history, _ := s.Letters.History(ctx, j.ID) // without it, the usual advice applies
	for _, e := range slices.Backward(history) {
		switch e.What {
		case "edited":
			return ""
		case "back":
			return "it has failed again after a redrive, so the same content will probably fail again unless the handler was fixed"
		case "collected":
			return "its error is permanent, so the same content will fail again unless the handler was fixed"
		}
	}

	return ""
}

// wasGivenUpAtOnce reports whether an error of the handler has made a letter without a further retry.
func wasGivenUpAtOnce(l *dlq.Letter) bool {
	byConsumer := l.Reason == dlq.Failed && !l.DiedAt.IsZero() // a letter from a retry queue has no time of death
	failure := errortext.Failure(l.Error)

	return byConsumer && failure.Immediate() && !failure.HasOwnFix()
}
