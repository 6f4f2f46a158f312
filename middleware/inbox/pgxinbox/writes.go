package pgxinbox

import (
	"regexp"
	"slices"
	"strings"
)

const leadingComments = `(?is)^(?:\s|--[^\n]*\n|/\*(?:[^*]|\*[^/])*\*/)*`

var (
	savepointStatement = regexp.MustCompile(leadingComments + `(?:SAVEPOINT|RELEASE|ROLLBACK)\b`)
	readStatement      = regexp.MustCompile(leadingComments + `(?:SELECT|WITH|VALUES|SHOW)\b`)
	writeWord          = regexp.MustCompile(`(?i)\b(?:INTO|UPDATE|DELETE|SHARE)\b|;\s*\S`)
	wordBeforeBracket  = regexp.MustCompile(`([\pL\w."]+)\s*\(`)

	// readWords are keywords, and functions without an effect.
	readWords = strings.Fields(`all and any array array_agg as avg by cast coalesce count current_setting date_trunc else
		exists extract filter from greatest having in join json_agg jsonb_agg lateral least length lower max min not now
		nullif on or over round row row_number select string_agg sum then union unnest upper using values when where`)
)

// mayWrite reports whether a statement can write or lock rows. A function that we do not know can.
func mayWrite(query string) bool {
	if !readStatement.MatchString(query) || writeWord.MatchString(query) {
		return true
	}
	return slices.ContainsFunc(wordBeforeBracket.FindAllStringSubmatch(query, -1), func(match []string) bool {
		return !slices.Contains(readWords, strings.ToLower(match[1]))
	})
}
