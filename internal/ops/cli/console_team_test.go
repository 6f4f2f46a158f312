package cli

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	teamSecret    = "one+secret/for=the-team"
	secretOfProxy = "only-the-proxy-knows-this"
)

// visitor is a browser without a script.
type visitor struct {
	t      *testing.T
	client *http.Client
	base   string   // that paths are added to
	header []string // "Name: value"
}

// console starts "sekali console", and returns a visitor of its own address and the link that it printed.
func (c caller) console(args ...string) (v visitor, link string) {
	c.t.Helper()
	ctx, cancel := context.WithCancel(c.t.Context())
	out, in := io.Pipe()
	go func() {
		defer in.Close()
		a := newApp(strings.NewReader(""), in, c.t.Output(), c.env)
		a.Patience = patience
		a.run(ctx, append([]string{"console", "--json"}, args...))
	}()
	c.t.Cleanup(func() { cancel(); io.Copy(io.Discard, out) }) // until the command has ended

	var printed map[string]string
	testkit.Must(c.t, json.NewDecoder(out).Decode(&printed))
	jar, err := cookiejar.New(nil)
	testkit.Must(c.t, err)

	return visitor{t: c.t, client: &http.Client{Jar: jar}, base: "http://" + printed["listen"] + "/"}, printed["url"]
}

// proxied starts a console with a proxy's secret, and returns a visitor who sends that secret, as the proxy does.
func (c caller) proxied(args ...string) visitor {
	c.t.Helper()
	v, _ := c.with("SEKALI_CONSOLE_PROXY_SECRET=" + secretOfProxy).console(args...)

	return v.with("Sekali-Proxy-Secret: " + secretOfProxy)
}

func (v visitor) with(header ...string) visitor {
	v.header = slices.Concat(v.header, header)
	return v
}

// open gets "path", or posts "path form". It follows redirects.
func (v visitor) open(line string) (status int, at, page string) {
	v.t.Helper()
	method := http.MethodGet
	path, form, post := strings.Cut(line, " ")
	if post {
		method = http.MethodPost
	}
	req, err := http.NewRequestWithContext(v.t.Context(), method, v.base+path, strings.NewReader(form))
	testkit.Must(v.t, err)
	for _, h := range append(v.header, "Content-Type: application/x-www-form-urlencoded") {
		name, value, _ := strings.Cut(h, ": ")
		if req.Header.Add(name, value); name == "Host" {
			req.Host = value
		}
	}

	res, err := v.client.Do(req)
	testkit.Must(v.t, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	testkit.Must(v.t, err)
	if fault := testkit.FormatFault(string(body)); fault != "" {
		v.t.Errorf("%s shows a wrong verb or argument of package fmt: %s", line, fault)
	}

	return res.StatusCode, res.Request.URL.RequestURI(), string(body)
}

// sees wants a status and texts. A text after "!" must be absent.
func (v visitor) sees(line string, status int, texts ...string) string {
	v.t.Helper()
	got, _, page := v.open(line)
	if got != status {
		v.t.Errorf("%s %q: status %d, want %d:\n%s", line, v.header, got, status, page)
	}
	for _, text := range texts {
		if text, absent := strings.CutPrefix(text, "!"); strings.Contains(page, text) == absent {
			v.t.Errorf("%s %q: has %q is %t:\n%s", line, v.header, text, absent, page)
		}
	}

	return page
}

func TestTheConsoleWorksBehindAProxyWithAPrefix(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders.stock")
	const pause = "consumer inbox=stock&consumer=orders.stock&do=pause&why=x"

	for _, c := range []struct {
		name           string
		strip, withURL bool
	}{{"stripped", true, true}, {"kept", false, true}, {"stripped, without --url", true, false}, {"kept, without --url", false, false}} {
		var target atomic.Pointer[url.URL]
		var proxy http.Handler = &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target.Load()) // which changes Host
			r.Out.Header["X-Forwarded-Host"] = r.In.Header["X-Forwarded-Host"]
		}}
		if c.strip {
			proxy = http.StripPrefix("/ops/sekali", proxy)
		}
		front := httptest.NewServer(proxy)
		t.Cleanup(front.Close)

		var args []string
		if c.withURL {
			args = []string{"--url", front.URL + "/ops/sekali"}
		}
		v, link := s.console(args...)
		back, _ := url.Parse(v.base)
		target.Store(back)
		v.base = front.URL + "/ops/sekali/"
		_, secret, _ := strings.Cut(link, "?")

		v.sees("", http.StatusForbidden, "?secret=")
		if status, at, _ := v.open("?" + secret); status != http.StatusOK || at != "/ops/sekali/" {
			t.Errorf("%s: the link ends at %s with %d", c.name, at, status)
		}
		if beside, _ := url.Parse(front.URL + "/ops/other/"); len(v.client.Jar.Cookies(beside)) > 0 {
			t.Errorf("%s: another application gets the cookie", c.name)
		}
		v.with("Origin: http://other.example").sees(pause, http.StatusForbidden, "another site")
		if v = v.with("Origin: " + front.URL); !c.withURL {
			v.sees(pause, http.StatusForbidden, "--url")
			v.with("X-Forwarded-Host: "+front.Listener.Addr().String()).sees(pause, http.StatusOK, "paused")
			colleagueRuns("resume orders.stock")(s)
			continue
		}

		v.sees(pause, http.StatusOK, "paused")
		colleagueRuns("resume orders.stock")(s)
		if !strings.HasPrefix(link, v.base+"?secret=") {
			t.Errorf("%s: the link is %s", c.name, link)
		}
		v.base = front.URL + "/ops/sekali"
		v.sees("", http.StatusOK, `<base href="/ops/sekali/">`)
	}
}

