package join

import (
	"regexp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// token is a part of a statement.
type token struct {
	text     string // in lower case, and without quotes
	spelling string // as in the statement
	at       int
	kind     kind
}

type kind uint8

const (
	symbol kind = iota
	word        // a keyword, a name, a number or a parameter
	quoted      // a name
	literal
)

func (t token) isName() bool { return t.kind == word || t.kind == quoted }

type tokens []token

// at returns an empty token outside of ts.
func (ts tokens) at(i int) token {
	if i < 0 || i >= len(ts) {
		return token{}
	}
	return ts[i]
}

// is reports whether these keywords or symbols stand at i.
func (ts tokens) is(i int, texts ...string) bool {
	for n, text := range texts {
		if t := ts.at(i + n); t.text != text || t.kind > word {
			return false
		}
	}
	return true
}

// has reports whether they stand anywhere.
func (ts tokens) has(texts ...string) bool {
	for i := range ts {
		if ts.is(i, texts...) {
			return true
		}
	}
	return false
}

// lastOfPath returns the index of the last name of a.b.c, which begins at i.
func (ts tokens) lastOfPath(i int) int {
	for ts.is(i+1, ".") {
		i += 2
	}
	return i
}

// closing returns the index of the parenthesis that closes the one at i, or len(ts).
func (ts tokens) closing(i int) int {
	for depth := 0; i < len(ts); i++ {
		if ts.is(i, "(") {
			depth++
		} else if ts.is(i, ")") {
			if depth--; depth == 0 {
				break
			}
		}
	}
	return i
}

// outer returns the index of the first of these keywords or symbols from i on that no parentheses enclose, or len(ts).
func (ts tokens) outer(i int, texts ...string) int {
	for ; i < len(ts); i++ {
		isColumn := ts.is(i-1, ".")
		isOperator := ts.is(i-1, "distinct", "from")
		switch {
		case ts.is(i, "("):
			i = ts.closing(i)
		case ts[i].kind <= word && slices.Contains(texts, ts[i].text) && !isColumn && !isOperator:
			return i
		}
	}
	return len(ts)
}

// split returns the parts between the outer occurrences of a keyword or symbol.
func (ts tokens) split(separator string) (parts []tokens) {
	for i := 0; i < len(ts); {
		end := ts.outer(i, separator)
		parts = append(parts, ts[i:end])
		i = end + 1
	}
	return parts
}

// lower changes only ASCII letters, so that all offsets stay.
func lower(s string) string {
	b := []byte(s)
	for i, c := range b {
		if 'A' <= c && c <= 'Z' {
			b[i] = c | 0x20
		}
	}
	return string(b)
}

func inWord(c byte) bool {
	return c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9' || c == '_' || c == '$' || c >= 0x80
}

var dollarQuote = regexp.MustCompile(`^\$([a-zA-Z_\x{80}-\x{10FFFF}][\w\x{80}-\x{10FFFF}]*)?\$`)

// manyTokens is the number from which on lists of values are shortened: a bulk INSERT has millions.
const manyTokens = 4096

// tokens splits a text, and drops blanks and comments.
func (w *Words) tokens(query string) tokens {
	all, low := make(tokens, 0, min(len(query)/4, manyTokens)), lower(query)
	var before token
	for rest := w.skip(query); rest != ""; rest = w.skip(rest) {
		at := len(query) - len(rest)
		n, k, margin := w.measure(rest, before.kind == word && before.text == "e" && inWord(query[at-1]))
		t := token{text: low[at+margin : max(at+margin, at+n-margin)], spelling: rest[:n], at: at, kind: k}

		all = append(all, t).shortened()
		before, rest = t, rest[n:]
	}
	return all
}

// shortened drops the end of "1, 2" and of "(1), (2)" after manyTokens. So a long statement keeps its structure.
func (ts tokens) shortened() tokens {
	n := len(ts)
	isValue := func(i int) bool {
		return ts[i].kind == literal || ts.is(i, "?") || ts[i].kind == word && !ts[i].isKeywordOrName()
	}

	switch {
	case n < manyTokens+4:
		return ts
	case isValue(n-1) && ts.is(n-2, ",") && isValue(n-3):
		return ts[:n-2]
	case ts.is(n-5, ")", ",", "(") && isValue(n-2) && ts.is(n-1, ")"):
		return ts[:n-4]
	}
	return ts
}

func (t token) isKeywordOrName() bool {
	switch t.text {
	case "", "null", "default", "true", "false":
		return false
	}
	return t.kind == quoted || t.kind == word && t.text[0] > '9'
}

// measure returns the length of the token at the beginning of text, and that of its quotes. afterE: it follows the
// letter that gives a literal of PostgreSQL backslash escapes.
func (w *Words) measure(text string, afterE bool) (n int, k kind, margin int) {
	mySQL := w.Dialect == sqldb.MySQL
	switch c := text[0]; {
	case c == '\'':
		return endOfQuote(text, c, mySQL || afterE), literal, 1
	case c == '"', c == '`' && w.Dialect != sqldb.Postgres:
		return endOfQuote(text, c, mySQL && c == '"'), quoted, 1
	case c == '[' && w.Dialect == sqldb.SQLite:
		return endOfQuote(text, ']', false), quoted, 1
	case c == '$' && w.Dialect == sqldb.Postgres && len(text) > 1 && (text[1] < '0' || text[1] > '9'):
		if tag := dollarQuote.FindString(text); tag != "" {
			if end := strings.Index(text[len(tag):], tag); end >= 0 {
				return end + 2*len(tag), literal, len(tag)
			}
		}
	case !inWord(c):
		return 1, symbol, 0
	}

	for n < len(text) && inWord(text[n]) {
		n++
	}
	return n, word, 0
}

// endOfQuote returns the length of a quoted text. A doubled quote stands for itself.
func endOfQuote(text string, quote byte, backslashes bool) int {
	for i := 1; i < len(text); i++ {
		switch {
		case backslashes && text[i] == '\\', text[i] == quote && i+1 < len(text) && text[i+1] == quote:
			i++
		case text[i] == quote:
			return i + 1
		}
	}
	return len(text)
}
