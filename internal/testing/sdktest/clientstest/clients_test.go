//go:build long

package clientstest

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-retryablehttp"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// A client posts orders, and returns a line for each: the status and the body of its final response.
type client func(ctx context.Context, url string, orders []string) (string, error)

func script(program, file string) client {
	return func(ctx context.Context, url string, orders []string) (string, error) {
		ctx, stop := signal.NotifyContext(ctx, os.Interrupt) // Ctrl-C does not reach another process group
		defer stop()

		cmd := exec.CommandContext(ctx, program, append([]string{"testdata/" + file, url}, orders...)...)
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "NODE_PATH=/usr/share/nodejs"} // and no proxy
		cmd.Stderr, cmd.WaitDelay = os.Stderr, time.Second
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that Cancel also ends the script's children
		cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
		out, err := cmd.Output()
		return string(out), err
	}
}

func goClient(ctx context.Context, url string, orders []string) (string, error) {
	c := retryablehttp.NewClient()
	c.Logger, c.HTTPClient.Timeout = nil, clientTimeout
	c.RetryMax = clientRetries
	c.RetryWaitMin = 100 * time.Millisecond
	c.RetryWaitMax = 500 * time.Millisecond
	c.CheckRetry = func(ctx context.Context, r *http.Response, err error) (bool, error) {
		if err == nil && r.StatusCode == http.StatusConflict {
			return true, nil
		}
		return retryablehttp.DefaultRetryPolicy(ctx, r, err)
	}

	const workers = 5
	lines, errs := make([]string, len(orders)), make([]error, len(orders))
	var all sync.WaitGroup
	for worker := range workers {
		all.Go(func() {
			for i := worker; i < len(orders); i += workers {
				lines[i], errs[i] = postJSON(ctx, c, url, orders[i])
			}
		})
	}
	all.Wait()
	return strings.Join(lines, "\n"), errors.Join(errs...)
}

// postJSON swaps the members of the body each time it is sent.
func postJSON(ctx context.Context, c *retryablehttp.Client, url, order string) (string, error) {
	members := []string{`"item":"lamp"`, fmt.Sprintf(`"order":%q`, order)}
	request, err := retryablehttp.NewRequestWithContext(ctx, http.MethodPost, url, func() (io.Reader, error) {
		slices.Reverse(members)
		return strings.NewReader("{" + strings.Join(members, ",") + "}"), nil
	})
	if err != nil {
		return "", err
	}
	request.Header = http.Header{"Idempotency-Key": {order}, "Content-Type": {"application/json"}}

	response, err := c.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return fmt.Sprintf("%d %s", response.StatusCode, body), err
}

type site struct {
	db             *sql.DB
	instances      [2]instance
	url, accessLog string
}

func startSite(t *testing.T) (s site) {
	packages := []string{"nginx", "curl", "python3-requests", "python3-tenacity", "nodejs", "node-promise-retry"}
	if exec.Command("dpkg-query", append([]string{"--status"}, packages...)...).Run() != nil {
		testkit.Install(t, packages...)
	}

	source := testkit.NewPostgresDatabase(t)
	s.db = testkit.Pool(t, "postgres", source)
	testkit.Exec(t, s.db, "CREATE TABLE orders (id SERIAL, name TEXT)")
	s.instances = [2]instance{startInstance(t, source), startInstance(t, source)}
	s.url, s.accessLog = startNginx(t, s.instances[0], s.instances[1])
	return s
}

func (s site) orders(t *testing.T) int { return testkit.Count(t, s.db, "SELECT count(*) FROM orders") }

func TestImpatientClientsPlaceEachOrderOnce(t *testing.T) {
	const each, total, kills = 250, 1000, 9
	s := startSite(t)
	var all sync.WaitGroup
	defer all.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()

	outputs := make(chan string, total/each)
	for name, post := range map[string]client{
		"go": goClient, "curl": script("bash", "client.sh"),
		"python": script("/usr/bin/python3", "client.py"), "node": script("node", "client.js"),
	} {
		orders := make([]string, each)
		for i := range orders {
			orders[i] = fmt.Sprint(name, "-", i)
		}
		all.Go(func() {
			out, err := post(ctx, s.url+"/v1/orders", orders)
			if err != nil {
				t.Errorf("%s: %v", name, err)
			}
			outputs <- strings.TrimSpace(out)
		})
	}
	for i := 1; i <= kills; i++ {
		testkit.Until(t, "more orders are placed", func() bool { return s.orders(t) >= i*total/(kills+1) })
		s.instances[i%2].restart()
	}

	answered := map[string]bool{}
	for range cap(outputs) {
		for line := range strings.SplitSeq(<-outputs, "\n") {
			answered[line] = true
			if testkit.Count(t, s.db, "SELECT count(*) FROM orders WHERE concat('201 ', name, ' ', id) = $1", line) != 1 {
				t.Errorf("the response %q is not that of an order", line)
			}
		}
	}
	names := testkit.Count(t, s.db, "SELECT count(DISTINCT name) FROM orders")
	if rows := s.orders(t); rows != total || names != total || len(answered) != total {
		t.Errorf("%d rows of %d orders, and %d responses; want %d of each", rows, names, len(answered), total)
	}

	accesses, err := os.ReadFile(s.accessLog)
	testkit.Must(t, err)
	seen := map[int]int{} // 499 is a client that left
	for _, status := range []int{201, 307, 308, 409, 422, 499, 500, 502, 503} {
		seen[status] = bytes.Count(accesses, fmt.Appendf(nil, `HTTP/1.1" %d `, status))
	}
	t.Logf("nginx saw %v; the handler ran %d times", seen, testkit.Count(t, s.db, "SELECT max(id) FROM orders"))
	if seen[307] < total || seen[308] < total || seen[499] < total/2 || seen[502] == 0 || seen[422]+seen[500] > 0 {
		t.Error("want redirects, timeouts and broken connections, and neither 422 nor 500")
	}
}

func TestRequestsWhoseClientsLeftAreBounded(t *testing.T) {
	const requests = 200
	s := startSite(t)
	open := func() int { return s.instances[0].openRequests(t) + s.instances[1].openRequests(t) }

	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	c := retryablehttp.NewClient()
	c.Logger = nil
	for i := range requests {
		go postJSON(ctx, c, s.url+"/hang", fmt.Sprint(i))
	}
	testkit.Until(t, "all have arrived, and handlers run", func() bool {
		return open() == requests && testkit.Count(t, s.db, "SELECT last_value FROM orders_id_seq") > poolSize
	})

	left := time.Now()
	leave()
	testkit.Until(t, "only running handlers are left", func() bool { return open() <= 2*poolSize })
	running := open()
	testkit.Until(t, "all have ended", func() bool { return open() == 0 })

	took := time.Since(left)
	t.Logf("%d of %d requests went on, for %s", running, requests, took)
	if running == 0 || took < finishWithin || took > 2*finishWithin || s.orders(t) != 0 {
		t.Errorf("%d orders; want that handlers go on for %s, and then roll back", s.orders(t), finishWithin)
	}
}
