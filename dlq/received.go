package dlq

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ReadMessages calls visit with each letter, and with its message as its consumer's key rules see it, see
// inbox.ReadKey. It reads the messages in pages, and leaves out letters that were deleted meanwhile.
func (l privateLetters) ReadMessages(ctx context.Context, letters []*Letter, visit func(*Letter, inbox.Message)) (err error) {
	defer explainf(&err, "read the messages of letters")
	const pageBytes = 16 << 20

	for len(letters) > 0 {
		n := 0
		for size := int64(0); n < min(len(letters), pageSize) && size < pageBytes; n++ {
			size += letters[n].Size
		}

		page, err := l.page(ctx, withBody, " WHERE id IN ? ORDER BY id", []any{ids(letters[:n])})
		if err != nil {
			return err
		}
		for _, stored := range page {
			visit(stored, view{&death{Letter: *stored}})
		}
		letters = letters[n:]
	}
	return nil
}
