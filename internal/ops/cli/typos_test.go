package cli

import (
	"strings"
	"testing"
)

func TestATypoGetsASuggestion(t *testing.T) {
	t.Parallel()

	for line, meant := range map[string]string{
		"stauts":                "sekali status",
		"STATUS":                "sekali status",
		"stauts --json":         "sekali status",
		"dql list --queue q":    "sekali dlq",
		"dlq replay --queue q":  "sekali dlq redrive",
		"dlq retry 1":           "sekali dlq redrive",
		"dlq ls":                "sekali dlq list",
		"dlq red":               "sekali dlq redrive",
		"outbox redrive":        "sekali outbox retry",
		"kinds":                 "sekali dlq kinds",
		"inbox pause x":         "sekali pause",
		"version":               "sekali --version",
		"completion bahs":       "sekali completion bash",
		"--system prod dlq lst": "sekali --system prod dlq list",
		"dlq list --qeue q":     "--queue",
		"dlq list -queue q":     "--queue",
		"dlq redrive --dryrun":  "--dry-run",
		"status --context prod": "--system",
		"restore":               "sekali recover",
		"dlq restore 1":         "sekali dlq reopen",
		"trace order-1":         "sekali erase or sekali explain",
		"consumers":             "sekali status",
		"doctor":                "sekali inbox check",
		"status -o json":        "--json",
		"-o json status":        "--json",
		"dlq list -ojson":       "--json",
		"bogus":                 "",
		"status --bogus":        "",
		"status -x":             "",
	} {
		r := caller{t: t}.call(strings.Fields(line)...).wants(exitUsage, "unknown")
		_, got, _ := strings.Cut(r.errText, "did you mean ")
		if got, _, _ = strings.Cut(got, "?\n"); got != meant {
			t.Errorf("sekali %s suggests %q, want %q", line, got, meant)
		}
	}
}

func TestANameWithoutItsFlagGetsASuggestion(t *testing.T) {
	t.Parallel()
	c := caller{t: t}
	c.call("status", "stock").wants(exitUsage, `unexpected argument "stock": did you mean --in stock?`)
	c.call("dlq", "list", "orders").wants(exitUsage, "--queue orders")
	c.call("status", "postgres://ada:hunter22@db/pay").wants(exitUsage) // call looks for the password
}

func TestTheRootHelpSaysWhatSekaliIs(t *testing.T) {
	t.Parallel()

	out := caller{t: t}.call("--help").wants(exitDone, "Disaster recovery: reconcile").out
	_, ungrouped, _ := strings.Cut(out, "Additional Commands:\n")
	ungrouped, _, _ = strings.Cut(ungrouped, "\n\n")
	if !strings.HasPrefix(out, "Sekali is ") || strings.Count(ungrouped, "\n") != 1 || !strings.Contains(ungrouped, "completion") {
		t.Errorf("only completion and help should be in no group:\n%s", out)
	}
}

func TestADSNGivenToTheWrongFlagIsNotRepeated(t *testing.T) {
	t.Parallel()
	c := caller{t: t}
	for _, flag := range []string{"--in", "--system", "--config"} {
		if r := c.call("status", flag, "pay=postgres://ada:hunter22@db/pay").wants(exitUsage); strings.Contains(r.both, "hunter22") {
			t.Errorf("%s:\n%s", flag, r.both)
		}
	}
}
