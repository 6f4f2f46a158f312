package query

import (
	"context"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ReadMessages calls visit with each letter, and with its message as its consumer's key rules see it, see
// inbox.ReadKey. It reads the messages in pages, and leaves out letters that were deleted meanwhile.
func ReadMessages(ctx context.Context, l *store.Table, letters []*dead.Letter, visit func(*dead.Letter, inbox.Message)) (err error) {
	defer store.Explainf(&err, "read the messages of letters")
	const pageBytes = 16 << 20

	for len(letters) > 0 {
		n := 0
		for size := int64(0); n < min(len(letters), store.PageSize) && size < pageBytes; n++ {
			size += letters[n].Size
		}

		page, err := l.Page(ctx, store.WithBody, " WHERE id IN ? ORDER BY id", []any{store.IDs(letters[:n])})
		if err != nil {
			return err
		}
		for _, stored := range page {
			visit(stored, dead.View{Death: &dead.Death{Letter: *stored}})
		}
		letters = letters[n:]
	}
	return nil
}
