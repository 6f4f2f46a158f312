package sqldb

import (
	"fmt"
	"slices"
)

// oldPgdriverErrors are what bun's pgdriver returned for any sql.TxOptions before version 1.2.5. They have no type.
var oldPgdriverErrors = []string{
	"pgdriver: ReadOnly transactions are not supported",
	"pgdriver: custom IsolationLevel is not supported",
}

// explainOldDriver adds the fix to an error of BeginTx that says that the driver is too old for Sekali's transactions.
func explainOldDriver(err error) error {
	if err == nil || !slices.Contains(oldPgdriverErrors, err.Error()) {
		return err
	}

	return fmt.Errorf("%w: upgrade github.com/uptrace/bun/driver/pgdriver to v1.2.5 or later", err)
}
