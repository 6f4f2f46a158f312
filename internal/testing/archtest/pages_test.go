package archtest

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The whole program in the README is an Example of package service, which the compiler checks.
func TestREADMEProgramIsTheExample(t *testing.T) {
	const clause = "package main\n"
	_, rest, _ := strings.Cut(read(t, "README.md"), "```go\n"+clause)
	program, _, _ := strings.Cut(clause+rest, "```")
	head, body, _ := strings.Cut(read(t, "router/service/example_test.go"), "func Example() {")
	head = head[:strings.LastIndex(strings.TrimSpace(head), "\n")+1] // without the comment of the Example
	want := strings.Replace(head, "package service_test", "package main", 1) + "func main() {" + body
	if program != want {
		t.Errorf("copy this program into the README:\n%s", want)
	}
}

// Each block of Go code on a page is part of an Example, of a program in examples, or of a test in a file docs_test.go. So it
// compiles. Comments and empty lines may differ. A line "// ..." on the page stands for lines that it leaves out.
func TestCodeOnPagesIsInExamples(t *testing.T) {
	examples := map[string]string{}
	for _, name := range files(t, ".go") {
		base := path.Base(name)
		if strings.HasPrefix(name, "examples/") || strings.HasSuffix(base, "example_test.go") || strings.HasPrefix(base, "example_") || base == "docs_test.go" {
			examples[name] = plain(read(t, name))
		}
	}
	for _, page := range files(t, ".md") {
		for _, code := range blocks(read(t, page), "go") {
			found := page == "README.md" && strings.HasPrefix(code, "package main\n") // see TestREADMEProgramIsTheExample
			for _, example := range examples {
				found = found || hasParts(example, strings.Split("\n"+plain(code)+"\n", "\n// ...\n"))
			}
			if !found {
				t.Errorf("%s: no Example has this code:\n%s", page, code)
			}
		}
	}
}

var comment = regexp.MustCompile(`(^|\s+)// .*$`)

