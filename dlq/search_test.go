package dlq_test

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
)

// search returns the keys on all pages.
func (r *rig) search(q dlq.Query) (keys []string, pages int) {
	r.Helper()
	for {
		p, err := private.Of(r.letters).Search(r.Context(), q)
		r.must(err)
		if q.Filter.Limit > 0 && len(p.Letters) > q.Filter.Limit {
			r.Fatalf("%+v: a page has %d letters", q, len(p.Letters))
		}
		for _, l := range p.Letters {
			keys = append(keys, l.Key)
		}

		pages++
		if q.After = p.Next; p.Next == 0 {
			return keys, pages
		}
	}
}

func TestSearch(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		searchFindsTextAsPeopleTypeIt(r)
		searchPagesMissNothing(r)
		searchReportsLargeBodies(r)
	})
}

func TestTheDatabaseRulesOutNoBodyWithTheText(t *testing.T) {
	t.Parallel()
	var deflated bytes.Buffer
	w := zlib.NewWriter(&deflated)
	w.Write([]byte("deflated"))
	w.Close()

	cases := []struct{ text, body string }{
		{"Capitals", `{"a":"CAPITALS"}`},
		{"deflated", deflated.String()},
		{"le", "L\x00e\x00"},
		{"be", "\x00B\x00e"},
		{"bom", "\xfe\xff\x00b\x00o\x00m"},
		{"ada@x", `{"a":"ada\u0040x"}`},
		{"zz", `{"a":"\u005Az"}`},
		{"istanbul", "İSTANBUL"},
		{"300k", "300\u212a"},
		{`say "c:\tmp/50%_"`, `"say \"c:\\tmp\/50%_\""`},
		{"иван", "ИВАН"},
		{"after zero", "\x0a\x03\x00\xff\\after ZERO"},
		{"what?", "What?"},
		{"47-11", `{"order":"47-11"}`},
		{"+62", `{"phone":"\u002B62"}`},
		{strings.Repeat("long ", 30), strings.Repeat("LONG ", 30)},
	}
	each(t, func(r *rig) {
		for i, c := range cases {
			r.must(r.collect(r.died(fmt.Sprint(i), c.body)))
		}
		for i, c := range cases {
			if keys, _ := r.search(dlq.Query{Text: c.text}); !slices.Contains(keys, fmt.Sprint(i)) {
				r.Errorf("%q is not found in %q", c.text, c.body)
			}
		}
	})
}

func TestPagesByVerdictMissNothing(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		for _, key := range []string{"a", "b", "c", "d", "e"} {
			r.must(r.collect(r.died(key, "text")))
		}
		r.process("b", "text")

		unprocessed := dlq.Filter{Verdicts: []dlq.Verdict{dlq.New}, Limit: 3}
		for order, want := range map[dlq.Order]string{dlq.OldestFirst: "a c d e", dlq.NewestFirst: "e d c a"} {
			for _, text := range []string{"", "text"} {
				if keys, _ := r.search(dlq.Query{Filter: unprocessed, Text: text, Order: order}); strings.Join(keys, " ") != want {
					r.Errorf("with the text %q: found %q, want %q", text, keys, want)
				}
			}
		}
	})
}

