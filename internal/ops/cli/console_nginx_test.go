package cli

import (
	"encoding/base64"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The test takes its commands and its nginx configuration from the manual, and changes only paths and addresses.
func TestTheManualsNginxLetsOnlyOperatorsAct(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders.stock")
	s.collects("orders.stock", "order-1")
	front, direct, proxySecret := consoleBehindNginx(s.with("SEKALI_CONSOLE_SECRET=" + teamSecret))

	changes := consoleRoutes(t, "changes")
	var everything []string
	for _, route := range slices.Concat(consoleRoutes(t, "pages"), changes, []string{"live", "events", "curve", "metrics"}) {
		everything = append(everything, route+"?id=1", route+" id=1&do=discard&why=x")
	}
	before := s.call("actions").wants(exitDone).out

	// A viewer stays one, even with all that the proxy sends for an operator.
	viewer := front.with(basicLogin("vic"))
	for _, v := range []visitor{viewer, viewer.with("Remote-User: ada", "Remote_User: ada", "Sekali-Proxy-Secret: "+proxySecret)} {
		v.sees("letter?id=1", http.StatusOK, "vic · viewer", "for orders.stock", "!"+proxySecret)
		for _, change := range changes {
			v.sees(change+" id=1&do=discard&why=x", http.StatusForbidden, "you are a viewer")
		}
	}

	// A client without a password, or one that bypasses the proxy, reads nothing.
	bypass := direct.with("Remote-User: ada")
	for _, request := range everything {
		front.with("Remote-User: ada").sees(request, http.StatusUnauthorized, "!orders.stock")
		for _, v := range []visitor{direct, bypass, bypass.with(basicLogin("ada")), bypass.with("Sekali-Proxy-Secret: " + teamSecret)} {
			v.sees(request, http.StatusForbidden, "through its proxy", "!orders.stock", "!"+proxySecret)
		}
	}

	// Prometheus bypasses the proxy, and reads only the metrics.
	prometheus := bypass.with("Authorization: Bearer " + teamSecret)
	prometheus.sees("metrics", http.StatusOK, "sekali_healthy")
	for _, request := range everything {
		if !strings.HasPrefix(request, "metrics") {
			prometheus.sees(request, http.StatusForbidden, "!orders.stock")
		}
	}

	if after := s.call("actions").wants(exitDone).out; after != before {
		t.Errorf("the audit log has changed:\n%s", after)
	}

	ada := front.with(basicLogin("ada"))
	ada.sees("set id=1&do=park&why=x", http.StatusOK, "ada · operator", "by ada")
}

func basicLogin(user string) string {
	return "Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte(user+":password-of-"+user))
}

// consoleBehindNginx follows the manual. It returns a visitor of nginx, and one of the console's own address.
func consoleBehindNginx(c caller) (front, direct visitor, proxySecret string) {
	t := c.t
	nginx := findNginx(t)
	dir := t.TempDir()
	listener, err := net.Listen("tcp", "127.0.0.1:0") // reserves a port for nginx
	testkit.Must(t, err)
	defer listener.Close()
	origin := "http://" + listener.Addr().String()

	script := strings.NewReplacer("sudo ", "", "/etc/nginx/", "./").Replace(manualBlock(t, "sh", "> proxy-secret"))
	shell := exec.CommandContext(t.Context(), "sh", "-ec", script)
	shell.Dir = dir
	if out, err := shell.CombinedOutput(); err != nil || len(out) > 0 {
		t.Fatalf("the manual's commands printed %q, and returned %v", out, err)
	}
	for _, name := range []string{"proxy-secret", "sekali-secret.conf"} {
		wantPrivate(t, filepath.Join(dir, name))
	}
	secretFile := filepath.Join(dir, "proxy-secret")
	saved, err := os.ReadFile(secretFile)
	testkit.Must(t, err)

	command := manualBlock(t, "sh", "--user-header")
	command = strings.NewReplacer("\\\n", "", ":8080", ":0", "https://ops.example.com", origin).Replace(command)
	args := strings.Fields(strings.TrimPrefix(command, "sekali console"))
	args[slices.Index(args, "proxy-secret")] = secretFile
	direct, link := c.console(args...)

	location := manualBlock(t, "nginx", "proxy_pass")
	location = strings.NewReplacer("/etc/nginx/", "", "http://127.0.0.1:8080/", direct.base).Replace(location)
	startNginx(t, nginx, dir, listener, location)
	front = visitor{t: t, client: new(http.Client), base: link, header: []string{"Origin: " + origin}}

	return front, direct, strings.TrimSpace(string(saved))
}

func wantPrivate(t *testing.T, file string) {
	t.Helper()
	info, err := os.Stat(file)
	testkit.Must(t, err)
	if mode := info.Mode().Perm(); mode != 0o600 {
		t.Errorf("%s has the mode %o", filepath.Base(file), mode)
	}
}

// findNginx skips the test if a program is missing, except in CI.
func findNginx(t *testing.T) string {
	t.Helper()
	nginx, err := exec.LookPath("nginx")
	if err != nil {
		nginx, err = exec.LookPath("/usr/sbin/nginx")
	}
	if err == nil {
		_, err = exec.LookPath("openssl")
	}
	if err != nil {
		end := t.Skipf
		if os.Getenv("CI") != "" && os.Getenv("SEKALI_SERVICES") == "required" {
			end = t.Fatalf
		}
		end(`%v: run "make nginx"`, err)
	}

	return nginx
}

const nginxConfig = `daemon off;
master_process off;
pid nginx.pid;
error_log stderr;
events {}
http {
    access_log off;
    client_body_temp_path .;
    proxy_temp_path .;
    fastcgi_temp_path .;
    uwsgi_temp_path .;
    scgi_temp_path .;
    server {
        listen %s;
        %s
    }
}
`

// startNginx serves a location on the port of a listener, which it closes.
func startNginx(t *testing.T, program, dir string, listener net.Listener, location string) {
	t.Helper()
	const users = "ada:{PLAIN}password-of-ada\nvic:{PLAIN}password-of-vic\n"
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "sekali.htpasswd"), []byte(users), 0o600))
	config := filepath.Join(dir, "nginx.conf")
	testkit.Must(t, os.WriteFile(config, fmt.Appendf(nil, nginxConfig, listener.Addr(), location), 0o600))

	nginx := exec.CommandContext(t.Context(), program, "-p", dir, "-c", config, "-e", "stderr")
	nginx.Stderr = t.Output()
	testkit.Must(t, listener.Close())
	testkit.Must(t, nginx.Start())
	t.Cleanup(func() { nginx.Wait() })
	testkit.Until(t, "nginx listens", func() bool {
		_, err := os.Stat(filepath.Join(dir, "nginx.pid"))
		return err == nil
	})
}

