package login

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"os"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/textfile"
)

// readPEM returns the text of a file that has a block of this kind, such as "CERTIFICATE". Package pem skips a damaged
// block in silence, which would shorten a chain or drop an authority, so such a file is refused.
func readPEM(file, kind string) ([]byte, error) {
	saved, err := os.ReadFile(file)
	if err != nil {
		return nil, textfile.HidePath(err)
	}

	text, err := textfile.UTF8(saved)
	if err != nil || !bytes.Contains(text, []byte(kind+"-----")) {
		return nil, fmt.Errorf("%q has no PEM %s: name a file with a BEGIN %s block. openssl converts DER and PKCS #12",
			file, strings.ToLower(kind), kind)
	}

	whole := 0
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		whole++
	}
	if whole < bytes.Count(text, []byte("-----BEGIN ")) {
		return nil, fmt.Errorf("%q has a damaged PEM block: each needs its whole Base64 text, and its BEGIN and END "+
			"on lines of their own, without indentation or a byte order mark", file)
	}

	return text, nil
}
