package sekalitest

import "github.com/sekali-mq/sekali/internal/sekalitest/faults"

// Counter counts effects outside of the database: mails, calls to other services, messages that are not
// sent through an outbox. Let the fake that your test gives to the handler call Add. The zero value is
// ready for use. Tests that run in parallel need one each.
type Counter faults.Counter

// Add counts one effect. If the other service recognises requests that are sent again, pass the key by
// which it does that: effects with the same key count once. Otherwise pass "".
func (c *Counter) Add(key string) { (*faults.Counter)(c).Add(key) }
