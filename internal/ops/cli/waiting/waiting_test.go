package waiting

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

func TestAnUnfinishedSearchFailsAndSaysHowToContinue(t *testing.T) {
	t.Parallel()
	var printed strings.Builder
	a := &app{invocation.New(nil, &printed, &printed, nil)}
	a.Out = report.New(&printed, false)
	a.Flags.Timeout = 3 * time.Second

	pages := 0
	endless := func(waiting.Query) (waiting.Page[waiting.Timer], error) {
		pages++
		return waiting.Page[waiting.Timer]{Partial: true, Next: fmt.Sprint("page", pages)}, nil
	}
	_, err := listWaiting(a, waiting.Query{Limit: 1}, a.Out.Table("ID"), "No timer", func() advice.Text { return nil }, endless, nil)
	if !strings.Contains(fmt.Sprint(err), "continue with --after page3") || printed.Len() > 0 {
		t.Errorf("got %v after %q", err, &printed)
	}
}
