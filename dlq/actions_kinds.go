package dlq

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// kindCondition is how Filter.String writes Filter.Kind.
var kindCondition = regexp.MustCompile(`\bkind=[0-9a-f]{16}\b`)

// nameKinds puts words in place of the IDs of kinds, which tell the reader of an audit log nothing. The words are read
// from the letters and never stored: an error can quote a customer's data, which must vanish with an erased letter.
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
