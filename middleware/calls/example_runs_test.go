package calls_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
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
	shop := openShop() // on SQLite
	defer shop.close()
	service := shop.courierInbox(calls.Config{Remembers: 24 * time.Hour, Timeout: 2 * time.Second})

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
