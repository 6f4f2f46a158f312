package letter

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Lookup returns the claims of a key that an operator typed, at least one. If two were found, the key is the printed
// form of one claim and the key of another.
func Lookup(ctx context.Context, b *inbox.Inbox, consumer, key string) ([]inbox.Record, error) {
	var claims []inbox.Claim
	for _, form := range wire.StoredForms(key) {
		claims = append(claims, inbox.Claim{Consumer: consumer, Key: form})
	}
	all, err := b.Lookup(ctx, claims...)
	if err != nil {
		return nil, err
	}
	if found := slices.DeleteFunc(slices.Clone(all), func(r inbox.Record) bool { return !r.Found }); len(found) > 0 {
		return found, nil
	}
	return all[:1], nil
}
