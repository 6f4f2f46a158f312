package cli

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"strings"
	"testing"
)

func TestAnUnreachableServerDoesNotHideTheOthers(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders.stock")
	s.process("orders.stock", "order-1")
	server := listen(t, func(net.Conn) {})
	down := "postgres://u:pass-word@" + server + "/mail?sslmode=disable"

	s.call("status", "--db", down).wants(exitFailed, "orders.stock", "the table of dead letters is unreachable")
	s.call("status", "--amqp", "amqp://u:pass-word@"+server+"/").wants(exitFailed, "orders.stock", "the broker is unreachable")

	const line = "inbox mail is unreachable"
	s.env = []string{"SEKALI_INBOX_STOCK=" + s.dsn, "SEKALI_INBOX_MAIL=" + down, "SEKALI_DB=" + s.dsn, "SEKALI_WHO=ada"}
	s.call("status").wants(exitFailed, "orders.stock", line)
	s.call("explain", "order-1").wants(exitFailed, "orders.stock", "processed", line)
	s.call("pause", "orders.stock", "--why", "x").wants(exitDone, "Paused", line)
	s.call("resume", "orders.stock", "--why", "x").wants(exitDone, "Resumed", line)
	s.call("pause", "mails", "--why", "x").wants(exitFailed, "none of the inboxes that answer", line)
	s.call("dlq", "redrive", "--dry-run").wants(exitFailed, "--in NAME")
}

func TestTheConsoleFollowsADatabaseThatComesAndGoes(t *testing.T) {
	t.Parallel()
	s, mail := &situation{desk: &desk{shop: newShop(t, places[0])}}, newShop(t, places[0])
	s.register("orders.stock")
	mail.register("orders.mail")
	later := mail.dsn + ".link.db"
	s.env = []string{"SEKALI_INBOX_STOCK=" + s.dsn, "SEKALI_INBOX_MAIL=" + later, "SEKALI_DB=" + s.dsn, "SEKALI_WHO=ada"}

	out, in := io.Pipe()
	go func() {
		defer in.Close()
		newApp(strings.NewReader(""), in, io.Discard, s.env).run(t.Context(), []string{"console", "--json"})
	}()
	t.Cleanup(func() { io.Copy(io.Discard, out) }) // until the command has ended
	var printed map[string]string
	s.must(json.NewDecoder(out).Decode(&printed))
	base, _, _ := strings.Cut(printed["url"], "?")

	jar, err := cookiejar.New(nil)
	s.must(err)
	client := &http.Client{Jar: jar}
	read := func(res *http.Response, err error) string {
		s.must(err)
		defer res.Body.Close()
		page, err := io.ReadAll(res.Body)
		s.must(err)
		return string(page)
	}
	withoutMail := func(do string) {
		form := url.Values{"inbox": {"stock"}, "consumer": {"orders.stock"}, "do": {do}, "why": {"x"}, "id": {"1"}}
		for page, want := range map[string]string{
			read(client.Get(printed["url"])):             "orders.stock",        //nolint:bodyclose // read closes it
			read(client.Get(base + "actions")):           "the newest first",    //nolint:bodyclose // read closes it
			read(client.PostForm(base+"consumer", form)): "orders.stock",        //nolint:bodyclose // read closes it
			read(client.PostForm(base+"send", form)):     "nothing was changed", //nolint:bodyclose // read closes it
		} {
			if !strings.Contains(page, want) || !strings.Contains(page, "inbox mail is unreachable") {
				t.Errorf("want %q and the unreachable inbox:\n%s", want, page)
			}
		}
		if s.paused("orders.stock") != (do == "pause") {
			t.Errorf("%s had no effect", do)
		}
	}

	withoutMail("pause")

	s.must(os.Symlink(mail.dsn, later))
	s.until("the console has both", func() bool { return strings.Contains(read(client.Get(base)), "orders.mail") }) //nolint:bodyclose // read closes it

	mail.exec("DROP TABLE sekali_processes")
	withoutMail("resume")
}
