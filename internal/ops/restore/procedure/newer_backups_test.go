package procedure

import (
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

func TestCompareProtectsARestoredConsumerThatHasProcessedALostEvent(t *testing.T) {
	processed := reconcile.Lost{Events: oneLost.Events, Processed: []string{"order-7"}}
	unlisted := reconcile.Lost{Unlisted: errors.ErrUnsupported}
	itself := receiverOf("stock")
	itself.Database = "stock"

	for name, tt := range map[string]struct {
		r    examined
		skip []string
		want bool
	}{
		"nothing lost":          {examined{receiver: receiverOf("stock")}, nil, false},
		"processed":             {examined{receiver: receiverOf("stock"), lost: processed}, nil, true},
		"processed, skipped":    {examined{receiver: receiverOf("stock"), lost: processed}, []string{stepCompare}, true},
		"only received":         {examined{receiver: receiverOf("stock"), lost: oneLost}, nil, false},
		"reused key":            {examined{receiver: receiverOf("stock"), repeats: repeats{reusedKey: true}}, nil, true},
		"claims unlisted":       {examined{receiver: receiverOf("stock"), lost: unlisted}, nil, true},
		"unlisted, accepted":    {examined{receiver: receiverOf("stock"), lost: unlisted}, []string{stepCompare}, false},
		"no handler repeats it": {examined{receiver: receiverOf("shop"), lost: processed}, nil, false},
		"in the same backup":    {examined{receiver: itself, lost: processed}, nil, false},
	} {
		config := Config{Restored: []string{"shop", "stock", "billing"}, Skip: tt.skip}
		equal(t, name, tt.r.isProtected(config), tt.want)
	}
}
