package archtest

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The lists of private details and error texts show where to look after an upgrade, so they must follow a renamed file.
func TestFilesInTheListOfAssumptionsExist(t *testing.T) {
	sources := files(t, ".go")
	listed := regexp.MustCompile("`([\\w/]+\\.go)`").FindAllStringSubmatch(read(t, "internal/testing/archtest/assumptions.md"), -1)
	if len(listed) == 0 {
		t.Fatal("assumptions.md names no file")
	}

	for _, found := range listed {
		isListed := func(source string) bool { return strings.HasSuffix("/"+source, "/"+found[1]) }
		if !slices.ContainsFunc(sources, isListed) {
			t.Errorf("assumptions.md names %s, which does not exist", found[1])
		}
	}
}
