package inbox_test

import (
	"context"
	"database/sql"
	"log"
	"net/http"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Stock is a repository that knows nothing of Sekali.
type Stock struct{ db *sql.DB }

func (s Stock) Reserve(ctx context.Context, item string) error {
	_, err := s.db.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", item)
	return err
}

func ExampleInbox_DB() {
	var box *inbox.Inbox // from the Open function of your store

	joined, err := box.DB(inbox.DBConfig{Strict: true})
	if err != nil {
		log.Fatal(err)
	}
	defer joined.Close()
	stock := Stock{db: joined} // a message handler calls stock.Reserve(msg.Context(), item)

	http.HandleFunc("POST /reserve/{item}", func(w http.ResponseWriter, r *http.Request) {
		err := box.InTx(r.Context(), func(ctx context.Context) error {
			return stock.Reserve(ctx, r.PathValue("item"))
		})
		if err != nil {
			http.Error(w, "reservation failed", http.StatusInternalServerError)
		}
	})
}
