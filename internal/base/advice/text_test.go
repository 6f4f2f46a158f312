package advice

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestCommandsGetTheirScopeAndStayOnOneLine(t *testing.T) {
	const scoped = "sekali --system p --in a "
	wrapped := fmt.Errorf("open: %w", Errorf("%q: %s", "sekali status", Status))

	for want, text := range map[string]Text{ // a line may end at each "|"
		"run|" + scoped + "resume 'x y' --why ...|now":    Textf("run %s now", Resume.With("x y").Why()),
		scoped + "pause --why ... -- '-x'":                Pause.With("-x").Why().Advice(),
		"sekali --system p recover shop":                  Recover.With("shop").Advice(),
		"sekali --system p --in b calls list --json":      CallsList.In("b").Flags("--json").Advice(),
		"key|sekali|status":                               Textf("key %s", "sekali status"),
		"07%|x|7":                                         Textf("%02d%% %s %[1]d", 7, "x"),
		scoped + "erase 'sekali status'":                  Read("sekali erase 'sekali status'"),
		scoped + "status|or|" + scoped + "replay --force": Read("sekali status or sekali replay --force"),
		`open:|"sekali|status":|` + scoped + "status":     Of(wrapped),
		`"sekali|status":|` + scoped + "status":           Without(wrapped, wrapped),
		`set|"broker"|in|the|configuration|file`:          SetBroker("set X"),
	} {
		if got := strings.Join(text.Words(Scope{System: "p", Inbox: "a"}), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnErrorHasAFixForEachAudience(t *testing.T) {
	err := errors.Join(Errorf("%w: %s", io.EOF, Variant("call Migrate", CLI, Migrate.Advice())))
	if !errors.Is(err, io.EOF) || err.Error() != "EOF: call Migrate" {
		t.Errorf("a program gets %q", err)
	}
	if got := Of(err).For(CLI).String(); got != "EOF: sekali migrate" {
		t.Errorf("the CLI gets %q", got)
	}
}

func TestSprintfMarksACommandThatItFlattens(t *testing.T) {
	if got := fmt.Sprintf("see %s", Status); !strings.Contains(got, "%!s") {
		t.Errorf("got %q", got)
	}
}

func TestACommandInAStoredTextIsNeitherWrappedNorCut(t *testing.T) {
	for _, want := range []string{
		"see|sekali dlq show a:7 --body", "see|sekali dlq list --queue orders|and|wait",
		`run|"sekali outbox migrate"|now`,
		"see|sekali calls list,|give|--why", "see|sekali reconcile a --from='b c'|or|wait",
	} {
		text := Read(strings.ReplaceAll(want, "|", " "))
		if got := strings.Join(text.Words(Scope{}), "|"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := text.Short(10).String(); !strings.Contains(got, strings.Trim(strings.Split(want, "|")[1], `",`)) {
			t.Errorf("%q is cut to %q", want, got)
		}
	}
}

func TestPluralsAreRight(t *testing.T) {
	t.Parallel()
	for want, got := range map[string]string{"1 process": Plural(1, "process"), "2 processes": Plural(2, "process"), "0 letters": Plural(0, "letter")} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
