package query

// Only a client can say for sure whether a body has a text, because it may be compressed or have escapes. But the database
// can rule out most bodies, which then need not be sent. It looks for a pattern that every plain body with the text
// fits: for "Müller & Sohn", that is "%m%ller & sohn%". It also passes the bodies that it cannot read.
//
// Headers and errors get no such sieve. The speed of a search would show whether their secrets contain the text. A Filter
// asks for the whole value of a header, so headerSieve shows no more than its result does.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// patternRunes limits a pattern. The beginning of a long text rules out enough.
	patternRunes = 100
	// unstable are the printable ASCII characters that a pattern leaves out. JSON has short escapes for the first three,
	// the next two are wildcards, and i and k are also the lower case of İ and of the Kelvin sign.
	unstable = `"\/%_ik`
)

// encodedStarts are the first bytes of gzip, zlib and UTF-16, see identity.Text. UTF-16 can also have a zero in second place.
var encodedStarts = [][]byte{{0x1f}, {0x78}, {0xfe}, {0xff}, {0}}

// bodySieve returns a condition that is true for every body in which a search can find the text, and for every body that
// is too large to be searched in full.
func bodySieve(d *sqldb.Dialect, text string) (condition string, args []any) {
	pattern, escapes := sievePattern(text)
	if len(escapes) == 0 || d == sqldb.SQLite { // it sends nothing over a network, and its LIKE ends at a zero byte
		return "1 = 1", nil
	}

	fits, like := bodyFits(d, pattern)
	hasEscape := strings.Join(slices.Repeat([]string{d.HasBytes("body")}, len(escapes)), " OR ")

	condition = "length(body) > ? OR substr(envelope, 1, 1) = ? OR substr(body, 1, 1) IN ? OR substr(body, 2, 1) = ? OR " +
		fits + " OR " + d.HasBytes("body") + " AND (" + hasEscape + ")"
	args = []any{searchedBody, []byte{dead.SplitVersion}, encodedStarts, []byte{0}, like, []byte(`\u00`)}

	return condition, append(args, escapes...)
}

// bodyFits returns the condition that a body fits a pattern in any case, and its argument.
func bodyFits(d *sqldb.Dialect, pattern string) (condition string, arg any) {
	switch {
	case pattern == strings.ToUpper(pattern): // such as an order number, for which no body must be converted
		return "body LIKE ?", []byte(pattern)
	case d.MySQL(): // any bytes are valid in latin1
		return "CONVERT(body USING latin1) COLLATE latin1_general_ci LIKE CONVERT(? USING latin1)", pattern
	}

	return `lower(encode(body, 'escape') COLLATE "C") LIKE ?`, pattern
}

// sievePattern returns the pattern for LIKE, and the beginnings of the escapes by which JSON can hide its characters. There
// are no escapes if the pattern has only wildcards.
func sievePattern(text string) (pattern string, escapes []any) {
	runes := []rune(strings.ToLower(text))
	pattern = "%"
	var starts []string
	for _, r := range runes[:min(len(runes), patternRunes)] {
		if r < ' ' || r > '~' || strings.ContainsRune(unstable, r) {
			pattern = strings.TrimSuffix(pattern, "%") + "%"
			continue
		}

		pattern += string(r)
		for _, spelling := range string(r) + strings.ToUpper(string(r)) {
			starts = append(starts, fmt.Sprintf(`\u00%d`, spelling>>4))
		}
	}

	slices.Sort(starts)
	for _, start := range slices.Compact(starts) {
		escapes = append(escapes, []byte(start))
	}

	return strings.TrimSuffix(pattern, "%") + "%", escapes
}

// HeaderSieve continues a WHERE with a condition that is true for every letter that has these headers. It looks for the
// bytes that dead.Encode writes for them. Of a value that can be a number or a time, only the name is known.
func HeaderSieve(d *sqldb.Dialect, headers map[string]string) (conditions string, args []any) {
	has := d.HasBytes("envelope")
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		value := headers[name]
		if mayBeInScalar(value) {
			conditions += " AND " + has
			args = append(args, dead.AppendText(nil, name))
			continue
		}

		conditions += " AND (" + has + " OR " + has + ")"
		for _, tag := range []byte{dead.TagText, dead.TagBytes} {
			args = append(args, dead.AppendText(append(dead.AppendText(nil, name), tag), value))
		}
	}

	return conditions, args
}
