package sqldb

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ClaimsTable describes the table of claims, which the user may have made and may still use.
type ClaimsTable struct {
	*Dialect

	// Name is in lower case, without its schema. Quoted is the table in a statement.
	Name, Quoted string
	// Schema also has the registry and the actions. It is quoted, with a dot behind it, or empty.
	Schema string
	// Fingerprint and Content report that it has the columns fingerprint and content_print.
	Fingerprint, Content bool
}

// ClaimsKeeper is a store that has its claims in a SQL table.
type ClaimsKeeper interface {
	ClaimsTable() ClaimsTable
	// ClaimOwners returns the consumer names that have rows in the table, registered or not.
	ClaimOwners(ctx context.Context) ([]string, error)
}

// KeyFinder is a store that can prove that a consumer has not used its key rule.
type KeyFinder interface {
	// NeverHadKeys reports that a consumer has no claim, call, held message or ordered group, and still has its first
	// horizon. It returns false if the first horizon is not recorded.
	NeverHadKeys(ctx context.Context, c driver.Consumer) (bool, error)
}
