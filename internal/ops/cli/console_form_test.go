package cli

import (
	"net/http"
	"net/url"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/htmlform"
)

// resultNotice is in a page that reports an action.
const resultNotice = `class="notice result"`

// form loads a page, and returns the line for open that a browser would post at a click on the first button whose label
// begins with button. typed is a query with what the person enters. It ticks all boxes of a name whose value is "*".
func (v visitor) form(path, button, typed string) (line string) {
	v.t.Helper()
	page := v.sees(path, http.StatusOK)
	entered, err := url.ParseQuery(typed)
	testkit.Must(v.t, err)

	post, found := htmlform.Press(page, button, entered)
	if !found {
		v.t.Fatalf("%s has no button %q:\n%s", path, button, page)
	}

	return post.Route + " " + post.Fields.Encode()
}