func TestAGivenSecretOutlivesTheConsoleAndIsNotPrinted(t *testing.T) {
	t.Parallel()
	s, file := newShop(t, places[0]), filepath.Join(t.TempDir(), "secret")
	testkit.Must(t, os.WriteFile(file, []byte("\ufeff"+teamSecret+"\r\n"), 0o600))

	fromFile, link := s.console("--secret-file", file)
	fromEnv, _ := s.with("SEKALI_CONSOLE_SECRET=" + teamSecret).console()
	for _, v := range []visitor{fromFile, fromEnv} {
		v.with("Authorization: Bearer "+teamSecret).sees("letters", http.StatusForbidden)
		v.sees("?secret="+teamSecret, http.StatusOK, "ada · operator")
	}
	if link != fromFile.base {
		t.Errorf("it printed %s", link)
	}
}

func TestAProxyNamesViewersAndOperators(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders.stock")
	s.collects("orders.stock", "order-1")
	v := s.with("SEKALI_CONSOLE_SECRET="+teamSecret).proxied("--url", "https://ops.example.com/",
		"--user-header", "remote-user", "--groups-header", "Remote-Groups", "--operator", "bob", "--operator-group", "on call")

	viewer := v.with("Remote-User: Zoë", "Remote-Groups: staff,on call later,bob")
	for _, page := range []string{"", "letters", "letter?id=1", "queue?name=orders.stock"} {
		viewer.sees(page, http.StatusOK, "Zoë · viewer", `!method="post" action="send"`, `!name="why"`, `!name="pick"`, `!name="option"`,
			`!name="anyway"`, `!data-select-all`)
	}
	for _, change := range []string{
		"send", "resume", "cancel", "consumer", "set", "edit", "collect", "refused", "resolve", "release", "release-all", "replay",
	} {
		viewer.sees(change+" id=1&do=discard&why=x", http.StatusForbidden, "you are a viewer")
	}

	v.with("Remote-User: bob").sees("set id=1&do=park&why=x", http.StatusOK, "bob · operator", "by bob")
	v.with("Remote-User: eve@example.com", "Remote-Groups: staff, on call", "Host: OPS.example.com:443").
		sees("consumer inbox=stock&consumer=orders.stock&do=pause&why=x", http.StatusOK)
	s.call("actions").wants(exitDone, "bob", "eve@example.com")

	for fix, headers := range map[string][][]string{
		"must set header": {nil, {"Remote-User: "}, {"Remote_User: bob"}, {"Authorization: Bearer " + teamSecret}},
		"is repeated":     {{"Remote-User: bob", "Remote-User: eve"}, {"Remote-User: eve", "Remote-Groups: on call", "Remote-Groups: x"}},
		"not one user": {
			{"Remote-User: bob,eve"}, {"Remote-User: (null)"}, {"Remote-User: bob\u202e"}, {"Remote-User: b\xffb"},
			{"Remote-User: " + strings.Repeat("b", 300)},
		},
		"--url": {{"Remote-User: bob", "Host: rebound.example.net:8080"}},
	} {
		for _, header := range headers {
			v.with(header...).sees("?secret="+teamSecret, http.StatusForbidden, fix, "!orders.stock")
		}
	}

	v.sees("metrics", http.StatusForbidden, "bearer token")
	if status, _, page := v.with("Authorization: Bearer " + teamSecret).open("metrics"); status == http.StatusForbidden {
		t.Error(page)
	}
}

