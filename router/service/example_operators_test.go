package service_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/router/service"
)

// The web console uses your own login. Those who are on call can make changes, and the others can only read.
func ExampleApp_Handler_roles() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()
	service.Handle(app, service.Topic[Order]{Name: "stock"}, printing[Order]("sold"), service.Options{})
	shop.start()

	type employee struct {
		Name   string
		OnCall bool
	}
	sessions := map[string]employee{"s-ada": {Name: "ada", OnCall: true}, "s-bob": {Name: "bob"}}
	login := func(r *http.Request) (employee, error) {
		user, ok := sessions[r.Header.Get("Session")]
		if !ok {
			return employee{}, errors.New("not logged in")
		}
		return user, nil
	}

	mux := http.NewServeMux()
	mux.Handle("/sekali/", app.Handler(console.For(app, func(r *http.Request) (string, error) {
		user, err := login(r)
		if err != nil {
			return "", err // refused
		}
		if !user.OnCall {
			return user.Name, console.ErrViewer
		}
		return user.Name, nil // an operator
	})))

	status := func(session, method, path, form string) int {
		r := httptest.NewRequest(method, path, strings.NewReader(form))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("Session", session)
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, r)
		return w.Code
	}
	for _, session := range []string{"none", "s-bob", "s-ada"} {
		read := status(session, http.MethodGet, "/sekali/", "")
		pause := status(session, http.MethodPost, "/sekali/consumer", "inbox=shop&consumer=stock&do=pause&why=stocktaking")
		fmt.Printf("%s: read %d, pause %d\n", session, read, pause)
	}

	consumer, _, err := app.Inbox().Consumer(context.Background(), "stock")
	check(err)
	fmt.Println("paused by", consumer.PausedBy)
	// Output:
	// none: read 403, pause 403
	// s-bob: read 200, pause 403
	// s-ada: read 200, pause 303
	// paused by ada
}
