package sqldb

import (
	"database/sql"
	"reflect"
	"strings"
	"time"
)

// Micros scans a time in microseconds. NULL is the zero time.
type Micros struct{ Into *time.Time }

// Scan implements sql.Scanner.
func (m Micros) Scan(src any) error {
	*m.Into = time.Time{}
	if src == nil {
		return nil
	}

	micros, isNumber := src.(int64)
	if !isNumber {
		var n sql.NullInt64
		if err := n.Scan(src); err != nil {
			return err
		}
		micros = n.Int64
	}
	*m.Into = time.UnixMicro(micros).UTC()

	return nil
}

// UTF8 is an argument for a text column in the transaction of someone else, which can have any client_encoding.
type UTF8 string

// Compose returns a statement as the database wants it. In text, each ? stands for an argument. A
// slice becomes a list, a time becomes the value of a column, and a duration becomes the time so
// long from now.
func (d *Dialect) Compose(text string, args ...any) (string, []any) {
	b := Binder{Dialect: d, Args: make([]any, 0, len(args))}
	composed := b.compose(text, args)

	return composed, b.Args
}

func (b *Binder) compose(text string, args []any) string {
	var composed strings.Builder
	composed.Grow(2 * len(text))
	part, rest, found := strings.Cut(b.Dialect.words.Replace(text), "?")
	for i := 0; found; i++ {
		composed.WriteString(part)
		composed.WriteString(b.argument(args[i]))
		part, rest, found = strings.Cut(rest, "?")
	}
	composed.WriteString(part)
	return composed.String()
}

func (b *Binder) argument(v any) string {
	if _, isString := v.(string); isString && b.Dialect != MySQL {
		return b.Value(v)
	}

	switch v := v.(type) {
	case nil, []byte:
		return b.Value(v)
	case UTF8:
		if b.Dialect == Postgres {
			return b.postgresText(string(v))
		}
	case time.Time:
		if v.IsZero() {
			return "NULL"
		}
		return b.Dialect.TimeOf(b.Value(v.UnixMicro()))
	case time.Duration:
		if b.Dialect == Postgres { // without the detour through a numeric epoch
			return "(clock_timestamp() + " + b.Value(v.Microseconds()) + "::bigint * INTERVAL '1 microsecond')"
		}
		return b.Dialect.TimeOf(b.Dialect.Now() + " + " + b.Value(v.Microseconds()))
	}
	switch r := reflect.ValueOf(v); r.Kind() { //nolint:exhaustive // all others are bound as they are
	case reflect.Slice:
		list := make([]string, r.Len())
		for i := range list {
			list[i] = b.argument(r.Index(i).Interface())
		}
		return "(" + strings.Join(list, ", ") + ")"
	case reflect.String:
		if b.Dialect == MySQL { // its text columns are binary
			return b.Value([]byte(r.String()))
		}
		return b.Value(r.String())
	}
	return b.Value(v)
}
