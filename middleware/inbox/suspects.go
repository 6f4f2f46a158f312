package inbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// blameTables makes e a configuration error if the run wrote to a table of ours that refuses other rows, too. The
// database's error does not tell: a violated constraint looks the same for a bad message and for a broken table.
func (r *run) blameTables(e *Error) *Error {
	if e.Class != driver.Plain && e.Class != driver.Permanent && e.Class != driver.Config {
		return e
	}

	var table txn.Prober
	if errors.As(e.Err, &table) { // written without the handler's context
		r.tx.Suspect(table)
	}

	for _, table := range r.tx.Suspects() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.caller), cleanUp)
		err := table.Probe(ctx)
		cancel()
		if err != nil {
			e.Class, e.Err = driver.Config, fmt.Errorf("%w: %w", err, e.Err)
			break
		}
	}
	return e
}
