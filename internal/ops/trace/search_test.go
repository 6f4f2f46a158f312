package trace

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

func zipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write([]byte(text))
	w.Close()

	return b.String()
}

func (f finding) class() string {
	switch {
	case f.whole:
		return "word"
	case f.found:
		return "part"
	case f.truncated:
		return "large"
	case f.encoded:
		return "encoded"
	}

	return "none"
}

func TestAWholeWordIsToldFromAnAccident(t *testing.T) {
	const order = `{"order":1234,"customer":"Ada.Lovelace@example.com"}`
	for _, c := range []struct{ term, body, want string }{
		{"1234", order, "word"},
		{"1234", `{"order":"order-1234"}`, "word"},
		{"1234", `{"orders":[1233,1234,1235]}`, "word"},
		{"1234", `{"note":"order\n1234"}`, "word"},
		{"1234", "\u8ba2\u53551234\u5df2\u4ed8\u6b3e", "word"},
		{"1234", "12345, and then 1234.", "word"},
		{"1234", zipped(order), "word"},
		{"1234", `{"order":12345}`, "part"},
		{"1234", `{"order":91234}`, "part"},
		{"1234", `{"price":1234.50,"tax":0.1234}`, "part"},
		{"1234", `{"id":"0ddc0933-1234-4529-9c1b-5c92bf07c63b"}`, "part"},
		{"1234", `0ddc0933-aaaa-4529-9c1b-5c92bf07c63b-1234`, "word"},
		{"0DDC0933-1234-4529-9C1B-5C92BF07C63B", `{"id":"0ddc0933-1234-4529-9c1b-5c92bf07c63b"}`, "word"},
		{"ada.lovelace@EXAMPLE.com", order, "word"},
		{"lovelace@example.com", order, "part"},
		{"ada@example.com", "ada@example.com.au", "part"},
		{"ada@example.com", "Write to ada@example.com. Thanks", "word"},
		{"ada@example.com", `{"to":"ada\u0040example.com"}`, "word"},
		{"ada@example.com", "to=Ada%40example.com&n=1", "word"},
		{"Jürgen", `{"name":"J\u00fcrgen"}`, "word"},
		{"2027/17", `{"invoice":"2027\/17"}`, "word"},
		{"1234", `{"order":7,"name":"Jürgen Müßig"}`, "none"},
		{"1234", "", "none"},
		{"1234", "\x08\xd2\x09", "encoded"},
		{"1234", base64.StdEncoding.EncodeToString([]byte(`{"order":1234}`)), "encoded"},
		{"1234", `{"data":"` + base64.StdEncoding.EncodeToString([]byte(order)) + `"}`, "encoded"},
		{"1234", strings.Repeat(" ", waiting.SearchedBody) + order, "large"},
	} {
		if got := newTerm(c.term).examine(letter.Searchable{Body: []byte(c.body)}).class(); got != c.want {
			t.Errorf("%s in %.70q: %s, want %s", c.term, c.body, got, c.want)
		}
	}
}

func TestAnExcerptKeepsTheSpellingOfItsMessage(t *testing.T) {
	body := strings.Repeat("İ", 30) + " Ada@Example.com " + strings.Repeat("\xff", 30)
	want := Excerpt{"…" + strings.Repeat("İ", 23) + " ", "Ada@Example.com", " " + strings.Repeat("\ufffd", 23) + "…"}
	if got, _, _ := newTerm("ada@example.com").find(body); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestASearchNeitherFindsNorShowsASecret(t *testing.T) {
	for name, m := range map[string]letter.Searchable{
		"a header":          {Headers: map[string]any{"token": "hunter2", "note": "1234"}},
		"a nested header":   {Headers: map[string]any{"login": map[string]any{"password": "hunter2", "order": int64(1234)}}},
		"an error":          {Error: "1234: postgres://u:hunter2@db"},
		"a body":            {Body: []byte(`{"o":1234,"password":"hunter2"}`)},
		"an escaped quote":  {Body: []byte(`{"password":"a\"hunter2","o":1234}`)},
		"an escaped URL":    {Body: []byte(`["amqp:\/\/u:hunter2@mq",1234]`)},
		"a compressed body": {Body: []byte(zipped(`{"o":1234,"password":"hunter2"}`))},
	} {
		if f := newTerm("hunt").examine(m); f.found {
			t.Errorf("%s: the beginning of the secret is found: %s", name, f.excerpt)
		}
		if f := newTerm("1234").examine(m); !f.whole || strings.Contains(f.excerpt.String(), "hunt") {
			t.Errorf("%s: the order's match is %+v", name, f)
		}
	}
}

// tableOf has the IDs 1 to size. read counts the rows that it returns.
func tableOf(what string, size int64, read *int, body func(id int64) string) searchedTable {
	return searchedTable{what: what, read: func(_ context.Context, below int64, rows int, visit func(candidate)) error {
		for id := min(size, below-1); id > 0 && rows > 0; id-- {
			rows--
			*read++
			visit(candidate{kind: MatchLetter, Searchable: letter.Searchable{ID: id, Body: []byte(body(id))}})
		}
		return nil
	}}
}

func searchIn(ctx context.Context, rowLimit int, tables ...searchedTable) Search {
	s := &textSearch{term: newTerm("1234"), rowLimit: rowLimit, kept: make(map[matchClass]int)}
	s.readTables(ctx, tables)

	return s.sorted()
}

func TestManyAccidentsDoNotDisplaceAnOlderWholeWord(t *testing.T) {
	const limit = 2 * searchStep
	for size, wantOmitted := range map[int64][]OmissionReason{limit: {OmittedParts}, limit + 1: {OmittedParts, OmittedOlder}} {
		var read int
		oldest := size - limit + 1
		s := searchIn(t.Context(), limit, tableOf("dead letters", size, &read, func(id int64) string {
			if id <= oldest {
				return "1234"
			}
			return fmt.Sprint("1234", id)
		}))

		var omitted []OmissionReason
		for _, o := range s.Omissions {
			omitted = append(omitted, o.Reason)
		}
		if len(s.Words) != 1 || s.Words[0].Row.ID != oldest || len(s.Parts) != keptParts || !slices.Equal(omitted, wantOmitted) {
			t.Errorf("%d rows: %+v", size, s)
		}
		if read > limit+1 {
			t.Errorf("%d rows: it has read %d", size, read)
		}
	}
}

func TestATableThatFailsOrRunsOutOfTimeIsNamedAndSparesTheOthers(t *testing.T) {
	ctx, endTime := context.WithCancel(t.Context())
	defer endTime()
	var read int
	large := tableOf("sent messages", 10*searchStep, &read, func(id int64) string {
		if id == 8*searchStep {
			endTime()
		}
		return ""
	})
	broken := searchedTable{what: "timers", database: "shop", read: func(context.Context, int64, int, func(candidate)) error {
		return errors.New("postgres://u:hunter2@db refuses")
	}}

	s := searchIn(ctx, 100*searchStep, large, broken, tableOf("dead letters", 1, &read, func(int64) string { return "1234" }))
	said := fmt.Sprint(s.Omissions)
	if len(s.Words) != 1 || strings.Contains(said, "hunter2") || !strings.Contains(said, "could not be searched in these: timers of shop") ||
		!strings.HasSuffix(said, "the time ran out before the text was searched in all of these: sent messages]") {
		t.Errorf("found %+v, and says %s", s.Words, said)
	}
}
