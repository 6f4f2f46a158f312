package identity

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// damaged yields documents, and copies of each with one piece of syntax put in, or in place of some bytes.
func damaged() iter.Seq[[]byte] {
	pieces := append(strings.Fields(`" \ \" \\ \u \u00e9 \ud800 \x / { } [ ] , : - + . e E 0 1 00 true nul NaN "id" "\u0069d":`),
		"", " ", "\t", "\v", "\x00", "\x1f", "\x7f", "\x80", "\xa2", "\xdc", "\xff")

	return func(yield func([]byte) bool) {
		w := writer{style: rand.New(rand.NewPCG(3, 4))}
		for seed := range uint64(400) {
			w.values = rand.New(rand.NewPCG(seed, 0))
			text := fmt.Appendf(nil, `{"a":%s,"id":%s,"b":[-0.5e-3,"\\\"",{"id":%s}]}`, w.value(2), w.value(0), w.value(1))
			if seed%2 == 0 {
				text = []byte(strings.NewReplacer("NaN", "0", "Infinity", "1").Replace(string(text)))
			}

			for body, n := text, 0; n < 40; n++ {
				if !yield(body) {
					return
				}
				i := w.style.IntN(len(text))
				body = slices.Concat(text[:i], []byte(w.pick(pieces...)), text[min(i+w.style.IntN(3), len(text)):])
			}
		}
	}
}

// The digest is that of a reader that validated with encoding/json, and whose keys and hashes are stored. It leaves out the offset
// of a syntax error, which encoding/json supplies: releases of Go point at different bytes of a bad escape sequence.
func TestKeysHashesAndRefusalsNeverChange(t *testing.T) {
	const want = "76ebc6d8c8b4687e59413e9a042dedc195c5bf0fece95b554eebfd967e3c9297"

	digest := sha256.New()
	for body := range damaged() {
		text, converted, err := ConvertJSON(body)
		refusal, _, _ := strings.Cut(fmt.Sprint(err), " at byte ")
		fmt.Fprintf(digest, "%x %x %q %t %s\n", ValueHash(body), JSONHash(body), text, converted, refusal)
		if err != nil {
			continue
		}

		for _, path := range [][]string{{"id"}, {"a", "1"}, {"b", "2", "id"}} {
			v, why := Find(text, path)
			fmt.Fprintf(digest, "%q %s\n", v, why)
		}
		digest.Write(ReplaceLiterals(text, strings.ToUpper))
	}

	if got := hex.EncodeToString(digest.Sum(nil)); got != want {
		t.Errorf("the digest is %s, want %s", got, want)
	}
}

func TestValidAgreesWithEncodingJSON(t *testing.T) {
	for body := range damaged() {
		agree(t, body)
	}
	for _, levels := range []int{MaxDepth, MaxDepth + 1} {
		agree(t, []byte(strings.Repeat("[", levels)+strings.Repeat("]", levels)))
		agree(t, []byte(strings.Repeat(`{"":`, levels)+"1"+strings.Repeat("}", levels)))
	}
	for n := range 256 * 17 { // each byte at each place of two words, and in the rest
		body := []byte(`"seventeen letters"`)
		body[1+n/256] = byte(n)
		agree(t, body)
	}
}

func FuzzValidAgreesWithEncodingJSON(f *testing.F) {
	for _, s := range []string{"", " ", "-", "01", "1.", "1e", "tru", `"\`, `"\u12`, "[1,]", `{"a"}`, `{"a":1]`, "[", `{"a":`,
		` {"a" : [-0.1E+2, true, false, null], "\u0062": {"c": "\"\\\/\b\f\n\r\t"}} `} {
		f.Add([]byte(s))
	}
	f.Fuzz(agree)
}

// agree also compares the elements of a valid text, which shows where each value ends.
func agree(t *testing.T, body []byte) {
	t.Helper()
	if got := Valid(body); got != json.Valid(body) {
		t.Fatalf("Valid(%.200q) is %t", body, got)
	}

	var want []json.RawMessage
	if list := slices.Concat([]byte("[ "), body, []byte(",1]")); json.Unmarshal(list, &want) == nil {
		for n, element := range Elements(list) {
			if !bytes.Equal(element, want[n]) {
				t.Fatalf("element %d of %.200q is %.200q", n, list, element)
			}
		}
	}
}

func TestASyntaxErrorNamesItsByte(t *testing.T) {
	for body, want := range map[string]string{
		`{"a":1,}`:         "at byte 8 of 8",
		`{"a":NaN "b":2}`:  "at byte 10 of 15",
		`[-Infinity,tru ]`: "at byte 15 of 16",
	} {
		if _, _, err := ConvertJSON([]byte(body)); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s is refused with %q, want %q", body, err, want)
		}
	}
}
