package contract

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"syscall"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// instance is one process of a service.
type instance struct {
	*process.Process

	t   *testing.T
	url string
}

var listening = regexp.MustCompile(`listening (\S+)\n`)

// listens reports whether the instance has printed its URL, and notes it.
func (in *instance) listens() bool {
	if found := listening.FindStringSubmatch(in.Out.String()); found != nil {
		in.url = found[1]
	}

	return in.url != ""
}

func (in *instance) awaitListener() { in.Until(in.t, "the instance listens", in.listens) }

func (in *instance) ready() bool { return process.Ready(in.url) }

// stop shuts the process down gracefully, and calls meanwhile after the signal.
func (in *instance) stop(meanwhile func()) {
	in.t.Helper()
	testkit.Must(in.t, in.Signal(syscall.SIGTERM))
	meanwhile()
	in.AwaitSuccess(in.t)
}

// trap holds all messages that reach a point, and releases those of the last trap.
func (in *instance) trap(at point) {
	in.t.Helper()
	in.post("/trap", url.Values{"point": {string(at)}})
}

func (in *instance) publish(r request) {
	in.t.Helper()
	text, err := json.Marshal(r)
	testkit.Must(in.t, err)
	in.post("/publish", url.Values{"request": {string(text)}})
}

func (in *instance) get(path string) string {
	in.t.Helper()
	return in.body(http.Get(in.url + path))
}

func (in *instance) post(path string, form url.Values) string {
	in.t.Helper()
	return in.body(http.PostForm(in.url+path, form))
}

func (in *instance) body(res *http.Response, err error) string {
	in.t.Helper()
	testkit.Must(in.t, err)
	defer res.Body.Close()

	text, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode != http.StatusOK {
		in.t.Fatalf("%s: %s, %v: %s", res.Request.URL, res.Status, err, text)
	}

	return string(text)
}
