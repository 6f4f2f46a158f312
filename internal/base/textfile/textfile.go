// Package textfile reads the small files that people write by hand, however their editor or shell saved them.
package textfile

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

const maxBytes = 256 << 10

// ErrPadded is a doubt about a password. The blank is usually a slip, as with "echo secret > file" in cmd.exe.
var ErrPadded = errors.New("the password in the password_file begins or ends with a blank: remove the blank")

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// Read returns the text of a file without a byte order mark, and with \n between lines. It converts UTF-16 to UTF-8.
// Its errors quote nothing of the text.
func Read(name string) (string, error) {
	file, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()

	saved, err := io.ReadAll(io.LimitReader(file, maxBytes+1))
	if err != nil {
		return "", err
	}
	if len(saved) > maxBytes {
		return "", fmt.Errorf("%s is larger than %d KiB: check that it is the right file", name, maxBytes>>10)
	}

	text, err := UTF8(saved)
	if err != nil || strings.Contains(string(text), "\x00") {
		return "", fmt.Errorf("%s is not text: save it as UTF-8", name)
	}

	return lineEnds.Replace(string(text)), nil
}

// Password returns the only line of a file that is not blank. With ErrPadded, it also returns the password.
func Password(name string) (password string, err error) {
	text, err := Read(name)
	if err != nil {
		return "", HidePath(err)
	}

	for i, line := range strings.Split(text, "\n") {
		if strings.TrimSpace(line) == "" {
			continue
		}
		if password != "" {
			return "", fmt.Errorf("%s:%d: there is a second line: keep only the password in this file", name, i+1)
		}
		password = line
	}

	switch {
	case password == "":
		return "", fmt.Errorf("%s is empty: write the password into it", name)
	case password != strings.TrimSpace(password):
		return password, ErrPadded
	}

	return password, nil
}
