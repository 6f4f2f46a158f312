package errorkind

import (
	"errors"
	"fmt"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

func TestACauseKeepsCodesAndLosesNames(t *testing.T) {
	const body = `{"item": "apple", "to": ["Ada Lovelace", "Ada"], "queue": "stock", "fail": "out of order"}`
	for _, c := range [][2]string{
		{"order 17: the bank answered 503", "order #: the bank answered 503"},
		{"no such item pear", "no such item #"},
		{"no such item: pear", "no such item: #"},
		{"open x: no such file or directory", "open x: no such file or directory"},
		{"no such table: stock", "no such table: stock"},
		{"apple is sold out, pineapple and apples are not", "# is sold out, pineapple and apples are not"},
		{`handle orders.stock/"k": Ada Lovelace is blocked.`, `handle orders.stock/"#": # is blocked.`},
		{`gave up after 3 attempts: handle a/"k": out of order`, `gave up after # attempts: handle a/"#": out of order`},
		{strings.Repeat("x", 500) + ": status 422", strings.Repeat("x", maxShape-6) + " (422)"},
	} {
		if got := Cause(c[0], "", []byte(body)); got != c[1] {
			t.Errorf("%s: got %q, want %q", c[0], got, c[1])
		}
	}
}

func repeat(count int) { _ = strings.Repeat("x", count) }

func panicsAgain() {
	defer func() { panic(recover()) }()
	repeat(-1)
}

func TestACauseHasThePlaceOfAPanic(t *testing.T) {
	want := regexp.MustCompile(`negative Repeat count \(in errorkind.repeat, cause_test.go:\d+\)$`)
	for name, describe := range map[string]func(any) error{
		"ours":      func(v any) error { return errortext.Panic("handler panicked", v) },
		"Recoverer": func(v any) error { return errors.New(fmt.Sprint(v, ", stacktrace: \n", string(debug.Stack()))) },
	} {
		func() {
			defer func() {
				if got := Cause(describe(recover()).Error(), "", nil); !want.MatchString(got) {
					t.Errorf("%s: %q", name, got)
				}
			}()
			panicsAgain()
		}()
	}
}
