package invocation

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/textfile"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/input"
)

// ReadAnswer reads the file with a call's answer. Unless raw is set, it refuses a damaged body.
func (a *App) ReadAnswer(file string, raw bool) ([]byte, error) {
	saved, err := input.ReadFile(file, a.Stdin)
	if err != nil || raw {
		return saved, err
	}

	body, err := input.ParseBody(saved)
	if err != nil {
		return nil, fmt.Errorf("%w; correct the file, or give --raw to publish it as it is", err)
	}
	return body, nil
}

// bearerToken has the characters of RFC 6750, which are also safe in a link.
var bearerToken = regexp.MustCompile(`^[A-Za-z0-9._~+/=-]{16,512}$`)

// ReadSecret reads the file that a flag has named, or else an environment variable. It returns "" if neither is given.
// No flag takes a secret itself, because every user of the machine can see a command line.
func (a *App) ReadSecret(variable, flag, file string) (string, error) {
	text := a.env[variable]
	from := "$" + variable
	if file != "" {
		saved, err := input.ReadFile(file, a.Stdin)
		if err == nil {
			saved, err = textfile.UTF8(saved)
		}
		if err != nil {
			return "", exit.Usagef("%s: %w", flag, err)
		}
		text = string(saved)
		from = flag
	} else if text == "" {
		return "", nil
	}

	if text = strings.TrimSpace(text); !bearerToken.MatchString(text) {
		return "", exit.Usagef("%s: the secret must be one word of 16 to 512 letters, digits or ._~+/=-: make one with "+
			"openssl rand -hex 16", from)
	}

	return text, nil
}
