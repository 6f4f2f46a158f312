package join

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Words says what the first words of a statement mean for the transaction. Phrases are
// in upper case with one blank between words.
type Words struct {
	// Refused statements end the transaction, or begin another one.
	Refused []string
	// Allowed are exceptions of Refused.
	Allowed []string
	// Known single statements cannot end the transaction. After all others, the proof
	// before COMMIT decides.
	Known []string
	// Dialect decides on comments and quotes.
	Dialect *sqldb.Dialect
}

// RefusedEverywhere are the phrases that every database has.
var RefusedEverywhere = []string{"COMMIT", "END", "ROLLBACK", "BEGIN", "START TRANSACTION"}

// Verdict is what the text of a statement shows.
type Verdict struct {
	// Refused is the error of a statement that must not be sent; nil otherwise.
	Refused error
	// Undoes reports a ROLLBACK TO SAVEPOINT.
	Undoes bool
	// Saves reports a SAVEPOINT.
	Saves bool
	// Unknown reports that the statement may end the transaction.
	Unknown bool
}

// maxWords of a phrase.
const maxWords = 4

// Classify reads the beginning of a statement.
func (w *Words) Classify(query string) (v Verdict) {
	words, n := w.first(query)
	v.Unknown = !matches(w.Known, words[:n]) || strings.IndexByte(strings.TrimRight(query, "; \t\r\n"), ';') >= 0 ||
		w.Dialect != sqldb.Postgres && (strings.Contains(query, "/*!") || strings.Contains(query, "/*M!"))
	if n > 0 && strings.EqualFold(words[0], "ROLLBACK") {
		for _, word := range words[1:n] {
			v.Undoes = v.Undoes || strings.EqualFold(word, "TO")
		}
	}
	v.Saves = strings.EqualFold(words[0], "SAVEPOINT")
	refused := !v.Undoes && matches(w.Refused, words[:n]) && !matches(w.Allowed, words[:n])
	if n > 0 && strings.EqualFold(words[0], "SET") {
		refused = refused || strings.Contains(strings.ToUpper(query), "AUTOCOMMIT")
	}
	if refused {
		v.Refused = fmt.Errorf("%s refused, because it would end the claim's transaction: return an error to undo everything, use SAVEPOINT to undo a part", strings.ToUpper(strings.Join(words[:n], " ")))
	}

	mayMoveSavepoint := v.Undoes || v.Saves || v.Unknown || strings.EqualFold(words[0], "RELEASE")
	if mayMoveSavepoint && w.movesClaimSavepoint(query) {
		v.Refused = errClaimSavepoint
	}
	return v
}

// ClaimSavepoint is the savepoint with which a store proves that the transaction still holds its claim. On MySQL it can
// precede the claim, so a rollback to it would let the handler's later writes commit without a claim.
const ClaimSavepoint = "sekali_claim"

var errClaimSavepoint = errors.New("refused, because the savepoint " + ClaimSavepoint + " protects the claim: " +
	"set a SAVEPOINT with another name, or use inbox.Savepoint")

// movesClaimSavepoint reports whether a text sets ClaimSavepoint, releases it, or rolls back to it.
func (w *Words) movesClaimSavepoint(query string) bool {
	if !strings.Contains(lower(query), ClaimSavepoint) {
		return false
	}

	all := w.tokens(query)
	for i, t := range all {
		if t.text == ClaimSavepoint && (all.is(i-1, "savepoint") || all.is(i-1, "release") || all.is(i-1, "to")) {
			return true
		}
	}
	return false
}

// matches reports whether words begin with one of the phrases.
func matches(phrases, words []string) bool {
next:
	for _, phrase := range phrases {
		if len(words) == 0 || phrase[0]|0x20 != words[0][0]|0x20 {
			continue
		}
		for i := 0; phrase != ""; i++ {
			word, rest, _ := strings.Cut(phrase, " ")
			if i == len(words) || !strings.EqualFold(word, words[i]) {
				continue next
			}
			phrase = rest
		}
		return true
	}
	return false
}

// first returns the first words of a statement. Anything but letters, blanks and comments
// ends them.
func (w *Words) first(query string) (words [maxWords]string, n int) {
	for query = w.skip(query); n < maxWords; n++ {
		end := 0
		for end < len(query) && (query[end]|0x20 >= 'a' && query[end]|0x20 <= 'z' || query[end] == '_') {
			end++
		}
		if end == 0 || end < len(query) && !blank(query[end]) && strings.IndexByte(";*/", query[end]) < 0 {
			return words, n
		}
		words[n] = query[:end]
		query = w.skip(query[end:])
	}
	return words, n
}

func blank(c byte) bool { return c == ' ' || c >= '\t' && c <= '\r' }

// code is the beginning of a comment that MySQL or MariaDB executes, perhaps with the version from
// which on it does so.
var code = regexp.MustCompile(`^/\*M?![0-9]*`)

// skip removes blanks and comments from the beginning.
func (w *Words) skip(query string) string {
	postgres := w.Dialect == sqldb.Postgres
	for query != "" {
		end := -1
		switch {
		case blank(query[0]):
			end = 1
		case strings.HasPrefix(query, "--"), !postgres && query[0] == '#':
			if end = strings.IndexAny(query, "\r\n"); end < 0 {
				end = len(query)
			}
		case !strings.HasPrefix(query, "/*"):
		case !postgres && code.MatchString(query):
			end = len(code.FindString(query))
		default:
			end = endOfComment(query, postgres)
		}
		if end < 0 {
			return query
		}
		query = query[end:]
	}
	return query
}

// endOfComment returns the length of the block comment at the beginning of text, or -1 if it has no end.
func endOfComment(text string, nests bool) int {
	for i, depth := 2, 1; i+1 < len(text); i++ {
		switch pair := text[i : i+2]; {
		case pair == "*/" && depth == 1:
			return i + 2
		case pair == "*/":
			i, depth = i+1, depth-1
		case pair == "/*" && nests:
			i, depth = i+1, depth+1
		}
	}
	return -1
}

func (w *Words) isInsert(query string) bool {
	words, n := w.first(query)
	return matches([]string{"INSERT", "REPLACE"}, words[:n])
}
