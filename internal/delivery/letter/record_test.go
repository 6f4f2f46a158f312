package letter

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

type bareRecord struct{}

func (bareRecord) MessageID() string { return "" }
func (bareRecord) Body() []byte      { return []byte("{}") }
func (bareRecord) Header(name string) (any, bool) {
	if name == wire.RecordOffset {
		return "7", true
	}
	return nil, false
}

func TestOnlyTheDefaultRuleGetsAnExampleAndStatusShowsIt(t *testing.T) {
	byID, _ := inbox.ParseKey("json:/id")
	if _, err := ReadKey(byID, bareRecord{}); strings.Contains(err.Error(), "Options.Key") {
		t.Errorf("it advises what is set: %v", err)
	}

	_, err := ReadKey(inbox.DefaultKey, bareRecord{})
	text := fmt.Sprintf("key for consumer %q by rule %q: %v", "shop.orders.placed.warehouse", inbox.DefaultKey, err)
	if shown := errorkind.Error(text, ""); !strings.HasSuffix(shown, `"json:/id" in Options.Key`) {
		t.Errorf("the fix is lost: %s", shown)
	}
}
