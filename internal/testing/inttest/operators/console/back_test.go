package console

import (
	"testing"

	"github.com/chromedp/chromedp"
)

// After Back, a browser loads the page again, and restores its ticks by their position. The tick of a resolved call
// would move to the next call, which may have been made.
func TestBackRestoresNoChoice(t *testing.T) {
	b := &tab{ctx: browser(t), shop: newShop(t)}
	b.courier(2)
	console := b.page("ada").URL

	b.do("open the calls", chromedp.Navigate(console+"calls"))
	b.check("parcel-0")
	b.check("make them again")
	b.press("Resolve selected")
	b.sees("calls resolve")

	b.follow("go back", chromedp.Evaluate[chromedp.Void]("history.back()"))
	b.sees("parcel-1")
	if ticks := evaluate[int](b, `document.querySelectorAll("main input:checked").length`); ticks > 0 {
		t.Errorf("the browser has set %d ticks", ticks)
	}
}
