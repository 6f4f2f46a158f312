package dlq

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
)

func TestOnlyHeadersWithErrorsGetTheSystem(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]bool{
		"sekali-reason": true, "sekali-last-error": true, "reason_poisoned": true, "event_id": false,
	} {
		var out strings.Builder
		a := &app{&invocation.App{Out: report.New(&out, false)}}
		a.Out.Scope.System = "shop"
		a.message(&dlq.Message{Headers: map[string]any{name: "see sekali status"}}, advice.DLQShow)
		if strings.Contains(out.String(), "sekali --system shop status") != want {
			t.Errorf("got:\n%s", &out)
		}
	}
}
