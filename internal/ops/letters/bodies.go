package letters

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// bodiesBytes limits the bodies that EachBody holds at once, unless a single one is larger.
const bodiesBytes = 8 << 20

// EachBody visits the letters of a list in their order, each with its body. It reads many bodies at once.
func EachBody(ctx context.Context, s *system.System, list []Listed, visit func(Listed, []byte)) error {
	for len(list) > 0 {
		n := 0
		for size := int64(0); n < len(list) && size < bodiesBytes; n++ {
			size += list[n].Size
		}

		bodies, err := readBodies(ctx, s, list[:n])
		if err != nil {
			return err
		}
		for _, l := range list[:n] {
			body, exists := bodies[l.In][l.ID]
			if !exists {
				return fmt.Errorf("get letter %d: %w", l.ID, dlq.ErrNoLetter)
			}
			visit(l, body)
		}
		list = list[n:]
	}

	return nil
}

// readBodies returns the bodies by Listed.In and ID.
func readBodies(ctx context.Context, s *system.System, list []Listed) (map[string]map[int64][]byte, error) {
	bodies := make(map[string]map[int64][]byte)
	for _, t := range s.Tables() {
		label := s.Label(t.Name)
		var own []*dlq.Letter
		for _, l := range list {
			if l.In == label {
				own = append(own, l.Letter)
			}
		}

		bodies[label] = make(map[int64][]byte)
		keep := func(l *dlq.Letter, m inbox.Message) { bodies[label][l.ID] = m.Body() }
		if err := private.Of(t.Letters).ReadMessages(ctx, own, keep); err != nil {
			return nil, err
		}
	}

	return bodies, nil
}
