package input

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"
)

// maxInput is the longest duration or time, in bytes.
const maxInput = 100

var (
	durationPart = regexp.MustCompile(`^(\d+\.?\d*|\.\d+) ?(\pL+)(?:, | )?`)

	errDuration = errors.New("write a time as in 30d, 12h or 5m")
	errTooLong  = errors.New("the longest time is 106751d")
)

// tidy is Clean with single blanks between words.
func tidy(text string) string { return strings.Join(strings.Fields(Clean(text)), " ") }

// ParseDuration reads what time.ParseDuration does, and also "90d", "2 weeks" or "1 day, 12 hours".
func ParseDuration(text string) (time.Duration, error) {
	if len(text) > maxInput {
		return 0, errDuration
	}
	text = tidy(text)
	if d, err := time.ParseDuration(text); err == nil {
		return d, nil
	}

	rest, negative := strings.CutPrefix(strings.TrimPrefix(text, "+"), "-")
	var sum time.Duration
	for more := true; more; more = rest != "" {
		part := durationPart.FindStringSubmatch(rest)
		if part == nil {
			return 0, errDuration
		}
		base, factor, err := durationUnit(part[2])
		if err != nil {
			return 0, err
		}

		d, err := time.ParseDuration(part[1] + base)
		if err != nil || int64(d) > int64(math.MaxInt64-sum)/factor {
			return 0, errTooLong
		}
		sum, rest = sum+time.Duration(int64(d)*factor), rest[len(part[0]):]
	}

	if negative {
		sum = -sum
	}
	return sum, nil
}

// durationUnit returns a unit as a multiple of one that time.ParseDuration knows.
func durationUnit(name string) (base string, factor int64, err error) {
	if name == "M" {
		return "", 0, errors.New("M can mean minutes or months: write 3m for 3 minutes, or 90d for 3 months")
	}

	switch name = strings.ToLower(name); name {
	case "ns", "us", "µs", "μs", "ms":
		return name, 1, nil
	case "s", "sec", "secs", "second", "seconds":
		return "s", 1, nil
	case "m", "min", "mins", "minute", "minutes":
		return "m", 1, nil
	case "h", "hr", "hrs", "hour", "hours":
		return "h", 1, nil
	case "d", "day", "days":
		return "h", 24, nil
	case "w", "wk", "week", "weeks":
		return "h", 7 * 24, nil
	case "mo", "mon", "month", "months", "y", "yr", "year", "years":
		return "", 0, errors.New("months and years differ in length: write days, as in 90d or 365d")
	}
	return "", 0, fmt.Errorf("%q is not a unit: %w", name, errDuration)
}
