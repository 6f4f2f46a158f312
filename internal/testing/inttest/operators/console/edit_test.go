package console

import (
	"fmt"
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/sekali-mq/sekali/dlq"
)

// oddHeaders are changed by a form that is not careful.
var oddHeaders = map[string]string{
	"blanks": "  two words \t", " padded name ": "x", "latin": "caf\xe9", "nul": "a\x00b", "lines": "a\rb\nc", "empty": "",
	"a=b": "c", " ": "no name", "marks": "\ufeff\u2028\u0085\u00a0\ufffe&amp;</textarea>", "Authorization": "Bearer secret",
}

func TestAnEditInTheBrowserLeavesAllOtherBytes(t *testing.T) {
	b := &tab{ctx: browser(t), shop: newShop(t), name: "ada"}
	console := b.page("ada").URL

	// A body that has a field gets a "!" at its end.
	bodies := []struct {
		body     string
		hasField bool
	}{
		{"\r\nmixed\r\nline\nends\rlast", true},
		{"\nMSH|CR\ronly\r", true},
		{"\ufeff<a>\u2028\u0085\ufffe\ufffd &amp; </textarea>\t</a>\n", true},
		{"caf\xe9", false},
		{"{\"a\":\"\x00\"}", false},
	}
	for i, c := range bodies {
		b.die(1, "broken", c.body, oddHeaders)
		id := int64(i + 1)
		state := []dlq.State{dlq.Discarded, dlq.Parked, dlq.Waiting}[i%3]
		_, err := b.db.Exec("UPDATE sekali_dead_letters SET state = $1, queue = $2 WHERE id = $3", state, "odd\rqueue\n ", id)
		b.must(err)
		want := b.letter(id)

		b.runScripts(i%2 == 0)
		page := fmt.Sprint(console, "letter?id=", id)
		b.appendTo(page, "headers", "added=1")
		want.Message.Headers = maps.Clone(want.Message.Headers)
		want.Message.Headers["added"] = "1"
		b.wantLetter(want)

		if hasField := evaluate[bool](b, `document.querySelector("[name=body]") !== null`); hasField != c.hasField {
			t.Fatalf("%q has a text field: %t", c.body, hasField)
		}
		if c.hasField {
			b.appendTo(page, "body", "!")
			want.Message.Body = []byte(c.body + "!")
			b.wantLetter(want)
		}

		// No other button takes the untouched fields for a correction.
		if state == dlq.Waiting {
			b.press("Park")
		} else {
			b.press("Reopen")
		}
		if b.letter(id).State == state {
			t.Errorf("%q: %s", c.body, evaluate[string](b, "document.body.innerText"))
		}
	}
}

func (s *shop) letter(id int64) *dlq.Letter {
	s.Helper()
	l, err := s.letters.Get(s.Context(), id)
	s.must(err)

	return l
}

// appendTo types at the end of one field of a letter's form, and saves it.
func (b *tab) appendTo(page, field, text string) {
	b.Helper()
	b.do("open "+page, chromedp.Navigate(page))
	b.unfold("Edit the message")
	b.do("type", chromedp.Focus("[name="+field+"]"), chromedp.KeyEvent(kb.End, chromedp.KeyModifiers(kb.ModifierCtrl)), chromedp.KeyEvent(text))
	b.press("Save")
	b.sees("An operator has edited it")
}

func (b *tab) wantLetter(want *dlq.Letter) {
	b.Helper()
	got := b.letter(want.ID)
	maps.DeleteFunc(got.Message.Headers, func(name string, _ any) bool { // an edit may tell the consumer the letter's key
		return strings.HasPrefix(name, "sekali-") && want.Message.Headers[name] == nil
	})
	if got.State != want.State || got.Queue != want.Queue || !reflect.DeepEqual(got.Message, want.Message) {
		b.Errorf("%s: letter %d is %s in %q with\n%#v\nwant %s in %q with\n%#v",
			b.name, want.ID, got.State, got.Queue, got.Message, want.State, want.Queue, want.Message)
	}
}
