package dlq

import (
	"context"

	"github.com/sekali-mq/sekali/dlq/internal/verdict"
)

// Verdict says what the consumer's inbox can prove about a letter.
type Verdict = verdict.Verdict

// The verdicts.
const (
	// New: it was never processed. A redrive sends it.
	New Verdict = verdict.New
	// Processed: there is a claim with the same content. A redrive resolves the letter
	// without sending it.
	Processed Verdict = verdict.Processed
	// Conflict: there is a claim of the key with other content.
	Conflict Verdict = verdict.Conflict
	// Split: the claim was committed without all of its writes.
	Split Verdict = verdict.Split
	// Unknown: nothing is proven. The judgement says why.
	Unknown Verdict = verdict.Unknown
)

// Verdicts returns all verdicts.
func Verdicts() []Verdict { return verdict.Verdicts() }

// Judgement is a verdict with its reason. Its fields are:
//
//	Verdict         Verdict // Verdict on the letter.
//	Compared        bool    // the letter has the same content as the claim. If a Processed letter is not compared, a redrive leaves it,
//	                        // unless RedriveConfig.TrustKey is set.
//	Why             string  // Why in a sentence for an operator.
//	Inbox           string  // Inbox that was asked, by its name in Config.Inboxes. Empty if there is none.
//	FirstLetter     int64   // FirstLetter is the ID of another letter of the same event that was edited or sent as new. That letter may
//	                        // have been deleted since. No redrive sends this copy: it is resolved once the verdict is Processed. But a
//	                        // letter without a key may be another event with the same content, and can be sent.
//	EarlierKey      string  // EarlierKey is set if an edit has changed the letter's key, while a copy could still take effect under
//	                        // this key.
//	ProcessedBy     string  // ProcessedBy names a consumer if the verdict Processed rests only on its claim for the letter as it was
//	                        // before an edit, such as a move to another consumer. A redrive leaves the letter: TrustKey resolves it,
//	                        // and AsNew sends it.
//	MoveTo          string  // MoveTo is set if the letter has not followed its consumer to a new queue. The verdict is then Unknown,
//	                        // Conflict or Split. Give it to Edit.Queue.
//	HasStoredEvents bool    // HasStoredEvents is set if the letter is Processed, and the middleware of an earlier release has stored
//	                        // events with its claim, which it may never have published. A redrive sends the letter instead of resolving
//	                        // it, and its consumer then publishes them.
type Judgement = verdict.Judgement

// Judge looks up the claims of letters, as they are now. The letters must come from
// Each or Get. The judgements have the same order.
func (l *Letters) Judge(ctx context.Context, letters ...*Letter) (_ []Judgement, err error) {
	return verdict.Judge(ctx, l.table, letters...)
}
