package join

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestTheDocsListTheFunctionsOfKeptStatements(t *testing.T) {
	keywords := setOf(`select from join on using where and or not in any all exists as by over filter values lateral
		union distinct having when then else conflict set returning index`)

	page, err := os.ReadFile("../../../docs/reference/databases.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, set := range append(slices.Collect(maps.Values(sessionNeutral)), harmless) {
		functions := slices.DeleteFunc(slices.Sorted(maps.Keys(set)), func(word string) bool { return keywords[word] })
		if cell := "| `" + strings.Join(functions, "`, `") + "` |"; !strings.Contains(string(page), cell) {
			t.Errorf("copy this list into docs/reference/databases.md:\n%s", cell)
		}
	}
}
