//go:build 41204895

package writer

import "github.com/sekali-mq/sekali/internal/history"

// recorderOf is in another package since format 5.
var recorderOf = history.Of
