package dlq

import "context"

// findLateKeys applies the present key rules to letters that died without a key. After a rule was corrected, a
// letter's own key would hide that it is a copy of another letter, or of a processed message.
func (l *Letters) findLateKeys(ctx context.Context, page []*Letter, judged []Judgement) error {
	var keyless []*Letter
	byID := make(map[int64]*Judgement)
	for i, one := range page {
		if one.Key == "" && one.State == Waiting && judged[i].Inbox != "" {
			keyless, byID[one.ID] = append(keyless, one), &judged[i]
		}
	}
	if len(keyless) == 0 {
		return nil
	}

	all, err := l.consumers(ctx)
	if err != nil {
		return err
	}

	return l.eachWithBody(ctx, keyless, func(one *Letter) {
		if c, err := consumerOf(all, one.Consumer, one.queueAmong(all), "", one.amqp); err == nil {
			byID[one.ID].lateKey, _ = c.keyOf(&death{Letter: *one})
		}
	})
}

// keyForSending returns a letter that died without a key as it is sent, and the key to give to it, if any.
func (q *tx) keyForSending(l *Letter, lateKey string) (_ *Letter, given string) {
	if key, ok := q.firstOwnKey(l); ok {
		return l, key
	}
	if lateKey == "" {
		return l, l.ownKey()
	}

	keyed := *l
	keyed.Key, keyed.NoKey = lateKey, ""
	q.update(l.ID, []field{{"message_key", lateKey}, {"no_key", ""}})

	return &keyed, ""
}
