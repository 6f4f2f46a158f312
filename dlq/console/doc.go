// Package console is a web page for operators: which queues are stopped, which messages become dead letters, since
// when and why. Operators look at dead letters, send ten of them back, see that they are processed, and send the
// others. It is an http.Handler for the mux of a service:
//
//	page, err := console.New(letters, console.Config{
//		Broker: conn, Publisher: pub.ToQueues(), AuthorizeRead: loggedIn, Authorize: operator,
//	})
//	mux.Handle("/dead-letters/", page)
//
// It changes nothing unless [Config].Authorize is set. Everyone who reaches it can read dead letters, unless
// [Config].AuthorizeRead refuses them. It works without a script.
//
// The command "sekali console" serves the same page.
package console
