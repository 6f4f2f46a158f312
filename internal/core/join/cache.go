package join

import (
	"sync"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// parsedText is what a text shows in a dialect. All runs share it, so nothing may change it.
type parsedText struct {
	statement statement // without arguments, and without the Verdict
	accesses  []*Access
	tokens    []tokens // of each access
}

type cacheKey struct {
	dialect *sqldb.Dialect
	query   string
}

// cachedBytes limits the total length of the cached texts. Their tokens take about twenty times as much memory.
const cachedBytes = 256 << 10

// cache is emptied when it is full, which only dynamic SQL makes it.
var cache struct {
	sync.RWMutex

	byText map[cacheKey]*parsedText
	bytes  int
}

// parsed reads a text only once, unless it is long.
func (w *Words) parsed(query string) *parsedText {
	key := cacheKey{w.Dialect, query}
	cache.RLock()
	text := cache.byText[key]
	cache.RUnlock()
	if text != nil {
		return text
	}

	text = &parsedText{statement: w.parse(Statement{SQL: query})}
	for _, p := range text.statement.parts {
		if a := w.access(p.tokens); a.Locks || len(a.Reads)+len(a.Changes) > 0 {
			text.accesses = append(text.accesses, a)
			text.tokens = append(text.tokens, p.tokens)
		}
	}
	if len(query) > LongestKept {
		return text
	}

	cache.Lock()
	defer cache.Unlock()
	if cache.bytes += len(query); cache.byText == nil || cache.bytes > cachedBytes {
		cache.byText, cache.bytes = map[cacheKey]*parsedText{}, len(query)
	}
	cache.byText[key] = text

	return text
}
