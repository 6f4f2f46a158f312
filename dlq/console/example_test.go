package console_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"

	_ "modernc.org/sqlite"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// The web console is part of a service. Its operators are those that the login of the service knows.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "sekali-")
	check(err)
	defer os.RemoveAll(dir)
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	check(err)
	defer db.Close()
	check(dlq.Migrate(ctx, db))
	letters, err := dlq.Open(ctx, db, dlq.Config{})
	check(err)

	operator := func(r *http.Request) (name string, err error) { // stands in for the login of your service
		if r.Header.Get("Session") != "s-ada" {
			return "", errors.New("not logged in")
		}
		return "ada", nil
	}

	// To count queues and to redrive, also set Broker to a rabbit.Connection, and Publisher to a rabbit.Publisher's ToQueues.
	page, err := console.New(letters, console.Config{Authorize: operator})
	check(err)
	defer page.Close()
	mux := http.NewServeMux()
	mux.Handle("/dead-letters/", page)

	for _, session := range []string{"none", "s-ada"} {
		r := httptest.NewRequest(http.MethodGet, "/dead-letters/", http.NoBody)
		r.Header.Set("Session", session)
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, r)
		fmt.Println(session, w.Code)
	}
	// Output:
	// none 403
	// s-ada 200
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
