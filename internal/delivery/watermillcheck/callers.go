package watermillcheck

import (
	"runtime"
	"strings"
	"sync"
)

// stock is a set of Watermill's stock middleware. A router does not tell which middleware it has, so the call stack is
// the only place to find that out. A frame that is not recognised is ignored, see ADR 19.
type stock uint32

const (
	stockRouter stock = 1 << iota
	stockDeduplicator
	stockDuplicator
	stockIgnoreErrors
	stockInstantAck
	stockPoisonQueue
	stockPoisoning // PoisonQueue is publishing the failed message
	stockRetry
	stockRequestReply
	stockSavepoint
)

func (s stock) has(other stock) bool { return s&other != 0 }

// stockFiles goes by file, because inlining renames closures.
var stockFiles = map[string]stock{
	"/message/router.go":                          stockRouter,
	"/message/router/middleware/deduplicator.go":  stockDeduplicator,
	"/message/router/middleware/duplicator.go":    stockDuplicator,
	"/message/router/middleware/ignore_errors.go": stockIgnoreErrors,
	"/message/router/middleware/instant_ack.go":   stockInstantAck,
	"/message/router/middleware/poison.go":        stockPoisonQueue,
	"/message/router/middleware/retry.go":         stockRetry,
	"/components/requestreply/handler.go":         stockRequestReply,
	"/middleware/inbox/savepoint.go":              stockSavepoint,
}

// callers returns what led to the function that calls it, and its direct caller. Inside a claim, it stops there.
func callers() (all, direct stock) {
	var pcs [128]uintptr
	for i, pc := range pcs[:runtime.Callers(3, pcs[:])] {
		site := callSiteAt(pc)
		all |= site.stock
		if i == 0 {
			direct = all
		}
		if site.beginsClaim {
			break
		}
	}
	return all, direct
}

// callSite is what one frame of a stack shows.
type callSite struct {
	stock       stock
	beginsClaim bool
}

// callSites has each callSite by its program counter. Each statement of a probed run asks for its stack several times.
var callSites sync.Map

func callSiteAt(pc uintptr) (site callSite) {
	if known, ok := callSites.Load(pc); ok {
		return known.(callSite) //nolint:forcetypeassert // the map has no other values
	}

	frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	for file, s := range stockFiles {
		if strings.HasSuffix(frame.File, file) {
			site.stock |= s
		}
	}
	if strings.HasSuffix(frame.Function, stockMiddleware+".poisonQueue.publishPoisonMessage") {
		site.stock |= stockPoisoning
	}
	site.beginsClaim = strings.HasSuffix(frame.Function, "/stack.(*delivery).handle")

	callSites.Store(pc, site)
	return site
}
