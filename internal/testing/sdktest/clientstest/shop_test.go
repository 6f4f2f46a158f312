//go:build long

package clientstest

import (
	"compress/gzip"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	clientTimeout = 400 * time.Millisecond // also in testdata
	clientRetries = 1000                   // also in testdata; on a busy machine, most attempts time out
	handlerTime   = 600 * time.Millisecond
	finishWithin  = 5 * time.Second
	poolSize      = 16

	databaseVariable = "CLIENTSTEST_DATABASE"
)

func TestMain(m *testing.M) {
	if source := os.Getenv(databaseVariable); source != "" {
		log.Fatal(serveShop(source))
	}
	m.Run()
}

// serveShop is an instance. It serves the listener that it has inherited, until its standard input is closed.
func serveShop(source string) error {
	pool, err := sql.Open("postgres", source)
	if err != nil {
		return err
	}
	pool.SetMaxOpenConns(poolSize)
	pool.SetMaxIdleConns(poolSize)
	app, err := service.Open(context.Background(), pginbox.Database(pool, pginbox.Config{}), service.InProcess,
		service.Config{Name: "shop", Migrate: true})
	if err != nil {
		return err
	}

	var open atomic.Int64
	mux := http.NewServeMux()
	mux.Handle("POST /v1/orders", http.RedirectHandler("/orders", http.StatusPermanentRedirect))
	mux.Handle("POST /orders/", placeOrder(app.DB(), handlerTime))
	mux.Handle("POST /hang", placeOrder(app.DB(), time.Hour))
	mux.HandleFunc("GET /open", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, open.Load()-1) })
	api := app.Idempotent(service.EndpointConfig{
		Caller: func(*http.Request) string { return "ann" }, FinishWithin: finishWithin,
	})(mux)

	listener, err := net.FileListener(os.NewFile(3, "listener"))
	if err != nil {
		return err
	}
	go func() {
		io.Copy(io.Discard, os.Stdin)
		listener.Close()
	}()

	return http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		open.Add(1)
		defer open.Add(-1)
		api.ServeHTTP(w, r)
	}))
}

// placeOrder answers with the order's name and the ID of its row, which differs in each run.
func placeOrder(db *sql.DB, takes time.Duration) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Content-Encoding") == "gzip" {
			r.Body, _ = gzip.NewReader(r.Body)
		}
		fields := map[string]string{"order": r.FormValue("order")}
		if fields["order"] == "" {
			json.NewDecoder(r.Body).Decode(&fields)
		}

		var id int
		row := db.QueryRowContext(r.Context(), "INSERT INTO orders (name) VALUES ($1) RETURNING id", fields["order"])
		if err := row.Scan(&id); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}

		select {
		case <-time.After(takes):
		case <-r.Context().Done():
		}
		w.WriteHeader(http.StatusCreated)
		fmt.Fprint(w, fields["order"], " ", id)
	}
}

// instance keeps its address through restarts.
type instance struct {
	address string
	restart func()
}

func startInstance(t *testing.T, source string) instance {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	testkit.Must(t, err)
	defer listener.Close()
	socket, err := listener.File()
	testkit.Must(t, err)
	t.Cleanup(func() { socket.Close() })

	in, kill := instance{address: listener.Addr().String()}, func() {}
	in.restart = func() {
		kill()
		cmd := exec.Command(os.Args[0])
		cmd.Env, cmd.ExtraFiles = append(os.Environ(), databaseVariable+"="+source), []*os.File{socket}
		kill = process.Start(t, cmd).Kill
		in.openRequests(t) // waits until it serves
	}
	in.restart()
	return in
}

func (in instance) openRequests(t *testing.T) (n int) {
	response, err := (&http.Client{Timeout: time.Minute}).Get("http://" + in.address + "/open")
	testkit.Must(t, err)
	defer response.Body.Close()
	_, err = fmt.Fscan(response.Body, &n)
	testkit.Must(t, err)
	return n
}

// startNginx returns the URL of a proxy for two instances, and the path of its access log.
func startNginx(t *testing.T, first, second instance) (url, accessLog string) {
	template, err := os.ReadFile("testdata/nginx.conf")
	testkit.Must(t, err)
	dir, front := t.TempDir(), testkit.ClosedAddress(t)
	addresses := strings.NewReplacer("FIRST", first.address, "SECOND", second.address, "FRONT", front)
	testkit.Must(t, os.WriteFile(dir+"/nginx.conf", []byte(addresses.Replace(string(template))), 0o600))

	process.Start(t, exec.Command("/usr/sbin/nginx", "-p", dir, "-c", "nginx.conf", "-e", "error.log"))
	testkit.Until(t, "nginx listens", func() bool {
		_, err := os.Stat(dir + "/nginx.pid")
		return err == nil
	})
	return "http://" + front, dir + "/access.log"
}
