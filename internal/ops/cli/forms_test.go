package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"golang.org/x/text/encoding/unicode"

	"github.com/sekali-mq/sekali/internal/base/textfile"
	"github.com/sekali-mq/sekali/internal/ops/cli/config"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	brokerlogin "github.com/sekali-mq/sekali/internal/transport/login"
)

// These tests hold every reader of files and typed values to one rule: a form that people, Windows or spreadsheets
// produce gives the result of the clean form, or a message that names the cause.

func savedAsUTF16(order unicode.Endianness, mark unicode.BOMPolicy) func(string) string {
	return func(text string) string {
		saved, _ := unicode.UTF16(order, mark).NewEncoder().String(text) // the samples are valid UTF-8
		return saved
	}
}

var savedForms = map[string]func(string) string{
	"BOM":                func(s string) string { return "\ufeff" + s },
	"UTF-16LE":           savedAsUTF16(unicode.LittleEndian, unicode.UseBOM),
	"UTF-16BE":           savedAsUTF16(unicode.BigEndian, unicode.UseBOM),
	"UTF-16 without BOM": savedAsUTF16(unicode.LittleEndian, unicode.IgnoreBOM),
	"CRLF":               strings.NewReplacer("\n", "\r\n").Replace,
	"CR":                 strings.NewReplacer("\n", "\r").Replace,
	"no last line end":   func(s string) string { return strings.TrimSuffix(s, "\n") },
	"blank lines":        func(s string) string { return "\n" + s + "\n\n" },
	"trailing spaces":    strings.NewReplacer("\n", " \n").Replace,
	"Ctrl-Z":             func(s string) string { return s + "\x1a" },
}

func TestAFileGivesItsCleanResultOrNamesTheCause(t *testing.T) {
	t.Parallel()
	client := filepath.Join(t.TempDir(), "client")
	testkit.NewAuthority(t).IssueFiles(t, "shop", client)
	certificate, err := os.ReadFile(client + ".pem")
	testkit.Must(t, err)
	key, err := os.ReadFile(client + ".key")
	testkit.Must(t, err)

	const body = "{\n  \"name\": \"Zoë\"\n}\n"
	for name, reader := range map[string]struct {
		clean string
		read  func(file string) (any, error)
		// causes has words of the error, for each form that is refused.
		causes map[string]string
	}{
		"configuration": {
			clean: "systems:\n  a:\n    db: zoë.db\n",
			read: func(file string) (any, error) {
				f, err := config.Read(file)
				if err != nil {
					return nil, err
				}
				return f.Systems[0].Settings[0].Text, nil
			},
			causes: map[string]string{"Ctrl-Z": "character"},
		},
		"password_file": {
			clean:  "p wé\n",
			read:   func(file string) (any, error) { return textfile.Password(file) },
			causes: map[string]string{"trailing spaces": "remove the blank", "Ctrl-Z": "second line"},
		},
		"token_file": {
			clean:  "a.b-c\n",
			read:   func(file string) (any, error) { return brokerlogin.Token(file) },
			causes: map[string]string{"Ctrl-Z": "more than a token"},
		},
		"--secret-file": {
			clean:  "0123456789abcdef\n",
			read:   func(file string) (any, error) { return new(invocation.App).ReadSecret("", "--secret-file", file) },
			causes: map[string]string{"Ctrl-Z": "one word"},
		},
		"PEM": {
			clean: string(certificate) + string(key),
			read: func(file string) (any, error) {
				c, err := brokerlogin.TLS{CAFile: file, CertFile: file, KeyFile: file}.Config(nil)
				if err != nil {
					return nil, err
				}
				return c.Certificates[0].Certificate, nil
			},
			causes: map[string]string{"CR": "lines of their own"},
		},
		"--made": {
			clean: body,
			read: func(file string) (any, error) {
				answer, err := new(invocation.App).ReadAnswer(file, false)
				return strings.Fields(string(answer)), err // JSON keeps its white space
			},
			causes: map[string]string{"Ctrl-Z": "not valid JSON: line 4"},
		},
		"--body": {
			clean: body,
			read: func(file string) (any, error) {
				saved, err := input.ReadFile(file, nil)
				testkit.Must(t, err)
				edited := input.ParseEdited([]byte("{\n}\n"), saved)
				return strings.Fields(string(edited.Body)), edited.Doubt
			},
			causes: map[string]string{"Ctrl-Z": "not valid JSON: line 4"},
		},
	} {
		read := func(text string) (string, error) {
			file := filepath.Join(t.TempDir(), "file")
			testkit.Must(t, os.WriteFile(file, []byte(text), 0o600))
			result, err := reader.read(file)
			return fmt.Sprint(result), err
		}
		want, err := read(reader.clean)
		testkit.Must(t, err)

		for form, save := range savedForms {
			got, err := read(save(reader.clean))
			cause, isRefused := reader.causes[form]
			if isRefused && !strings.Contains(fmt.Sprint(err), cause) {
				t.Errorf("%s, %s: got the error %v, want one with %q", name, form, err, cause)
			}
			if !isRefused && (err != nil || got != want) {
				t.Errorf("%s, %s: got %.80q, %v; want %.80q", name, form, got, err, want)
			}
		}
	}
}

