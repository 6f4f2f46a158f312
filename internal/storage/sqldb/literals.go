package sqldb

// lib/pq sends a statement with arguments in two requests, and no driver takes arguments in a text of several statements.
// So some frequent statements of ours have their values as literals. PostgreSQL logs the text of a statement that fails,
// so these values are keys, hashes and times, and never the content of a message.

import (
	"encoding/hex"
	"fmt"
	"strings"
)

// WithLiterals returns a copy of db whose Write, Read and lone reads send values as literals on lib/pq.
func (db *DB) WithLiterals() *DB {
	inlining := *db
	inlining.literals = db.sendsTexts

	return &inlining
}

// compose is Dialect.Compose, with literals if the transaction has them.
func (q *Tx) compose(text string, args []any) (string, []any) {
	if !q.literals {
		return q.Compose(text, args...)
	}

	b := Binder{Dialect: q.Dialect, Literal: postgresValue}
	return b.compose(text, args), nil
}

// postgresValue also quotes numbers, so that the server infers their type as it does for a parameter.
func postgresValue(v any) string {
	if p, isBytes := v.([]byte); isBytes && p != nil {
		return PostgresBytes(p)
	} else if isBytes || v == nil {
		return "NULL"
	}

	text := fmt.Sprint(v)
	if NeedsEscape(text) {
		return PostgresText(text)
	}

	return "'" + text + "'"
}

// PostgresBytes returns a literal of type bytea.
func PostgresBytes(p []byte) string { return `E'\\x` + hex.EncodeToString(p) + "'::bytea" }

// PostgresText returns an expression of type text. It means the same with every client_encoding and every setting of
// standard_conforming_strings.
func PostgresText(s string) string { return PostgresUTF8(PostgresBytes([]byte(s))) }

// NeedsEscape reports whether quotes around s would not do in place of PostgresText.
func NeedsEscape(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' || r == '\'' || r == '\\' })
}
