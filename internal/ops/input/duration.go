package input

import (
	"fmt"
	"time"

	"github.com/xhit/go-str2duration/v2"
)

// ParseDuration reads what time.ParseDuration does, and also days and weeks, as in "1d12h" or "2w".
func ParseDuration(text string) (time.Duration, error) {
	d, err := str2duration.ParseDuration(Clean(text))
	if err != nil {
		return 0, fmt.Errorf("%.100q is not a duration: write it as in 30d or 1h30m, with the units w, d, h, m, s or ms", text)
	}

	return d, nil
}
