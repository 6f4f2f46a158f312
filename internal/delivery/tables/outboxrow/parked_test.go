package outboxrow_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
)

func TestTheStoredHashOfParkedRowsNeverChanges(t *testing.T) {
	if got := outboxrow.ParkedFor("shop", "order.placed"); got != 1446253689726081067 {
		t.Errorf("the hash is %d", got)
	}
}
