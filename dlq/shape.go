package dlq

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// quotedValue has the word before a quoted text. An apostrophe inside a word neither begins nor ends one.
	quotedValue = regexp.MustCompile(`(\pL+:? )?("(?:[^"\\]|\\.)*"|\B'(?:[^']|\b'\b)*'\B|“[^”]*”)(: ?"(?:[^"\\]|\\.)*"|:)?`)
	address     = regexp.MustCompile(`[\pL\pN_#](?:[\pL\pN._%+#-]|\b'\b)*@[\pL\pN#-]+(?:\.[\pL\pN#-]+)+`)
	urlPath     = regexp.MustCompile(`(://[^/?\s"']+)[/?][^\s"']*`)
	columnValue = regexp.MustCompile(`\)=\([^)]*\)`) // in PostgreSQL's details
)

// causeWords come before quoted texts that are no data of a message: another text there is another fault.
var causeWords = []string{
	"column", "constraint", "consumer", "database", "error", "exchange", "field", "function", "handler", "header",
	"index", "property", "queue", "relation", "role", "rule", "schema", "table", "topic", "type",
}

// errorShape is shape without the data of a message: quoted values, email addresses and the paths of URLs.
func errorShape(text, key string) string {
	text = address.ReplaceAllString(text, "#")
	text = urlPath.ReplaceAllString(text, "$1/#")
	text = columnValue.ReplaceAllString(text, ")=(#)")

	var out strings.Builder
	end := 0
	for _, m := range quotedValue.FindAllStringSubmatchIndex(text, -1) {
		before, value := text[:m[4]], text[m[4]:m[5]]
		word := strings.ToLower(strings.TrimRight(text[m[0]:m[4]], ": "))
		member := m[6] >= 0 && word == "" && strings.Contains(before, "{") // of a provider's error in JSON
		if member || slices.Contains(causeWords, word) || strings.Contains(value, "://") ||
			strings.HasSuffix(before, "' for key ") { // MySQL names an index so
			continue
		}

		out.WriteString(text[end:m[4]] + `"#"`)
		end = m[5]
	}

	return shape(out.String()+text[end:], key)
}

// joinStoredKind gives d the kind that older releases compute, as long as letters of that kind wait. So an upgrade
// splits no kind, and the ids that operators have noted stay right.
func (q *tx) joinStoredKind(d *death) {
	old := d.Letter
	if old.Shape = shape(d.Error, d.Key); old.Shape == d.Shape {
		return
	}

	hostless := old // format 1 has no virtual hosts
	hostless.VirtualHost = ""
	for _, kind := range slices.Compact([]string{old.kind(), hostless.kind()}) {
		const first = "SELECT id FROM sekali_dead_letters WHERE state = ? AND kind = ? ORDER BY failed_since LIMIT 1"
		if q.One([]any{new(int64)}, first, Waiting, kind) {
			d.Shape, d.Kind = old.Shape, old.kind()
			return
		}
	}
}
