package calls

import (
	"net/http"
	"strconv"
	"time"
)

// maxRetryAfter limits what a provider can ask for.
const maxRetryAfter = 24 * time.Hour

// retryAfter returns the wait that a response asks for, or 0.
func retryAfter(h http.Header) time.Duration {
	value := h.Get("Retry-After")
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil {
		return min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}

	at, err := http.ParseTime(value)
	if err != nil {
		return 0
	}
	now, err := http.ParseTime(h.Get("Date")) // the provider's clock
	if err != nil {
		now = time.Now()
	}
	return min(at.Sub(now), maxRetryAfter)
}
