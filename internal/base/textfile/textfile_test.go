package textfile_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/textfile"
)

func password(t *testing.T, saved string) (string, error) {
	t.Helper()
	name := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(name, []byte(saved), 0o600); err != nil {
		t.Fatal(err)
	}

	return textfile.Password(name)
}

func TestAPasswordIsReadHoweverItWasSaved(t *testing.T) {
	for _, saved := range []string{
		"p wé", "p wé\n", "p wé\r\n", "p wé\r", "\n \np wé\n\n\t\n", "\ufeffp wé\r\n",
		"\xff\xfep\x00 \x00w\x00\xe9\x00\r\x00\n\x00", "\xfe\xff\x00p\x00 \x00w\x00\xe9", "p\x00 \x00w\x00\xe9\x00",
	} {
		if got, err := password(t, saved); got != "p wé" || err != nil {
			t.Errorf("%q is read as %q, %v", saved, got, err)
		}
	}
}

func TestAFileThatIsNoPasswordSaysWhy(t *testing.T) {
	for saved, want := range map[string]string{
		"":                              "is empty",
		"\ufeff\r\n":                    "is empty",
		"user\r\n\r\ns3cret":            ":3: there is a second line",
		"s3cret \r\n":                   "remove the blank",
		"\xff\xfe\x00\x00s\x00\x00\x00": "save it as UTF-8",
		strings.Repeat("s3cret", 1<<16): "larger than 256 KiB",
	} {
		if _, err := password(t, saved); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%.20q: got %v, want %q", saved, err, want)
		}
	}
}
