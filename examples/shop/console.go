package main

import (
	"crypto/rand"
	"crypto/subtle"
	"fmt"
	"net"
	"net/http"
	"os"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/router/service"
)

const operator = "operator"

// guardedConsole is the web console behind basic authentication. It needs a login even on loopback, which other users and
// web pages can reach. Beyond loopback, put TLS in front of it, and give each operator a name for the audit log.
func guardedConsole(app *service.App, address net.Addr) http.Handler {
	password := os.Getenv("CONSOLE_PASSWORD")
	if password == "" {
		if tcp, ok := address.(*net.TCPAddr); !ok || !tcp.IP.IsLoopback() {
			return http.NotFoundHandler()
		}
		password = rand.Text()
		fmt.Printf("Web console: http://%s/sekali/ (user %s, password %s)\n", address, operator, password)
	}

	pages := console.For(app, func(*http.Request) (string, error) { return operator, nil }) // only reached after the login

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, given, _ := r.BasicAuth()
		if user != operator || subtle.ConstantTimeCompare([]byte(given), []byte(password)) != 1 {
			w.Header().Set("WWW-Authenticate", `Basic realm="shop"`)
			http.Error(w, "log in as "+operator, http.StatusUnauthorized)
			return
		}
		pages.ServeHTTP(w, r)
	})
}
