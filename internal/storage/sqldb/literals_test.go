package sqldb

import "testing"

func TestInlineWritesOnlyLiteralsThatEverySessionReadsAlike(t *testing.T) {
	const text = `INSERT INTO "a$1".t VALUES ('$2', $1, $2::bigint, $3, $4)`
	const want = `INSERT INTO "a$1".t VALUES ('$2', 'a$2', '-5'::bigint, E'\\x0027'::bytea, 'true')`
	if got, ok := Inline(text, []any{"a$2", int64(-5), []byte("\x00'"), true}); !ok || got != want {
		t.Errorf("got %s, %t", got, ok)
	}

	for _, arg := range []any{"it's", `a\b`, "a;b", "é", "\n", []byte(nil), make([]byte, inlineBytes+1), 1.5, nil} {
		if got, ok := Inline("SELECT $1", []any{arg}); ok {
			t.Errorf("%T is inlined: %.50s", arg, got)
		}
	}
}
