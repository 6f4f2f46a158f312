package dead

// The last error of a letter can hide what happened: one attempt timed out after the courier had the request, and all
// others found the courier unavailable. So a retry carries its first error in a header, and in another header the
// first error with a different cause. The letter keeps both.

import "github.com/sekali-mq/sekali/internal/storage/format/wire"

// ReadEarlierErrors sets FirstError and OtherError from the letter's headers.
func ReadEarlierErrors(l *Letter) {
	if first := ErrorText(Header(l.Message, wire.HeaderFirstError)); Differs(first, l.Error) {
		l.FirstError = first
	}
	if other := ErrorText(Header(l.Message, wire.HeaderOtherError)); Differs(other, l.Error) {
		l.OtherError = other
	}
}

// Differs reports whether two errors of a letter have different causes. An empty text is no error.
func Differs(earlier, later string) bool {
	return earlier != "" && later != "" && !wire.SameCause(earlier, later)
}
