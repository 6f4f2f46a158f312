package dead

// When the PoisonQueue of a Watermill application poisons a message, the application also stores it as a dead letter. So one
// failure arrives twice, in either order, and the copy from the poison queue can come days later. The identity of a letter
// cannot join the two, because it lasts only while the letter waits unchanged.
//
// So each failed run of an application leaves a row in the table of links, which lasts as long as its letter. A copy that
// finds its run there adds nothing. A copy that does not find it becomes a letter, and the application's message completes that
// letter when it arrives. Two kinds of link tell these cases apart.

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// RunLinks are the two links that a failed run can have.
type RunLinks struct {
	Letter int64 // the application's own dead letter has arrived
	Copy   int64 // only the copy from the poison queue has arrived
}

// poisonedRun returns the run that the message names, if it is the copy from an application's poison queue. A program that
// requeues such a copy leaves the header on it, so the message may have died in another handler or in the broker since.
func (m *Message) poisonedRun() (_ wire.PoisonedRun, isCopy bool) {
	run, ok := wire.ParsePoisonedRun(Header(m, wire.HeaderPoisonedRun))
	handler := Header(m, wire.PoisonHandler)

	isPoisoned := handler != "" && Header(m, wire.HeaderReason) == "" && m.Headers[wire.HeaderDeath] == nil
	sameHandler := run.Handler == "" || run.Handler == handler

	return run, ok && isPoisoned && sameHandler && storedText(run.Consumer, driver.MaxConsumerBytes)
}

// adoptRun makes a copy the letter that the application stores for the same run.
func (d *Death) adoptRun(run wire.PoisonedRun, all []Registered) {
	d.IsPoisonCopy = true
	d.Reason = Poisoned // the message may have the error of an earlier attempt, too
	d.Error = ErrorText(Header(d.Message, wire.PoisonReason))
	d.ClaimedAt = storable(run.ClaimedAt)

	consumer := run.Consumer
	if i := slices.IndexFunc(all, func(c Registered) bool { return c.isApplicationNamed(run.Consumer) }); i >= 0 {
		consumer = all[i].Name // it may have been renamed since
	}

	d.RestorePoisoned()
	d.Message.Headers[wire.HeaderFingerprint] = hex.EncodeToString(run.Fingerprint)
	d.ReadPrints()
	d.MoveToApplication(consumer)
}

// identifyRun returns the links of the run in which an application's consumer has failed. name is the consumer as the
// message names it.
func (d *Death) identifyRun(name string) *RunLinks {
	if d.VirtualHost != wire.Application || name == "" {
		return nil
	}

	facts := []string{name, d.Key, string(d.Fingerprint), strconv.FormatInt(d.ClaimedAt.UnixMicro(), 10)}
	if d.Key == "" || d.ClaimedAt.IsZero() { // it has run without a claim
		facts = append(facts, d.Message.UUID, strconv.FormatInt(d.Redriven, 10))
	}
	run := Digest(facts...)

	return &RunLinks{Letter: LinkOf("letter of run " + run), Copy: LinkOf("copy of run " + run)}
}

// EarlierLinks returns the links that would show that the other message of the run has arrived.
func (d *Death) EarlierLinks() []int64 {
	switch {
	case d.RunLinks == nil:
		return nil
	case d.IsPoisonCopy:
		return []int64{d.RunLinks.Letter, d.RunLinks.Copy}
	default:
		return []int64{d.RunLinks.Copy}
	}
}

// LetterAmong returns the letter of the death's run in a result of lettersOfRuns, or 0.
func (d *Death) LetterAmong(byLink map[int64]int64) int64 {
	for _, link := range d.EarlierLinks() {
		if id := byLink[link]; id != 0 {
			return id
		}
	}

	return 0
}

// LinkOf returns the hash under which the table of links has a text.
func LinkOf(text string) int64 {
	sum := sha256.Sum256([]byte(text))
	return int64(binary.BigEndian.Uint64(sum[:])) //nolint:gosec // the same bits
}
