package waiting

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// ErrPosition means that Query.After is no Page.Next.
var ErrPosition = errors.New("it is not a position in this list")

// position orders the rows of all tables and databases. It stays valid when its row has gone.
type position struct {
	due int64 // in microseconds since 1970, or one of the constants below
	id  int64
	// source is the table's mark and the database's name. It orders rows that have the same time and ID.
	source string
}

const (
	beforeAll = math.MinInt64
	noDueTime = math.MaxInt64 // of a row behind the front of its lane

	queueMark = "q"
)

// end is after all rows.
var end = position{due: noDueTime, id: math.MaxInt64}

func positionOf(p outboxrow.Place, source string) position {
	if p.Due.IsZero() {
		return position{noDueTime, p.ID, source}
	}

	return position{p.Due.UnixMicro(), p.ID, source}
}

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(p.due, other.due), cmp.Compare(p.id, other.id), cmp.Compare(p.source, other.source))
}

func (p position) before(other position) bool { return p.compare(other) < 0 }

// placeIn returns the place after which the rows of one source follow p.
func (p position) placeIn(source string) outboxrow.Place {
	place := outboxrow.Place{ID: p.id}
	if source > p.source {
		place.ID--
	}
	if p.due != beforeAll && p.due != noDueTime {
		place.Due = time.UnixMicro(p.due)
	}

	return place
}

// String returns the text of Page.Next.
func (p position) String() string {
	switch {
	case p == end:
		return ""
	case p.due == noDueTime:
		return fmt.Sprintf("behind.%d.%s", p.id, p.source)
	}

	return fmt.Sprintf("t%d.%d.%s", p.due, p.id, p.source)
}

func parsePosition(text string) (position, error) {
	if text == "" {
		return position{due: beforeAll}, nil
	}

	due, rest, _ := strings.Cut(text, ".")
	id, source, _ := strings.Cut(rest, ".")
	p := position{due: noDueTime, source: source}
	p.id, _ = strconv.ParseInt(id, 10, 64)
	if micros, hasTime := strings.CutPrefix(due, "t"); hasTime {
		p.due, _ = strconv.ParseInt(micros, 10, 64)
	}
	if p.String() != text || p.id < 0 {
		return p, system.Refusef("%q: %w", text, ErrPosition)
	}

	return p, nil
}
