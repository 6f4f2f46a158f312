package cli

import (
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func writeFile(t *testing.T, path, text string) string {
	t.Helper()
	testkit.Must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// twoSystems has a consumer in each system that is named after it. The paths in its file are relative.
func twoSystems(t *testing.T) (c caller, production *shop) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "a b@c=d")
	testkit.Must(t, os.Mkdir(dir, 0o700))

	for _, name := range []string{"staging", "production"} {
		production = newShop(t, place{dsn: func(*testing.T) string { return "file:" + filepath.Join(dir, name+".db") }})
		production.register("of-" + name)
	}

	return caller{t: t, config: writeFile(t, filepath.Join(dir, "config.yaml"), `default: staging
systems:
  staging:
    inboxes: {Stock: staging.db}
  production:
    inboxes:
      stock: file:production.db?_pragma=busy_timeout(10000)
  half:
    inboxes:
      stock: staging.db
      mail: ${MAIL_URL}
    management: ${MANAGEMENT_URL}
`)}, production
}

func TestNamedSystems(t *testing.T) {
	t.Parallel()
	c, production := twoSystems(t)
	leftover := []string{"SEKALI_INBOX_MAIL=" + production.dsn, "SEKALI_DB=" + production.dsn}
	broken := writeFile(t, filepath.Join(t.TempDir(), "broken.yaml"), "systems: [")
	stats := func(c caller, args ...string) result { return c.call(append([]string{"inbox", "stats"}, args...)...) }
	only := func(r result, system string, says ...string) {
		t.Helper()
		if r.wants(exitDone, says...); strings.Count(r.out, "of-") != 1 || !strings.Contains(r.out, "of-"+system) {
			t.Errorf("%q did not work on %s alone:\n%s", r.args, system, r.both)
		}
	}

	// A flag beats the variable, and that beats the default.
	only(stats(c, "--in", "Stock"), "staging")
	only(stats(c.with("SEKALI_SYSTEM=production")), "production")
	only(stats(c.with("SEKALI_SYSTEM=production"), "--system", "staging"), "staging")
	only(stats(caller{t: t, config: broken}.with("SEKALI_CONFIG="+c.config)), "staging")

	// Nothing is mixed.
	dirty := c.with(leftover...).with("SEKALI_AMQP_URL=amqp://127.0.0.1:1/", "SEKALI_TABLE=other")
	only(stats(dirty, "--system", "staging"), "staging", "ignoring $SEKALI_AMQP_URL, $SEKALI_DB, $SEKALI_INBOX_MAIL")
	only(stats(dirty, "--config", c.config), "staging")
	dirty.call("dlq", "collect", "q.dlq", "--system", "staging").wants(exitUsage, `which broker? set "broker" in the configuration file`)
	stats(dirty.with("SEKALI_SYSTEM=staging")).wants(exitUsage, "$SEKALI_SYSTEM cannot be mixed with $SEKALI_AMQP_URL")
	for _, flag := range []string{"--inbox", "--db", "--amqp", "--broker"} {
		stats(c, "--system", "staging", flag, "x").wants(exitUsage, flag+" cannot be mixed")
		stats(c.with("SEKALI_SYSTEM=staging"), flag, "x").wants(exitUsage, "cannot be mixed with "+flag)
	}
	stats(c.with("SEKALI_AMQP_URL=amqp://127.0.0.1:1/")).wants(exitUsage, "which inbox?", "is not used because of $SEKALI_AMQP_URL")

	// Scripts do not notice a file.
	for _, file := range []string{c.config, broken} {
		script := caller{t: t, config: file}
		for _, r := range []result{stats(script.with(leftover...)), stats(script, "--inbox", production.dsn)} {
			if only(r, "production"); r.errText != "" {
				t.Errorf("a script gets %q", r.errText)
			}
		}
		only(stats(script.with(leftover...).with("SEKALI_CONFIG="+file)), "production", "and not $SEKALI_CONFIG")
		for _, line := range []string{"migrate --print --dialect sqlite", "help dlq", "dlq", "completion zsh", "--version"} {
			script.call(strings.Fields(line)...).wants(exitDone)
		}
	}

	// What is missing is named, and only if it is needed.
	stats(c, "--system", "prod").wants(exitUsage, `no system "prod"`, "staging, production, half")
	stats(c, "--config", broken+".none").wants(exitUsage, "there is no configuration file")
	stats(c, "--config", writeFile(t, broken, "systems: {a: {db: a.db}}")).wants(exitUsage, "which system?")
	stats(c, "--system", "half").wants(exitUsage, "config.yaml:11: $MAIL_URL is not set")
	only(stats(c, "--system", "half", "--in", "stock"), "staging")
	stats(c.with("MAIL_URL=none.db"), "--system", "half").wants(exitFailed, "(system half, config.yaml:11)", "no such file")
	stats(c.with(leftover...), "--system", "a", "--config", writeFile(t, broken, "systems:\n a:\n  db: ${SEKALI_DB}")).
		wants(exitUsage, "$SEKALI_DB may be left from another system")

	// The system is in the question and in the status, and suggested commands stay in it.
	elsewhere := caller{t: t, env: []string{"SEKALI_CONFIG=" + c.config, "SEKALI_SYSTEM=production"}, asks: true, answers: "y\n"}
	production.process("of-production", "k")
	elsewhere.call("inbox", "forget", "of-production", "k", "--why", "x").wants(exitDone, "System production: ")
	resume := elsewhere.call("pause", "of-production", "--in", "stock", "--why", "x").wants(exitDone, "System: production").
		pasted("sekali --config")
	c.call("status", "--system", "production").wants(exitLeft, "System: production", "sekali --system production resume")
	c.call("status", "--system", "production", "--json").lines()
	dirty.call(resume...).wants(exitDone, "Resumed")
}

func TestPasswordFilesFromWindowsLogIn(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[1])
	dir := t.TempDir()

	passwords := make(map[string]string)
	withFile := func(raw, file string) string {
		return changed(t, raw, func(u *url.URL) {
			passwords[file], _ = u.User.Password()
			writeFile(t, filepath.Join(dir, file), "\ufeff"+passwords[file]+"\r\n")
			u.User, u.RawQuery = url.User(u.User.Username()), strings.TrimPrefix(u.RawQuery+"&password_file="+file, "&")
		})
	}
	c := caller{t: t, config: writeFile(t, filepath.Join(dir, "config.yaml"), "\ufeffdefault: a\r\nsystems:\r\n  a:\r\n"+
		"    inboxes:\r\n      stock: "+withFile(d.dsn, "db")+"\r\n    broker: "+withFile(d.url, "amqp")+"\r\n")}
	collect := func() result { return c.call("dlq", "collect", d.queue+".dlq", "--until-empty") }

	collect().wants(exitDone)
	writeFile(t, filepath.Join(dir, "amqp"), "user\n"+passwords["amqp"])
	collect().wants(exitFailed, "amqp:2: there is a second line")
	if testkit.Size(false, true) { // RabbitMQ delays a refusal
		writeFile(t, filepath.Join(dir, "amqp"), passwords["amqp"]+" \r\n")
		collect().wants(exitFailed, "login refused", "remove the blank")
	}
}
