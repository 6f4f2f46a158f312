package inbox

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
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

// already asks Config.Already about each form of the key that an older table may have.
func (r *run) already() (done bool, err error) {
	claims := []Claim{r.claim}
	if r.aliased != nil && r.aliased.record.New {
		claims = append(claims, r.aliased.record.Claim)
	}
	if original := r.claim; r.hiding.given != r.claim.Key && wire.PlainText(r.hiding.given) {
		original.Key = r.hiding.given
		claims = append(claims, original)
	}

	for _, c := range claims {
		if done, err = r.inbox.config.Already(r, c); done || err != nil {
			break
		}
	}
	return done, err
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

// newClaims returns the claims that the run has inserted.
func (r *run) newClaims() (claims []Claim) {
	if r.record.New {
		claims = append(claims, r.claim)
	}
	if r.aliased != nil && r.aliased.record.New {
		claims = append(claims, r.aliased.record.Claim)
	}
	for _, p := range r.batch {
		if p.record.New {
			claims = append(claims, p.record.Claim)
		}
	}
	return claims
}

func (r *run) hideClaims() error {
	if r.inbox.sharing.keeper == nil {
		return nil
	}

	r.hiding.prefix = rand.Text()
	for i, c := range r.newClaims() {
		if err := r.changeClaim(c, "message_key = ?", sqldb.UTF8(r.hiddenKey(i))); err != nil {
			return fmt.Errorf("hide the claim: %w", err)
		}
	}
	return nil
}

func (r *run) hiddenKey(i int) string { return fmt.Sprint(r.hiding.prefix, "-", i) }

// revealClaims returns result, unless it fails.
func (r *run) revealClaims(result error) error {
	for i, c := range r.newClaims() {
		if err := r.revealClaim(c, Claim{Consumer: c.Consumer, Key: r.hiddenKey(i)}); err != nil {
			return fmt.Errorf("put the hidden claim back: %w", err)
		}
	}
	return result
}

// revealClaim gives a claim its key again. If the user has inserted a row with that key, that row becomes the claim.
func (r *run) revealClaim(c, hidden Claim) error {
	taken, err := r.hasRow(c)
	if err != nil {
		return err
	}
	if !taken {
		return r.changeClaim(hidden, "message_key = ?", sqldb.UTF8(c.Key))
	}

	switch table := r.inbox.sharing.table; {
	case len(c.Fingerprint) == 0:
	case table.Content:
		err = r.changeClaim(c, "fingerprint = ?, content_print = ?", c.Fingerprint, c.Content)
	case table.Fingerprint:
		err = r.changeClaim(c, "fingerprint = ?", c.Fingerprint)
	}
	if err == nil {
		text, args := r.onClaim(hidden, "DELETE FROM our_table")
		_, err = r.tx.Exec(r, text, args...)
	}
	return err
}

// checkBesideCall refuses the InTx with which the handler of a call writes the row of its own message. The claim comes
// with the answer, which would then be dropped as a duplicate.
func (r *run) checkBesideCall() error {
	c, ok := Current(r.caller)
	if !ok || txn.ScopeOf(r.caller).Call == nil {
		return nil
	}

	taken, err := r.hasRow(c)
	if taken {
		return driver.ConfigErrorf("InTx", "the handler of a call inserts its own message into table %s, so its answer "+
			"would be taken for a duplicate: remove that INSERT", r.inbox.sharing.table.Name)
	}
	return err
}

func (r *run) hasRow(c Claim) (bool, error) {
	var n int
	text, args := r.onClaim(c, "SELECT count(*) FROM our_table")
	err := r.tx.QueryRow(r, text, args...).Scan(&n)
	return n > 0, err
}

func (r *run) changeClaim(c Claim, set string, values ...any) error {
	if r.inbox.sharing.table.MySQL() { // the time may change with each UPDATE
		set += ", processed_at = processed_at"
	}

	text, args := r.onClaim(c, "UPDATE our_table SET "+set, values...)
	_, err := r.tx.Exec(r, text, args...)
	return err
}

// onClaim completes a statement for the row of a claim.
func (r *run) onClaim(c Claim, text string, args ...any) (string, []any) {
	table := r.inbox.sharing.table
	text, args = table.Compose(text+" WHERE consumer_name = ? AND message_key = ?",
		append(args, sqldb.UTF8(c.Consumer), sqldb.UTF8(c.Key))...)
	return strings.Replace(text, "our_table", table.Quoted, 1), args
}

// noteOpaque records that the user's code of ctx has taken the *sql.Tx.
func noteOpaque(ctx context.Context) {
	if r := runOf(ctx); r != nil {
		r.hiding.opaque.Store(true)
	}
}
