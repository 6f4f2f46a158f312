package calls

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	headers "github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A restore of the database makes the ledger forget requests. So the first delivery of an older message rewrites its
// row, as if a request had left with an unknown key just before the restore. From then on the ordinary rules apply,
// also in older releases. The journal records the restore, so that this happens once for each.

// arrival is what a delivery says about its call, besides the claim.
type arrival struct {
	source    inbound.Source // nil if the user's own code calls Inbox.Do
	origin    string         // see txn.Scope
	firstTime time.Time      // zero if the producer does not send it
	replayed  bool
	repeated  bool // see wire.HeaderRepeated
	asNew     bool // an operator wants a second effect
}

func arrivalOf(ctx context.Context) arrival {
	in := arrival{source: inbound.SourceOf(ctx), origin: txn.ScopeOf(ctx).Origin}
	header := func(name string) string {
		if in.source == nil {
			return letter.Incoming(ctx, name)
		}
		value, _ := in.source.Header(name)
		text, _ := letter.Text(value)
		return text
	}

	in.firstTime, _ = headers.ParseFirstTime(header(headers.HeaderFirstTime))
	in.replayed = header(headers.HeaderReplay) != ""
	in.repeated = header(headers.HeaderRepeated) != ""
	in.asNew = headers.HasRedriveMark(header(headers.HeaderKey))
	return in
}

// restores finds the restores of a ledger's database without the help of an outbox that has KeepSent.
type restores struct {
	link   *recovery.Link
	seen   atomic.Bool  // there is one
	looked atomic.Int64 // when, in Unix nanoseconds
}

// lookInterval limits how often a process without KeepSent looks for a restore.
const lookInterval = time.Second

// latest returns a zero Restore if the database has no tables for them, or does not let this user read them.
func (s *restores) latest(ctx context.Context) (r recovery.Restore, err error) {
	store, err := s.link.Store(ctx)
	if err == nil {
		r, err = store.Restore(ctx)
	}
	if err != nil && !errors.Is(err, recovery.ErrNoTable) && !sqldb.IsDenied(err) {
		return r, err
	}

	if r.ID != 0 {
		s.seen.Store(true)
	}
	s.looked.Store(time.Now().UnixNano())
	return r, nil
}

// restoreTables returns the store in which a delivery must read the latest restore, or nil if it need not.
func (m *caller) restoreTables(ctx context.Context, in arrival) (*recovery.Store, error) {
	if m.link.On() {
		return m.link.Store(ctx)
	}

	s := &m.ledger.restores
	due := !in.firstTime.IsZero() && time.Since(time.Unix(0, s.looked.Load())).Abs() > lookInterval
	if !s.seen.Load() && (due || in.replayed) {
		if _, err := s.latest(ctx); err != nil {
			return nil, err
		}
	}
	if !s.seen.Load() {
		return nil, nil //nolint:nilnil // there is no restore
	}
	return s.link.Store(ctx)
}

// defaultSearchPeriod stands for KeepSent in a process that lacks it.
const defaultSearchPeriod = 7 * 24 * time.Hour

// inDoubt reports whether a restore may have lost a request for the message.
func (m *caller) inDoubt(in arrival, restore recovery.Restore) bool {
	switch {
	case restore.ID == 0:
		return false
	case in.firstTime.IsZero() && in.replayed, !in.firstTime.IsZero() && restore.Repeats(in.firstTime):
		return true
	case m.config.FindBy == nil, in.asNew:
		return false
	}

	// A producer or an HTTP client that sends again knows no first time, so this message or its cause may be old all the
	// same. With FindBy, that doubt costs only a lookup.
	var keep time.Duration
	if m.link.On() {
		keep = m.link.Keep
	}
	return restore.Now.Before(restore.At.Add(cmp.Or(keep, defaultSearchPeriod)))
}

// canSearch reports whether a search says anything about a call. Repeated work may have generated another reference than
// the lost request had. Then FindBy misses that request, or finds the request of another message.
func (m *caller) canSearch(r row) bool {
	unstable := m.config.FindBy != nil && !m.config.StableReference && r.repeated && r.journal.Forgotten

	return m.config.searches() && !unstable
}

// errReusedReference means that a search has found a request which may belong to another message.
var errReusedReference = errors.New("FindBy has found a request, but a restored sequence may have given its reference " +
	"to another message, too; if no sequence gives the reference, set StableReference and redrive")

// checkFound returns errReusedReference unless a result of FindBy proves the call. A message from after the restore has
// made no request yet. So the result is the request of a cause that was sent again, or of lost work with the same ID.
func (m *caller) checkFound(ctx context.Context, c inbox.Claim, r row) error {
	in := arrivalOf(ctx)
	isNew := r.journal.Forgotten && in.firstTime.After(time.UnixMicro(r.journal.Restore))
	if !isNew || m.config.StableReference {
		return nil
	}

	store, err := m.ledger.restores.link.Store(ctx)
	if err != nil {
		return err
	}
	declared, err := store.Marked(ctx, recovery.Stable)
	if err != nil || slices.Contains(declared, c.Consumer) {
		return err
	}

	return errReusedReference
}

// doubt rewrites the row of a call that may have gone on in the time that a restore has lost.
func (m *caller) doubt(q *sqldb.Tx, c inbox.Claim, in arrival, r row, restoredAt time.Time) {
	if r.first = r.firstAt.IsZero(); r.first {
		m.beginAnew(c, in, &r) // with the key that the first lost request had
	}

	j := &r.journal
	j.Restore, j.Forgotten = restoredAt.UnixMicro(), true
	j.Unkeyed, j.Remembers, j.Searchable = true, 0, false
	j.Idle, j.Changed, j.Unfound = false, false, false

	quiet := restoredAt.Add(m.config.Timeout)
	quiet = times.Later(quiet, r.until)
	m.reserve(q, c, &r, quiet)
}
