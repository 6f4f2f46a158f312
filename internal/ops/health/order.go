package health

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

const (
	// shownGaps is how many groups of each consumer a status names.
	shownGaps = 5
	// maxStuck limits the groups that one form of the web console releases.
	maxStuck = 1000
)

// WaitingGroups of one consumer.
type WaitingGroups struct {
	Database string       `json:"order"`
	Consumer string       `json:"consumer"`
	Groups   int64        `json:"groups"`
	Held     int64        `json:"held"`
	Since    time.Time    `json:"since"`
	Oldest   []groups.Gap `json:"oldest"`
	// Stuck are the oldest groups that have lacked a number for long enough to be released.
	Stuck []groups.Gap `json:"-"`
}

func (w WaitingGroups) String() string {
	return fmt.Sprintf("%s holds %s in %s", w.Consumer, advice.Plural(w.Held, "message"), advice.Plural(w.Groups, "group"))
}

func (h *Health) readOrder(ctx context.Context, d system.Database) error {
	if d.Order == nil {
		return nil
	}

	all, err := private.Of(d.Order).Stats(ctx)
	for _, s := range all {
		oldest, err := groups.Gaps(ctx, d, orderview.Filter{Consumer: s.Consumer, Limit: maxStuck})
		if err != nil {
			return err
		}
		if len(oldest) == 0 {
			continue
		}

		stuck := slices.DeleteFunc(slices.Clone(oldest), func(g groups.Gap) bool {
			return g.Due() || time.Since(g.Since) < groups.ShortGap
		})
		h.Order = append(h.Order, WaitingGroups{
			Database: d.Name, Consumer: s.Consumer, Groups: s.Groups, Held: s.Held, Since: s.Since,
			Oldest: oldest[:min(len(oldest), shownGaps)], Stuck: stuck,
		})
	}

	return err
}

func addOrder(p *problem.List, w WaitingGroups) {
	if time.Since(w.Since) > groups.MaxGapAge {
		p.Addf(problem.Problem{Area: problem.InOrder, Kind: problem.KindOrderGap, Database: w.Database, Consumer: w.Consumer},
			"%s, the oldest since %s%s", w, utc(w.Since),
			next("they wait for earlier messages that are missing, see %s", advice.OrderList))
	}
}
