package inbox

import "github.com/sekali-mq/sekali/middleware/inbox/driver"

// applyMode lets the handler run for a duplicate or a conflict if the consumer is in mode Observe. The hooks then get
// the finding as Event.WouldBe. earlier is the claim of the message's first copy, if there is one.
func (r *run) applyMode(found finding, earlier driver.Record) finding {
	skipsHandler := found.outcome == Duplicate || found.outcome == Conflict
	if r.mode == Enforce || !skipsHandler {
		return found
	}

	r.measured.wouldBe = found.outcome
	if found.outcome == Duplicate {
		r.tx.Original = earlier.Fingerprint
	}
	return finding{outcome: Processed}
}
