package inboxlink

import (
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ConsumerVersion is the version of a consumer's row, see package shown. It leaves out the horizon, which every purge
// moves.
func ConsumerVersion(c driver.Consumer) string {
	return shown.Version(c.Name, c.Service, c.Queue, c.KeyRule, c.Mode.String(), c.PausedSince, c.PausedBy, c.PausedWhy)
}

// CheckConsumer refuses a row that has another version than the operator saw. An empty version accepts every row.
func CheckConsumer(row driver.Consumer, version string) error {
	if version == "" || version == ConsumerVersion(row) {
		return nil
	}

	pause := "is not paused"
	if row.Paused() {
		pause = fmt.Sprintf("is paused since %s by %s (%s)", times.Stamp(row.PausedSince), row.PausedBy, row.PausedWhy)
	}

	return shown.Changedf("%s has changed since it was shown: it %s, and has the queue %q, the key rule %q and the mode %s",
		row.Name, pause, row.Queue, row.KeyRule, row.Mode)
}

// ClaimVersion is the version of a claim. A claim that is forgotten and made again has another one.
func ClaimVersion(r driver.Record) string { return shown.Version(r.ProcessedAt, r.Fingerprint) }

// CheckClaim refuses a claim that has another version than the operator saw. An empty version accepts every claim, and
// so does a record without a claim, which leaves nothing to change.
func CheckClaim(r driver.Record, version string) error {
	if version == "" || !r.Found || version == ClaimVersion(r) {
		return nil
	}

	state := "processed"
	if r.Split() {
		state = "split"
	}

	return shown.Changedf("the claim has changed since it was shown: it is now that of a run that was %s at %s",
		state, times.Stamp(r.ProcessedAt))
}
