package console

import (
	"html"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestATickComesBackOnlyForWhatIsUnchanged(t *testing.T) {
	const page = `<form method="post" action="send"><input type="hidden" name="action-id" value="new">
<input type="hidden" name="shown" value="now"><input type="checkbox" name="anyway" value="yes">
<input type="hidden" name="shown-1" value="now"><input type="checkbox" name="pick" value="1">
<input type="hidden" name="seen-2" value="now"><input type="checkbox" name="pick" value="2"></form>`

	for changed, lost := range map[string]string{"action-id": "", "shown": "yes", "shown-1": "1", "seen-2": "2"} {
		sent := url.Values{"shown": {"now"}, "shown-1": {"now"}, "seen-2": {"now"}, "anyway": {"yes"}, "pick": {"1", "2"}}
		sent.Set(changed, "earlier")

		filled, _ := refill(page, "send", sent)
		for _, box := range []string{"yes", "1", "2"} {
			if ticked := strings.Contains(filled, `value="`+box+`" checked>`); ticked != (box != lost) {
				t.Errorf("%s has changed, and box %q is ticked: %t", changed, box, ticked)
			}
		}
	}
}

func TestAReasonComesBackOnlyToItsOwnRowAndButton(t *testing.T) {
	form := func(consumer, do string) string {
		return `<form method="post" action="consumer"><input type="hidden" name="consumer" value="` + consumer +
			`"><input name="why"><button name="do" value="` + do + `"></button></form>`
	}
	sent := url.Values{"consumer": {"mail"}, "do": {"pause"}, "why": {"wrong prices"}}
	others := form("stock", "pause") + form("mail", "resume")

	if filled, unplaced := refill(others, "consumer", sent); filled != others || len(unplaced) != 1 {
		t.Errorf("without its form, %v are unplaced on:\n%s", unplaced, filled)
	}
	filled, unplaced := refill(others+form("mail", "pause"), "consumer", sent)
	if own, ok := strings.CutPrefix(filled, others); !ok || !strings.Contains(own, "wrong prices") || len(unplaced) > 0 {
		t.Errorf("with its form, %v are unplaced on:\n%s", unplaced, filled)
	}
}

// letterView returns the page of a waiting letter.
func letterView(body string) view {
	p := letterPage{Offer: "Redrive", Edit: &editForm{IsText: true, Body: body}}
	p.Letter = &dlq.Letter{ID: 1, State: dlq.Waiting, Message: &dlq.Message{}}

	return view{Name: "letter", Operator: "ada", CanSend: true, Data: p}
}

func TestAnyTextComesBackAsText(t *testing.T) {
	pieces := []string{`</textarea>`, `</form>`, `</details>`, `<details>`, `">`, ` name="why"`, `&amp;`, "\n", `$1`, `'`, "ö"}
	random := rand.New(rand.NewPCG(1, 2))
	text := func() (s string) {
		for range 1 + random.IntN(6) {
			s += pieces[random.IntN(len(pieces))]
		}
		return s
	}

	for range 100 {
		stored, body, why := text(), text()+"!", text()+"?"
		sent := url.Values{"id": {"1"}, "why": {why}, "body": {body}, "initial-body": {digest(stored)}}
		page, err := letterView(stored).render("edit", sent)
		testkit.Must(t, err)

		testkit.Says(t, page, "<details open", ">\n"+html.EscapeString(body)+"</textarea>", `value="`+html.EscapeString(why)+`">`)
		if strings.Contains(page, "What you typed") || strings.Count(page, "</textarea>") != 2 {
			t.Fatalf("stored %q, typed %q and %q:\n%s", stored, body, why, page)
		}
	}
}

func TestALetterHasAButtonOrSaysWhyNot(t *testing.T) {
	for _, state := range dlq.States() {
		for _, canSend := range []bool{true, false} {
			v := letterView("")
			p := v.Data.(letterPage)
			p.State = state
			p.Edit = nil
			if state != dlq.Waiting {
				p.Offer = ""
			}
			v.Data = p
			v.CanSend = canSend

			page, err := v.render("letter", nil)
			testkit.Must(t, err)
			hasButton := strings.Count(page, "<button") > strings.Count(page, "<button hidden")
			if hasReason := strings.Contains(page, `name="why"`); hasReason != hasButton {
				t.Errorf("a %s letter has a reason field: %t, and a button: %t", state, hasReason, hasButton)
			}
			if explains := strings.Contains(page, "cannot publish to the broker"); explains != (p.Offer != "" && !canSend) {
				t.Errorf("a %s letter, with a publisher: %t, explains a missing Redrive: %t", state, canSend, explains)
			}
		}
	}
}
