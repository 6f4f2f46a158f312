package login

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/textfile"
)

// bearerToken is the syntax of RFC 6750, section 2.1.
var bearerToken = regexp.MustCompile(`^[\w.~+/-]+=*$`)

// Token reads the OAuth access token in the file that the parameter token_file names.
func Token(file string) (string, error) {
	text, err := textfile.Read(file)
	token := strings.TrimSpace(text)

	switch {
	case err != nil:
		err = textfile.HidePath(err)
	case token == "":
		err = fmt.Errorf("%q is empty: write the access token into it", file)
	case strings.HasPrefix(token, "{"):
		err = fmt.Errorf("%q has JSON: keep only the access token, as from jq -r .access_token", file)
	case !bearerToken.MatchString(token):
		err = fmt.Errorf("%q has more than a token: keep one line, without quotes, blanks or a prefix", file)
	default:
		return token, nil
	}

	return "", fileError("token_file", err)
}