func TestOnlyATrustedPeerCanNameAUser(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	v := s.proxied("--user-header", "Remote-User", "--read-only", "--trusted-proxy", "10.0.3.0/24,::1")
	v.with("Remote-User: bob", "X-Forwarded-For: 10.0.3.1").sees("", http.StatusForbidden, "127.0.0.1", "--trusted-proxy")
}

func TestLoginFlagsThatWouldBeIgnoredAreRefused(t *testing.T) {
	t.Parallel()
	c := caller{t: t, env: []string{"SEKALI_WHO=ada"}}
	for args, fix := range map[string]string{
		"--operator bob":                                               "--user-header",
		"--trusted-proxy 10.0.0.0/8":                                   "--user-header",
		"--user-header U":                                              "--read-only for no one",
		"--user-header U: --read-only":                                 "name of a header",
		"--user-header U --operator bob --read-only":                   "leave it out",
		"--user-header U --operator-group ops":                         "give both",
		"--user-header U --groups-header G --operator-group cn=a,o=b":  "repeat the flag",
		"--user-header U --read-only --trusted-proxy nginx":            "IP address",
		"--proxy-secret-file f":                                        "--user-header",
		"--user-header U --read-only":                                  "--proxy-secret-file",
		"--user-header U --read-only --proxy-secret-file no-such-file": "no-such-file",
		"--url /ops/sekali/":                                           "https://",
		"--secret-file no-such-file":                                   "no-such-file",
		"--read-only":                                                  "--inbox",
	} {
		c.call(append([]string{"console"}, strings.Fields(args)...)...).wants(exitUsage, fix)
	}
	c.with("SEKALI_CONSOLE_SECRET=short").call("console").wants(exitUsage, "openssl rand")

	for proxySecret, fix := range map[string]string{"too-short": "openssl rand", teamSecret: "make another one"} {
		refused := c.with("SEKALI_CONSOLE_SECRET="+teamSecret).with("SEKALI_CONSOLE_PROXY_SECRET="+proxySecret).
			call("console", "--user-header", "U", "--read-only").wants(exitUsage, fix)
		if strings.Contains(refused.both, proxySecret) {
			t.Errorf("it printed the secret: %s", refused.both)
		}
	}
}

func TestOnlyTheProxysSecretCanNameAUser(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders.stock")
	v := s.with("SEKALI_CONSOLE_SECRET="+teamSecret).proxied("--user-header", "Remote-User", "--operator", "bob")
	v.with("Remote-User: bob").sees("", http.StatusOK, "orders.stock", "!"+secretOfProxy)

	v.header = []string{"Remote-User: bob"}
	for _, secrets := range [][]string{nil, {""}, {teamSecret}, {secretOfProxy[1:]}, {secretOfProxy + "x"}, {"x", secretOfProxy}} {
		other := v
		for _, secret := range secrets {
			other = other.with("Sekali-Proxy-Secret: " + secret)
		}
		other.sees("", http.StatusForbidden, "Sekali-Proxy-Secret", "!orders.stock", "!"+secretOfProxy)
	}
}

func TestTheConsoleStartsWhileEverythingIsDown(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders.stock")
	s.collects("orders.stock", "order-1")

	broker, err := url.Parse(testkit.NewVirtualHost(t))
	testkit.Must(t, err)
	var up atomic.Bool
	behind := broker.Host
	broker.Host = listen(t, func(client net.Conn) {
		if !up.Load() {
			return
		}
		if server, err := net.Dial("tcp", behind); err == nil {
			go func() { io.Copy(server, client); server.Close() }()
			io.Copy(client, server)
		}
	})
	later := s.dsn + ".link.db"
	v := caller{t: t, env: []string{"SEKALI_INBOX=" + later, "SEKALI_AMQP_URL=" + broker.String()}}.
		proxied("--user-header", "Remote-User", "--operator", "bob")

	bob := v.with("Remote-User: bob")
	bob.sees("set id=1&do=park&why=x", http.StatusServiceUnavailable, "nothing was changed", "is unreachable")
	v.with("Remote-User: eve").sees("set id=1&do=park&why=x", http.StatusForbidden)
	bob.sees("", http.StatusOK, "is unreachable", "!Healthy")

	testkit.Must(t, os.Symlink(s.dsn, later))
	up.Store(true)
	testkit.Until(t, "the console has both", func() bool {
		_, _, page := bob.open("")
		return strings.Contains(page, "orders.stock") && !strings.Contains(page, "is unreachable")
	})
	bob.sees("set id=1&do=park&why=x", http.StatusOK, "by bob")
}
