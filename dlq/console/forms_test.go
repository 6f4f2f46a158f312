package console

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

// A browser that restores the fields of a form puts them on whatever rows the page has by then.
func TestNoBrowserRestoresAChangingForm(t *testing.T) {
	t.Parallel()
	names, err := fs.Glob(files, "files/*.html")
	if err != nil {
		t.Fatal(err)
	}

	var pages []byte
	for _, name := range names {
		page, err := files.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, page...)
	}

	forms := regexp.MustCompile(`<form[^>]*method="post"[^>]*>`).FindAllString(string(pages), -1)
	if len(forms) < len(changes) {
		t.Fatalf("only %d forms were found", len(forms))
	}
	for _, form := range forms {
		if !strings.Contains(form, `autocomplete="off"`) {
			t.Errorf("%s lacks autocomplete", form)
		}
	}
}
