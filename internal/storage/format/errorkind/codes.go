package errorkind

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// codeEnd keeps the beginning of an ID, an amount or an email address from passing for a code.
const codeEnd = `(?:[\s)\]}";]|[.,:](?:[\s"]|$)|$)`

// codes match, in their groups, the numbers that name a fault or a server. A bare "code 1234" may be a customer's.
var codes = regexp.MustCompile(strings.Join([]string{
	`(?:^|[\s(])([45]\d\d) (?:Bad |Unauthorized|Payment Required|Forbidden|Not |Method Not|Request |Conflict|Gone|` +
		`Precondition |Unsupported |Unprocessable |Locked|Too |Internal Server|Service Unavailable|Gateway Timeout)`,
	`\b(?i:http(?:/[\d.]+)?|status(?:[ _]?code)?|answered|responded)"?[:= ]+([1-5]\d\d)` + codeEnd,
	`\bSQLSTATE ([0-9A-Z]{5})` + codeEnd,
	`\bpq: .*?\(([0-9][0-9A-Z]{4})\)(?::|$)`,
	`\bError (\d{4})(?: \(([0-9A-Z]{5})\))?: `, // MySQL
	`\bException \((\d{3})\)`,                  // AMQP
	`(?:://|dial tcp |->)(?:((?:10\.\d+|127\.\d+|192\.168|172\.(?:1[6-9]|2\d|3[01]))\.\d+\.\d+)|[\w.-]+)` +
		`(:\d{1,5})?(?:/|` + codeEnd + `)`, // a private address, and any port
	`\bsekali calls (?:resolve|show) (\d+)` + codeEnd,
	`\b(?:of|after|for|in|within) ((?:\d+h)?(?:\d+m)?\d{1,3}(?:\.\d+)?[mµn]?s)\b`, // a time.Duration
	`\bgave up after (\d+) (?:attempt|wait)`,
	// The fixes that codecs name. Only the quotes are kept, so numbers and addresses in a pointer are still replaced.
	`(?:service\.JSONAt\[\S+\]\(|no value at |the (?:value|object) at |the pointer )(")(?:/[\w/]*)?(")`,
	`(",string"|to "json"|such as "/0"|"application/json; charset=ISO-8859-1")`,
}, "|"))

// While Error runs, the digits and quotes of codes are moved by hiddenBy, to private-use runes.
const hiddenBy = '\uE000'

// maxExample is the longest result of WithCodes, in bytes. An error often ends with its fix, which a shape may lack.
const maxExample = 1000

// WithCodes is Error, but keeps HTTP statuses, the error codes of databases and brokers, private addresses, ports,
// durations, the IDs of calls, and the fixes of codecs. The result is only shown, never compared, so these rules may
// change. It is empty without a code, unless the shape may cut a command.
func WithCodes(text, key string) string {
	var hidden strings.Builder
	end := 0
	for _, m := range codes.FindAllStringSubmatchIndex(text, -1) {
		for i := 2; i < len(m); i += 2 {
			from, to := m[i], m[i+1]
			if from < 0 || inKey(text, key, from, to) {
				continue
			}
			hidden.WriteString(text[end:from] + shift(text[from:to], 0, hiddenBy))
			end = to
		}
	}
	mayCutCommand := len(text) > maxShape && strings.Contains(text, "sekali ")
	if end == 0 && !mayCutCommand {
		return ""
	}

	masked := withoutIDs(withoutValues(hidden.String()+text[end:]), key, utf8.UTFMax*maxExample)

	return Shorten(shift(masked, hiddenBy, 0), maxExample)
}

// inKey reports whether text[from:to] lies within an occurrence of the key.
func inKey(text, key string, from, to int) bool {
	return len(key) >= to-from && strings.Contains(text[max(0, to-len(key)):min(len(text), from+len(key))], key)
}

func shift(text string, from, to rune) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`0123456789"`, r-from) {
			return r - from + to
		}
		return r
	}, text)
}
