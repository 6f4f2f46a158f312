package sqldb

import (
	"context"
	"database/sql"
	"encoding/hex"
	"reflect"
	"strconv"
	"strings"
)

// lib/pq sends a statement with arguments in two requests, and no driver takes arguments in a text of several statements.
// So some frequent statements of ours are sent to PostgreSQL with their arguments as literals.

// inlineBytes limits the arguments of such a statement. Hex digits double their size.
const inlineBytes = 32 << 10

// Inline replaces the placeholders in a result of Postgres.Compose by literals. Each []byte must be for a bytea.
// ok is false if the arguments are large, or if one has no literal that means the same with all settings of a session.
func Inline(text string, args []any) (inlined string, ok bool) {
	if len(args) == 0 {
		return text, true
	}
	size := 0
	for _, arg := range args {
		switch arg := arg.(type) {
		case string:
			size += len(arg)
		case []byte:
			size += len(arg)
		}
	}
	if size > inlineBytes {
		return "", false
	}

	out := make([]byte, 0, 2*(len(text)+size))
	for {
		i := strings.IndexAny(text, `$"'`)
		if i < 0 {
			return string(append(out, text...)), true
		}
		mark := text[i : i+1]
		out = append(out, text[:i]...)
		text = text[i+1:]

		if mark != "$" { // a name or a constant, which may contain a dollar sign
			quoted, rest, closed := strings.Cut(text, mark)
			if !closed {
				return "", false
			}
			out = append(out, mark+quoted+mark...)
			text = rest
			continue
		}

		rest := strings.TrimLeft(text, "0123456789")
		n, err := strconv.Atoi(strings.TrimSuffix(text, rest))
		if err != nil || n < 1 || n > len(args) {
			return "", false
		}
		if out, ok = appendLiteral(out, args[n-1]); !ok {
			return "", false
		}
		text = rest
	}
}

// appendLiteral also quotes numbers, so that the server infers their type as it does for a parameter.
func appendLiteral(out []byte, arg any) (_ []byte, ok bool) {
	var value string
	switch arg := arg.(type) {
	case []byte:
		out = append(out, `E'\\x`...)
		out = hex.AppendEncode(out, arg)
		return append(out, "'::bytea"...), arg != nil // the drivers disagree on nil
	case string:
		value = arg
	case int:
		value = strconv.Itoa(arg)
	case int64:
		value = strconv.FormatInt(arg, 10)
	case bool:
		value = strconv.FormatBool(arg)
	default:
		return nil, false
	}

	out = append(out, '\'')
	out = append(out, value...)
	return append(out, '\''), !strings.ContainsFunc(value, isSpecial)
}

// isSpecial reports whether the meaning of a character can depend on client_encoding, on standard_conforming_strings,
// or on how well a pooler reads SQL.
func isSpecial(r rune) bool { return r < ' ' || r > '~' || r == '\'' || r == '\\' || r == ';' }

// IsBarePQ reports whether a driver or its connection is lib/pq's, without a wrapper. A wrapper may prepare every
// statement, or record the texts.
func IsBarePQ(v any) bool {
	t := reflect.TypeOf(v)
	if t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t != nil && t.PkgPath() == "github.com/lib/pq"
}

// WithLiterals returns a copy of db whose Write, Read and lone reads use Inline on lib/pq.
func (db *DB) WithLiterals() *DB {
	inlining := *db
	inlining.literals = true
	return &inlining
}

// inliningTx is a transaction that sends arguments as literals if it can.
type inliningTx struct{ *sql.Tx }

// ExecContext implements openTx.
func (t inliningTx) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	if inlined, ok := Inline(query, args); ok {
		return t.Tx.ExecContext(ctx, inlined)
	}
	return t.Tx.ExecContext(ctx, query, args...)
}

// QueryContext implements openTx.
func (t inliningTx) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	if inlined, ok := Inline(query, args); ok {
		return t.Tx.QueryContext(ctx, inlined)
	}
	return t.Tx.QueryContext(ctx, query, args...)
}