// manualBlock returns the first code block of the console's page that is in a language and contains a text.
func manualBlock(t *testing.T, language, text string) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/operations/cli.md")
	testkit.Must(t, err)
	for part := range strings.SplitSeq(string(page), "```") {
		if block, ok := strings.CutPrefix(part, language+"\n"); ok && strings.Contains(block, text) {
			return block
		}
	}
	t.Fatalf("the manual has no %s block with %q", language, text)

	return ""
}

// consoleRoutes reads the keys of a table of routes in the console's source, so that a new route cannot be left out.
func consoleRoutes(t *testing.T, table string) (routes []string) {
	t.Helper()
	files, err := filepath.Glob("../../../dlq/console/*.go")
	testkit.Must(t, err)
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		testkit.Must(t, err)
		for node := range ast.Preorder(file) {
			spec, ok := node.(*ast.ValueSpec)
			if !ok || spec.Names[0].Name != table || len(spec.Values) != 1 {
				continue
			}
			for _, entry := range spec.Values[0].(*ast.CompositeLit).Elts {
				route, err := strconv.Unquote(entry.(*ast.KeyValueExpr).Key.(*ast.BasicLit).Value)
				testkit.Must(t, err)
				routes = append(routes, route)
			}
		}
	}
	if len(routes) == 0 {
		t.Fatalf("package console has no table %s", table)
	}

	return routes
}
