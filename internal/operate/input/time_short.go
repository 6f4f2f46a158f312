package input

import (
	"regexp"
	"strconv"
	"time"
)

// The web console prints times in short forms, such as "5 Jan 14:03", and operators copy them into its filters.

// shortTime has the day, the month, the year, and the rest: the time of day and the zone. A due time ends with its
// distance from now.
var shortTime = regexp.MustCompile(`^(\d\d?) ([A-Za-z]{3})(?: (\d{4}))?( [^()]*?)?(?: \((?:in .+|.+ ago)\))?$`)

// timeOfDay is how a graph labels its steps.
var timeOfDay = regexp.MustCompile(`^\d\d?:\d\d(?::\d\d)?$`)

// A date without a year is at most daysAhead days after today, and otherwise in the past. Most dates that operators
// look for are over, but retries are due in the near future.
const daysAhead = 30

// NeedsYear reports whether a time is so far from now that its day and month could be read as a date of another year.
// It leaves a margin, because a page is read later than it is printed.
func NeedsYear(t, now time.Time) bool {
	return t.Before(now.AddDate(0, -10, 0)) || t.After(now.AddDate(0, 0, daysAhead-2))
}

// withISODate rewrites "5 Jan 14:03" as "2027-01-05 14:03". It returns other texts as they are.
func withISODate(text string, now time.Time) string {
	m := shortTime.FindStringSubmatch(text)
	if m == nil {
		return text
	}
	day, month, year, rest := m[1], m[2], m[3], m[4]

	date, err := time.Parse("2 Jan", day+" "+month) // in the year 0, which has a 29 February
	if err != nil {
		return text
	}
	if year == "" {
		latest := now.UTC().AddDate(0, 0, daysAhead)
		year = strconv.Itoa(latest.Year())
		if date.AddDate(latest.Year(), 0, 0).After(latest) {
			year = strconv.Itoa(latest.Year() - 1)
		}
	}

	return year + date.Format("-01-02") + rest
}

// withLatestDate puts the date before a time of day: today, or yesterday if that time has not come yet.
func withLatestDate(clock string, now time.Time) string {
	padded := clock
	if clock[1] == ':' {
		padded = "0" + clock
	}
	if padded > now.Format(time.TimeOnly) {
		now = now.AddDate(0, 0, -1)
	}

	return now.Format(time.DateOnly) + " " + clock
}
