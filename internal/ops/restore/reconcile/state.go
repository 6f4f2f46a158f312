package reconcile

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// State is what became of a sent message at a consumer. Tally explains the values.
type State uint8

// The states.
const (
	Queued State = iota // until something else is known
	Missing
	Retrying
	Purged
	Processed
	Split
	Dead
	Held
	Skipped
	Expired
)

// Accounted reports whether the consumer has dealt with the message, or has it stored, so that it needs no replay.
func (s State) Accounted() bool { return s >= Processed }

// lookup finds the states of one pass.
type lookup struct {
	*Comparison

	// These are read when a message first lacks a claim.
	letters map[uint64]account   // by key, and by event ID
	calls   map[string]time.Time // until when each open call can take effect, by key
}

// account is the little that is kept of a dead letter.
type account struct {
	claim   string
	changed int64
	kept    bool
}

// resolve sets the states of a page. A message can move from a dead letter to the held ones, and from both to a claim. So
// the claims are read again at the end.
func (l *lookup) resolve(ctx context.Context, page []*Kept) error {
	for _, m := range page {
		m.Due = m.LocalAt
		l.readKey(ctx, l.rule, m)
	}

	steps := []func(context.Context, []*Kept) error{l.claims, l.receipts, l.formerClaims, l.deadLetters, l.ordering, l.remainder}
	if l.rule == nil {
		steps[0], steps[1] = steps[1], steps[0]
	}
	for _, step := range steps {
		rest := unaccounted(page)
		if len(rest) == 0 {
			break
		}
		if err := step(ctx, rest); err != nil {
			return err
		}
	}

	return l.awaitedNumbers(ctx, page)
}

func unaccounted(page []*Kept) []*Kept {
	return slices.DeleteFunc(slices.Clone(page), func(m *Kept) bool { return m.State.Accounted() })
}

// needsBodies is true if the rule for keys may read them, or that for ordering.
func (c *Comparison) needsBodies() bool {
	reads := func(rule string) bool {
		return strings.Contains(rule, "json:") || strings.Contains(rule, "cloudevents")
	}

	return c.Ordered != nil && !c.Ordered.ByHeaders() || reads(c.Registration.KeyRule) ||
		slices.ContainsFunc(c.FormerRules, func(f FormerRule) bool { return reads(f.text) })
}

// readKey also returns the key that it has read, in original form.
func (l *lookup) readKey(ctx context.Context, rule inbox.Key, m *Kept) string {
	if rule == nil || m.Key != "" {
		return ""
	}

	found, err := letter.ReadKey(rule, l.view(m))
	switch {
	case err == nil:
		m.Key = inbox.StoredKey(found.Key)
		m.keys = keyalias.KeysOf(found.Context(ctx), m.Key)
		return found.Key
	case errors.Is(err, inbox.Skip):
		m.State = Skipped
	}

	return ""
}

// claims looks up the keys, and the other rows of those that have an alias, or may be one.
func (l *lookup) claims(ctx context.Context, page []*Kept) error {
	page = slices.DeleteFunc(slices.Clone(page), func(m *Kept) bool { return m.Key == "" })
	rows := make([]inbox.Claim, len(page))
	for i, m := range page {
		rows[i] = inbox.Claim{Consumer: l.Consumer, Key: m.Key}
	}
	records, err := l.Site.Inbox.Lookup(ctx, rows...)
	if err != nil {
		return err
	}

	var paired []*Kept
	var keys []*keyalias.Keys
	for i, m := range page {
		r := records[i]
		if r.Horizon.After(l.Registration.Horizon) { // a purge runs
			l.Cutoff = times.Later(l.Cutoff, r.Horizon)
		}
		if p := m.keys; p != nil && (p.Alias != "" || r.Found && p.Yields(r.Content, true, false)) {
			paired = append(paired, m)
			keys = append(keys, p)
		} else {
			m.setClaim(r)
		}
	}

	states, err := keyalias.LookupAll(ctx, l.Site.Inbox.Lookup, l.Consumer, keys)
	if err != nil {
		return err
	}
	for i, m := range paired {
		if r, ambiguous := m.keys.Deciding(states[i]); !ambiguous {
			m.setClaim(r)
		}
	}

	return nil
}

func (m *Kept) setClaim(r inbox.Record) {
	switch {
	case r.Split():
		m.State = Split
	case r.Found:
		m.State = Processed
		m.claimed = r.ProcessedAt
		m.prints = printsOf(r)
	}
}

func (l *lookup) receipts(ctx context.Context, page []*Kept) error {
	if l.Site.Store == nil {
		return nil
	}

	ids := make([]string, len(page))
	for i, m := range page {
		ids[i] = inbox.StoredKey(m.EventID())
	}
	found, err := l.Site.Store.Receipts(ctx, l.Names, ids)
	for i, m := range page {
		m.setReceipt(found[ids[i]])
	}

	return err
}

