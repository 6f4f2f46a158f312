package errorkind

import (
	"regexp"
	"strings"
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
}, "|"))

// hiddenZero is the first of ten private-use runes that stand for the digits of codes while Error runs.
const hiddenZero = '\uE000'

// WithCodes is Error, but keeps HTTP statuses, the error codes of databases and brokers, private addresses, ports and
// the IDs of calls. The result is only shown, never compared, so these rules may change. It is empty without a code.
func WithCodes(text, key string) string {
	var hidden strings.Builder
	end := 0
	for _, m := range codes.FindAllStringSubmatchIndex(text, -1) {
		for i := 2; i < len(m); i += 2 {
			from, to := m[i], m[i+1]
			if from < 0 || inKey(text, key, from, to) {
				continue
			}
			hidden.WriteString(text[end:from] + shiftDigits(text[from:to], '0', hiddenZero))
			end = to
		}
	}
	if end == 0 {
		return ""
	}

	return shiftDigits(Error(hidden.String()+text[end:], key), hiddenZero, '0')
}

// inKey reports whether text[from:to] lies within an occurrence of the key.
func inKey(text, key string, from, to int) bool {
	return len(key) >= to-from && strings.Contains(text[max(0, to-len(key)):min(len(text), from+len(key))], key)
}

func shiftDigits(text string, oldZero, newZero rune) string {
	return strings.Map(func(r rune) rune {
		if oldZero <= r && r <= oldZero+9 {
			return r - oldZero + newZero
		}
		return r
	}, text)
}
