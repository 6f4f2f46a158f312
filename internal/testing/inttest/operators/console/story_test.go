//go:build long

package console

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAnOperatorTriesTenAndSendsTheRest(t *testing.T) {
	for _, scripts := range []bool{true, false} {
		t.Run(fmt.Sprintf("scripts=%t", scripts), func(t *testing.T) {
			s := newShop(t)
			s.die(5, "another fault", "{}", nil)
			s.die(300, "price of item 4711 is missing", `{"order":#}`, nil)
			first := browser(t)
			second, cancel := chromedp.NewContext(first)
			t.Cleanup(cancel)
			ada, bob := &tab{s, first, "ada"}, &tab{s, second, "bob"}
			for _, b := range []*tab{ada, bob} {
				_, err := chromedp.Call(b.ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: !scripts})
				s.must(err)
				b.do("open", chromedp.EmulateViewport(1400, 800), chromedp.Navigate(s.page(b.name).URL))
				b.sees("305 dead letters")
			}

			// The handler is not fixed yet: only ten letters are sent.
			ada.openKind("is missing")
			ada.sees("300 would be sent")
			ada.press("Redrive 10")
			ada.sees("10 failed again")
			ada.sees("Paused")
			ada.shoot("failed")

			s.fixed.Store(true)
			before := s.handled.Load()
			ada.press("Redrive 10 again")
			ada.sees("10 processed")
			ada.sees("290 letters of this selection wait")
			ada.shoot("tried")
			if n := s.handled.Load() - before; n != 10 {
				t.Errorf("%d messages were processed, want 10", n)
			}

			// While Bob has paused the consumer, Ada cannot send the rest.
			bob.follow("look closer", chromedp.Click(`//td/a[.="orders.stock"]`))
			bob.unfold("Pause")
			bob.press("Pause orders.stock")
			bob.sees("by bob: fixed in 1.4")
			bob.shoot("paused")
			testkit.Until(s, "the consumer is paused", s.idle)
			ada.press("Redrive the rest")
			ada.sees("is paused, so a ramp gets no results")
			bob.press("Resume")
			bob.do("see it resumed", chromedp.WaitVisible(`//section[@class="services"][not(.//button[@value="resume"])]`))
			testkit.Until(s, "the consumer runs", func() bool { return !s.idle() })
			ada.click("Back to the overview")
			ada.openKind("is missing")
			ada.sees("290 would be sent")

			s.stuck.Lock()
			release := sync.OnceFunc(s.stuck.Unlock)
			defer release()
			ada.press("Redrive all")
			ada.sees("Sending")
			ada.sees("10 sent, no results yet")
			ada.do("mark the page", chromedp.SetAttributeValue("body", "class", "same"))
			ada.shoot("sending")
			release()
			if scripts {
				ada.do("see progress without a reload", chromedp.WaitVisible(`//body[@class="same"]//p[contains(., " processed")]`))
			}
			ada.sees("Done")
			ada.sees("290 processed")
			ada.shoot("done")
			if n := s.count(dlq.Resolved); n != 300 {
				t.Errorf("%d letters are resolved, want 300", n)
			}
			bob.click("Audit log")
			bob.sees("pause")
			bob.shoot("actions")
		})
	}
}

// shoot takes a picture of the page as it is.
func (b *tab) shoot(name string) {
	b.Helper()
	if strings.Contains(b.Name(), "true") {
		picture(b.ctx, b.T, "story-"+name)
	}
}

// idle reports whether the consumer leaves a new message in its queue.
func (s *shop) idle() bool {
	s.Helper()
	select {
	case <-s.ran: // for an earlier message
	default:
	}
	s.must(s.pub.Publish(queue, message.NewMessage(fmt.Sprintf("probe-%d", time.Now().UnixNano()), nil)))
	select {
	case <-s.ran:
		return false
	case <-time.After(time.Second):
		return true
	}
}
