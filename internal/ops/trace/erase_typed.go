package trace

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Count is the number of messages, responses and lanes of claims.
func (e Erased) Count() int64 { return e.Letters + e.Unsent + e.Sent + e.Held + e.Responses + e.Lanes }

// FoundKey reports whether anything has the key, even if it is not erased.
func (e Erased) FoundKey() bool { return e.Count()+e.Answers+e.Kept > 0 || len(e.Processed) > 0 }

// CheckTypedKey keeps an erasure from looking complete when its key has come with a stray character, as "order-17\r"
// does from a Windows list. Erasing cannot be undone, so it never takes the other spelling by itself.
//
// It refuses such a key if nothing has it. If something has, the key is real, and can be erased. But the plain spelling
// may have been meant all the same, so left says what stays under that.
func CheckTypedKey(ctx context.Context, s *system.System, plan Erased) (left advice.Text, err error) {
	if input.OddName("key", plan.Key) == "" {
		return nil, nil
	}

	var plain Erased
	if meant := input.Clean(plan.Key); meant != "" && meant != plan.Key {
		plain, err = PlanErase(ctx, s, meant)
		if err != nil {
			return nil, err
		}
	}
	if plain.Count() > 0 {
		left = advice.Textf("the key %q has %s. To erase those: %s", plain.Key, plain.String(), advice.Erase.Key(plain.Key).Why())
	}

	switch {
	case plan.FoundKey():
		return left, nil
	case left != nil:
		return nil, system.Refusef("nothing was erased, because nothing has the key %q. But %s", plan.Key, left)
	}

	return nil, system.Refusef("nothing was erased, because nothing has the key %q: give one key, in UTF-8 and without "+
		"stray characters. If the key is right, its message may be a dead letter that is not collected yet", plan.Key)
}
