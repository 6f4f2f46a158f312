package archtest

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	goRun       = regexp.MustCompile(`(?:cd (\S+) && )?go (?:-C (\S+) )?run (?:-C (\S+) )?(?:-\S+ )*(\.[\w/-]*)`)
	mainPackage = regexp.MustCompile(`(?m)^package main$`)
)

// Each "go run" on a page or in an example names a program of the module in which it is run.
func TestGoRunTargetsResolve(t *testing.T) {
	modules, texts := files(t, "go.mod"), files(t, ".md")
	programs := map[string]bool{}
	for _, name := range files(t, ".go") {
		if !strings.HasSuffix(name, "_test.go") && mainPackage.MatchString(read(t, name)) {
			programs[path.Dir(name)] = true
		}
		if strings.HasPrefix(name, "examples/") {
			texts = append(texts, name)
		}
	}

	for _, name := range texts {
		for _, found := range goRun.FindAllStringSubmatch(read(t, name), -1) {
			from := path.Join(".", found[1], cmp.Or(found[2], found[3]))
			target := path.Join(from, found[4])

			switch module := enclosingModule(modules, target); {
			case !programs[target]:
				t.Errorf("%s: %s: there is no program in %s", name, found[0], target)
			case module != enclosingModule(modules, from):
				t.Errorf("%s: %s: the program is in another module, use -C %s", name, found[0], module)
			}
		}
	}
}

func enclosingModule(modules []string, folder string) string {
	for folder != path.Dir(folder) && !slices.Contains(modules, folder+"/go.mod") {
		folder = path.Dir(folder)
	}

	return folder
}

func TestDependabotCoversEveryModule(t *testing.T) {
	config := read(t, ".github/dependabot.yml")

	for _, name := range files(t, "go.mod") {
		if !strings.Contains(read(t, name), "\nrequire ") { // it has nothing to update
			continue
		}

		folder := path.Dir("/" + name)
		if !strings.Contains(config, `"`+folder+`"`) && !strings.Contains(config, `"`+path.Dir(folder)+`/*"`) {
			t.Errorf(".github/dependabot.yml does not cover %s", folder)
		}
	}
}
