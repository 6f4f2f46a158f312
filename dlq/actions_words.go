package dlq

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

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// kindCondition is how Filter.String writes Filter.Kind.
var kindCondition = regexp.MustCompile(`\bkind=[0-9a-f]{16}\b`)

// nameKinds puts words in place of the IDs of kinds.
func (q *tx) nameKinds(actions []driver.Action) {
	names := make(map[string]string)
	for i := range actions {
		actions[i].Detail = kindCondition.ReplaceAllStringFunc(actions[i].Detail, func(condition string) string {
			if names[condition] == "" {
				names[condition] = q.kindInWords(strings.TrimPrefix(condition, "kind="))
			}
			return names[condition]
		})
	}
}

func (q *tx) kindInWords(kind string) string {
	found := q.letters(withoutMessage, " WHERE state IN ? AND kind = ? LIMIT 1", States(), kind)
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
func (q *tx) nameLetters(actions []driver.Action) {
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
	for some := range slices.Chunk(slices.Concat(chosen...), pageSize) {
		for _, l := range q.letters(withHeaders, " WHERE id IN ?", some) {
			names[l.ID] = l.inWords()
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

// inWords returns the names by which an operator knows a letter, or "".
func (l *Letter) inWords() string {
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
func (q *tx) countRuns(actions []driver.Action) {
	lines := make(map[string]*driver.Action)
	for i, a := range actions {
		if run := runOfLine.FindStringSubmatch(a.Detail); run != nil && a.Action == actionRedrive {
			lines[run[1]] = &actions[i]
		}
	}

	for some := range slices.Chunk(slices.Collect(maps.Keys(lines)), pageSize) {
		for _, r := range q.runs(" WHERE id IN ?", some) {
			line := lines[r.run.ID]
			line.Detail = r.run.inWords() + ": " + line.Detail
			if r.run.State == Done && r.run.Resolved > 0 && r.run.Resolved == r.run.Looked {
				line.Action = "resolve"
			}
		}
	}
}

// inWords returns the counts that have changed letters, such as "2 letters sent, 1 letter resolved".
func (c Counts) inWords() string {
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
