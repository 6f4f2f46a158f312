package ops_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestANilOutboxDoesNotStopTheStartOfAConsole(t *testing.T) {
	if d := system.NewDatabase(system.Stores{Outbox: (*outbox.Outbox)(nil)}); d.Outbox != nil {
		t.Errorf("the database has an outbox: %+v", d)
	}
}
