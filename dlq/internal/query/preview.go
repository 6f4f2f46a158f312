package query

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

const (
	// previewRunes of a body are shown in a list.
	previewRunes = 100
	// previewBytes are read, because a secret is recognised only together with what follows it.
	previewBytes = 4096
)

// Previews implements letter.Previews. It reads no whole bodies, which can be large.
func Previews(ctx context.Context, l *store.Table, ids []int64) (_ map[int64]letter.Preview, err error) {
	defer store.Explainf(&err, "read the messages of letters")

	previews := make(map[int64]letter.Preview)
	for some := range slices.Chunk(ids, store.PageSize) {
		page, err := l.Page(ctx, store.WithHeaders, " WHERE id IN ?", []any{some})
		if err != nil {
			return nil, err
		}
		starts, err := bodyStarts(ctx, l, page)
		if err != nil {
			return nil, err
		}

		for _, stored := range page {
			message := dead.View{Death: &dead.Death{Letter: *stored}}
			_, routingKey, _ := dead.RouteOf(stored.Message, stored.Queue)
			p := letter.Preview{MessageID: message.MessageID(), RoutingKey: routingKey, BodyStart: starts[stored.ID]}
			if kind := identity.TypeOf(message); kind != identity.AMQP10Type {
				p.Type = kind
			}
			if lane := wire.LaneOf(stored.Message.Headers); lane != wire.WholeQueue {
				p.Lane = lane
			}
			previews[stored.ID] = p
		}
	}

	return previews, nil
}

// bodyStarts returns Preview.BodyStart for the letters that have no key.
func bodyStarts(ctx context.Context, l *store.Table, page []*dead.Letter) (map[int64]string, error) {
	starts := make(map[int64]string)
	keyless := slices.DeleteFunc(slices.Clone(page), func(one *dead.Letter) bool { return one.Key != "" })
	if len(keyless) == 0 {
		return starts, nil
	}

	statement := fmt.Sprintf("SELECT id, size, substr(body, 1, %d) FROM sekali_dead_letters WHERE id IN ?", previewBytes)
	err := l.Read(ctx, func(q *store.Tx) {
		q.Each(func(scan func(...any)) {
			var id, size int64
			var start []byte
			scan(&id, &size, &start)
			starts[id] = previewBody(start, size)
		}, statement, store.IDs(keyless))
	})

	return starts, err
}

// previewBody describes a body of size bytes by its beginning.
func previewBody(start []byte, size int64) string {
	if size == 0 {
		return "(empty)"
	}

	cut := int64(len(start)) < size
	for dropped := 1; cut && dropped < utf8.UTFMax && len(start) > 0 && !utf8.Valid(start); dropped++ {
		start = start[:len(start)-1] // a part of the character at the cut
	}
	isControl := func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }
	if !utf8.Valid(start) || strings.ContainsFunc(string(start), isControl) {
		return fmt.Sprintf("(binary, %d bytes)", size)
	}

	line := []rune(strings.Join(strings.Fields(secret.Mask(string(start))), " "))
	if cut || len(line) > previewRunes {
		return string(line[:min(len(line), previewRunes)]) + "..."
	}

	return string(line)
}
