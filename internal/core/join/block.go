package join

import "strings"

// body returns the statements inside a DO block of PostgreSQL, as far as its text shows them. All branches count.
// Other parts have no body.
func (w *Words) body(p part) (inner []part) {
	if !p.is(0, "do") {
		return nil
	}
	return w.inLiterals(p.tokens)
}

// inLiterals reads each literal as code.
func (w *Words) inLiterals(ts tokens) (all []part) {
	for _, t := range ts {
		if t.kind != literal {
			continue
		}
		for _, p := range splitBlock(w.tokens(t.unquoted())) {
			all = append(append(all, p), w.body(p)...)
			if p.is(0, "execute") {
				all = append(all, w.inLiterals(p.tokens)...)
			}
		}
	}
	return all
}

// unquoted returns the value of a literal in its own case. Backslash escapes stay.
func (t token) unquoted() string {
	margin := (len(t.spelling) - len(t.text)) / 2
	value := t.spelling[margin : margin+len(t.text)]
	if t.spelling[0] == '\'' {
		return strings.ReplaceAll(value, "''", "'")
	}
	return value
}

// beforeStatement has the words of PL/pgSQL after which a statement begins.
var beforeStatement = setOf(`; begin then else loop`)

// splitBlock divides PL/pgSQL into statements. A CASE outside of parentheses is divided, too, which does no harm.
func splitBlock(ts tokens) (all []part) {
	start := 0
	for i := 0; i < len(ts); i++ {
		if ts.is(i, "(") {
			i = ts.closing(i)
		} else if ts[i].kind <= word && beforeStatement[ts[i].text] {
			all, start = append(all, part{tokens: ts[start:i]}), i+1
		}
	}
	return append(all, part{tokens: ts[start:]})
}
