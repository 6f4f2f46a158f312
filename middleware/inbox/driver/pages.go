package driver

import (
	"context"
	"time"
)

// PageStore is a Store that can read its claims in the order of the table's pages. That makes a purge faster
// where the order of the key is not that of the storage. Its methods must lock no claim.
type PageStore interface {
	// ClaimPages returns the size of the table in pages, or 0 if a purge of this consumer should follow the key.
	ClaimPages(ctx context.Context, consumer string) (int64, error)

	// PurgePages reads the old claims in a range of pages.
	PurgePages(ctx context.Context, w PageWindow) (PageClaims, error)
}

// PageRange is Count pages from First on. The table begins with page 0.
type PageRange struct {
	First, Count int64
}

// PageWindow asks for the old claims in a range of pages.
type PageWindow struct {
	// Consumer whose claims are read.
	Consumer string
	// Pages to read.
	Pages PageRange
	// Limit of old claims. If the range has more, the store must read fewer pages, but at least the first.
	Limit int
	// Cutoff says which claims are old.
	Cutoff time.Time
}

// PageClaims is what PurgePages found.
type PageClaims struct {
	// Pages that were read.
	Pages PageRange
	// Looked is the number of the consumer's claims in them, old or not.
	Looked int64
	// Old claims, with their fingerprints.
	Old []Claim
}
