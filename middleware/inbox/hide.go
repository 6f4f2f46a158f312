package inbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
)

// A run inserts its claim first. If the user's own deduplication looks into the same table, it finds that claim, and
// takes a new message for a duplicate. So a run that may have been misled hides its claims under other keys while the
// user's code runs. The transaction has still written the real keys, so copies wait for it as usual.

// hiding is the state of one run.
type hiding struct {
	given  string // the key before StoredKey
	wanted bool   // an earlier run of the message may have found its claim
	trial  bool   // that run had an effect, so this one counts only if it inserts into the table

	prefix  string      // of the other keys; "" while the claims are visible
	skipped int         // the accesses of Config.Already
	opaque  atomic.Bool // the user's code has called SQLTx, whose statements we do not see
}

// use is what the user's statements do with the table of claims.
type use struct {
	looks, inserts bool
	acts           bool // they change something else
}

func (r *run) use(skip int) (u use) {
	table := &r.inbox.sharing.table
	for _, a := range r.joined.Accesses()[skip:] {
		u.looks = u.looks || slices.Contains(a.Reads, table.Name)
		for _, c := range a.Changes {
			claims := c.Table == table.Name && c.Inserts
			u.inserts, u.acts = u.inserts || claims, u.acts || !claims
		}
	}

	// Only a table that the user made lacks the fingerprint. Unseen statements may do anything with it.
	u.inserts = u.inserts || r.hiding.opaque.Load() && !table.Fingerprint
	u.looks = u.looks || u.inserts
	return u
}

var errAlready = errors.New("done before Sekali was in use")

// beforeHandler hides the claims if that is known to be needed, and asks Config.Already about a new claim.
func (r *run) beforeHandler() error {
	if hides, _ := r.inbox.sharing.hidesFrom(r.claim.Consumer); hides || r.hiding.wanted {
		if err := r.hideClaims(); err != nil {
			return err
		}
	}
	if r.inbox.config.Already == nil || !r.record.New {
		return nil
	}

	done, err := r.already()
	if err == nil && done && r.hiding.prefix == "" && r.use(0).looks {
		if err = r.hideClaims(); err == nil {
			done, err = r.already()
		}
		if err == nil && !done {
			r.alwaysHide("Config.Already")
		}
	}
	r.hiding.skipped = len(r.joined.Accesses())

	switch {
	case err != nil:
		return fmt.Errorf("Already: %w", err)
	case done && r.mode == Enforce:
		return errAlready
	case done:
		r.wouldBe = Duplicate
	}
	return nil
}

var errSawClaim = errors.New("the run is repeated, because its statements may have found its own claim")

// afterHandler takes the result of the user's code. It puts hidden claims back, or repeats a run that should have hidden
// them.
func (r *run) afterHandler(err error) error {
	s := &r.inbox.sharing
	if s.keeper == nil {
		return err
	}

	u := r.use(r.hiding.skipped)
	switch hides, known := s.hidesFrom(r.claim.Consumer); {
	case r.hiding.prefix != "":
		return r.afterHidden(u, err)
	case !u.looks:
	case r.claim.Consumer == "" && u.inserts && err == nil:
		return r.checkBesideCall()
	case len(r.newClaims()) == 0:
	case u.inserts, !u.acts, hides:
		r.hiding.wanted = true
		return r.tx.Repeat(errSawClaim)
	case !known: // it may have recorded a duplicate, or only read about its claim
		r.hiding.wanted, r.hiding.trial = true, true
		return r.tx.Repeat(errSawClaim)
	}
	return err
}

// afterHidden is afterHandler for a run that has hidden its claims.
func (r *run) afterHidden(u use, err error) error {
	s := &r.inbox.sharing
	switch hides, _ := s.hidesFrom(r.claim.Consumer); {
	case r.hiding.trial && !u.inserts && !hides:
		s.hides.LoadOrStore(r.claim.Consumer, false)
		s.learned.Store(true)
		r.Warn("the handler reads table " + s.table.Name + ", where it finds the claim of its own message: " +
			"if it looks for duplicates there, remove that check")

		r.hiding.wanted, r.hiding.trial = false, false
		return r.tx.Repeat(errSawClaim)
	case r.hiding.wanted && (u.inserts || u.acts):
		r.alwaysHide("the handler")
	}

	if err == nil || succeeded(err) || errors.Is(err, errAlready) {
		return r.revealClaims(err)
	}
	return err
}

// hidesFrom returns the entry of a consumer in s.hides.
func (s *sharing) hidesFrom(consumer string) (hides, known bool) {
	if !s.learned.Load() {
		return false, false
	}
	entry, known := s.hides.Load(consumer)
	hides, _ = entry.(bool)
	return hides, known
}

// alwaysHide spares the later runs of the consumer a second try.
func (r *run) alwaysHide(who string) {
	s := &r.inbox.sharing
	s.hides.Store(r.claim.Consumer, true)
	s.learned.Store(true)
	r.Warn(who + " may look for duplicates in table " + s.table.Name + ", so Sekali hides each new claim from it, which " +
		"costs three statements: remove that check when Sekali knows all its rows, see docs/guides/adopting.md")
}

// noteOpaque records that the user's code of ctx has taken the *sql.Tx.
func noteOpaque(ctx context.Context) {
	if r := runOf(ctx); r != nil {
		r.hiding.opaque.Store(true)
	}
}
