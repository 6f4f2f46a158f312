package calls_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// The answer of a courier is lost. The request is made again with the same key, so there is one label.
func ExampleTransport() {
	ctx := context.Background()
	labels := map[string]bool{}
	var requests atomic.Int64
	courier := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		labels[r.Header.Get("Idempotency-Key")] = true
		if requests.Add(1) == 1 {
			panic(http.ErrAbortHandler) // the answer is lost
		}
	}))
	defer courier.Close()
	service, remove, err := openExample(ctx)
	if err != nil {
		panic(err)
	}
	defer remove()

	client := &http.Client{Transport: calls.Transport{}} // sends the key
	defer client.CloseIdleConnections()
	claim := inbox.Claim{Consumer: "courier", Key: "order-1"}
	for outcome := inbox.Failed; outcome != inbox.Processed; { // the broker delivers the message until it is processed
		outcome, _ = service.Do(ctx, claim, func(ctx context.Context) error {
			req, err := http.NewRequestWithContext(ctx, http.MethodPost, courier.URL, http.NoBody)
			if err != nil {
				return err
			}
			res, err := client.Do(req)
			if err != nil {
				return err
			}
			return res.Body.Close()
		})
	}
	fmt.Println(requests.Load(), "requests,", len(labels), "label")
	// Output:
	// 2 requests, 1 label
}

// openExample opens an inbox for calls. With router.New, HandleCall does that.
func openExample(ctx context.Context) (service *inbox.Inbox, remove func(), err error) {
	dir, err := os.MkdirTemp("", "sekali-")
	if err != nil {
		return nil, nil, err
	}
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	if err != nil {
		return nil, nil, err
	}
	remove = func() { _, _ = db.Close(), os.RemoveAll(dir) }
	if err := errors.Join(sqliteinbox.Migrate(ctx, db, sqliteinbox.Config{}), outbox.Migrate(ctx, db), calls.Migrate(ctx, db)); err != nil {
		return nil, remove, err
	}
	box, err := sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		return nil, remove, err
	}
	out, err := outbox.Open(ctx, db, outbox.Config{})
	if err != nil {
		return nil, remove, err
	}
	ledger, err := calls.Open(ctx, db)
	if err != nil {
		return nil, remove, err
	}
	service, err = ledger.Inbox(box, out, "", calls.Config{
		Remembers: 24 * time.Hour, Timeout: 2 * time.Second, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, remove, err
	}
	return service, remove, service.Register(ctx, inbox.Consumer{Name: "courier"})
}
