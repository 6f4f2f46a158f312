package endpoint_test

import (
	"context"
	"fmt"
	"net/http"

	"github.com/sekali-mq/sekali/middleware/endpoint"
)

// Without App.Idempotent, the middleware takes any inbox. A repeated request gets the stored response.
func ExampleStore_Middleware() {
	ctx := context.Background()
	app, db, cleanUp := openShop() // on SQLite
	defer cleanUp()
	box := app.Inbox() // or from the Open function of your store

	responses, err := endpoint.Open(ctx, db)
	check(err)
	config := endpoint.Config{Caller: accountID}
	idempotent, err := responses.Middleware(ctx, box, config)
	check(err)

	runs := 0
	api := authenticate(idempotent(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		runs++
		fmt.Fprint(w, "order number ", runs)
	})))
	for _, key := range []string{"k-1", "k-1", "k-2"} {
		fmt.Println(key, postOrder(api, key, "{}").Body)
	}
	// Output:
	// k-1 order number 1
	// k-1 order number 1
	// k-2 order number 2
}
