package login_test

import (
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/textfile"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/login"
)

func saved(t *testing.T, text string) string {
	file := filepath.Join(t.TempDir(), "file")
	testkit.Must(t, os.WriteFile(file, []byte(text), 0o600))

	return file
}

// newPair returns a certificate with its authority, and its key.
func newPair(t *testing.T) (chain, key string) {
	read := func(file string) string {
		text, err := os.ReadFile(file)
		testkit.Must(t, err)
		return string(text)
	}
	path := filepath.Join(t.TempDir(), "client")
	authority := testkit.NewAuthority(t)
	authority.IssueFiles(t, "shop", path)

	return read(path+".pem") + read(authority.File), read(path + ".key")
}

func inUTF16(ascii string) string {
	return "\xff\xfe" + strings.Join(strings.Split(ascii, ""), "\x00") + "\x00"
}

func TestPEMIsReadHoweverItWasSaved(t *testing.T) {
	chain, key := newPair(t)
	all := chain + key
	for name, text := range map[string]string{
		"key first":            key + chain,
		"CRLF":                 strings.ReplaceAll(all, "\n", "\r\n"),
		"UTF-16":               inUTF16(all),
		"a comment in Latin-1": "# M\xfcller\n" + all,
	} {
		file := saved(t, text)
		config, err := login.TLS{CAFile: file, CertFile: file, KeyFile: file}.Config(nil)
		if err != nil || len(config.Certificates[0].Certificate) != 2 {
			t.Errorf("%s: the chain was not read whole: %v", name, err)
		}
	}
}

func TestADamagedBlockIsNotSkipped(t *testing.T) {
	chain, _ := newPair(t)
	for name, text := range map[string]string{
		"indented":                strings.ReplaceAll(chain, "\n", " \n    "),
		"joined with BOMs":        strings.ReplaceAll(chain, "-----BEGIN", "\ufeff-----BEGIN"),
		"joined without newlines": strings.ReplaceAll(chain, "-----\n-----", "----------"),
		"cut off":                 chain[:len(chain)-30],
	} {
		_, err := login.TLS{CAFile: saved(t, text)}.Config(nil)
		if !strings.Contains(fmt.Sprint(err), "damaged PEM block") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestAnotherKindOfKeyIsRefusedWithItsFix(t *testing.T) {
	chain, key := newPair(t)
	_, otherKey := newPair(t)
	der := func(text string) string {
		block, _ := pem.Decode([]byte(text))
		return string(block.Bytes)
	}
	encrypted := func(kind string, headers map[string]string) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Headers: headers, Bytes: []byte("ciphertext")}))
	}

	for _, c := range []struct{ text, fix string }{
		{encrypted("ENCRYPTED PRIVATE KEY", nil), "must not be encrypted"},
		{encrypted("RSA PRIVATE KEY", map[string]string{"DEK-Info": "AES-256-CBC,00"}), "must not be encrypted"},
		{"\xfe\xed\xfe\xed\x00\x00\x00\x02", "no PEM private key"},
		{"\x30\x05\x02\x01\x03\x30\x00", "no PEM private key"},
		{der(key), "no PEM private key"},
		{der(chain), "no PEM private key"},
		{key[:len(key)-30], "damaged PEM block"},
		{otherKey, "are no pair"},
	} {
		_, err := login.TLS{CertFile: saved(t, chain), KeyFile: saved(t, c.text)}.Config(nil)
		testkit.Says(t, secret.Mask(fmt.Sprint(err)), "keyfile", c.fix)
		if !login.Lasting(err) || strings.Contains(err.Error(), strings.Split(key, "\n")[1]) {
			t.Errorf("the error is not lasting, or quotes the key: %v", err)
		}
	}
}

func TestATokenFileHasOnlyTheToken(t *testing.T) {
	const token = "hunter2.a-b_c/d+e=="
	for _, text := range []string{token, "\ufeff" + token + " \r\n\r\n", inUTF16(token + "\r\n")} {
		if got, err := login.Token(saved(t, text)); got != token {
			t.Errorf("%q: got %q, %v", text, got, err)
		}
	}

	for text, fix := range map[string]string{
		"\n": "is empty", `{"access_token":"hunter2"}`: "jq -r",
		"Bearer hunter2": "a prefix", `"hunter2"`: "quotes", "hunter2\nhunter2": "one line",
	} {
		_, err := login.Token(saved(t, text))
		if said := fmt.Sprint(err); !strings.Contains(said, fix) || strings.Contains(said, "hunter2") {
			t.Errorf("%q: got %s, want %q", text, said, fix)
		}
	}
}

func TestASecretInPlaceOfAPathIsNotQuoted(t *testing.T) {
	chain, _ := newPair(t)
	for _, pasted := range []string{"hunter2", "/hunter2/hunter2", t.TempDir() + "/hunter2", strings.Repeat("hunter2", 999)} {
		_, asAuthority := login.TLS{CAFile: pasted}.Config(nil)
		_, asCertificate := login.TLS{CertFile: pasted, KeyFile: pasted}.Config(nil)
		_, asKey := login.TLS{CertFile: saved(t, chain), KeyFile: pasted}.Config(nil)
		_, asToken := login.Token(pasted)
		_, asPassword := textfile.Password(pasted)

		for _, err := range []error{asAuthority, asCertificate, asKey, asToken, asPassword} {
			if said := fmt.Sprint(err); !strings.Contains(said, "not its content") || strings.Contains(said, "hunter2") {
				t.Errorf("got %.200s", said)
			}
		}
	}
}