func searchFindsTextAsPeopleTypeIt(r *rig) {
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	w.Write([]byte("Müller"))
	w.Close()

	r.store(r.died("plain", `{"name":"Müller","off":"5%"}`))
	r.store(r.died("python", `{"name":"M\u00dcLLER \ud83d\ude00","url":"a\/b"} \u12`))
	r.store(r.died("gzip", zipped.String()))
	r.store(r.died("utf16", "\xff\xfeM\x00\xfc\x00l\x00l\x00e\x00r\x00"))
	last := r.store(r.died("tagged", "", map[string]any{"tenant": "Globex", "account": int64(987654321), "trial": false}))

	noon := time.Date(2020, 1, 1, 13, 0, 0, 0, time.FixedZone("CET", 3600))
	tenant := dlq.Filter{Headers: map[string]string{"tenant": "Globex"}}
	for _, c := range []struct {
		query dlq.Query
		want  string
	}{
		{dlq.Query{Text: "müller"}, "plain python gzip utf16"},
		{dlq.Query{Text: "😀"}, "python"},
		{dlq.Query{Text: "a/b"}, "python"},
		{dlq.Query{Text: "%"}, "plain"},
		{dlq.Query{Text: "UTF16"}, "utf16"},
		{dlq.Query{Text: "globex"}, "tagged"},
		{dlq.Query{Text: "987654321"}, "tagged"},
		{dlq.Query{Text: "False"}, "tagged"},
		{dlq.Query{Filter: tenant, Text: "müller"}, ""},
		{dlq.Query{Filter: tenant, Since: last.CollectedAt.In(noon.Location())}, "tagged"},
		{dlq.Query{Filter: tenant, Since: last.CollectedAt.Add(time.Second)}, ""},
		{dlq.Query{Filter: tenant, Since: noon, Until: last.CollectedAt}, ""},
		{dlq.Query{Filter: dlq.Filter{Verdicts: []dlq.Verdict{dlq.Processed}}}, ""},
	} {
		if keys, _ := r.search(c.query); strings.Join(keys, " ") != c.want {
			r.Errorf("%+v: found %q, want %q", c.query, keys, c.want)
		}
	}

	if _, err := private.Of(r.letters).Search(r.Context(), dlq.Query{Since: noon, Until: noon}); err == nil {
		r.Error("an empty period was accepted")
	}
}

func searchPagesMissNothing(r *rig) {
	// IDs at the edges of a step, and beyond a gap.
	var want []string
	for _, id := range []int64{40_000, 50_001, 50_002, 100_002, 1 << 40} {
		r.must(r.collect(r.died(fmt.Sprint("far-", id), "distant")))
		r.exec("DELETE FROM sekali_dead_letter_events")
		r.exec(fmt.Sprintf("UPDATE sekali_dead_letters SET id = %d WHERE message_key = 'far-%[1]d'", id))
		want = append(want, fmt.Sprint("far-", id))
	}

	all := append([]string{"plain", "python", "gzip", "utf16", "tagged"}, want...)
	for _, order := range []dlq.Order{dlq.OldestFirst, dlq.NewestFirst} {
		for text, keys := range map[string][]string{"": all, "distant": want} {
			for _, q := range []dlq.Query{{Filter: dlq.Filter{Limit: 1}}, {Filter: dlq.Filter{Limit: 3}}, {Budget: 1}} {
				q.Text, q.Order = text, order
				if got, pages := r.search(q); !slices.Equal(got, keys) || pages < 2 {
					r.Errorf("%+v: found %q on %d pages, want %q on several", q, got, pages, keys)
				}
			}
			slices.Reverse(keys)
		}
	}
	r.exec("DELETE FROM sekali_dead_letters")
}

func searchReportsLargeBodies(r *rig) {
	large := r.store(r.died("large", "start"+strings.Repeat("x", 4<<20)+"finish"))
	p, err := private.Of(r.letters).Search(r.Context(), dlq.Query{Text: "finish"})
	if err != nil || len(p.Letters) != 0 || p.Truncated != 1 {
		r.Errorf("got %+v, %v, want one truncated body", p, err)
	}

	l, err := private.Of(r.letters).Peek(r.Context(), large.ID, 5)
	r.must(err)
	if string(l.Message.Body) != "start" {
		r.Errorf("Peek returned %d bytes", len(l.Message.Body))
	}
	if _, err := private.Of(r.letters).Peek(r.Context(), large.ID+1, 5); !errors.Is(err, dlq.ErrNoLetter) {
		r.Errorf("Peek of a missing letter: %v", err)
	}
}
