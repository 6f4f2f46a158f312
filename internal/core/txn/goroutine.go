package txn

import (
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
)

// This file reads a stack trace, see ADR 19.

// unknownGoroutines counts the traces that name no goroutine.
var unknownGoroutines atomic.Uint64

// GoroutineID returns the beginning of a stack trace, such as "goroutine 7". Should Go change that, each call gets
// another ID: callers then wait for themselves and fail, instead of overlapping.
func GoroutineID() string {
	var trace [32]byte
	id, _, _ := strings.Cut(string(trace[:runtime.Stack(trace[:], false)]), " [")
	if !strings.HasPrefix(id, "goroutine ") {
		return strconv.FormatUint(unknownGoroutines.Add(1), 10)
	}
	return id
}
