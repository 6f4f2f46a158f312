package shell_test

import (
	"math/rand/v2"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"unicode"

	"github.com/sekali-mq/sekali/internal/base/shell"
)

func TestAShellReadsEveryWordAsItsText(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip(err)
	}

	pieces := append(strings.Split("a7-'\"\\$ \n\t*~#!;={,}é\u00a0\u202e\ufffd", ""), "\xff", "$(echo RAN)", "`echo RAN`")
	random := rand.New(rand.NewPCG(1, 2))
	whole := regexp.MustCompile("^" + shell.Any + "$")
	texts, words := make([]string, 2000), make([]string, 2000)
	for i := range texts {
		for range random.IntN(8) {
			texts[i] += pieces[random.IntN(len(pieces))]
		}
		words[i] = shell.Word(texts[i])
		if !whole.MatchString(words[i]) || strings.ContainsFunc(words[i], unicode.IsControl) {
			t.Fatalf("%q became %q", texts[i], words[i])
		}
	}

	bash := exec.Command("bash")
	bash.Dir, bash.Stdin = t.TempDir(), strings.NewReader(`printf '%s\0' `+strings.Join(words, " "))
	out, err := bash.Output()
	got := strings.Split(string(out), "\x00")
	if err != nil || len(got) != len(texts)+1 {
		t.Fatalf("%d words, %v", len(got)-1, err)
	}
	for i, text := range texts {
		if got[i] != text {
			t.Errorf("%s is read as %q, want %q", words[i], got[i], text)
		}
	}
}
