package sqldb

import "strconv"

// Binder takes the values of one statement, and returns what its text has in their place. Dialect.Compose
// uses it for a text with question marks.
type Binder struct {
	// Args for the statement.
	Args []any
	// Dialect decides the form of placeholders. It may be nil if Literal is set.
	Dialect *Dialect
	// Literal writes a value into the text instead, if that saves a round trip. v is a
	// string, an int64 or a []byte (nil means NULL). Defaults to nil: values are bound.
	Literal func(v any) string
	// String replaces the way in which Text writes a string. Defaults to nil.
	String func(b *Binder, s string) string
}

// Text binds a string. Never a []byte: SQLite would store a blob, which is
// equal to no text.
func (b *Binder) Text(s string) string {
	if b.String != nil {
		return b.String(b, s)
	}
	if b.Dialect == Postgres {
		return b.postgresText(s)
	}
	return b.Value(s)
}

// postgresText binds a string as bytes, so that the client_encoding of the connection does not matter.
func (b *Binder) postgresText(s string) string {
	return PostgresUTF8(b.Value([]byte(s)) + "::bytea")
}

// PostgresUTF8 turns an expression of type bytea into text that takes the collation of the column it is compared with.
// The result of convert_from alone has the collation "C", so the index of a user's table would not be used.
func PostgresUTF8(bytes string) string { return "textin(textout(convert_from(" + bytes + ", 'UTF8')))" }

// Int binds a number.
func (b *Binder) Int(n int64) string { return b.Value(n) }

// Bytes binds bytes; empty ones are NULL.
func (b *Binder) Bytes(p []byte) string {
	if len(p) == 0 {
		if b.Literal != nil {
			return b.Literal([]byte(nil))
		}
		return b.Value(nil)
	}
	return b.Value(p)
}

// Value binds any value.
func (b *Binder) Value(v any) string {
	if b.Literal != nil {
		return b.Literal(v)
	}
	b.Args = append(b.Args, v)
	if b.Dialect == Postgres {
		return "$" + strconv.Itoa(len(b.Args))
	}
	return "?"
}
