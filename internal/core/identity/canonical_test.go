package identity

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"
	"unicode/utf8"
)

// writer spells the document of one seed in a random way, and alters the name or value with the number change.
type writer struct {
	values, style *rand.Rand
	count, change int
}

func (w *writer) pick(forms ...string) string { return forms[w.style.IntN(len(forms))] }

func (w *writer) next() uint64 {
	n := w.values.Uint64()>>(1+w.values.IntN(63)) + 1
	if w.count++; w.count == w.change {
		n++
	}
	return n
}

func (w *writer) text(i int) string {
	return fmt.Sprintf(`"%d%s%s%d"`, i, w.pick("é/", `\u00e9\/`, `\u00E9/`), w.pick("😀", `\ud83d\ude00`), w.next())
}

func (w *writer) value(depth int) string {
	kind, space := w.values.IntN(3+min(depth, 3)), w.pick("", " ", "\r\n\t")
	switch kind {
	case 0:
		return w.text(0)
	case 1:
		return fmt.Sprint(w.next(), w.pick("", ".0", "0e-1", ".00E+0"))
	case 2:
		return words[w.next()%uint64(len(words))]
	}

	parts := make([]string, w.values.IntN(6))
	for i := range parts {
		if parts[i] = w.value(depth-1) + space; kind > 3 {
			parts[i] = w.text(i) + space + ":" + parts[i]
		}
	}
	if kind == 3 {
		return "[" + space + strings.Join(parts, ",") + "]"
	}
	w.style.Shuffle(len(parts), reflect.Swapper(parts))
	return "{" + strings.Join(parts, ","+space) + "}"
}

func (w *writer) body(seed uint64, change int) []byte {
	w.values, w.count, w.change = rand.New(rand.NewPCG(seed, 0)), 0, change
	text := w.pick("", "\ufeff") + "[" + w.value(4) + "]" + w.pick("", "\n")

	var b bytes.Buffer
	switch w.style.IntN(12) {
	case 0:
		z := gzip.NewWriter(&b)
		_, _ = z.Write([]byte(text))
		_ = z.Close()
	case 1, 2:
		_ = binary.Write(&b, binary.LittleEndian, utf16.Encode([]rune(text)))
	default:
		b.WriteString(text)
	}
	return b.Bytes()
}

func TestEveryFormIsSameAndEveryChangeConflicts(t *testing.T) {
	w := writer{style: rand.New(rand.NewPCG(1, 2))}
	for seed := range uint64(200) {
		first := event{body: w.body(seed, 0)}
		for change := -4; change <= w.count; change++ {
			other, want := event{body: w.body(seed, change)}, Same
			if change > 0 {
				want = OtherContent
			}
			if got := Compare(first.pair(), other.pair()); got != want {
				t.Fatalf("seed %d: %d, want %d\n%q\n%q", seed, got, want, first.body, other.body)
			}
		}
	}
}

var different = [][2]string{
	{`[9007199254740992]`, `[9007199254740993]`}, {`[0.1]`, `[0.10000000000000001]`}, {`[1]`, `[-1]`}, {`[1]`, `[10]`},
	{`[1]`, `["1"]`}, {`[1,2]`, `[2,1]`}, {`[1,2]`, `[12]`}, {`[[1],2]`, `[[1,2]]`}, {`{}`, `[]`}, {`{"a":null}`, `{}`},
	{`{"a":1,"a":2}`, `{"a":2,"a":1}`}, {`{"a":1,"a":2}`, `{"a":2}`}, {`{"a":"bc"}`, `{"ab":"c"}`},
	{`["\ud800"]`, `["\ud801"]`}, {"[\"\xe9\"]", "[\"\xe8\"]"}, {`[1e99999999999]`, `[1e99999999998]`},
	{"{}\n{}", "{}\n[]"}, {"{}", "{}\x00"}, {"1.1", "1.10"}, {"a\x00b\x00", "\x00a\x00b"}, {"[true,true]", "[truetrue]"},
}

func TestSimilarBodiesConflict(t *testing.T) {
	deep := strings.Repeat("[", 1<<20)
	for _, c := range append(different, [2]string{deep + "1", deep + "2"}) {
		if valueHash([]byte(c[0])) == valueHash([]byte(c[1])) {
			t.Errorf("%.40q equals %.40q", c[0], c[1])
		}
	}
}

// reference reads a valid document with encoding/json. It keeps repeated names and exact numbers.
func reference(d *json.Decoder) any {
	d.UseNumber()
	token, _ := d.Token()
	switch v := token.(type) {
	case json.Number:
		n, _ := new(big.Rat).SetString(string(v))
		return json.Number(n.String())
	case json.Delim:
		members := map[any][]any{v: nil}
		for d.More() {
			if v == '{' {
				token, _ = d.Token()
			}
			members[token] = append(members[token], reference(d))
		}
		_, _ = d.Token()
		return members
	}
	return token
}

func FuzzCanonicalAgreesWithEncodingJSON(f *testing.F) {
	for _, c := range different {
		f.Add(c[0], c[1])
	}
	f.Add(`{"a":[0.010,-0,true],"b":"\u00e9\n"}`, ` {"b":"é\u000a","a":[1e-2,0,true]}`)
	beyond := regexp.MustCompile(`NaN|Infinity|[eE][-+]?\d{4}|\\u[dD][89a-fA-F]`) // what the reference can compare

	f.Fuzz(func(t *testing.T, a, b string) {
		var forms [2]canonical
		var values [2]any
		for i, text := range []string{a, b} {
			ok := forms[i].document([]byte(text))
			if len(text) > 2*maxDepth || beyond.MatchString(text) {
				return
			}
			if want := json.Valid([]byte(text)) && strings.ContainsAny(strings.TrimSpace(text)[:1], "{["); ok != want {
				t.Fatalf("%q: accepted is %t", text, ok)
			}
			if !ok || !utf8.ValidString(text) {
				return
			}
			values[i] = reference(json.NewDecoder(strings.NewReader(text)))
		}

		if same := bytes.Equal(forms[0].out, forms[1].out); same != reflect.DeepEqual(values[0], values[1]) {
			t.Fatalf("%q and %q: same is %t", a, b, same)
		}
	})
}
