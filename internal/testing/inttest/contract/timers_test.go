//go:build !against

package contract

import (
	"cmp"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// shortenTimers sets the limits that have no public setting.
func (s settings) shortenTimers() { letter.LeaveAfter = cmp.Or(s.LeaveAfter, letter.LeaveAfter) }
