package console

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
)

// parseForm reads a form, and refuses it if a part of its choice would be ignored.
func parseForm(r *http.Request) error {
	if err := r.ParseForm(); err != nil {
		return err
	}

	form := r.PostForm
	for name, values := range form {
		if slices.ContainsFunc(values, func(value string) bool { return value != values[0] }) {
			return fmt.Errorf("field %q has several values: send one form for each", name)
		}
	}
	if form.Get("kind") != "" && form.Has("id") {
		return errors.New("the form has a kind and an id: send one of them")
	}
	if n, err := strconv.ParseInt(form.Get("upto"), 10, 64); form.Has("upto") && (err != nil || n <= 0) {
		return errors.New(`field "upto" is not the id of a letter: load the page again`)
	}

	return nil
}
