package identity

import (
	"context"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// claimStep is how many keys one statement reads.
const claimStep = 5000

// LinkPrefix begins the keys of the links and spares of package keyalias.
const LinkPrefix = "sekali-alias:"

// PrintsOf returns the hashes of a claim.
func PrintsOf(c driver.Claim) Prints {
	return Prints{Fingerprint: c.Fingerprint, Content: c.Content}
}

// EachClaim visits the claims that a consumer of an inbox made from since to before until, if their keys are wanted. Links
// are left out. No index has the time, so it reads all keys of the consumer, in short steps, as a purge does.
func EachClaim(ctx context.Context, store driver.Admin, consumer string, since, until time.Time,
	wanted func(key string) bool, visit func(driver.Record),
) error {
	for w := (driver.PurgeWindow{Consumer: consumer, Cutoff: since, First: true, Limit: claimStep}); ; w.First = false {
		page, err := store.PurgeWindow(ctx, w)
		if err != nil || len(page) == 0 {
			return err
		}

		var young []driver.Claim
		for _, c := range page {
			if w.After = c.Claim.Key; !c.Old && !strings.HasPrefix(w.After, LinkPrefix) && wanted(w.After) {
				young = append(young, c.Claim)
			}
		}
		if len(young) == 0 {
			continue
		}

		records, err := store.Lookup(ctx, young)
		if err != nil {
			return err
		}
		for _, r := range records {
			if r.Found && r.ProcessedAt.Before(until) {
				visit(r)
			}
		}
	}
}