// pastedForms are formats for a value that comes from a list, a cell or a document.
var pastedForms = []string{
	"\ufeff%s", "%s\r", "%s\r\n", "%s ", " %s", "%s\t", "%s\u00a0", "%s\u200b", "%s,", "%s;", `"%s"`, "'%s'", "“%s”",
}

func TestATypedValueGivesItsCleanResultOrIsShown(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newShop(t, places[0])
	s.register("stock")
	s.box.Ended(t.Context(), "stock") // or the first heartbeat changes a warning between two runs
	s.collectsWith("stock", "order-17", message.Metadata{"tenant": "acme"})

	for _, c := range []struct {
		command, clean string
		// isExact says that a real value can have any character. It is then not cleaned, but shown with escapes.
		isExact bool
	}{
		{command: "dlq show --body", clean: "1"},
		{command: "dlq redrive --dry-run", clean: "stock:1-2"},
		{command: "dlq list --json --since", clean: "2020-12-24 03:00"},
		{command: "dlq list --json --since", clean: "2020-12-24T03:00:00Z"},
		{command: "dlq list --json --since", clean: "2h ago"},
		{command: "dlq list --json --since", clean: "yesterday"},
		{command: "dlq list --json --max-age", clean: "30d"},
		{command: "dlq list --json --reason", clean: "failed"},
		{command: "dlq list --queue", clean: "stock", isExact: true},
		{command: "dlq list --consumer", clean: "stock", isExact: true},
		{command: "dlq list --key", clean: "order-17", isExact: true},
		{command: "dlq list --header", clean: "tenant=acme", isExact: true},
		{command: "inbox stats", clean: "stock", isExact: true},
		{command: "explain", clean: "order-17", isExact: true},
	} {
		run := func(value string) result { return s.call(append(strings.Fields(c.command), value)...) }
		want := run(c.clean).wants(exitDone)

		for _, form := range pastedForms {
			typed := fmt.Sprintf(form, c.clean)
			got := run(typed)
			if c.isExact && !strings.Contains(got.errText, strconv.QuoteToASCII(typed)+" has a") {
				t.Errorf("%s %q does not show the stray character:\n%s", c.command, typed, got.both)
			}
			if !c.isExact && (got.exit != exitDone || got.out != want.out) {
				t.Errorf("%s %q printed\n%s\nwant\n%s", c.command, typed, got.both, want.out)
			}
		}
	}
}

func TestANumberFromASpreadsheetChoosesNoOtherRows(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.collects("stock", "order-17")

	for _, number := range []string{"1,001", "1 001", "1\u00a0001", "1\u202f001", "1.001", "1'001", "1.0E+3", "1,001-1,002"} {
		s.call("dlq", "discard", number, "--why", "x", "--yes").wants(exitUsage)
		s.call("dlq", "discard", "--max-age", number, "--why", "x", "--yes").wants(exitUsage, "not a duration")
		s.call("dlq", "list", "--since", number).wants(exitUsage, "not a time")
	}
	s.wantRows("sekali_dead_letters WHERE state = 'waiting'", 1)
}
