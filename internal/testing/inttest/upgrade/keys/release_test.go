//go:build long

package keys

import (
	"bytes"
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func TestNoFormRunsTwiceBesideTheRelease(t *testing.T) {
	url, program := testkit.NewPostgresDatabase(t), release.Build(t, release.Previous, "testdata/consumer")
	released := func(want string, all ...sent) {
		t.Helper()
		input, err := json.Marshal(all) //nolint:musttag // the fields have Go's names
		testkit.Must(t, err)

		cmd := exec.CommandContext(t.Context(), program, url, t.Name(), rule)
		cmd.Stdin, cmd.Stderr = bytes.NewReader(input), t.Output()
		if got, err := cmd.Output(); err != nil || string(got) != strings.Repeat(want+"\n", len(all)) {
			t.Fatalf("the release says %q, %v, want %s for each", got, err, want)
		}
	}

	db := testinbox.Open(t, "postgres", url)
	for _, tables := range []string{"released", "migrated"} {
		up, down := forms(t, tables+"up"), append(forms(t, tables+"down"), knative("/north", tables+"17"))
		released("ran", up...)
		released("ran", knative("/north", tables))

		box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
		testkit.Must(t, err)
		r := newRig(t, box)
		for _, s := range up {
			r.ran(0, r.send(s))
		}

		// Each build reads the links of the other.
		r.ran(0, r.send(knative("/north", tables)))
		r.ran(1, r.send(knative("/south", tables)))
		released("duplicate", knative("/south", tables))
		released("ran", knative("/east", tables))

		for _, s := range down {
			r.ran(1, r.send(s))
		}
		released("duplicate", down...)
		for i := range down {
			down[i].Body = []byte("other")
		}
		released("conflict", down...)

		testkit.Must(t, pginbox.Migrate(t.Context(), db, pginbox.Config{}))
	}
}
