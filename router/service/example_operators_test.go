package service_test

import (
	"errors"
	"net/http"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/router/service"
)

// The web console uses your own login. Those who are on call can make changes, and the others can only read.
func ExampleApp_Handler_roles() {
	var app *service.App // from service.Open

	type employee struct {
		Name   string
		OnCall bool
	}
	login := func(*http.Request) (employee, error) {
		return employee{}, errors.New("look the session up here")
	}

	mux := http.NewServeMux()
	mux.Handle("/sekali/", app.Handler(func(r *http.Request) (string, error) {
		user, err := login(r)
		if err != nil {
			return "", err // refused
		}
		if !user.OnCall {
			return user.Name, console.ErrViewer
		}
		return user.Name, nil // an operator
	}))
}
