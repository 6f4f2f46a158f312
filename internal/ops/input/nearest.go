package input

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/hbollon/go-edlib"
)

const (
	// listedNames is how many known names a message lists.
	listedNames = 10
	// comparedBytes limits the work of slips, which grows with the product of both lengths.
	comparedBytes = 300
)

// Choices lists the known names for a message about a typed name that is none of them, and suggests the nearest:
// `mail, stock. Did you mean "stock"?`. Of many names, it lists those that are most like the typed one.
func Choices(typed string, known []string) string {
	known = slices.Compact(slices.Sorted(slices.Values(known)))
	known = slices.DeleteFunc(known, func(name string) bool { return name == "" })
	if len(known) == 0 {
		return "none"
	}

	known = byLikeness(typed, known)
	listed := known[:min(len(known), listedNames)]
	text := strings.Join(slices.Sorted(slices.Values(listed)), ", ")
	if more := len(known) - len(listed); more > 0 {
		text += fmt.Sprintf(", and %d more", more)
	}

	if name := Nearest(typed, known); name != "" {
		return fmt.Sprintf("%s. Did you mean %q?", text, name)
	}

	return text
}

// Nearest returns the known name that a typed one most likely means, or "" if none is like it.
func Nearest(typed string, known []string) string {
	meant := comparedForm(typed)
	for _, name := range byLikeness(typed, known) {
		other := comparedForm(name)
		isTypo := slips(typed, name) <= min(3, len(meant)/3)
		isPart := min(len(meant), len(other)) > 2 && (strings.Contains(other, meant) || strings.Contains(meant, other))
		if isTypo || isPart {
			return name
		}
	}

	return ""
}

// byLikeness returns the known names, beginning with the one that is most like the typed one.
func byLikeness(typed string, known []string) []string {
	distance := make(map[string]int)
	for _, name := range known {
		distance[name] = slips(typed, name)
	}

	return slices.SortedStableFunc(slices.Values(known), func(a, b string) int { return distance[a] - distance[b] })
}

// IsTypo reports whether a name is at most two slips from a known one. Names that differ only in their digits, such as
// "orders.v1" and "orders.v2", are no typos.
func IsTypo(typed string, known []string) bool {
	meant := comparedForm(typed)
	return slices.ContainsFunc(known, func(name string) bool {
		isNumbered := withoutDigits(name) == withoutDigits(typed)
		return !isNumbered && slips(typed, name) <= min(2, len(meant)/4)
	})
}

func withoutDigits(name string) string {
	return strings.Join(strings.FieldsFunc(name, unicode.IsDigit), "")
}

func comparedForm(name string) string {
	name = strings.ToLower(Clean(name))
	return name[:min(len(name), comparedBytes)]
}

// slips counts the letters that are missing, added, wrong or swapped. A swap of two neighbours counts once.
func slips(typed, name string) int {
	return edlib.OSADamerauLevenshteinDistance(comparedForm(typed), comparedForm(name))
}
