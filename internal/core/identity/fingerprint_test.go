package identity

import (
	"encoding/hex"
	"strings"
	"testing"
)

type event struct {
	body    []byte
	headers map[string]any
}

func (e event) Body() []byte { return e.body }
func (e event) pair() Prints { return Prints{Fingerprint(e.body), ContentPrint(e, false)} }

func (e event) Header(name string) (any, bool) {
	v, ok := e.headers[name]
	return v, ok
}

func (e event) HeaderNames(want string, match HeaderMatch) []string {
	return HeaderNames(e.headers, want, match)
}

func TestTypesAndMethods(t *testing.T) {
	e := event{body: []byte(`[1]`)}
	typed := func(name string, v any) Prints { return event{e.body, map[string]any{name: v}}.pair() }
	custom := func(body, of string) Prints {
		return Prints{Fingerprint([]byte(of)), ContentPrint(event{body: []byte(body)}, true)}
	}
	old := Prints{Fingerprint: Fingerprint(e.body)}

	for name, c := range map[string]struct {
		a, b Prints
		want Comparison
	}{
		"other type":          {typed("amqp-type", "a"), typed("amqp-type", "b"), OtherType},
		"other binding":       {typed("Ce-Type", "a"), typed("cloudEvents:type", "b"), OtherType},
		"type as bytes":       {typed("type", "a"), typed("TYPE", []byte("a")), Same},
		"type as double":      {typed("type", 1234567), typed("type", 1234567.0), Same},
		"one without type":    {typed("type", "a"), e.pair(), Same},
		"other vocabulary":    {typed("ce-type", "a"), typed("__TypeId__", "A"), Same},
		"func was set":        {e.pair(), custom(`[ 1 ]`, "x"), Same},
		"set, other body":     {e.pair(), custom(`[2]`, "x"), OtherContent},
		"set after old claim": {old, custom(`[1]`, "x"), Same},
		"old, other body":     {old, custom(`[2]`, "x"), OtherContent},
		"func ignores body":   {custom(`[1]`, "x"), custom(`[2]`, "x"), Same},
		"func reads a header": {custom(`[1]`, "x"), custom(`[1]`, "y"), OtherContent},
		"func returns nil":    {e.pair(), Prints{}, NotCompared},
		"unknown method":      {e.pair(), Prints{Fingerprint(nil), append([]byte{9}, ContentPrint(e, false)[1:]...)}, OtherContent},
	} {
		if got, back := Compare(c.a, c.b), Compare(c.b, c.a); got != c.want || back != c.want {
			t.Errorf("%s: %d, reversed %d, want %d", name, got, back, c.want)
		}
	}
}

const order = `{"order":{"id":"o-1234567","total":149.90,"paid":true},"items":[{"sku":"caf\u00e9","n":2}],"note":null}`

func TestStoredFormStays(t *testing.T) {
	e := event{[]byte(`{"all":[` + strings.Repeat(order+",", 9) + `-0]}`), map[string]any{"ce-type": "paid"}}
	const want = "028b3843798c9b9eb11b06df2ba5470b290102fd3bba870795f4cdda65a7206c97e402268ad70eb5bc4737"
	if got := hex.EncodeToString(ContentPrint(e, true)); got != want {
		t.Errorf("stored content prints would no longer match: %s", got)
	}
}

func BenchmarkContent(b *testing.B) {
	e := &event{[]byte(order), map[string]any{"event_id": "1", "amqp-content-type": "application/json"}}
	b.ReportAllocs()
	for b.Loop() {
		ContentPrint(e, false)
	}
}
