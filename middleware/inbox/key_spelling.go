package inbox

import (
	"errors"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// readMisspelt decides about a body that spells a member differently from its rule. exact is the result of the rule with
// exact names, which is what stored claims have. difference names both spellings.
//
// With the rule "json:/id, message-id", the body {"Id":7} may have been claimed under its message ID. The key 7 would run
// a copy of that message again, and the message ID would run each resend. So such a message gets neither key.
func readMisspelt(rule Key, m Message, difference string, exact Reading, exactErr error) (Reading, error) {
	skipped := errors.Is(exactErr, Skip)
	if exactErr != nil && !skipped && !isAbsent(exactErr) {
		return exact, exactErr
	}

	meant, meantErr := (&keyReader{m: m, declared: true, spelling: identity.AnySpelling}).reading(rule)
	if meant.Key == exact.Key && !errors.Is(meantErr, ErrUnreadable) { // as in a join that lacks another part anyway
		return exact, exactErr
	}

	if exactErr != nil && !skipped {
		found, err := (&keyReader{m: m, declared: true, spelling: identity.AnyCase}).reading(rule)
		if err == nil && found.Key == meant.Key {
			found.Spelling = difference
			return found, nil
		}
	}

	return Reading{}, unreadablef("%s: use one spelling in the rule and the body", difference)
}

// isAbsent reports whether an error lets a rule try its next source.
func isAbsent(err error) bool {
	return errors.Is(err, ErrNoKey) && !errors.Is(err, Skip) && !errors.Is(err, ErrUnreadable)
}
