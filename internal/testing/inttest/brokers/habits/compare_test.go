//go:build long

package habits

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// habit is something that Watermill applications do. After a conversion it has the same result, or the start names it,
// or the manual describes it. In the last two cases, a fix restores the result.
type habit struct {
	name string
	// on names the Pub/Subs. Defaults to all.
	on []string
	// wire builds the application. play runs after its start, and returns the result.
	wire func(w *world) (play func() string)
	// want is the result on plain Watermill.
	want string

	// named is a part of the start's warning or refusal.
	named string
	// listed is a search term of the guide's list.
	listed string
	// comment is the file whose Go comment has that term, if the guide's list lacks it.
	comment string
	// unfixed is the result without the fix. If it is empty, that run ends after its start.
	unfixed string
	fix     string
	// improved replaces want for a fix that does better than plain Watermill.
	improved string
}

var habits = slices.Concat(routerHabits, failureHabits, componentHabits, namedHabits, listedHabits)

func TestHabits(t *testing.T) {
	for name, provide := range pubSubs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := provide(t)

			for _, h := range habits {
				if h.on == nil || slices.Contains(h.on, name) {
					t.Run(h.name, func(t *testing.T) { h.compare(t, server) })
				}
			}
		})
	}
}

func (h habit) compare(t *testing.T, server pubSub) {
	t.Run("plain", func(t *testing.T) { h.run(newWorld(t, server, plain), "", h.want) })
	if h.fix == "" {
		t.Run("converted", func(t *testing.T) { h.run(newWorld(t, server, converted), "", h.want) })
		return
	}

	t.Run("converted", func(t *testing.T) { h.run(newWorld(t, server, converted), h.named, h.unfixed) })
	t.Run("fixed", func(t *testing.T) { h.run(newWorld(t, server, fixed), "", cmp.Or(h.improved, h.want)) })
}

// run wants the named finding once. If named is empty, it wants no finding.
func (h habit) run(w *world, named, want string) {
	play := h.wire(w)
	findings := w.start()

	if named == "" && findings != "" || named != "" && strings.Count(findings, named) != 1 {
		w.t.Fatalf("the start must name %q, and says:\n%s", named, findings)
	}
	if want == "" {
		return
	}
	if got := play(); got != want {
		w.t.Errorf("the result is %q, want %q", got, want)
	}
}

const (
	root  = "../../../../../"
	guide = root + "docs/guides/watermill.md"
)

// section returns a page, and the first lines under one of its headings that match a pattern.
func section(t *testing.T, path, heading, lines string) (page, found string) {
	text, err := os.ReadFile(path)
	testkit.Must(t, err)
	_, rest, _ := strings.Cut(string(text), "# "+heading+"\n")
	found = regexp.MustCompile(`(?m)(^` + lines + `.*\n)+`).FindString(rest)
	if found == "" {
		t.Fatalf("%s has no list or table under %q", path, heading)
	}

	return string(text), found
}

func TestDocsListWhatNoStartCanSee(t *testing.T) {
	_, list := section(t, guide, "2. Search your code", `[- ] `)
	entries := strings.Split(list, "\n- ")
	if len(entries) > 10 {
		t.Errorf("the list has %d entries, want at most 10", len(entries))
	}

	for _, h := range listedHabits {
		if h.comment == "" {
			testkit.Says(t, list, h.listed)
			continue
		}

		source, err := os.ReadFile(root + h.comment)
		testkit.Must(t, err)
		testkit.Says(t, strings.ReplaceAll(string(source), "\n//", ""), h.listed)
	}
	for _, entry := range entries {
		if !slices.ContainsFunc(listedHabits, func(h habit) bool { return strings.Contains(entry, h.listed) }) {
			t.Errorf("no habit tests the entry %s", entry)
		}
	}
}

func TestDocsHaveTheTableOfHabits(t *testing.T) {
	const path = "habits.md"
	page, got := section(t, path, "Comparison with plain Watermill", `\|`)

	var want strings.Builder
	want.WriteString("| habit | tested on | result | fix |\n| --- | --- | --- | --- |\n")
	for _, h := range habits {
		result := "same"
		switch {
		case h.named != "":
			result = "named at the start"
		case h.comment != "":
			result = "in the comment of `" + h.comment + "`"
		case h.listed != "":
			result = "in the guide's list"
		}
		fmt.Fprintf(&want, "| %s | %s | %s | %s |\n", h.name, cmp.Or(strings.Join(h.on, ", "), "all"), result, h.fix)
	}

	if os.Getenv("SEKALI_DOCS") == "write" {
		testkit.Must(t, os.WriteFile(path, []byte(strings.Replace(page, got, want.String(), 1)), 0o600))
	} else if got != want.String() {
		t.Errorf("%s is outdated: run this test with SEKALI_DOCS=write", path)
	}
}
