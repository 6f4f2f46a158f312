package restore

import (
	"cmp"
	"context"
	"hash/maphash"
	"maps"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
)

// recentKeys remembers the keys of a replay that its consumer may not have handled yet. Concurrent handlers race for a
// key, so a message that was a conflict before a restore could win it afterwards, unless it waits for the earlier one.
type recentKeys struct {
	byKey map[string]recentKey
	count int
}

type recentKey struct {
	message  *sent
	body     uint64
	position int
}

// admit notes messages up to the first that has the key of a recent one, but another body. If that is the very first,
// it returns the earlier message, and forgets it.
func (k *recentKeys) admit(seed maphash.Seed, msgs []*sent) (n int, earlier *sent) {
	const remembered = 2 * aheadRows

	if k.byKey == nil {
		k.byKey = make(map[string]recentKey)
	}
	if len(k.byKey) > 2*remembered {
		maps.DeleteFunc(k.byKey, func(_ string, r recentKey) bool { return r.position < k.count-remembered })
	}

	for i, m := range msgs {
		key, body := cmp.Or(m.key, m.eventID()), maphash.Bytes(seed, m.Message.Payload) // the key of a func is not known yet
		if recent, ok := k.byKey[key]; ok && recent.body != body {
			if i > 0 {
				return i, nil
			}
			delete(k.byKey, key)
			return 0, recent.message
		}

		k.count++
		k.byKey[key] = recentKey{m, body, k.count}
	}

	return len(msgs), nil
}

// uncontested returns how many of the next n messages can be sent together. In a recovery from a restore, it waits
// until that is at least one.
func (s *sender) uncontested(ctx context.Context, n int) (int, error) {
	if s.config.between == nil {
		return n, nil
	}

	admitted, earlier := s.recent.admit(s.seed, s.page[:n])
	if earlier == nil {
		return admitted, nil
	}

	err := s.config.between(ctx, func(ctx context.Context) (advice.Text, error) {
		if err := (&lookup{comparison: s.comparison}).resolve(ctx, []*sent{earlier}); err != nil {
			return nil, s.site.Unreachable(system.PartDatabase, err)
		}
		if s.taken(earlier) {
			return nil, nil
		}
		return s.lags(ctx, 1, 0), nil
	})
	if err != nil {
		return 0, err
	}

	return s.uncontested(ctx, n)
}
