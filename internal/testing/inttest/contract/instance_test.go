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

func (in *instance) awaitListener() {
	listening := regexp.MustCompile(`listening (\S+)\n`)
	in.Until(in.t, "the instance listens", func() bool { return listening.MatchString(in.Out.String()) })
	in.url = listening.FindStringSubmatch(in.Out.String())[1]
}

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
