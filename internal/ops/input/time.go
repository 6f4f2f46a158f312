package input

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// zonedLayouts are RFC 3339, and what the CLI, PostgreSQL and Go print. They also read fractions of a second. None has
// the name of a zone without its offset, because time.Parse takes a name that it does not know for UTC.
var zonedLayouts = []string{
	time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700",
	"2006-01-02 15:04:05Z07:00", "2006-01-02 15:04Z07:00", "2006-01-02 15:04:05Z07",
	"2006-01-02 15:04:05 UTC", "2006-01-02 15:04 UTC", "2006-01-02 15:04:05 -0700 MST",
}

var zonelessLayouts = []string{time.DateTime, "2006-01-02 15:04", "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly}

// daysBack has the days that have a name.
var daysBack = map[string]int{"today": 0, "yesterday": 1}

// NamesDay reports whether a time is written with "today" or "yesterday", which depend on the time zone.
func NamesDay(text string) bool {
	day, _, _ := strings.Cut(Clean(text), " ")
	_, isNamed := daysBack[strings.ToLower(day)]

	return isNamed
}

// ParseTime reads "now", "2h ago", and a time that begins with its year, such as 2026-12-24T03:00:00Z.
//
// A search of the past gives a zone. Then a time without an offset is in that zone, "2h" means "2h ago", and "today" or
// "yesterday" can stand for the date. A time that is stored or acted on must leave no doubt, so these forms are refused
// if zone is nil.
func ParseTime(typed string, now time.Time, zone *time.Location) (time.Time, error) {
	text := Clean(typed)
	if strings.EqualFold(text, "now") {
		return now, nil
	}

	age, saysAgo := strings.CutSuffix(text, " ago")
	if d, err := ParseDuration(age); err == nil && age != "0" && !strings.ContainsAny(age, "+-") {
		if !saysAgo && zone == nil {
			return time.Time{}, fmt.Errorf(`%q is a duration, and not a time: write "%s ago", or a time such as `+
				"2026-12-24T03:00:00Z", typed, age)
		}
		return now.Add(-d), nil
	}

	if NamesDay(text) {
		if zone == nil {
			return time.Time{}, fmt.Errorf(`%q depends on the time zone: write it as 2026-12-24T03:00:00Z, or as "24h ago"`, typed)
		}
		day, _, _ := strings.Cut(text, " ")
		date := now.In(zone).AddDate(0, 0, -daysBack[strings.ToLower(day)])
		text = date.Format(time.DateOnly) + text[len(day):]
	}

	if at, ok := parseAny(zonedLayouts, text, time.UTC); ok {
		return at, nil
	}
	at, ok := parseAny(zonelessLayouts, text, cmp.Or(zone, time.UTC))
	switch {
	case !ok:
		return time.Time{}, fmt.Errorf(`%.100q is not a time: write it as 2026-12-24T03:00:00Z, "2h ago", or now`, typed)
	case zone == nil:
		return time.Time{}, fmt.Errorf("%q has no time zone: end the time of day with Z for UTC, or with an "+
			"offset such as +07:00", typed)
	}

	return at, nil
}

// parseAny reads a time in the first layout that fits. It refuses the zero time, which callers take for none.
func parseAny(layouts []string, text string, zone *time.Location) (time.Time, bool) {
	for _, layout := range layouts {
		if at, err := time.ParseInLocation(layout, text, zone); err == nil {
			return at.UTC(), !at.IsZero()
		}
	}

	return time.Time{}, false
}
