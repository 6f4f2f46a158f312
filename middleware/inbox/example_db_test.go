package inbox_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Stock is a repository that knows nothing of Sekali.
type Stock struct{ db *sql.DB }

func (s Stock) Reserve(ctx context.Context, item string) error {
	_, err := s.db.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", item)
	return err
}

// The statements of a repository join the transaction of their context, so a rollback undoes them.
func ExampleInbox_DB() {
	ctx := context.Background()
	db, box, remove := openShop()
	defer remove()
	_, err := db.Exec("CREATE TABLE stock AS SELECT 'lamp' AS item, 3 AS n")
	must(err)

	joined, err := box.DB(inbox.DBConfig{Strict: true})
	must(err)
	defer joined.Close()
	stock := Stock{db: joined} // a message handler calls stock.Reserve(msg.Context(), item)

	for _, payment := range []error{errors.New("declined"), nil} {
		err := box.InTx(ctx, func(ctx context.Context) error {
			if err := stock.Reserve(ctx, "lamp"); err != nil {
				return err
			}
			return payment
		})

		var left int
		must(db.QueryRow("SELECT n FROM stock").Scan(&left))
		fmt.Printf("committed: %t, %d left\n", err == nil, left)
	}
	// Output:
	// committed: false, 3 left
	// committed: true, 2 left
}
