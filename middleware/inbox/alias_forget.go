package inbox

import (
	"context"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/core/identity"
)

// forget deletes a claim together with the other key of its message. The links go last, so it can be repeated after
// an error.
func (b *Inbox) forget(ctx context.Context, c Claim, a Action) (found bool, err error) {
	rows, err := b.linked(ctx, c)
	if err != nil {
		return false, err
	}

	for _, row := range rows {
		a.Key = row.Key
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
	links, err := b.store.Lookup(ctx, []Claim{keyalias.LinkOf(c), keyalias.LinkOf(spare)})
	if err != nil {
		return nil, err
	}

	other := Claim{Consumer: c.Consumer, Key: keyalias.LinkTarget(links[0])}
	if links[1].Found {
		c, other.Key = spare, keyalias.LinkTarget(links[1])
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
		return []Claim{c, other, keyalias.LinkOf(other), keyalias.LinkOf(c)}, nil
	}
	return own, nil
}
