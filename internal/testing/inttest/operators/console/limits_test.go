package console

import (
	"net/http"
	"strings"
	"testing"
)

var nested = strings.Repeat("[", 9990) + strings.Repeat("]", 9990)

func TestLimitsAndRefusals(t *testing.T) {
	s := newShop(t)
	s.die(1, "broken", nested, nil)
	s.trace("order-4711", "call-1", "orders.booked")
	s.trace("order-4712", "call-2", "orders.booked")
	page := s.page("ada").URL

	t.Run("nesting does not inflate a page", func(t *testing.T) {
		if _, text := s.get(page + "letter?id=1"); len(text) > 3*len(nested) || !strings.Contains(text, nested) {
			t.Errorf("the page has %d bytes, want the body as it is", len(text))
		}
	})

	t.Run("unclear forms are refused", func(t *testing.T) {
		for _, c := range []struct{ path, form, says string }{
			{"send", "", "rows first"},
			{"send", "pick=1&pick=2", "only 1 of the 2"},
			{"send", "pick=1&died-in=" + queue, "send one of them"},
			{"set", "do=discard&died-in=" + queue, "can only be redriven"},
			{"set", "do=reopen&pick=1", "changed 0 of 1"},
			{"refused", "do=discard&pick=1", "no message with this id"},
			{"resolve", "pick=1", "carried out the calls"},
			{"resolve", "pick=1&outcome=not-made&answer=x", "would be ignored"},
			{"resolve", "pick=1&outcome=answered&answer=[1,]", "JSON"},
			{"resolve", "pick=1&pick=2&outcome=answered&answer=x", "same answer"},
			{"resolve", "pick=1&outcome=not-made&seen-1=0-0", "has changed"},
			{"resolve", "answer=" + strings.Repeat("x", 4<<20), "too large"},
		} {
			status, text := s.post(page+c.path, c.form+"&database=shop&why=x")
			if status < http.StatusBadRequest || !strings.Contains(text, c.says) {
				t.Errorf("%.60s: %d, want a refusal with %q:\n%s", c.form, status, c.says, text)
			}
		}
	})

	s.unchanged()
}
