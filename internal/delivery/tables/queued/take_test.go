package queued_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/base/memory"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestARowThatDoesNotFitIntoMemoryStaysAndIsNotOvertaken(t *testing.T) {
	t.Parallel()
	u := newFaultyQueue(t)
	all := rows("a1", "b1", "c1", "d1")
	all[1].Message.Payload = make([]byte, memory.Small+1)
	testkit.Must(t, u.PutLast(t.Context(), all...))

	var account memory.Account
	account.TryTake(memory.Limit)
	ada := queued.Holder{Queue: u.Queue, Name: "ada"}
	two := queued.Demand{Pages: 2, Cursor: new(queued.Cursor), Memory: &account}

	for range 2 {
		_, err := ada.Exchange(t.Context(), nil, two)
		testkit.Must(t, err)
		u.wantState("a1@ada b1 c1 d1")
	}

	account.Release(memory.Limit)
	pages, err := ada.Exchange(t.Context(), nil, two)
	testkit.Must(t, err)
	u.wantState("a1@ada b1@ada c1@ada d1")
	if got := len(pages[0].Message.Payload); got != memory.Small+1 {
		t.Errorf("the payload has %d bytes", got)
	}
	account.Release(pages[0].Size)
}
