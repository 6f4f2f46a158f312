package console

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
)

// picture stores what the browser shows, for people, if SEKALI_SCREENSHOTS names a folder.
func picture(ctx context.Context, t *testing.T, name string) {
	t.Helper()
	folder := os.Getenv("SEKALI_SCREENSHOTS")
	if folder == "" {
		return
	}
	png, err := chromedp.Run(ctx, chromedp.FullScreenshot(100))
	if err == nil {
		err = os.WriteFile(filepath.Join(folder, name+".png"), png, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// tab is an operator's tab in a browser.
type tab struct {
	*shop

	ctx  context.Context
	name string
}

func (b *tab) do(what string, steps ...chromedp.Action[chromedp.Void]) {
	b.Helper()
	b.try(what, func(ctx context.Context) error { return chromedp.Do(ctx, steps...) })
}

// follow is do for steps that lead to another page. It waits for that page, because its arrival invalidates the nodes
// that a next step may have found.
func (b *tab) follow(what string, steps ...chromedp.Action[chromedp.Void]) {
	b.Helper()
	b.try(what, func(ctx context.Context) error {
		_, err := chromedp.RunResponse(ctx, steps...)
		return err
	})
}

func (b *tab) try(what string, run func(context.Context) error) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	if err := run(ctx); err != nil {
		text, _ := chromedp.Run(b.ctx, chromedp.Text("body"))
		b.Fatalf("%s: %s: %v, on the page:\n%s", b.name, what, err, text)
	}
}

// press fills in the reason and presses a button.
func (b *tab) press(button string) {
	b.Helper()
	xpath := fmt.Sprintf(`//button[contains(., "%s")]`, button)
	b.follow("press "+button, chromedp.SendKeys(xpath+`/ancestor::form//input[@name="why"]`, "fixed in 1.4"), chromedp.Click(xpath))
}

func (b *tab) click(text string) {
	b.Helper()
	b.follow("click "+text, chromedp.Click(fmt.Sprintf(`//a[contains(., "%s")]`, text)))
}

func (b *tab) unfold(summary string) {
	b.Helper()
	b.do("unfold "+summary, chromedp.Click(fmt.Sprintf(`//summary[contains(., "%s")]`, summary)))
}

// openKind follows the link to the dead letters with an error, which a problem may quote, too.
func (b *tab) openKind(text string) {
	b.Helper()
	b.follow("open "+text, chromedp.Click(fmt.Sprintf(`//ul[@class="kinds"]//a[contains(., "%s")]`, text)))
}

// sees waits until the page shows a text.
func (b *tab) sees(text string) {
	b.Helper()
	b.do("see "+text, chromedp.WaitVisible(fmt.Sprintf(`//main//*[contains(normalize-space(.), "%s")]`, text)))
	b.do("load the page", chromedp.WaitVisible("//footer"))
}

func (b *tab) fill(field, text string) {
	b.Helper()
	b.do("fill "+field, chromedp.SendKeys(fmt.Sprintf(`//main//*[@name="%s"]`, field), text))
}

// check clicks the box of the row or label with this text.
func (b *tab) check(text string) {
	b.Helper()
	// A click aims at coordinates, and misses if the page moves meanwhile. The space bar goes to the box itself.
	b.do("check "+text, chromedp.SendKeys(fmt.Sprintf(`//*[self::li or self::label][contains(., "%s")]/input[not(@type="hidden")]`, text), " "))
}

// fits checks that the page needs no horizontal scrolling on a phone and on a desktop, and takes pictures.
func (b *tab) fits(name string) {
	b.Helper()
	for _, width := range []int64{390, 1400} {
		b.do("resize", chromedp.EmulateViewport(width, 800))
		needed, err := chromedp.Run(b.ctx, chromedp.Evaluate[int64]("document.documentElement.scrollWidth"))
		if err != nil || needed > width {
			b.Errorf("%s needs %d px of %d: %v", name, needed, width, err)
		}
		picture(b.ctx, b.T, fmt.Sprint(name, "-", width))
	}
}
