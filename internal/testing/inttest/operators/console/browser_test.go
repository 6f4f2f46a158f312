package console

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

var (
	chromiumPath = cmp.Or(os.Getenv("SEKALI_CHROMIUM"), "chromium")

	// chromium is the browser of all tests, because its start costs more than most of them.
	chromium     = sync.OnceValues(startChromium)
	stopChromium = func() {}
)

func TestMain(m *testing.M) {
	m.Run()
	stopChromium()
}

func startChromium() (context.Context, error) {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(chromiumPath), chromedp.DisableGPU,
		chromedp.WSURLReadTimeout(patience), chromedp.Flag("no-sandbox", os.Geteuid() == 0),
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true),
		// Even without a window, Chromium would spend seconds on the pages of its own address bar.
		chromedp.Flag("disable-features", "BackForwardCache,Translate,WebUIOmniboxPopup,WebUIOmniboxAimPopup,PreloadTopChromeWebUI"),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"))
	allocator, stopProcess := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, closeBrowser := chromedp.NewContext(allocator)
	stopChromium = func() {
		closeBrowser()
		stopProcess()
	}

	return ctx, chromedp.Do(ctx)
}

// browser returns a new tab of Chromium, or skips the test. Tests that call it must not be parallel: only the newest
// tab is visible.
func browser(t *testing.T) context.Context {
	t.Helper()
	testkit.FullOnly(t)
	if _, err := exec.LookPath(chromiumPath); err != nil {
		t.Skip("chromium is not installed")
	}
	shared, err := chromium()
	testkit.Must(t, err)

	ctx, closeTab := chromedp.NewContext(shared)
	closeOnce := sync.OnceFunc(closeTab)
	context.AfterFunc(t.Context(), closeOnce) // before the test's servers wait for its requests
	t.Cleanup(closeOnce)
	testkit.Must(t, chromedp.Do(ctx)) // the tab ends with the context of its first action

	return ctx
}
