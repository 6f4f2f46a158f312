package times

import "time"

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}

	return a
}

// Earlier returns the earlier of two times.
func Earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}

	return a
}

// RoundUp rounds up to a whole second, so that a printed time is the stored one.
func RoundUp(t time.Time) time.Time { return t.Add(time.Second - 1).Truncate(time.Second) }

// Stamp prints a time for an operator, in whole seconds.
func Stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Exact prints a time for a flag, with its fraction of a second.
func Exact(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
