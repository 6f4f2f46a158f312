package groups

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

const (
	// ShortGap is how long a gap is normal under live traffic, so that a release leaves it.
	ShortGap = time.Minute
	// MaxGapAge is how long a group may wait before it is a problem.
	MaxGapAge = 5 * time.Minute
)

// Gap is a group of an ordered consumer that waits for a number.
type Gap struct {
	Database  string    `json:"database"`
	Consumer  string    `json:"consumer"`
	Group     string    `json:"group"`
	Next      int64     `json:"waits_for"`
	FirstHeld int64     `json:"first_held"`
	Held      int64     `json:"held"`
	Since     time.Time `json:"since"`
	// Letter is a dead letter with a missing number, see FindMissing.
	Letter int64 `json:"letter,omitempty"`
	// Doubt says why a missing message may still come, if there is no Letter.
	Doubt advice.Text `json:"doubt,omitempty"`
	// In names the table of Letter, if there are several.
	In string `json:"in,omitempty"`
}

// Ref names Letter for a command.
func (g Gap) Ref() string { return system.Ref(g.In, g.Letter) }

// Due reports that nothing is missing: the consumer has yet to take the first held message.
func (g Gap) Due() bool { return g.FirstHeld <= g.Next }

// Missing names the numbers before the first held message.
func (g Gap) Missing() string {
	switch {
	case g.Due():
		return "its consumer"
	case g.FirstHeld == g.Next+1:
		return fmt.Sprint(g.Next)
	}

	return fmt.Sprintf("%d to %d", g.Next, g.FirstHeld-1)
}

// Release returns the command that gives the missing numbers up.
func (g Gap) Release() advice.Command {
	command, number := advice.OrderSkip, g.Next
	if g.FirstHeld > g.Next+1 {
		command, number = advice.OrderStart, g.FirstHeld
	}

	return command.With(g.Consumer, g.Group, fmt.Sprint(number)).Why()
}

// Gaps returns waiting groups, the oldest first.
func Gaps(ctx context.Context, d system.Database, f orderview.Filter) (all []Gap, err error) {
	if d.Order == nil {
		return nil, nil
	}

	found, err := private.Of(d.Order).Waiting(ctx, f)
	for _, g := range found {
		all = append(all, Gap{d.Name, g.Consumer, g.Group, g.Next, g.FirstHeld, g.Held, g.Since, 0, nil, ""})
	}

	return all, err
}
