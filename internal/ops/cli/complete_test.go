package cli

import (
	"bytes"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// offered returns the names in an answer to Tab.
func offered(out string) (names []string) {
	for line := range strings.Lines(out) {
		if name, _, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t"); !strings.HasPrefix(name, ":") {
			names = append(names, name)
		}
	}
	return names
}

func (c caller) completes(line string, want ...string) {
	c.t.Helper()
	r := c.call(append([]string{"__complete"}, strings.Split(line, " ")...)...).wants(exitDone)
	if got := offered(r.out); !slices.Equal(got, want) || r.errText != "" {
		c.t.Errorf("sekali %s<Tab> offers %q, want %q\n%s", line, got, want, r.errText)
	}
}

func TestCompletionKnowsTheSystem(t *testing.T) {
	t.Parallel()
	c, production := twoSystems(t)

	c.completes("status --system ", "half", "production", "staging")
	c.completes("status --system half --in ", "mail", "stock")
	production.completes("dlq list --db x.db --in ", "shared", "stock")
	production.completes("dlq list --db x.db --in shared --consumer ", "of-production")
	c.completes("pause ", "of-staging")
	c.completes("pause of-staging ")
	c.completes("pause --system half ", "of-staging")
	c.completes("pause --system none ")
	c.completes("inbox stats of-staging --system production ", "of-production")
	c.completes("inbox rename --inbox a="+strings.ReplaceAll(production.dsn, " ", "%20")+" ", "of-production")
	c.completes("inbox accept-queue of-staging ", "of-staging")
	c.completes("inbox mode of-staging o", "observe")
	c.completes("dlq collect ", "of-staging.dlq")
	c.completes("dlq redrive --queue=of", "of-staging")
	c.completes("order list --consumer ", "of-staging")
	c.completes("dlq list --state ", "all", "discarded", "parked", "resolved", "sending", "sent", "waiting")
	c.completes("calls list --state ", "all", "done", "made", "open", "uncertain")
	c.completes("migrate --dialect ", "mysql", "postgres", "sqlite")
	c.completes("pause x --why ")
	c.with(production.env...).completes("pause --system staging ", "of-staging")

	production.register("a$(echo RAN)1", "a$(echo RAN)2", "a b", "--yes")
	production.completes("pause ", "a b", "of-production")
	production.completes("pause a$(echo")
}

func TestCompletionOffersOnlyWhatStaysText(t *testing.T) {
	t.Parallel()

	all := []string{"a$(x)1", "a$(x)2", "b'c", "line\nbreak", "\x1b[2J", " padded", "_activeHelp_ hello", "", "é:ü"}
	for typed, want := range map[string][]string{"": {"é:ü"}, "a": nil, "a$(x)1": {"a$(x)1"}, "b": {"b'c"}} {
		if got := offers(all, typed); !slices.Equal(got, want) {
			t.Errorf("after %q: %q, want %q", typed, got, want)
		}
	}
}

func TestCompletionKnowsKinds(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)

	kind, _ := d.call("dlq", "kinds", "--json").line()["kind"].(string)
	d.completes("dlq redrive --kind ", kind)
	caller{t: t}.completes("dlq list --db "+d.dsn+" --queue ", d.queue)
}

func TestCompletionDoesNotWaitForASilentDatabase(t *testing.T) {
	t.Parallel()
	silent, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	defer silent.Close()

	// Only the timeout of completion can end this before the test's own.
	dsn := "postgres://u@" + silent.Addr().String() + "/db?connect_timeout=86400"
	var out bytes.Buffer
	exit := newApp(nil, &out, t.Output(), []string{"SEKALI_INBOX=" + dsn}).run(t.Context(), []string{"__complete", "pause", ""})
	if exit != exitDone || len(offered(out.String())) > 0 {
		t.Errorf("exit status %d: %s", exit, &out)
	}
}
