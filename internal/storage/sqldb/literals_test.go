package sqldb

import "testing"

func TestLiteralsKeepTextAsText(t *testing.T) {
	q := &Tx{Dialect: Postgres, literals: true}
	for _, c := range []struct {
		value any
		want  string
	}{
		{"a?$1", `'a?$1'`},
		{int64(-5), `'-5'`},
		{true, `'true'`},
		{nil, `NULL`},
		{[]byte(nil), `NULL`},
		{[]byte{}, `E'\\x'::bytea`},
		{[]int{1, 2}, `('1', '2')`},
		{"a'", `textin(textout(convert_from(E'\\x6127'::bytea, 'UTF8')))`},
		{`\`, `textin(textout(convert_from(E'\\x5c'::bytea, 'UTF8')))`},
		{"é", `textin(textout(convert_from(E'\\xc3a9'::bytea, 'UTF8')))`},
	} {
		got, args := q.compose("SELECT ?, ?", []any{c.value, 1})
		if want := "SELECT " + c.want + ", '1'"; got != want || len(args) > 0 {
			t.Errorf("%#v gives %s with %v, want %s", c.value, got, args, want)
		}
	}
}
