package actions

// A line of the audit log stores the IDs of kinds, letters and runs, which tell its reader nothing. The words for them are
// read from the letters and never stored: an error or a key can have a customer's data, which must vanish with an erased
// letter.

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/edit"
	"github.com/sekali-mq/sekali/dlq/internal/redrive"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// kindCondition is how Filter.String writes Filter.Kind.
var kindCondition = regexp.MustCompile(`\bkind=[0-9a-f]{16}\b`)

// nameKinds puts words in place of the IDs of kinds.
func nameKinds(q *store.Tx, actions []driver.Action) {
	names := make(map[string]string)
	for i := range actions {
		actions[i].Detail = kindCondition.ReplaceAllStringFunc(actions[i].Detail, func(condition string) string {
			if names[condition] == "" {
				names[condition] = kindInWords(q, strings.TrimPrefix(condition, "kind="))
			}
			return names[condition]
		})
	}
}

func kindInWords(q *store.Tx, kind string) string {
	found := q.Letters(store.WithoutMessage, " WHERE state IN ? AND kind = ? LIMIT 1", dead.States(), kind)
	if len(found) == 0 {
		return fmt.Sprintf("the letters with one error, of which none is left (kind %s)", kind)
	}

	l := found[0]
	cause := fmt.Sprintf("the error %q", l.Shape)
	if l.Shape == "" {
		cause = fmt.Sprintf("the reason %q", l.Reason)
	}
	if l.Queue == "" {
		return fmt.Sprintf("the letters of an unknown queue with %s (kind %s)", cause, kind)
	}

	return fmt.Sprintf("the letters of queue %q with %s (kind %s)", l.Queue, cause, kind)
}

// namedLetters limits the letters whose keys one line shows.
const namedLetters = 3

// listedIDs is how Filter.String writes Filter.IDs, also in the line of a run. Its group has the IDs.
var listedIDs = regexp.MustCompile(`^(?:run \S+: )?id=(\d+(?: \d+)*)(?: \.\.\.)?`)

// nameLetters adds the keys and lanes of the letters that an operator has chosen by ID.
func nameLetters(q *store.Tx, actions []driver.Action) {
	chosen := make([][]int64, len(actions))
	for i, a := range actions {
		if list := listedIDs.FindStringSubmatch(a.Detail); list != nil {
			for text := range strings.FieldsSeq(list[1]) {
				id, _ := strconv.ParseInt(text, 10, 64)
				chosen[i] = append(chosen[i], id)
			}
			chosen[i] = chosen[i][:min(len(chosen[i]), namedLetters)]
		}
	}

	names := make(map[int64]string)
	for some := range slices.Chunk(slices.Concat(chosen...), store.PageSize) {
		for _, l := range q.Letters(store.WithHeaders, " WHERE id IN ?", some) {
			names[l.ID] = letterInWords(l)
		}
	}

	for i, ids := range chosen {
		var known []string
		for _, id := range ids {
			if names[id] != "" {
				known = append(known, fmt.Sprintf("%d is %s", id, names[id]))
			}
		}
		if len(known) > 0 {
			list := listedIDs.FindString(actions[i].Detail)
			actions[i].Detail = list + " (" + strings.Join(known, ", ") + ")" + actions[i].Detail[len(list):]
		}
	}
}

// letterInWords returns the names by which an operator knows a letter, or "".
func letterInWords(l *dead.Letter) string {
	name := cmp.Or(l.Key, l.Message.Properties.MessageID, l.Message.UUID)
	if name == "" {
		return ""
	}

	words := strconv.Quote(name)
	if lane := wire.LaneOf(l.Message.Headers); lane != "" && lane != wire.WholeQueue && lane != name {
		words += fmt.Sprintf(" of lane %q", lane)
	}

	return secret.Mask(words)
}

// countRuns adds what a run has done to the line that began it. A run that has only closed processed letters is shown
// as "resolve".
func countRuns(q *store.Tx, actions []driver.Action) {
	lines := make(map[string]*driver.Action)
	for i, a := range actions {
		if run := edit.RunOfLine.FindStringSubmatch(a.Detail); run != nil && a.Action == redrive.ActionRedrive {
			lines[run[1]] = &actions[i]
		}
	}

	for some := range slices.Chunk(slices.Collect(maps.Keys(lines)), store.PageSize) {
		for _, r := range redrive.ReadRuns(q, " WHERE id IN ?", some) {
			line := lines[r.Run.ID]
			line.Detail = countsInWords(r.Run.Counts) + ": " + line.Detail
			if r.Run.State == redrive.Done && r.Run.Resolved > 0 && r.Run.Resolved == r.Run.Looked {
				line.Action = "resolve"
			}
		}
	}
}

// countsInWords returns the counts that have changed letters, such as "2 letters sent, 1 letter resolved".
func countsInWords(c redrive.Counts) string {
	var all []string
	if c.Sent > 0 || c.Resolved+c.Parked == 0 {
		all = append(all, advice.Plural(c.Sent, "letter")+" sent")
	}
	if c.Resolved > 0 {
		all = append(all, advice.Plural(c.Resolved, "letter")+" resolved")
	}
	if c.Parked > 0 {
		all = append(all, advice.Plural(c.Parked, "letter")+" parked")
	}

	return strings.Join(all, ", ")
}
