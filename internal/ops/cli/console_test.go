package cli

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestEveryPageOfTheConsoleNamesItsSystem(t *testing.T) {
	t.Parallel()
	dsn, config := testkit.NewPostgresDatabase(t), filepath.Join(t.TempDir(), "config.yaml")
	testkit.Must(t, os.WriteFile(config, []byte("systems:\n  staging:\n    inboxes:\n      shop: "+dsn+"\n"), 0o600))
	_, address, _ := strings.Cut(dsn, "@")
	address, _, _ = strings.Cut(address, "?")

	for name, env := range map[string][]string{
		"staging": {"SEKALI_CONFIG=" + config, "SEKALI_SYSTEM=staging"},
		address:   {"SEKALI_INBOX=" + dsn},
	} {
		ada := caller{t: t, env: env}.asOperator("ada")
		ada.sees("", http.StatusOK, "<title>"+name+": ", `"system">`+name+"<")
		ada.sees("nowhere", http.StatusNotFound, "<title>"+name+": ", `"system">`+name+"<")
	}
}

func TestTheConsoleIsOnlyForThoseWithItsLink(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders.stock")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	out, in := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		ended <- newApp(strings.NewReader(""), in, io.Discard, s.env).run(ctx, []string{"console"})
		in.Close()
	}()
	line, err := bufio.NewReader(out).ReadString('\n')
	go io.Copy(io.Discard, out)
	link, found := strings.CutPrefix(strings.TrimSpace(line), "Open ")
	if err != nil || !found {
		t.Fatalf("%q, %v", line, err)
	}
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	page, _, _ := strings.Cut(link, "?")
	for _, visit := range []struct {
		client *http.Client
		url    string
		status int
	}{{http.DefaultClient, page, http.StatusForbidden}, {http.DefaultClient, page + "?secret=", http.StatusForbidden}, {&http.Client{Jar: jar}, link, http.StatusOK}, {&http.Client{Jar: jar}, page, http.StatusOK}} {
		res, err := visit.client.Get(visit.url)
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(res.Body)
		res.Body.Close()
		if res.StatusCode != visit.status || strings.Contains(string(text), "orders.stock") != (visit.status == http.StatusOK) {
			t.Errorf("%s: %d\n%s", visit.url, res.StatusCode, text)
		}
	}
	cancel()
	if exit := <-ended; exit != exitDone {
		t.Errorf("it ended with %d", exit)
	}
}