func (m *Kept) setReceipt(r recovery.Receipt) {
	m.Key = cmp.Or(m.Key, r.Key)
	m.Due = times.Later(m.Due, r.RetryAt)
	m.Failed = !r.RetryAt.IsZero()
	m.FailedAt = r.FailedAt
	if r.Skipped {
		m.State = Skipped
	}
}

// deadLetters also finds the claims of letters that were sent back under another key.
func (l *lookup) deadLetters(ctx context.Context, page []*Kept) error {
	if err := l.readLetters(ctx); err != nil {
		return err
	}

	var rekeyed []*Kept
	var rows []inbox.Claim
	for _, m := range page {
		a, ok := l.letters[l.letterHash('i', inbox.StoredKey(m.EventID()))]
		if !ok {
			a, ok = l.letters[l.letterHash('k', m.Key)]
		}
		switch {
		case !ok:
		case a.kept:
			m.State = Dead
		default:
			m.Due = times.Later(m.Due, time.UnixMicro(a.changed))
			if a.claim != "" {
				rekeyed = append(rekeyed, m)
				rows = append(rows, inbox.Claim{Consumer: l.Consumer, Key: a.claim})
			}
		}
	}

	records, err := l.Site.Inbox.Lookup(ctx, rows...)
	for i, r := range records {
		rekeyed[i].setClaim(r)
		if r.Found {
			rekeyed[i].Key = r.Claim.Key
			rekeyed[i].rekeyed = true
		}
	}

	return err
}

func (l *lookup) letterHash(kind byte, text string) uint64 {
	return maphash.String(l.seed, text) + uint64(kind)
}

func (l *lookup) readLetters(ctx context.Context) error {
	if l.letters != nil {
		return nil
	}
	system := l.system.Of(l.Site.Name)
	if unread := system.Unread(); len(unread) > 0 {
		unread[0].Err = errors.New("the consumer's dead letters may be there")
		return unread[0]
	}

	l.letters = make(map[uint64]account)
	add := func(kind byte, text string, a letter.Account) {
		hash := l.letterHash(kind, text)
		changed := a.Changed.UnixMicro()
		if old := l.letters[hash]; text != "" && !old.kept && (a.Kept || changed >= old.changed) {
			l.letters[hash] = account{a.Claim, changed, a.Kept}
		}
	}
	for _, table := range system.Tables() {
		err := table.Accounts(ctx, l.Registration, func(a letter.Account) {
			add('k', a.Key, a)
			if a.EventID != a.Key || l.rule == nil || len(l.FormerRules) > 0 {
				add('i', a.EventID, a)
			}
		})
		if err != nil {
			return table.Unreachable(err)
		}
	}

	return nil
}

// remainder sorts the messages of which the consumer has nothing.
func (l *lookup) remainder(ctx context.Context, page []*Kept) error {
	if l.calls == nil && l.Site.Calls != nil && ledgers.MakesCalls(l.Registration) {
		l.calls = make(map[string]time.Time)
		for call, err := range ledgers.EachCall(ctx, l.Site.Calls, "open") {
			if err != nil {
				return err
			}
			if slices.Contains(l.Names, call.Consumer) {
				l.calls[call.Key] = call.Until
			}
		}
	}

	for _, m := range page {
		m.Due = times.Later(m.Due, l.calls[m.Key])
		ms, err := strconv.ParseInt(m.Message.Metadata[wire.HeaderSendExpiration], 10, 64)

		switch {
		case err == nil && l.now.Sub(m.LocalAt).Milliseconds() > ms:
			m.State = Expired
		case m.FirstTime().Before(l.Cutoff):
			m.State = Purged
		case m.Due.After(m.LocalAt) && m.Due.After(l.now):
			m.State = Retrying
		}
	}

	return nil
}

// sentView shows a kept message to a key rule, as the consumer gets it.
type sentView struct {
	*Kept

	amqp  bool
	route wire.Route // zero unless it is known
}

func (c *Comparison) view(m *Kept) sentView {
	v := sentView{Kept: m, amqp: c.Traits.WireForm}
	if route, known := c.RouteOf(m.Sent); known {
		v.route = route
	}

	return v
}

func (v sentView) Header(name string) (any, bool) {
	if v.route.Exchange != "" && name == wire.MetadataExchange {
		return v.route.Exchange, true
	}
	if v.route.Exchange != "" && name == wire.MetadataRoutingKey {
		return v.route.Key, true
	}
	if wire.OfRecord(name) && !v.amqp {
		received := maps.Clone(v.Message.Metadata)
		wire.AsRecord(received)
		text, ok := received[name]

		return text, ok
	}
	if text, ok := v.Message.Metadata[name]; ok || !v.amqp || name != wire.MetadataRoutingKey {
		return text, ok
	}

	return v.Topic, true
}

func (v sentView) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(v.Message.Metadata, want, match)
}

func (v sentView) MessageID() string {
	if v.amqp {
		return cmp.Or(v.Message.Metadata["amqp-message-id"], v.Message.UUID)
	}

	return v.Message.UUID
}

func (v sentView) Body() []byte { return v.Message.Payload }

func printsOf(r inbox.Record) identity.Prints {
	return identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content}
}
