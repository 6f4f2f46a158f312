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

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/operate/ledgers"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// State is what became of a sent message at a consumer. Tally explains the values.
type State uint8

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

func (f State) Accounted() bool { return f >= Processed }

// Lookup finds the fates of one pass.
type Lookup struct {
	*Comparison

	// These are read when a message first lacks a claim.
	Letters map[uint64]account   // by key, and by event ID
	calls   map[string]time.Time // until when each open call can take effect, by key
}

// account is the little that is kept of a dead letter.
type account struct {
	claim   string
	Changed int64
	kept    bool
}

// Resolve sets the fates of a page. A message can move from a dead letter to the held ones, and from both to a claim. So
// the claims are read again at the end.
func (l *Lookup) Resolve(ctx context.Context, page []*Kept) error {
	for _, m := range page {
		m.Due = m.LocalAt
		l.readKey(ctx, l.Rule, m)
	}

	steps := []func(context.Context, []*Kept) error{l.Claims, l.Receipts, l.formerClaims, l.deadLetters, l.ordering, l.remainder}
	if l.Rule == nil {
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

// NeedsBodies is true if the rule for keys may read them, or that for ordering.
func (c *Comparison) NeedsBodies() bool {
	reads := func(rule string) bool {
		return strings.Contains(rule, "json:") || strings.Contains(rule, "cloudevents")
	}

	return c.Ordered != nil && !c.Ordered.ByHeaders() || reads(c.Registration.KeyRule) ||
		slices.ContainsFunc(c.FormerRules, func(f FormerRule) bool { return reads(f.text) })
}

// readKey also returns the key that it has read, in original form.
func (l *Lookup) readKey(ctx context.Context, rule inbox.Key, m *Kept) string {
	if rule == nil || m.Key != "" {
		return ""
	}

	found, err := letter.ReadKey(rule, l.View(m))
	switch {
	case err == nil:
		m.Key = inbox.StoredKey(found.Key)
		m.Keys = keyalias.KeysOf(found.Context(ctx), m.Key)
		return found.Key
	case errors.Is(err, inbox.Skip):
		m.State = Skipped
	}

	return ""
}

// Claims looks up the keys, and the other rows of those that have an alias, or may be one.
func (l *Lookup) Claims(ctx context.Context, page []*Kept) error {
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
	var more []inbox.Claim
	for i, m := range page {
		r := records[i]
		if r.Horizon.After(l.Registration.Horizon) { // a purge runs
			l.Cutoff = times.Later(l.Cutoff, r.Horizon)
		}
		if p := m.Keys; p != nil && (p.Alias != "" || r.Found && p.Yields(r.Content, true, false)) {
			paired, more = append(paired, m), append(more, p.Rows(l.Consumer)...)
		} else {
			m.setClaim(r)
		}
	}
	if records, err = l.Site.Inbox.Lookup(ctx, more...); err != nil {
		return err
	}

	next := func(_ context.Context, cs ...inbox.Claim) (own []inbox.Record, _ error) {
		own, records = records[:len(cs)], records[len(cs):]
		return own, nil
	}
	for _, m := range paired {
		state, _ := m.Keys.Lookup(ctx, next, inbox.Claim{Consumer: l.Consumer})
		if r, ambiguous := m.Keys.Deciding(state); !ambiguous {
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
		m.State, m.Claimed, m.Prints = Processed, r.ProcessedAt, PrintsOf(r)
	}
}

func (l *Lookup) Receipts(ctx context.Context, page []*Kept) error {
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
	m.Key, m.Due, m.Failed = cmp.Or(m.Key, r.Key), times.Later(m.Due, r.RetryAt), !r.RetryAt.IsZero()
	m.FailedAt = r.FailedAt
	if r.Skipped {
		m.State = Skipped
	}
}

// deadLetters also finds the claims of letters that were sent back under another key.
func (l *Lookup) deadLetters(ctx context.Context, page []*Kept) error {
	if err := l.ReadLetters(ctx); err != nil {
		return err
	}

	var rekeyed []*Kept
	var rows []inbox.Claim
	for _, m := range page {
		a, ok := l.Letters[l.LetterHash('i', inbox.StoredKey(m.EventID()))]
		if !ok {
			a, ok = l.Letters[l.LetterHash('k', m.Key)]
		}
		switch {
		case !ok:
		case a.kept:
			m.State = Dead
		default:
			if m.Due = times.Later(m.Due, time.UnixMicro(a.Changed)); a.claim != "" {
				rekeyed, rows = append(rekeyed, m), append(rows, inbox.Claim{Consumer: l.Consumer, Key: a.claim})
			}
		}
	}

	records, err := l.Site.Inbox.Lookup(ctx, rows...)
	for i, r := range records {
		if rekeyed[i].setClaim(r); r.Found {
			rekeyed[i].Key, rekeyed[i].Rekeyed = r.Claim.Key, true
		}
	}

	return err
}

func (l *Lookup) LetterHash(kind byte, text string) uint64 {
	return maphash.String(l.Seed, text) + uint64(kind)
}

func (l *Lookup) ReadLetters(ctx context.Context) error {
	if l.Letters != nil {
		return nil
	}
	system := l.Sys.Of(l.Site.Name)
	if unread := system.Unread(); len(unread) > 0 {
		unread[0].Err = errors.New("the consumer's dead letters may be there")
		return unread[0]
	}

	l.Letters = make(map[uint64]account)
	add := func(kind byte, text string, a letter.Account) {
		hash, changed := l.LetterHash(kind, text), a.Changed.UnixMicro()
		if old := l.Letters[hash]; text != "" && !old.kept && (a.Kept || changed >= old.Changed) {
			l.Letters[hash] = account{a.Claim, changed, a.Kept}
		}
	}
	for _, table := range system.Tables() {
		err := table.Accounts(ctx, l.Registration, func(a letter.Account) {
			if add('k', a.Key, a); a.EventID != a.Key || l.Rule == nil || len(l.FormerRules) > 0 {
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
func (l *Lookup) remainder(ctx context.Context, page []*Kept) error {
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
		case err == nil && l.Now.Sub(m.LocalAt).Milliseconds() > ms:
			m.State = Expired
		case m.FirstTime().Before(l.Cutoff):
			m.State = Purged
		case m.Due.After(m.LocalAt) && m.Due.After(l.Now):
			m.State = Retrying
		}
	}

	return nil
}

// SentView shows a kept message to a key rule, as the consumer gets it.
type SentView struct {
	*Kept

	amqp bool
}

func (c *Comparison) View(m *Kept) SentView { return SentView{m, c.Topology.Broker == ""} }

func (v SentView) Header(name string) (any, bool) {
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

func (v SentView) HeaderNames(want string, match identity.HeaderMatch) []string {
	return identity.HeaderNames(v.Message.Metadata, want, match)
}

func (v SentView) MessageID() string {
	if v.amqp {
		return cmp.Or(v.Message.Metadata["amqp-message-id"], v.Message.UUID)
	}

	return v.Message.UUID
}

func (v SentView) Body() []byte { return v.Message.Payload }

func PrintsOf(r inbox.Record) identity.Prints {
	return identity.Prints{Fingerprint: r.Fingerprint, Content: r.Content}
}
