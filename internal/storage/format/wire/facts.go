package wire

import (
	"cmp"
	"encoding/hex"
	"errors"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

// Facts are what a consumer knows about a message that it makes a delayed retry or a dead letter.
// They travel as text headers.
type Facts struct {
	// Attempts that failed so far.
	Attempts int
	// Waits in a row so far.
	Waits int
	// FirstFailure of the message. Zero if no attempt failed.
	FirstFailure time.Time
	// NotBefore is the earliest time of the next attempt. Only earlier releases wrote it, for their retry queues.
	NotBefore time.Time
	// Unspent is by how much the waits that the handler asked for were shorter than the consumer's delays. The message
	// gets that time after its last attempt. A dead letter does not keep it.
	Unspent time.Duration
	// AwaitsRelease is when the message first waited for another release of its service. Zero if it never has. A dead
	// letter does not keep it.
	AwaitsRelease time.Time
	// Pending is the wait that the handler has asked for. A dead letter keeps only its beginning.
	Pending Pending
	// Queue, Exchange and RoutingKey that the message first came by, see inbound.AMQP.Origin.
	Queue, Exchange, RoutingKey string

	// Redriven reports that an operator sent the message again. Only Before sets it.
	Redriven bool
	// Trial reports that the first failure makes it a dead letter. Only Before sets it.
	Trial bool

	// ClaimedAt is when an attempt last inserted the claim, by the database's clock.
	ClaimedAt time.Time
	// FirstError says why the first attempt failed. It may say more than the last one, such as that a request was sent.
	FirstError string
	// OtherError is the earliest error of an attempt with another cause than FirstError. After the errors A, B and A,
	// neither the first nor the last one shows B.
	OtherError string
	// LastError says why a retry is necessary. Nil for a dead letter.
	LastError error
	// Reason why the message is a dead letter. Nil for a retry, which has none of the
	// fields below.
	Reason error
	// Consumer that made it a dead letter.
	Consumer string
	// Key in its stored form. Empty if there was none.
	Key string
	// Fingerprint of the content.
	Fingerprint []byte
}

// Write replaces the facts of an earlier retry or death in the text headers of a message.
// It removes headers that belong to one delivery.
func (f Facts) Write(headers map[string]string) {
	for _, name := range []string{
		HeaderAttempt, HeaderWaits, HeaderFirstFailure, HeaderLastError, HeaderReason, HeaderConsumer, HeaderLetterKey, HeaderFingerprint, HeaderClaimedAt, HeaderDiedAt,
		HeaderNotBefore, HeaderAwaitsRelease, HeaderUnspent, HeaderFirstError, HeaderPendingSince, HeaderPendingUntil, HeaderPendingDue,
		HeaderOtherError,
	} {
		delete(headers, name)
	}
	maps.DeleteFunc(headers, func(name, _ string) bool { return Broker(name) })
	headers[HeaderAttempt] = strconv.Itoa(f.Attempts)
	if f.Waits > 0 {
		headers[HeaderWaits] = strconv.Itoa(f.Waits)
	}
	setTime(headers, HeaderFirstFailure, f.FirstFailure)
	setTime(headers, HeaderNotBefore, f.NotBefore)
	setTime(headers, HeaderClaimedAt, f.ClaimedAt)
	if f.LastError != nil {
		headers[HeaderLastError] = Reason(f.LastError)
	}
	if last := Reason(cmp.Or(f.Reason, f.LastError)); !strings.Contains(last, f.FirstError) {
		headers[HeaderFirstError] = FirstError(f.FirstError)
	}
	if !strings.Contains(Reason(f.Reason), f.OtherError) {
		headers[HeaderOtherError] = FirstError(f.OtherError)
	}
	headers[HeaderQueue], headers[HeaderExchange], headers[HeaderRoutingKey] = f.Queue, f.Exchange, f.RoutingKey
	if f.Reason == nil {
		setTime(headers, HeaderAwaitsRelease, f.AwaitsRelease)
		f.Pending.Write(headers)
		if f.Unspent > 0 {
			headers[HeaderUnspent] = f.Unspent.String()
		}
		return
	}
	headers[HeaderReason] = Reason(f.Reason)
	if f.Pending.Waits() {
		setTime(headers, HeaderPendingSince, f.Pending.Since)
	}
	setTime(headers, HeaderDiedAt, time.Now())
	set(headers, HeaderConsumer, f.Consumer)
	set(headers, HeaderLetterKey, f.Key)
	set(headers, HeaderFingerprint, hex.EncodeToString(f.Fingerprint))
}

// NoteError takes the error of a failed attempt, and keeps it if it is the first, or the first with another cause.
func (f *Facts) NoteError(err error) {
	switch {
	case f.FirstError == "":
		f.FirstError = Reason(err)
	case f.OtherError == "" && !SameCause(f.FirstError, Reason(err)):
		f.OtherError = Reason(err)
	}
}

// SameCause reports whether two errors of one message differ at most in numbers and other data. The earlier one may be
// cut, as in a header.
func SameCause(earlier, later string) bool {
	cause := func(text string) string {
		return errorkind.Cause(FirstError(errortext.Failure(text).OfHandler()), "", nil)
	}

	return strings.Contains(later, earlier) || FirstError(later) == earlier || cause(earlier) == cause(later)
}

func set(headers map[string]string, name, value string) {
	if value != "" {
		headers[name] = value
	}
}

func setTime(headers map[string]string, name string, at time.Time) {
	if !at.IsZero() {
		headers[name] = at.UTC().Format(time.RFC3339Nano)
	}
}

// maxCount limits the counts that are read from headers. Anyone can write those, and
// arithmetic with them must not overflow.
const maxCount = 1 << 20

// HeaderReader is the part of a message from which Facts are read.
type HeaderReader interface {
	Header(name string) (any, bool)
}

// Before reads what earlier deliveries of a message left in its headers: Attempts, Waits,
// Unspent, FirstFailure, FirstError, OtherError, ClaimedAt, AwaitsRelease, Pending and Redriven. A message with a reason is
// a dead letter that someone has requeued by other means. It starts again with no attempts, or its old ones would
// make it a dead letter at once.
func Before(m HeaderReader) (f Facts) {
	f.Redriven = header(m, HeaderRedrive) != ""
	attempts, dead := header(m, HeaderAttempt), header(m, HeaderReason) != ""
	f.Trial = f.Redriven && !dead && header(m, HeaderTrial) != ""
	if attempts == "" || dead {
		return f // this includes most messages: they come for the first time
	}
	f.Attempts, f.Waits = count(attempts), count(header(m, HeaderWaits))
	f.FirstFailure, _ = time.Parse(time.RFC3339Nano, header(m, HeaderFirstFailure))
	if f.Attempts > 0 { // the error of a wait is no attempt's
		f.FirstError = cmp.Or(header(m, HeaderFirstError), header(m, HeaderLastError))
		f.OtherError = header(m, HeaderOtherError)
	}
	f.ClaimedAt, _ = time.Parse(time.RFC3339Nano, header(m, HeaderClaimedAt))
	f.AwaitsRelease, _ = time.Parse(time.RFC3339Nano, header(m, HeaderAwaitsRelease))
	f.Unspent, _ = time.ParseDuration(header(m, HeaderUnspent))
	f.Pending = PendingOf(func(name string) string { return header(m, name) })
	return f
}

// Early reports whether a retry came back before the time that its handler asked for. If so, it returns the facts
// with which the message goes on waiting.
func Early(m HeaderReader) (f Facts, early bool) {
	text := header(m, HeaderNotBefore)
	if text == "" { // most messages; the error of Parse would cost allocations
		return f, false
	}
	due, err := time.Parse(time.RFC3339Nano, text)
	if err != nil || !time.Now().Before(due) {
		return f, false
	}

	return Unchanged(m), true
}

// Unchanged returns the facts with which a message goes on waiting, although it has not run.
func Unchanged(m HeaderReader) Facts {
	f := Before(m)
	f.NotBefore, _ = time.Parse(time.RFC3339Nano, header(m, HeaderNotBefore))
	if text := header(m, HeaderLastError); text != "" {
		f.LastError = errors.New(text)
	}
	return f
}

func header(m HeaderReader, name string) string {
	v, _ := m.Header(name)
	text, _ := v.(string)
	return text
}

func count(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		return 0
	}
	return max(0, min(n, maxCount))
}
