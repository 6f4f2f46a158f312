package redisinbox

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/core/join"
)

func TestACommandAfterTheHandlerCountsAsARefusedWrite(t *testing.T) {
	var q Queue
	q.close()

	mark := join.RefusalMark()
	if err := q.Do("INCR", "n"); err == nil || !join.RefusedSince(mark) {
		t.Errorf("the run of this goroutine would commit; Do returned %v", err)
	}
}
