//go:build unix

package shop

import (
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// browser uses the links and forms of the web console, as a browser without JavaScript does.
type browser struct {
	t *testing.T

	address, user, password string

	at    *url.URL
	page  string
	typed url.Values
	posts int
}

// logIn goes to a shop that has just started, on another port each time, and waits until it is ready.
func (b *browser) logIn(address, user, password string) {
	b.address, b.user, b.password = address, user, password
	if b.at != nil {
		b.at.Host = address
	}

	testkit.Until(b.t, "the shop is ready", func() bool {
		res, err := http.Get("http://" + address + "/sekali/ready")
		return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
	})
}

func (b *browser) open(path string) { b.load(http.MethodGet, "http://"+b.address+path, nil) }

func (b *browser) load(method, target string, form url.Values) {
	req, err := http.NewRequestWithContext(b.t.Context(), method, target, strings.NewReader(form.Encode()))
	testkit.Must(b.t, err)
	req.SetBasicAuth(b.user, b.password)
	if method == http.MethodPost {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		req.Header.Set("Origin", "http://"+b.address)
	}

	res, err := http.DefaultClient.Do(req)
	testkit.Must(b.t, err)
	defer res.Body.Close()
	page, err := io.ReadAll(res.Body)
	testkit.Must(b.t, err)
	if res.StatusCode != http.StatusOK {
		b.t.Fatalf("%s %s: %s\n%s", method, target, res.Status, page)
	}
	b.at, b.page = res.Request.URL, string(page)
}

// reloadUntil shows the last page if the condition never holds.
func (b *browser) reloadUntil(what string, condition func() bool) {
	defer func() {
		if b.t.Failed() {
			b.t.Logf("%s:\n%s", b.at, b.page)
		}
	}()

	testkit.Until(b.t, what, func() bool {
		b.load(http.MethodGet, b.at.String(), nil)
		return condition()
	})
}

func (b *browser) sees(text string) {
	b.reloadUntil("the page shows "+text, func() bool { return strings.Contains(html.UnescapeString(b.page), text) })
}

var (
	formTag     = regexp.MustCompile(`(?s)<form [^>]*method="post" action="([^"]+)">.*?</form>`)
	hiddenField = regexp.MustCompile(`<input type="hidden" name="([^"]+)" value="([^"]*)">`)
)

// use follows the link, fills in the field, or presses the button with this label.
func (b *browser) use(label string) {
	quoted := regexp.QuoteMeta(label)
	link := regexp.MustCompile(`<a href="([^"]+)"[^>]*>` + quoted + `</a>`)
	field := regexp.MustCompile(`<label>` + quoted + ` <input name="([^"]+)"`)
	button := regexp.MustCompile(`<button( class="\w+")?>` + quoted + `</button>`)

	b.reloadUntil("the page offers "+label, func() bool {
		if found := link.FindStringSubmatch(b.page); found != nil {
			b.load(http.MethodGet, b.resolve(found[1]), nil)
			return true
		}
		if found := field.FindStringSubmatch(b.page); found != nil {
			b.typed = url.Values{found[1]: {"the shop sells sofas"}}
			return true
		}
		for _, form := range formTag.FindAllStringSubmatch(b.page, -1) {
			if button.MatchString(form[0]) {
				b.submit(form[1], form[0])
				return true
			}
		}
		return false
	})
}

func (b *browser) submit(action, form string) {
	values := url.Values{}
	for _, found := range hiddenField.FindAllStringSubmatch(form, -1) {
		values.Add(found[1], html.UnescapeString(found[2]))
	}
	for name := range b.typed {
		values.Add(name, b.typed.Get(name))
	}

	b.load(http.MethodPost, b.resolve(action), values)
	b.typed = nil
	b.posts++
}

func (b *browser) resolve(link string) string {
	target, err := b.at.Parse(html.UnescapeString(link))
	testkit.Must(b.t, err)

	return target.String()
}
