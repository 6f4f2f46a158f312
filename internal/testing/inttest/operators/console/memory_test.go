//go:build long && linux

package console

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// capped returns a command that the kernel gives at most 256 MB of memory.
func (s *shop) capped(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(s.Context(), "sh", append([]string{"-c", `ulimit -d 250000 && exec "$@"`, "sh"}, args...)...)
	cmd.Env = []string{"SEKALI_INBOX_SHOP=" + s.dsn, "SEKALI_WHO=ada", "GOMAXPROCS=2"} // thread stacks count, too

	return cmd
}

func TestOversizeInputFitsInTheMemoryCap(t *testing.T) {
	sekali := filepath.Join(t.TempDir(), "sekali")
	if out, err := exec.Command("go", "-C", "../../../../..", "build", "-o", sekali, "./cmd/sekali").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	w.Write(make([]byte, 32<<20))
	w.Close()

	s := newShop(t)
	s.die(3, "broken", nested, nil)
	_, err := s.db.Exec("UPDATE sekali_dead_letters SET body = repeat('x', 128 << 20)::bytea, size = 128 << 20 WHERE id = 2")
	s.must(err)
	_, err = s.db.Exec("UPDATE sekali_dead_letters SET body = $1 WHERE id = 3", zipped.Bytes())
	s.must(err)
	var key string
	s.must(s.db.QueryRow("SELECT message_key FROM sekali_dead_letters WHERE id = 2").Scan(&key))
	s.trace(key, "call-1", "orders.booked")

	for args, says := range map[string]string{
		"dlq edit 1 --body /dev/zero --why x": "larger than 16 MiB",
		"dlq list --text nowhere":             "too large to search in full",
		"dlq show 1":                          "[[[[",
		"explain " + key:                      "broken",
	} {
		out, _ := s.capped(append([]string{sekali}, strings.Fields(args)...)...).CombinedOutput()
		if !bytes.Contains(out, []byte(says)) || len(out) > 1<<20 {
			t.Errorf("sekali %s: want %q, got %d bytes: %.500s", args, says, len(out), out)
		}
	}

	server := s.capped(sekali, "console", "--json")
	stdout, err := server.StdoutPipe()
	s.must(err)
	s.must(server.Start())
	t.Cleanup(func() { server.Wait() })
	var link map[string]string
	s.must(json.NewDecoder(stdout).Decode(&link))
	base, login, _ := strings.Cut(link["url"], "?")

	jar, _ := cookiejar.New(nil)
	for _, c := range []struct{ path, says string }{
		{"?" + login, "3 dead letters"},
		{"letter?id=1", nested},
		{"letter?id=2", "more bytes"},
		{"letters?text=nowhere", "too large to search in full"},
		{"queue?name=" + queue, "3 would be sent"},
		{"calls", "call-1"},
		{"key?key=" + key, "broken"},
	} {
		res, err := (&http.Client{Jar: jar}).Get(base + c.path)
		s.must(err)
		page, _ := io.ReadAll(res.Body)
		res.Body.Close()
		if !bytes.Contains(page, []byte(c.says)) || len(page) > 1<<20 {
			t.Errorf("%s: %d bytes, want a small page with %.40q", c.path, len(page), c.says)
		}
	}

	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", server.Process.Pid))
	s.must(err)
	t.Logf("the console's peak: %s", regexp.MustCompile(`VmHWM:.*`).Find(status))
}
