package sqldb

import (
	"database/sql"
	"reflect"
	"strconv"
	"strings"
	"time"
)

// Micros scans a time in microseconds. NULL is the zero time.
type Micros struct{ Into *time.Time }

// Scan implements sql.Scanner.
func (m Micros) Scan(src any) error {
	var n sql.NullInt64
	err := n.Scan(src)
	if *m.Into = (time.Time{}); n.Valid {
		*m.Into = time.UnixMicro(n.Int64).UTC()
	}
	return err
}

// UTF8 is an argument for a text column in the transaction of someone else, which can have any client_encoding.
type UTF8 string

// statement is a text with its arguments.
type statement struct {
	d    *Dialect
	text strings.Builder
	args []any
}

// Compose returns a statement as the database wants it. In text, each ? stands for an argument. A
// slice becomes a list, a time becomes the value of a column, and a duration becomes the time so
// long from now.
func (d *Dialect) Compose(text string, args ...any) (string, []any) {
	s := &statement{d: d, args: make([]any, 0, len(args))}
	s.text.Grow(2 * len(text))
	for i, part := range strings.Split(d.words.Replace(text), "?") {
		if i > 0 {
			s.text.WriteString(s.argument(args[i-1]))
		}
		s.text.WriteString(part)
	}
	return s.text.String(), s.args
}

func (s *statement) argument(v any) string {
	switch v := v.(type) {
	case nil, []byte:
		return s.bind(v)
	case UTF8:
		if s.d == Postgres {
			return "convert_from(" + s.bind([]byte(v)) + "::bytea, 'UTF8')"
		}
	case time.Time:
		if v.IsZero() {
			return "NULL"
		}
		return s.d.TimeOf(s.bind(v.UnixMicro()))
	case time.Duration:
		if s.d == Postgres { // without the detour through a numeric epoch
			return "(clock_timestamp() + " + s.bind(v.Microseconds()) + "::bigint * INTERVAL '1 microsecond')"
		}
		return s.d.TimeOf(s.d.Now() + " + " + s.bind(v.Microseconds()))
	}
	switch r := reflect.ValueOf(v); r.Kind() { //nolint:exhaustive // all others are bound as they are
	case reflect.Slice:
		list := make([]string, r.Len())
		for i := range list {
			list[i] = s.argument(r.Index(i).Interface())
		}
		return "(" + strings.Join(list, ", ") + ")"
	case reflect.String:
		if s.d == MySQL { // its text columns are binary
			return s.bind([]byte(r.String()))
		}
		return s.bind(r.String())
	}
	return s.bind(v)
}

func (s *statement) bind(v any) string {
	s.args = append(s.args, v)
	if s.d == Postgres {
		return "$" + strconv.Itoa(len(s.args))
	}
	return "?"
}
