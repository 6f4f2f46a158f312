package sqldb

// Binder takes the values of one statement, and returns what its text has in their place.
type Binder struct {
	// Args for the statement.
	Args []any
	// Mark returns the placeholder of the n-th argument, counted from 1.
	Mark func(n int) string
	// Literal writes a value into the text instead, if that saves a round trip. v is a
	// string, an int64 or a []byte (nil means NULL). Defaults to nil: values are bound.
	Literal func(v any) string
	// String writes a string in the database's own way. Defaults to nil: as other values.
	String func(b *Binder, s string) string
}

// Text binds a string. Never a []byte: SQLite would store a blob, which is
// equal to no text.
func (b *Binder) Text(s string) string {
	if b.String != nil {
		return b.String(b, s)
	}
	return b.Value(s)
}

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
	return b.Mark(len(b.Args))
}

// QuestionMarks is a Mark.
func QuestionMarks(int) string { return "?" }
