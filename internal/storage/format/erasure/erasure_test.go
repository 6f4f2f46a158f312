package erasure_test

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestOnlyAWholeKeyIsHidden(t *testing.T) {
	for text, want := range map[string]string{
		`order-1`:                           `HASH`,
		`see order-1, "order-1". order-1.`:  `see HASH, "HASH". HASH.`,
		`key=order-1: order-1#redrive-a`:    `key=HASH: HASH#redrive-a`,
		`order-12 reorder-1 order-1-b a/b.`: `order-12 reorder-1 order-1-b a/b.`,
	} {
		if got := erasure.Of("order-1").Hide(text); got != strings.ReplaceAll(want, "HASH", wire.HashKey("order-1")) {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

func TestAnEntryLosesOnlyWhatIsOfTheErasedMessage(t *testing.T) {
	hash := wire.HashKey("1")
	entry := func(action, key, why, detail string) driver.Action {
		return driver.Action{Who: "ada", Action: action, Key: key, Why: why, Detail: detail}
	}
	for _, c := range [][2]driver.Action{
		{entry("forget", "1", "Dewi called", ""), entry("forget", hash, "(erased)", "")},
		{entry("forget", "2", "like 1", ""), entry("forget", "2", "like "+hash, "")},
		{entry("erase", "1", "ticket 7", "held messages: 1"), entry("erase", hash, "ticket 7", "held messages: 1")},
		{entry("retry run", "child", "Dewi", "retry 1"), entry("retry run", wire.HashKey("child"), "(erased)", "retry 1")},
		{ // as b0b24ad7 writes it
			entry("timer cancel", "e", "Dewi", `timer 1 named "to Dewi", caused by "1"`),
			entry("timer cancel", wire.HashKey("e"), "(erased)", `timer 1 named (erased), caused by "`+hash+`"`),
		},
		{entry("order-skip", "1", "lost", "next number 1 -> 2"), entry("order-skip", "1", "lost", "next number 1 -> 2")},
		{entry("rename", "", "x", `"1" -> "2"`), entry("rename", "", "x", `"1" -> "2"`)},
	} {
		keys := erasure.Of("1", wire.HashKey("child"))
		if got := keys.Entry(c[0]); got != c[1] || keys.Entry(got) != got {
			t.Errorf("%+v becomes %+v, and then %+v", c[0], got, keys.Entry(got))
		}
	}
}
