//go:build long

package console

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// "make screenshot" runs it. The traffic is invented, and the page is real.
func TestPictureForTheREADME(t *testing.T) {
	if os.Getenv("SEKALI_SCREENSHOTS") == "" {
		t.Skip("run make screenshot")
	}

	services := map[string][]string{"shop": {queue, "orders.mail"}, "billing": {"billing.invoices"}}
	f := newFleet(t, services)
	for name, queues := range services {
		for _, q := range queues { // a sale, with some retries and duplicates at its peak
			f.record(f.apps[name], q, time.Hour, func(ago float64) history.Counts {
				fromPeak := (ago - 27) / 9
				sale := math.Exp(-fromPeak*fromPeak) * (0.7 + 0.6*rand.Float64())
				return history.Counts{Processed: int64(140 * sale), Duplicate: int64(20 * sale), Failed: int64(8 * math.Pow(sale, 4))}
			})
		}
	}
	f.send(queue, 3, job{Fails: "unknown item sofa", Final: true})
	testkit.Until(t, "the letters are collected", func() bool { return f.count() == 3 })

	s := &site{tab: &tab{ctx: browser(t), shop: f.shop, name: "ada"}, url: f.url}
	_, err := chromedp.Call(s.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "light"}},
	})
	s.must(err)
	s.open("")
	s.hurry("it has the dead letters", shows("3 dead letters"))
	s.hurry("each consumer has sent a heartbeat",
		`[...document.querySelectorAll('td[data-label="Instances"]')].every((e) => e.textContent === "1")`)

	// A page that cannot refresh keeps the edits: one font on every machine, and no name of this machine.
	s.open("")
	s.do("prepare the page", chromedp.EmulateViewport(1200, 800), chromedp.Evaluate[chromedp.Void](`
		window.fetch = () => new Promise(() => {});
		document.body.style.fontFamily = "Inter, system-ui, sans-serif";
		document.querySelectorAll(".service span").forEach((e) => e.textContent = e.textContent.split(":")[0])`), loadImages)
	s.do("fit the window", chromedp.EmulateViewport(1200, evaluate[int64](s.tab,
		`Math.ceil(document.querySelector(".services").getBoundingClientRect().bottom) + 16`)))
	png, err := chromedp.Run(s.ctx, chromedp.CaptureScreenshot())
	s.must(err)

	host, err := os.Hostname()
	s.must(err)
	s.is("it is live, and does not name this machine", fmt.Sprintf("%s && !%s", shows("Live"), shows(host+"/")))
	s.must(os.WriteFile(filepath.Join(os.Getenv("SEKALI_SCREENSHOTS"), "console.png"), png, 0o644))
}
