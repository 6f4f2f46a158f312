package health

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestRetriesShowARealError(t *testing.T) {
	var r queues.Retries
	for _, text := range []string{"", "no item 17", "no item 18"} {
		addRetry(&r, wire.HeaderLastError+"="+text, time.Now())
	}
	if len(r.Errors) != 1 || r.Errors[0].Count != 2 || r.Errors[0].Shown() != "for example, no item 17" {
		t.Errorf("got %+v", r.Errors)
	}
}
