//go:build long

package dlq_test

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
)

func TestUpgradeOfManyPages(t *testing.T) {
	for _, d := range databases[1:] {
		t.Run(d.name, func(t *testing.T) {
			o := newOldTables(t, d)
			o.add(10_001, "k", nil)
			o.run("large", `{"Kind":"old"}`, nil)
			o.run("fits", `{"Kind":"old"}`, columns{"last_id": "1"})
			r := o.upgrade()

			if n := r.count(dlq.Filter{Kind: r.get(10_001).Kind}); n != 10_001 {
				t.Errorf("%d letters were converted", n)
			}

			run, err := r.letters.Run(t.Context(), "large")
			if r.must(err); run.State != dlq.Cancelled || !strings.Contains(run.Reason, "start a new redrive") {
				t.Errorf("%+v", run)
			}
			run, err = r.letters.Run(t.Context(), "fits")
			if r.must(err); run.State != dlq.Paused {
				t.Errorf("%+v", run)
			}
		})
	}
}
