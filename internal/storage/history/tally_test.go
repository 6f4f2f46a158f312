package history

import (
	"errors"
	"testing"
)

func TestAFailureShowsTheCodesOfItsLatestError(t *testing.T) {
	tally := &Tally{recorder: new(Recorder)}
	for _, text := range []string{"", "order 1: status 502", "order 2: status 503"} {
		tally.Fail("k", true, "handler", errors.New(text))
	}

	all := tally.errors
	if len(all) != 2 || all[0].Text != "order #: status #" || all[0].Shown() != "order #: status 503" ||
		all[1].Shown() == "" {
		t.Errorf("got %+v", all)
	}
}
