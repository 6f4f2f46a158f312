package dlq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestACollectorKeepsAllInboxes(t *testing.T) {
	each(t, func(r *rig) {
		rest := r.letters
		for name := range private.Of(r.letters).Inboxes() {
			rest = private.Of(rest).WithoutInbox(name)
		}

		keyless := r.died("a", "{}", map[string]any{wire.HeaderReason: nil, wire.HeaderLetterKey: nil})
		r.must(rest.Collector(dlq.CollectorConfig{})(keyless))
		if got := r.get(1); got.Key != "a" {
			r.Errorf("the letter has the key %q: %s", got.Key, got.NoKey)
		}
	})
}
