package gaps

// A skipped number is lost for good, and groups begin to wait all the time. So the CLI's question and the console's form
// carry the gaps that they show, and the release passes no number outside them. A gap that has become smaller is still
// passed, which also lets the repeat of an interrupted release complete it.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/groups"
)

// Shown has the groups of one consumer as an operator saw them, by groupID. A nil Shown allows every move.
type Shown map[string]shownGroup

type shownGroup struct {
	next int64
	gaps []span
	// resume is where a stopped group was to continue.
	resume *int64
	// listed says that the group is from a list, which does not show whether it is stopped.
	listed bool
}

// groupID is short and safe in a form, unlike the name of a group.
func groupID(name string) string { return shown.Version(name) }

// Token returns the first gap of each group as a text for a form.
func Token(all []groups.Gap) string {
	words := make([]string, len(all))
	for i, g := range all {
		words[i] = fmt.Sprintf("%s %d %d", groupID(g.Group), g.Next, g.FirstHeld)
	}

	return strings.Join(words, ",")
}

// ParseToken reads what Token returns.
func ParseToken(token string) (Shown, error) {
	all := Shown{}
	for word := range strings.SplitSeq(token, ",") {
		var id string
		var gap span
		if _, err := fmt.Sscanf(word, "%s %d %d", &id, &gap.from, &gap.to); err != nil {
			return nil, errors.New("the form does not say which groups were shown: load the page again")
		}
		all[id] = shownGroup{next: gap.from, gaps: []span{gap}, listed: true}
	}

	return all, nil
}

// Drop takes a group out.
func (s Shown) Drop(group string) { delete(s, groupID(group)) }

var notShown = advice.Prose("it has changed since the groups were shown: look again, and release again")

// limitGaps ends the plan of a group at its first gap that has a number which was not shown.
func (s Shown) limitGaps(g *waitingGroup) {
	if s == nil {
		return
	}

	seen := s[groupID(g.Group)].gaps
	for i, gap := range g.gaps {
		if !slices.ContainsFunc(seen, func(whole span) bool { return whole.from <= gap.from && gap.to <= whole.to }) {
			g.gaps = g.gaps[:i]
			g.then = obstacle{number: gap.from, text: notShown}
			return
		}
	}
}

// limitResume keeps a group stopped unless it was shown at its present number, to continue at next.
func (s Shown) limitResume(g *waitingGroup, next int64) {
	if s == nil || g.then.text != nil {
		return
	}

	seen := s[groupID(g.Group)]
	resumesAsShown := seen.listed || (seen.resume != nil && *seen.resume == next)
	if seen.next != g.Next || !resumesAsShown {
		g.then = obstacle{number: g.Next, text: notShown}
	}
}

// concerns reports whether the operator expects a group to get past a number.
func (s Shown) concerns(group string, number int64) bool {
	seen, found := s[groupID(group)]
	isAhead := func(gap span) bool { return number < gap.to }

	return s == nil || (found && (seen.resume != nil || slices.ContainsFunc(seen.gaps, isAhead)))
}
