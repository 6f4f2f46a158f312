package console

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/input"
)

// A field that its page fills in, such as a letter's body, has a hidden field with this prefix and the digest of that
// content. So an edit shows in the form itself, also after someone else has changed the letter.
const initialPrefix = "initial-"

// digest is equal for a text and for what a browser returns of it if no one edits it.
func digest(text string) string { return shown.Version(input.Typed(text)) }

func isEdited(form url.Values, name string) bool {
	initial := form.Get(initialPrefix + name)

	return initial != "" && form.Has(name) && initial != digest(form.Get(name))
}

func hasEdits(form url.Values) bool {
	return slices.ContainsFunc(textFields, func(field typedText) bool { return isEdited(form, field.name) })
}

var errUnsaved = errors.New("your changes to the message are not saved. Save them first, or drop them")

// typedText is what an operator has typed or chosen in one field.
type typedText struct {
	name        string
	Label, Text string
}

// textFields are the fields of all changing forms, apart from their boxes.
var textFields = []typedText{
	{name: "why", Label: "Reason"}, {name: "body", Label: "Body"}, {name: "answer", Label: "Answer"},
	{name: "headers", Label: "Headers"}, {name: "queue", Label: "Target queue"},
}

// typedTexts returns what an operator would have to type again.
func typedTexts(form url.Values) (all []typedText) {
	if !form.Has("why") { // such a form has only hidden fields
		return nil
	}

	for _, field := range textFields {
		field.Text = form.Get(field.name)
		beganEmpty := !form.Has(initialPrefix + field.name)
		if isEdited(form, field.name) || (beganEmpty && strings.TrimSpace(field.Text) != "") {
			all = append(all, field)
		}
	}

	return all
}

var errNoID = errors.New(`field "pick" is not an id: load the page again`)

func checkPicks(form url.Values) error {
	if n := len(form["pick"]); n == 0 || n > pageSize {
		return fmt.Errorf("select 1 to %d rows first", pageSize)
	}

	return nil
}

// selected returns the ids of the rows whose boxes are checked.
func selected(form url.Values) (ids []int64, err error) {
	if err := checkPicks(form); err != nil {
		return nil, err
	}

	for _, text := range form["pick"] {
		id, err := strconv.ParseInt(text, 10, 64)
		if err != nil || id <= 0 {
			return nil, errNoID
		}
		ids = append(ids, id)
	}
	slices.Sort(ids)

	return slices.Compact(ids), nil
}

// singleValues refuses a field with several values, except for the selection.
func singleValues(form url.Values) error {
	for name, values := range form {
		if name != "pick" && slices.ContainsFunc(values, func(value string) bool { return value != values[0] }) {
			return fmt.Errorf("field %q has several values: send one form for each", name)
		}
	}

	return nil
}

// parseForm reads a form, and refuses it if a part of its choice would be ignored.
func parseForm(r *http.Request) error {
	if err := r.ParseForm(); err != nil {
		return err
	}

	form := r.PostForm
	if err := singleValues(form); err != nil {
		return err
	}
	if form.Get("kind") != "" && form.Has("id") {
		return errors.New("the form has a kind and an id: send one of them")
	}
	choices := slices.DeleteFunc([]string{"id", "kind", "died-in", "pick"}, func(name string) bool { return form.Get(name) == "" })
	if len(choices) > 1 {
		return fmt.Errorf("the form has the fields %q: send one of them", choices)
	}

	return nil
}
