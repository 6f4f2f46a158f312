package archtest

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"testing"
)

var (
	barePath = regexp.MustCompile(`(?:^|[^/\w])docs/[\w/-]+\.md`)
	// citation matches a use of advice.Manual, and the page with which the next string begins.
	citation = regexp.MustCompile(`\bManual\b(?:\s*\+\s*["` + "`" + `]([\w/-]+\.md(?:#[\w-]+)?))?`)
)

// citeNoPage are the files that define the manual's URL, or look for it in errors.
var citeNoPage = []string{"internal/base/advice/manual.go", "internal/storage/format/errorkind/codes.go"}

func TestNoTextCitesAPageByItsPath(t *testing.T) {
	eachProductNode(t, func(file string, node ast.Node) {
		text, ok := node.(*ast.BasicLit)
		if ok && text.Kind == token.STRING && barePath.MatchString(text.Value) {
			t.Errorf("%s: %s: operators have no folder docs: use advice.Manual", file, text.Value)
		}
	})
}

func TestEachCitedPageOfTheManualExists(t *testing.T) {
	citing := make(map[string]bool)
	eachProductNode(t, func(file string, node ast.Node) {
		if name, ok := node.(*ast.Ident); ok && name.Name == "Manual" && !slices.Contains(citeNoPage, file) {
			citing[file] = true
		}
	})
	if len(citing) == 0 {
		t.Fatal("no file cites the manual")
	}

	for file := range citing {
		for _, found := range citation.FindAllStringSubmatch(read(t, file), -1) {
			if found[1] == "" {
				t.Errorf("%s: advice.Manual must be followed by a string that begins with the page", file)
				continue
			}
			leads(t, file, "docs", found[1])
		}
	}
}
