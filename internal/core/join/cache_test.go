package join

import (
	"fmt"
	"strings"
	"testing"
)

func TestACachedTextIsReadLikeANewOne(t *testing.T) {
	for _, query := range []string{"SELECT set_config($1, $2, true)", "SELECT 1 # ; DELETE FROM t", "SET a = 1; UPDATE t SET n = $1", ""} {
		for _, w := range []*Words{postgres, mySQL} {
			first := Statement{SQL: query, Args: []any{"app.tenant"}}
			second := Statement{SQL: query, Args: []any{"app.user"}}
			got := []statement{w.read(first), w.read(second)}
			if want := []statement{w.parse(first), w.parse(second)}; fmt.Sprint(got) != fmt.Sprint(want) {
				t.Errorf("%q: got %+v, want %+v", query, got, want)
			}
		}
	}
}

func TestDynamicSQLDoesNotGrowTheCache(t *testing.T) {
	padding := strings.Repeat(" ", 1000)
	for n := range 3 * cachedBytes / len(padding) {
		postgres.Accesses(fmt.Sprint("SELECT ", n, padding))
	}

	cache.RLock()
	defer cache.RUnlock()
	total := 0
	for key := range cache.byText {
		total += len(key.query)
	}
	if total == 0 || total > cachedBytes {
		t.Errorf("the cache has %d bytes of text, want at most %d", total, cachedBytes)
	}
}
