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

	page, err := os.ReadFile("../../../docs/reference/joining-pools.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, set := range append(slices.Collect(maps.Values(sessionNeutral)), harmless) {
		functions := slices.DeleteFunc(slices.Sorted(maps.Keys(set)), func(word string) bool { return keywords[word] })
		if cell := "| `" + strings.Join(functions, "`, `") + "` |"; !strings.Contains(string(page), cell) {
			t.Errorf("docs/reference/joining-pools.md lacks this list: put it into the template in "+
				"internal/testing/inttest/databases/joining/docs_test.go, and generate the page:\n%s", cell)
		}
	}
}
