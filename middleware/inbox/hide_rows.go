package inbox

import (
	"crypto/rand"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// newClaims returns the claims that the run has inserted.
func (r *run) newClaims() (claims []Claim) {
	for _, row := range r.claims {
		if row.record.New {
			claims = append(claims, row.record.Claim)
		}
	}
	if r.claimedNewMessage() {
		claims[0] = r.claim // the user's code looks for the message's key, also if a spare stands in for it
	}
	return claims
}

func (h *hider) hideClaims() error {
	if h.inbox.sharing.keeper == nil {
		return nil
	}

	h.prefix = rand.Text()
	for i, c := range h.newClaims() {
		if err := h.changeClaim(c, "message_key = ?", sqldb.UTF8(h.hiddenKey(i))); err != nil {
			return fmt.Errorf("hide the claim: %w", err)
		}
	}
	return nil
}

func (h *hider) hiddenKey(i int) string { return fmt.Sprint(h.prefix, "-", i) }

// revealClaims returns result, unless it fails.
func (h *hider) revealClaims(result error) error {
	for i, c := range h.newClaims() {
		if err := h.revealClaim(c, Claim{Consumer: c.Consumer, Key: h.hiddenKey(i)}); err != nil {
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
	if err == nil && c.Lane != "" && r.inbox.sharing.table.Lanes {
		err = r.changeClaim(c, "sekali_lane = ?, sekali_type = ?", []byte(c.Lane), []byte(c.Type))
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
