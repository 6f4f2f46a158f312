package dead

// Watermill's PoisonQueue records the topic of a message and the handler that has failed. Several handlers can read one topic,
// each with its own claims, so the topic does not say whose letter it is. If "mail" has processed an order and "stock" has
// failed, only the claims of "stock" may judge that letter, and only "stock" must get it again.

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Poisoning says whose letter a message of a PoisonQueue is. The zero value stands for any other letter.
type Poisoning struct {
	Handler string
	FailedClaim
}

// FailedClaim is what the middleware has written before the error of a run, as in `handle stock/"order-1": no such item`.
// It is zero for a handler without Sekali, and for a panic.
type FailedClaim struct {
	Consumer string
	Key      string // in stored form
	Inserted bool   // the run had inserted its claim, so the key had none before
}

var claimInError = regexp.MustCompile(`^(claim|handle|commit) ([^"]+)/("(?:[^"\\]|\\.)*"): `)

// FailedClaimOf reads the beginning of an error.
func FailedClaimOf(errorText string) FailedClaim {
	parts := claimInError.FindStringSubmatch(errorText)
	if parts == nil {
		return FailedClaim{}
	}

	found := FailedClaim{Consumer: parts[2], Inserted: parts[1] != "claim"}
	if key, err := strconv.Unquote(parts[3]); err == nil && !blank(key) {
		found.Key = inbox.StoredKey(key)
	}

	return found
}

// PoisoningAt returns the poisoning of a letter in a queue. It is zero unless that queue is the topic of the handler: an
// operator who moves a letter has decided whose it is.
func PoisoningAt(m *Message, queue string) Poisoning {
	handler := Header(m, wire.PoisonHandler)
	if handler == "" || Header(m, wire.HeaderReason) != "" || Header(m, wire.PoisonTopic) != queue {
		return Poisoning{}
	}

	return Poisoning{Handler: handler, FailedClaim: FailedClaimOf(Header(m, wire.PoisonReason))}
}

// IsOf reports whether the handler has its claims under this consumer. Unless the error names the consumer, only an equal
// name shows that.
func (p Poisoning) IsOf(c inbox.Consumer) bool {
	if p.Consumer != "" {
		return slices.Contains(Names(c), p.Consumer)
	}

	return slices.Contains(Names(c), p.Handler)
}

// Excludes reports whether the letter is of another handler than this consumer's.
func (p Poisoning) Excludes(c inbox.Consumer) bool { return p.Handler != "" && !p.IsOf(c) }

// topicAmong is RegisteredQueue for a poisoned letter. On a stock subscriber, the middleware cannot see the virtual host, so
// the letter's consumer may be registered with the bare topic.
func (l *Letter) topicAmong(all []Registered, isOwn func(inbox.Consumer) bool) string {
	isRegisteredFor := func(queue string) bool {
		return slices.ContainsFunc(all, func(c Registered) bool { return c.Queue == queue && isOwn(c.Consumer) })
	}
	if l.stored.AMQP && !isRegisteredFor(RegisteredQueue(l)) && isRegisteredFor(l.Queue) {
		return l.Queue
	}

	return RegisteredQueue(l)
}

// SQLStore returns the store of the consumer's inbox, unless that is Redis or one that a user has written.
func (c *Registered) SQLStore() (_ sqldb.InboxStore, ok bool) {
	store, ok := inboxlink.Of(c.Inbox).Store.(sqldb.InboxStore)
	return store, ok
}
