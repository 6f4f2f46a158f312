// Package htmlform fills in the forms of the web console as a browser does, for tests that need no real one.
package htmlform

import (
	"cmp"
	"html"
	"net/url"
	"regexp"
	"strings"
)

var (
	formTag     = regexp.MustCompile(`(?s)<form([^>]*method="post"[^>]*)>(.*?)</form>`)
	buttonTag   = regexp.MustCompile(`<button([^>]*)>([^<]*)</button>`)
	inputTag    = regexp.MustCompile(`<input([^>]*)>`)
	textareaTag = regexp.MustCompile(`(?s)<textarea([^>]*)>\n?(.*?)</textarea>`)
	selectedTag = regexp.MustCompile(`(?s)<select([^>]*)>.*?<option( selected[^>]*)>`)
	attribute   = regexp.MustCompile(`([\w-]+)="([^"]*)"`)
)

// Post is what a browser sends at a click.
type Post struct {
	Route  string
	Fields url.Values
}

// Press clicks the first button of a page whose label begins with button. entered is what the person has typed, apart
// from the reason. The value "*" ticks all boxes of a name.
func Press(page, button string, entered url.Values) (_ Post, found bool) {
	for _, form := range formTag.FindAllStringSubmatch(page, -1) {
		for _, b := range buttonTag.FindAllStringSubmatch(form[2], -1) {
			if !strings.HasPrefix(html.UnescapeString(b[2]), button) {
				continue
			}

			fields := filledIn(form[2], entered)
			pressed := attributes(b[1])
			if name := pressed["name"]; name != "" {
				fields.Set(name, pressed["value"])
			}
			return Post{Route: cmp.Or(pressed["formaction"], attributes(form[1])["action"]), Fields: fields}, true
		}
	}

	return Post{}, false
}

// filledIn returns the fields of a form.
func filledIn(form string, entered url.Values) url.Values {
	fields := url.Values{"why": {"a test"}}
	for _, m := range inputTag.FindAllStringSubmatch(form, -1) {
		input := attributes(m[1])
		if input["type"] == "hidden" || entered.Get(input["name"]) == "*" {
			fields.Add(input["name"], input["value"])
		}
	}
	for _, m := range textareaTag.FindAllStringSubmatch(form, -1) {
		fields.Set(attributes(m[1])["name"], strings.ReplaceAll(html.UnescapeString(m[2]), "\n", "\r\n"))
	}
	for _, m := range selectedTag.FindAllStringSubmatch(form, -1) {
		fields.Set(attributes(m[1])["name"], attributes(m[2])["value"])
	}

	for name, values := range entered {
		if values[0] != "*" {
			fields[name] = values
		}
	}

	return fields
}

func attributes(tag string) map[string]string {
	all := make(map[string]string)
	for _, m := range attribute.FindAllStringSubmatch(tag, -1) {
		all[m[1]] = html.UnescapeString(m[2])
	}

	return all
}
