package times

import "time"

func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}

	return a
}

func Stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func Exact(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

// RoundUp rounds up, so that a printed time is the stored one.
func RoundUp(t time.Time) time.Time { return t.Add(time.Second - 1).Truncate(time.Second) }
