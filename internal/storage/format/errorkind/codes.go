package errorkind

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// codeEnd keeps the beginning of an ID, an amount or an email address from passing for a code.
const codeEnd = `(?:[\s)\]}";]|[.,:](?:[\s"]|$)|$)`

// commonStatus matches the HTTP statuses that are recognised without the word "status".
const commonStatus = `(40[0-589]|41[0235]|42[239]|50[0-4])`

// faults match, in their groups, the numbers that name a fault. A bare "code 1234" may be a customer's.
var faults = regexp.MustCompile(strings.Join([]string{
	`(?:^|[\s(])([45]\d\d) (?:Bad |Unauthorized|Payment Required|Forbidden|Not |Method Not|Request |Conflict|Gone|` +
		`Precondition |Unsupported |Unprocessable |Locked|Too |Internal Server|Service Unavailable|Gateway Timeout)`,
	`\b(?i:http(?:/[\d.]+)?|status(?:[ _]?code)?|answered|responded)"?[:= ]+([1-5]\d\d)` + codeEnd,
	`(?:^|: |\b(?:returned|got|code)[:= ]+)` + commonStatus + `(?:$|[:,;]\s|\n| [(\[{]| from )`,
	`\bSQLSTATE ([0-9A-Z]{5})` + codeEnd,
	`\bpq: .*?\(((?:[0-9][0-9A-Z]|P0|XX|HV|F0)[0-9A-Z]{3})\)(?::|$)`,
	`\bError (\d{4})(?: \(([0-9A-Z]{5})\))?: `, // MySQL
	`\bException \((\d{3})\)`,                  // AMQP
}, "|"))

// codes match, in their groups, the faults and all else that WithCodes keeps.
var codes = regexp.MustCompile(strings.Join([]string{
	faults.String(),
	`(` + regexp.QuoteMeta(advice.Manual) + `)`,
	`(?:://|dial tcp |->)(?:((?:10\.\d+|127\.\d+|192\.168|172\.(?:1[6-9]|2\d|3[01]))\.\d+\.\d+)|[\w.-]+)` +
		`(:\d{1,5})?(?:/|` + codeEnd + `)`, // a private address, and any port
	`\bsekali calls (?:resolve|show) (\d+)` + codeEnd,
	`\b(?:of|after|for|in|within) ((?:\d+h)?(?:\d+m)?\d{1,3}(?:\.\d+)?[mµn]?s)\b`, // a time.Duration
	`\bgave up after (\d+) (?:attempt|wait)`,
	// The fixes that codecs name. Only the quotes are kept, so numbers and addresses in a pointer are still replaced.
	`(?:service\.JSONAt\[\S+\]\(|no value at |the (?:value|object) at |the pointer )(")(?:/[\w/]*)?(")`,
	`(",string"|to "json"|such as "/0"|"application/json; charset=ISO-8859-1")`,
	declaredNames,
}, "|"))

// While Error runs, the digits, quotes and slashes of codes are moved by hiddenBy, to private-use runes.
const hiddenBy = '\uE000'

// maxExample is the longest result of WithCodes, in bytes. An error often ends with its fix, which a shape may lack.
const maxExample = 1000

// WithCodes is Error, but keeps HTTP statuses, the error codes of databases and brokers, private addresses, ports,
// durations, the IDs of calls, the manual's URLs, the fixes of codecs, and declaredNames. No stored ID depends on the
// result, so these rules may change.
//
// It is empty without a code, unless the shape may cut a command.
func WithCodes(text, key string) string {
	hidden := hide(codes, text, key)
	mayCutCommand := len(text) > maxShape && strings.Contains(text, "sekali ")
	if hidden == text && !mayCutCommand {
		return ""
	}

	masked := withoutIDs(withoutValues(hidden), key, utf8.UTFMax*maxExample)

	return Shorten(shift(masked, hiddenBy, 0), maxExample)
}

// hide shifts what the groups of a pattern match, so that the rules of Error keep it.
func hide(pattern *regexp.Regexp, text, key string) string {
	var hidden strings.Builder
	end := 0
	for _, m := range pattern.FindAllStringSubmatchIndex(text, -1) {
		for i := 2; i < len(m); i += 2 {
			from, to := m[i], m[i+1]
			if from < 0 || inKey(text, key, from, to) {
				continue
			}
			hidden.WriteString(text[end:from] + shift(text[from:to], 0, hiddenBy))
			end = to
		}
	}

	return hidden.String() + text[end:]
}

// Faults returns the statuses and error codes in an error, or in a result of WithCodes.
func Faults(text string) string {
	var found []string
	for _, groups := range faults.FindAllStringSubmatch(text, -1) {
		found = append(found, strings.Join(groups[1:], ""))
	}

	return strings.Join(found, " ")
}

// inKey reports whether text[from:to] lies within an occurrence of the key.
func inKey(text, key string, from, to int) bool {
	return len(key) >= to-from && strings.Contains(text[max(0, to-len(key)):min(len(text), from+len(key))], key)
}

func shift(text string, from, to rune) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`0123456789"/`, r-from) {
			return r - from + to
		}
		return r
	}, text)
}
