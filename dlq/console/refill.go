package console

// This file fills a refused form in again. It works on the rendered page, so that no template can forget a field.
// Patterns are enough to find the tags: the page is from our templates, which escape <, > and " in all data.
//
// The page was read anew, so it can show other rows and versions than the refused form did. A choice comes back only for
// what is still as the operator saw it. Otherwise, one more click would apply an old decision to a new state.

import (
	"html"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

var (
	// formPattern includes the beginning of the <details> that has the form as its content.
	formPattern      = regexp.MustCompile(`(?s)(?:<details[^>]*><summary>[^<]*</summary>\s*)?<form [^>]*method="post".*?</form>`)
	fieldPattern     = regexp.MustCompile(`(?s)<input [^>]*>|<textarea .*?</textarea>|<select .*?</select>`)
	optionPattern    = regexp.MustCompile(`<option [^>]*>`)
	attributePattern = regexp.MustCompile(` ([\w-]+)="([^"]*)"`)
)

// subjectFields are the hidden fields that say what a form is about. They tell the forms of one page apart.
var subjectFields = []string{"id", "in", "kind", "died-in", "rest-of", "database", "inbox", "consumer", "group"}

// refill puts a submission to a route back into its form. It returns the texts for which the page has no place.
func refill(page, route string, sent url.Values) (_ string, unplaced []typedText) {
	unplaced = typedTexts(sent)
	for _, at := range formPattern.FindAllStringIndex(page, -1) {
		form := page[at[0]:at[1]]
		f := refiller{sent: sent, hidden: hiddenFields(form), unplaced: unplaced}
		if f.isSubmitted(form, route) {
			filled := f.fill(form)
			return page[:at[0]] + filled + page[at[1]:], f.unplaced
		}
	}

	return page, unplaced
}

// refiller fills in one form of a page.
type refiller struct {
	sent     url.Values // the refused submission
	hidden   url.Values // the hidden fields that the form has now
	unplaced []typedText
}

// isSubmitted reports whether a form has the submission's subject, and still has the button that was pressed.
func (f *refiller) isSubmitted(form, route string) bool {
	differs := func(name string) bool { return !f.isUnchanged(name) }
	hasRoute := strings.Contains(form, `action="`+route+`"`)
	hasButton := !f.sent.Has("do") || strings.Contains(form, `name="do" value="`+f.sent.Get("do")+`"`)

	return hasRoute && hasButton && !slices.ContainsFunc(subjectFields, differs)
}

// isUnchanged reports whether a hidden field has the value that it had in the refused form.
func (f *refiller) isUnchanged(name string) bool { return f.hidden.Get(name) == f.sent.Get(name) }

// fill also unfolds each <details> in which something has come back.
func (f *refiller) fill(form string) string {
	var filled strings.Builder
	for part := range strings.SplitAfterSeq(form, "</details>") {
		before, folded, isFolded := strings.Cut(part, "<details")
		filled.WriteString(fieldPattern.ReplaceAllStringFunc(before, f.fillField))
		if !isFolded {
			continue
		}

		filled.WriteString("<details")
		refilled := fieldPattern.ReplaceAllStringFunc(folded, f.fillField)
		if refilled != folded {
			filled.WriteString(" open")
		}
		filled.WriteString(refilled)
	}

	return filled.String()
}

func (f *refiller) fillField(field string) string {
	tag, _, _ := strings.Cut(field, ">")
	name := attribute(tag, "name")
	switch attribute(tag, "type") {
	case "hidden":
		return field
	case "checkbox", "radio":
		if f.keepsTick(name, attribute(tag, "value")) {
			return tag + " checked>"
		}
		return field
	}

	// A correction of a text that someone else has edited meanwhile would undo that edit.
	i := slices.IndexFunc(f.unplaced, func(t typedText) bool { return t.name == name })
	if i < 0 || !f.isUnchanged(initialPrefix+name) {
		return field
	}

	text := f.unplaced[i].Text
	switch {
	case strings.HasPrefix(field, "<input"):
		field = tag + ` value="` + html.EscapeString(text) + `">`
	case strings.HasPrefix(field, "<textarea"):
		field = tag + ">\n" + html.EscapeString(text) + "</textarea>" // a browser drops the first line break
	default:
		options := optionPattern.FindAllString(field, -1)
		chosen := slices.IndexFunc(options, func(option string) bool { return attribute(option, "value") == text })
		if chosen < 0 {
			return field
		}
		field = strings.Replace(field, options[chosen], strings.TrimSuffix(options[chosen], ">")+" selected>", 1)
	}
	f.unplaced = slices.Delete(f.unplaced, i, i+1)

	return field
}

// keepsTick reports whether a box was ticked, and still means the same. The box of a row depends on that row's version.
// Any other box depends on all that the form says about its page, except for the rows.
func (f *refiller) keepsTick(name, value string) bool {
	if !slices.Contains(f.sent[name], value) {
		return false
	}
	if name == "pick" {
		return f.isUnchanged("shown-"+value) && f.isUnchanged("seen-"+value)
	}

	for hidden := range f.hidden {
		isOfRow := strings.HasPrefix(hidden, "shown-") || strings.HasPrefix(hidden, "seen-")
		if hidden != "action-id" && !isOfRow && !f.isUnchanged(hidden) {
			return false
		}
	}

	return true
}

func hiddenFields(form string) url.Values {
	fields := make(url.Values)
	for _, field := range fieldPattern.FindAllString(form, -1) {
		if strings.HasPrefix(field, "<input") && attribute(field, "type") == "hidden" {
			fields.Set(attribute(field, "name"), attribute(field, "value"))
		}
	}

	return fields
}

func attribute(tag, name string) string {
	for _, found := range attributePattern.FindAllStringSubmatch(tag, -1) {
		if found[1] == name {
			return html.UnescapeString(found[2])
		}
	}

	return ""
}
