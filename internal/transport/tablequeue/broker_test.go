package tablequeue

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/txn"
)

func TestACodecsOutageIsNotBlamedOnTheTable(t *testing.T) {
	var log strings.Builder
	b := Broker{logger: slog.New(slog.NewTextHandler(&log, nil))}
	b.fail(new(queue), txn.ErrCodecUnavailable)

	if !strings.Contains(log.String(), "cannot decode") {
		t.Errorf("logged %s", &log)
	}
}
