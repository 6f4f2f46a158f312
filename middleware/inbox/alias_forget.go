package inbox

import (
	"context"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
)

// forget deletes a claim together with the other key of its message, if an earlier release has linked one. That takes a
// transaction for each row. The other key goes first, so an operator still finds the claim after an error, and can forget
// it again.
func (b *Inbox) forget(ctx context.Context, c Claim, n Note) (found bool, err error) {
	records, err := b.store.Lookup(ctx, []Claim{c})
	if err != nil {
		return false, err
	}
	if err := inboxlink.CheckClaim(records[0], n.Version); err != nil {
		return false, err
	}

	rows, err := b.linked(ctx, c)
	if err != nil {
		return false, err
	}

	for _, row := range rows {
		a := n.action(audit.ActionForget, c.Consumer, "")
		a.Key = row.Key
		if row.Key == c.Key {
			a.Version = n.Version
		}
		ok, err := b.store.Forget(ctx, row, a)
		if err != nil {
			return false, err
		}
		found = found || ok
	}
	return found, nil
}

// linked returns the rows of the message that has the claim c.
func (b *Inbox) linked(ctx context.Context, c Claim) ([]Claim, error) {
	spare := keyalias.Spare(c)
	links, err := b.store.Lookup(ctx, []Claim{keyalias.LinkOf(c), keyalias.LinkOf(spare), spare})
	if err != nil {
		return nil, err
	}

	other := Claim{Consumer: c.Consumer, Key: keyalias.LinkTarget(links[0])}
	if links[1].Found || links[2].Found {
		c = spare
		other.Key = keyalias.LinkTarget(links[1])
	}
	own := []Claim{c, keyalias.LinkOf(c)}
	if other.Key == "" {
		return own, nil
	}

	rows, err := b.store.Lookup(ctx, []Claim{c, other, keyalias.LinkOf(other), keyalias.Spare(other)})
	if err != nil {
		return nil, err
	}

	origin := identity.OriginOf(rows[0].Content)
	switch {
	case keyalias.LinkTarget(rows[2]) != c.Key: // it belongs to another message
	case origin.Source != 0 && origin == identity.OriginOf(rows[1].Content): // likewise, although an earlier release linked it
	case rows[3].Found: // another message finds its claim through it
	default:
		return []Claim{other, keyalias.LinkOf(other), c, keyalias.LinkOf(c)}, nil
	}
	return own, nil
}