// plain returns the lines of code that matter, without their indentation.
func plain(code string) string {
	var lines []string
	for line := range strings.Lines(code) {
		line = strings.TrimSpace(line)
		switch {
		case line == "// ...":
		case strings.HasSuffix(line, "// not on the page"):
			line = ""
		default:
			line = comment.ReplaceAllString(line, "")
		}
		if line != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// hasParts reports whether text has all parts, in their order.
func hasParts(text string, parts []string) bool {
	text = "\n" + text + "\n"
	for _, part := range parts {
		_, rest, found := strings.Cut(text, "\n"+strings.Trim(part, "\n")+"\n")
		if !found {
			return false
		}
		text = "\n" + rest
	}
	return true
}

var (
	link    = regexp.MustCompile(`\]\(([^()\s]+)\)`)
	mention = regexp.MustCompile(`\bdocs/[\w/.-]+\.md\b(#[\w-]+)?`)
	heading = regexp.MustCompile(`(?m)^#+ (.+)$`)
	noise   = regexp.MustCompile(`[^\p{L}\p{N}\s_-]`)
)

// Every link to a file of this repository leads to a file, and to a heading if it names one.
func TestLinksLeadSomewhere(t *testing.T) {
	for _, page := range files(t, ".md") {
		text := read(t, page)
		for _, found := range link.FindAllStringSubmatch(withoutBlocks(text), -1) {
			if target := found[1]; !strings.Contains(target, ":") {
				leads(t, page, path.Dir(page), target)
			}
		}
	}
	for _, name := range slices.Concat(files(t, ".go"), files(t, ".yml")) {
		for _, target := range mention.FindAllString(read(t, name), -1) {
			leads(t, name, ".", target)
		}
	}
}

func leads(t *testing.T, from, folder, target string) {
	t.Helper()
	name, anchor, hasAnchor := strings.Cut(target, "#")
	name = path.Join(folder, name)
	if target[0] == '#' {
		name = from
	}
	if _, err := os.Stat("../../../" + name); err != nil {
		t.Errorf("%s: %s does not exist", from, target)
	} else if hasAnchor && !slices.Contains(anchors(read(t, name)), anchor) {
		t.Errorf("%s: %s has no such heading", from, target)
	}
}

// anchors returns the names that GitHub gives to the headings of a page.
func anchors(text string) (all []string) {
	for _, found := range heading.FindAllStringSubmatch(withoutBlocks(text), -1) {
		all = append(all, strings.ReplaceAll(noise.ReplaceAllString(strings.ToLower(found[1]), ""), " ", "-"))
	}
	return all
}

// The index names every page.
func TestIndexHasEveryPage(t *testing.T) {
	index := read(t, "docs/README.md")
	for _, page := range files(t, ".md") {
		name, inDocs := strings.CutPrefix(page, "docs/")
		if inDocs && !strings.HasPrefix(name, "design/adr/0") && name != "README.md" && !strings.Contains(index, "("+name) {
			t.Errorf("docs/README.md does not name %s", name)
		}
	}
}

// Only the reader who upgrades needs to know which commit a release was.
func TestNoOtherPageNamesACommit(t *testing.T) {
	commit := regexp.MustCompile(`\b[0-9a-f]{7,8}\b`)
	for _, page := range files(t, ".md") {
		if page == "CHANGELOG.md" || strings.HasPrefix(page, "docs/upgrading") {
			continue
		}
		for _, found := range commit.FindAllString(withoutBlocks(read(t, page)), -1) {
			if strings.ContainsAny(found, "abcdef") && strings.ContainsAny(found, "0123456789") {
				t.Errorf("%s names the commit %s: link to docs/upgrading.md", page, found)
			}
		}
	}
}

// Programs and targets that a page runs exist.
func TestCommandsOnPagesExist(t *testing.T) {
	run := regexp.MustCompile(`(?:go run|go install|-C) (?:\./)?([\w-]+/[\w/-]+)`)
	target := regexp.MustCompile("(?m)(?:^|`|&& )make ([a-z-]+)")
	makefile := read(t, "Makefile")
	for _, page := range files(t, ".md") {
		text := read(t, page)
		for _, found := range run.FindAllStringSubmatch(text, -1) {
			if _, err := os.Stat("../../../" + found[1]); err != nil {
				t.Errorf("%s: %s: %v", page, found[0], err)
			}
		}
		for _, found := range target.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(makefile, "\n"+found[1]+":") {
				t.Errorf("%s: the Makefile has no target %s", page, found[1])
			}
		}
	}
}

func TestPathsOnTheArchitecturePageExist(t *testing.T) {
	paths := regexp.MustCompile("`((?:cmd|dlq|internal|middleware|router)/[^`]*)`")
	for _, found := range paths.FindAllStringSubmatch(read(t, "docs/design/architecture.md"), -1) {
		if _, err := os.Stat("../../../" + found[1]); err != nil {
			t.Error(err)
		}
	}
}

var block = regexp.MustCompile("(?ms)^[ \t]*```(\\w*)\n(.*?)^[ \t]*```$")

// blocks returns the blocks of code in a language.
func blocks(text, language string) (all []string) {
	for _, found := range block.FindAllStringSubmatch(text, -1) {
		if found[1] == language {
			all = append(all, found[2])
		}
	}
	return all
}

func withoutBlocks(text string) string { return block.ReplaceAllString(text, "") }

// files returns the names of all files with an ending, from the root of the repository.
func files(t *testing.T, ending string) (all []string) {
	t.Helper()
	err := filepath.WalkDir("../../..", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == ".git" || entry.Name() == "node_modules"):
			return filepath.SkipDir
		case strings.HasSuffix(name, ending):
			rel, err := filepath.Rel("../../..", name)
			all = append(all, filepath.ToSlash(rel))
			return err
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("../../../" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
