package redrive

import (
	"regexp"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/verdict"
	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
)

// quotedName matches the name of a consumer or a queue in the reason of a verdict.
var quotedName = regexp.MustCompile(`\b(?:consumer|queue|go to|letter to) "(?:[^"\\]|\\.)*"`)

// anyTime is what errorkind.Plain leaves of every time.
var anyTime = errorkind.Plain(verdict.Stamp(time.Time{}), "")

var timeRemover = strings.NewReplacer(
	"was at "+anyTime+", which is", "is",
	anyTime+" (the horizon)", "the horizon",
	" at "+anyTime, "",
	anyTime, "a certain time")

// sharedReason takes the key, numbers and times out of the reason why a letter stays, so that similar letters share a
// sentence. Names stay whole, because an operator needs them for the fix.
func sharedReason(why, key string) string {
	var shared strings.Builder
	end := 0
	for _, name := range quotedName.FindAllStringIndex(why, -1) {
		shared.WriteString(errorkind.Plain(why[end:name[0]], key))
		shared.WriteString(why[name[0]:name[1]])
		end = name[1]
	}
	shared.WriteString(errorkind.Plain(why[end:], key))

	return timeRemover.Replace(shared.String())
}
