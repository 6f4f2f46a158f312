package inbox

import (
	"errors"
	"slices"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// A run inserts its claim first. If the user's own deduplication looks into the same table, it finds that claim, and
// takes a new message for a duplicate. So a run that may have been misled hides its claims under other keys while the
// user's code runs. The transaction has still written the real keys, so copies wait for it as usual.

// hideRequest is what a run that has used the table of claims asks of the next run of its attempt.
type hideRequest uint8

const (
	noHiding hideRequest = iota
	// hideNext: the handler has inserted into the table, or has read it and done nothing else.
	hideNext
	// hideOnTrial: the handler has read the table, and written elsewhere. It may have recorded a duplicate, or only
	// read about its claim. The next run counts only if the handler then inserts into the table.
	hideOnTrial
)

// hidingPolicy is what earlier messages have shown about a consumer's handler.
type hidingPolicy struct {
	always      atomic.Bool // it looks for duplicates, so each run hides its claims
	passedTrial atomic.Bool // it only reads about its claim, see hideOnTrial
}

var errSawClaim = errors.New("the run is repeated, because its statements may have found its own claim")

// tableUse is what the user's statements have done with the table of claims.
type tableUse struct {
	looks   bool // they have read it, or inserted into it
	inserts bool
	acts    bool // they have made any other change
}

// tableUse reads the user's statements, without the first skip of them.
func (r *run) tableUse(skip int) (use tableUse) {
	table := &r.inbox.sharing.table
	for _, access := range r.joined.Accesses()[skip:] {
		use.looks = use.looks || slices.Contains(access.Reads, table.Name)
		for _, change := range access.Changes {
			if change.Table == table.Name && change.Inserts {
				use.inserts = true
			} else {
				use.acts = true
			}
		}
	}

	// Only a table that the user made lacks the fingerprint. Unseen statements may do anything with it.
	if r.tx.Unseen.Load() && !table.Fingerprint {
		use.inserts = true
	}
	use.looks = use.looks || use.inserts
	return use
}

// repeatIfMisled takes the result of a handler that could see its claims. If the handler may have found one, the run
// is rolled back, and repeated with hidden claims.
func (r *run) repeatIfMisled(use tableUse, result error) error {
	if !use.looks || r.inbox.sharing.keeper == nil {
		return result
	}

	policy := &r.plan.hiding
	switch {
	case r.claim.Consumer == "" && use.inserts && result == nil:
		return r.checkBesideCall()
	case len(r.newClaims()) == 0:
		return result
	case use.inserts, !use.acts, policy.always.Load():
		r.hide = hideNext
	case policy.passedTrial.Load():
		return result
	default:
		r.hide = hideOnTrial
	}
	return r.tx.Repeat(errSawClaim)
}

func (r *run) mustHideClaims() bool { return r.hide != noHiding || r.plan.hiding.always.Load() }

// hider is the state of a run in which the user's code may look for duplicates itself.
type hider struct {
	*run

	prefix string // of the keys under which the claims are hidden; "" while they are visible
}

// handleWithUsersDeduplication is step 3 with Config.Already, with hidden claims, or with both.
func (r *run) handleWithUsersDeduplication(fn handler) error {
	h := &hider{run: r}
	if r.mustHideClaims() {
		if err := h.hideClaims(); err != nil {
			return h.finish(tableUse{}, err)
		}
	}

	result := h.askAlready()
	ofAlready := len(r.joined.Accesses())
	if result == nil {
		r.tx.TakeUsage() // Already's use of the transaction is not the handler's
		result = r.callHandler(fn)
	}

	use := r.tableUse(ofAlready)
	if h.prefix == "" {
		return r.repeatIfMisled(use, result)
	}
	return h.finish(use, result)
}

// finish learns from a run with hidden claims, and puts the claims back if the run is to commit.
func (h *hider) finish(use tableUse, result error) error {
	policy := &h.plan.hiding
	onlyReads := h.hide == hideOnTrial && !use.inserts && !policy.always.Load()
	if onlyReads {
		policy.passedTrial.Store(true)
		h.Warn("the handler reads table " + h.inbox.sharing.table.Name + ", where it finds the claim of its own message: " +
			"if it looks for duplicates there, remove that check")
		h.hide = noHiding
		return h.tx.Repeat(errSawClaim)
	}

	if h.hide != noHiding && (use.inserts || use.acts) {
		h.alwaysHide("the handler")
	}
	if isSuccess(result) || errors.Is(result, errAlready) {
		return h.revealClaims(result)
	}
	return result
}

// alwaysHide spares the later messages of the consumer a second run.
func (h *hider) alwaysHide(who string) {
	h.plan.hiding.always.Store(true)
	h.Warn(who + " may look for duplicates in table " + h.inbox.sharing.table.Name + ", so Sekali hides each new " +
		"claim from it, which costs three statements: remove that check when Sekali knows all its rows, see " +
		advice.Manual + "guides/adopting.md")
}
