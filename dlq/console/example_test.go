package console_test

import (
	"log"
	"net/http"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// The page is part of a service. Its operators are those that the login of the service knows.
func Example() {
	var letters *dlq.Letters    // from dlq.Open
	var conn *rabbit.Connection // from rabbit.NewConnection

	var operator func(*http.Request) (name string, err error) // checks the login of your service

	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	if err != nil {
		log.Fatal(err)
	}
	page, err := console.New(letters, console.Config{
		Broker:    conn,
		Publisher: pub.ToQueues(),
		Authorize: operator,
		AuthorizeRead: func(r *http.Request) error {
			_, err := operator(r)
			return err
		},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer page.Close()
	http.Handle("/dead-letters/", page)
}
