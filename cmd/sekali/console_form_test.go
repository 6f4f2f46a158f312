package main

import (
	"cmp"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

// resultNotice is in a page that reports an action.
const resultNotice = `class="notice result"`

var (
	htmlForm      = regexp.MustCompile(`(?s)<form([^>]*method="post"[^>]*)>(.*?)</form>`)
	htmlButton    = regexp.MustCompile(`<button([^>]*)>([^<]*)</button>`)
	htmlInput     = regexp.MustCompile(`<input([^>]*)>`)
	htmlTextarea  = regexp.MustCompile(`(?s)<textarea([^>]*)>\n?(.*?)</textarea>`)
	htmlSelected  = regexp.MustCompile(`(?s)<select([^>]*)>.*?<option( selected[^>]*)>`)
	htmlAttribute = regexp.MustCompile(`([\w-]+)="([^"]*)"`)
)

func attributes(tag string) map[string]string {
	all := make(map[string]string)
	for _, m := range htmlAttribute.FindAllStringSubmatch(tag, -1) {
		all[m[1]] = html.UnescapeString(m[2])
	}

	return all
}

// form loads a page, and returns the line for open that a browser would post at a click on the first button whose label
// begins with button. typed is a query with what the person enters. It ticks all boxes of a name whose value is "*".
func (v visitor) form(path, button, typed string) (line string) {
	v.t.Helper()
	page := v.sees(path, http.StatusOK)
	entered, err := url.ParseQuery(typed)
	if err != nil {
		v.t.Fatal(err)
	}

	for _, form := range htmlForm.FindAllStringSubmatch(page, -1) {
		for _, b := range htmlButton.FindAllStringSubmatch(form[2], -1) {
			if !strings.HasPrefix(html.UnescapeString(b[2]), button) {
				continue
			}

			fields := filledIn(form[2], entered)
			pressed := attributes(b[1])
			if name := pressed["name"]; name != "" {
				fields.Set(name, pressed["value"])
			}
			return cmp.Or(pressed["formaction"], attributes(form[1])["action"]) + " " + fields.Encode()
		}
	}
	v.t.Fatalf("%s has no button %q:\n%s", path, button, page)

	return ""
}

// filledIn returns the fields of a form.
func filledIn(form string, entered url.Values) url.Values {
	fields := url.Values{"why": {"a test"}}
	for _, m := range htmlInput.FindAllStringSubmatch(form, -1) {
		input := attributes(m[1])
		if input["type"] == "hidden" || entered.Get(input["name"]) == "*" {
			fields.Add(input["name"], input["value"])
		}
	}
	for _, m := range htmlTextarea.FindAllStringSubmatch(form, -1) {
		fields.Set(attributes(m[1])["name"], strings.ReplaceAll(html.UnescapeString(m[2]), "\n", "\r\n"))
	}
	for _, m := range htmlSelected.FindAllStringSubmatch(form, -1) {
		fields.Set(attributes(m[1])["name"], attributes(m[2])["value"])
	}

	for name, values := range entered {
		if values[0] != "*" {
			fields[name] = values
		}
	}

	return fields
}
