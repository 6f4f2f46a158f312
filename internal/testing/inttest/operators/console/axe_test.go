package console

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	axeVersion = "4.14.1"
	axeSHA256  = "e6b0ce02b84d892e2e33e403485e7f3d6c29e2be6df65daf44d89ba564139745" // of the package
)

// axePackage returns the package axe-core. npm downloads it once, and runs nothing of it.
func axePackage(t *testing.T) []byte {
	t.Helper()
	cache, err := os.UserCacheDir()
	testkit.Must(t, err)
	cache = filepath.Join(cache, "sekali")
	file := filepath.Join(cache, "axe-core-"+axeVersion+".tgz")
	if packed, _ := os.ReadFile(file); fmt.Sprintf("%x", sha256.Sum256(packed)) == axeSHA256 {
		return packed
	}

	testkit.SkipUnlessInstalling(t, "axe-core from npm")
	testkit.Program(t, "npm")
	testkit.Must(t, os.MkdirAll(cache, 0o700))
	npm := exec.CommandContext(t.Context(), "npm", "pack", "--ignore-scripts", "axe-core@"+axeVersion)
	npm.Dir = cache
	if out, err := npm.CombinedOutput(); err != nil {
		t.Fatalf("download axe-core: %v\n%s", err, out)
	}

	packed, err := os.ReadFile(file)
	testkit.Must(t, err)
	if sum := fmt.Sprintf("%x", sha256.Sum256(packed)); sum != axeSHA256 {
		t.Fatalf("%s has the SHA-256 %s, want %s", file, sum, axeSHA256)
	}
	return packed
}

func axeScript(t *testing.T) string {
	t.Helper()
	unpacked, err := gzip.NewReader(bytes.NewReader(axePackage(t)))
	testkit.Must(t, err)
	for files := tar.NewReader(unpacked); ; {
		file, err := files.Next()
		testkit.Must(t, err)
		if file.Name == "package/axe.min.js" {
			script, err := io.ReadAll(files)
			testkit.Must(t, err)
			return string(script)
		}
	}
}

// Beside axe's findings, which include its best practices: what axe cannot know. The texts of neighbouring cells must
// not touch, a link in main is marked by more than colour, and the page does not scroll sideways.
const findings = `axe.run({resultTypes: ["violations"], preload: false, rules: {"target-size": {enabled: true}}}).then((result) => {
	const found = result.violations.flatMap((v) => v.nodes.map((n) => v.id + ": " + n.html.slice(0, 150) + ": " + n.failureSummary));
	const box = (node) => { const r = document.createRange(); r.selectNodeContents(node); return r.getBoundingClientRect(); };
	for (const cell of document.querySelectorAll("td + td")) {
		const left = box(cell.previousElementSibling), right = box(cell);
		if (left.width && right.width && cell.offsetTop === cell.previousElementSibling.offsetTop && right.left - left.right < 8)
			found.push("cells touch: " + cell.previousElementSibling.innerText + "|" + cell.innerText);
	}
	for (const link of document.querySelectorAll("main a:not(nav a)"))
		if (![link, ...link.children].some((e) => getComputedStyle(e).textDecorationLine === "underline"))
			found.push("only colour marks the link " + link.innerText);
	if (document.documentElement.scrollWidth > innerWidth) found.push("the page scrolls sideways");
	return found;
})`

// accessible checks the page as it is now.
func (b *tab) accessible(name string) {
	b.Helper()
	if evaluate[bool](b, `typeof axe === "undefined"`) {
		b.do("load axe", chromedp.Evaluate[chromedp.Void](axeScript(b.T)))
	}
	for _, finding := range evaluate[[]string](b, findings) {
		b.Errorf("%s: %s", name, finding)
	}
}

func evaluate[T any](b *tab, script string) T {
	b.Helper()
	v, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
	b.must(err)
	return v
}

// green lists what has a colour that reads as "all is well".
func (b *tab) green() []string {
	b.Helper()
	return evaluate[[]string](b, `[...document.querySelectorAll("body *")].filter((e) => e.checkVisibility() &&
		[null, "::before"].some((part) => ["color", "backgroundColor", "borderLeftColor", "fill", "stroke"].some((name) => {
			const [r, g, b] = getComputedStyle(e, part)[name].match(/[\d.]+/g) ?? [];
			return g - r > 25 && g - b > 15;
		}))).map((e) => e.outerHTML.slice(0, 100))`)
}
