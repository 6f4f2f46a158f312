package console

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
)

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
