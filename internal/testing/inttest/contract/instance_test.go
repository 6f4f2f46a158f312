package contract

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"syscall"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// instance is one process of a service.
type instance struct {
	t        *testing.T
	cmd      *exec.Cmd
	out, log testkit.Log
	url      string
	ended    chan struct{}
}

// spawn starts a process, and does not wait for it.
func spawn(t *testing.T, program string, s settings) *instance {
	text, err := json.Marshal(s)
	testkit.Must(t, err)

	in := &instance{t: t, cmd: exec.Command(program), ended: make(chan struct{})}
	in.cmd.Env = append(os.Environ(), settingsVariable+"="+string(text))
	in.cmd.Stdout, in.cmd.Stderr = &in.out, &in.log
	_, err = in.cmd.StdinPipe() // it is closed if the test dies
	testkit.Must(t, err)
	testkit.Must(t, in.cmd.Start())
	go func() { in.cmd.Wait(); close(in.ended) }()

	return in
}

func (in *instance) awaitListener() {
	listening := regexp.MustCompile(`listening (\S+)\n`)
	in.until("the instance listens", func() bool { return listening.MatchString(in.out.String()) })
	in.url = listening.FindStringSubmatch(in.out.String())[1]
}

func (in *instance) alive() bool {
	select {
	case <-in.ended:
		return false
	default:
		return true
	}
}

// until is testkit.Until while the process must not end.
func (in *instance) until(what string, condition func() bool) {
	in.t.Helper()
	testkit.Until(in.t, what, func() bool {
		if !in.alive() {
			in.t.Fatalf("an instance has ended with %s before: %s", in.cmd.ProcessState, what)
		}
		return condition()
	})
}

func (in *instance) ready() bool {
	res, err := http.Get(in.url + "/sekali/ready")
	if err != nil {
		return false
	}
	res.Body.Close()

	return res.StatusCode == http.StatusOK
}

func (in *instance) kill() {
	in.cmd.Process.Kill()
	<-in.ended
}

// stop shuts the process down gracefully, and calls meanwhile after the signal.
func (in *instance) stop(meanwhile func()) {
	in.t.Helper()
	testkit.Must(in.t, in.cmd.Process.Signal(syscall.SIGTERM))
	meanwhile()
	in.awaitEnd()
}

func (in *instance) awaitEnd() {
	in.t.Helper()
	testkit.Until(in.t, "the instance has stopped", func() bool { return !in.alive() })
	if !in.cmd.ProcessState.Success() {
		in.t.Errorf("the shutdown ended with %s", in.cmd.ProcessState)
	}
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
