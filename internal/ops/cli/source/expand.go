package source

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/textfile"
	"github.com/sekali-mq/sekali/internal/transport/hostlist"
	"github.com/sekali-mq/sekali/internal/transport/scheme"
)

var (
	reference    = regexp.MustCompile(`\$\{([A-Za-z_]\w*)\}`)
	badReference = regexp.MustCompile(`\$\{|(^|[:=])\$[A-Z][A-Z0-9_]*($|[@& ])`)
	passwordFile = regexp.MustCompile(`[?&]password_file=[^&]*| password_file=\S*`)
	loginFile    = regexp.MustCompile(`[?&](cacertfile|certfile|keyfile|token_file)=[^&]+`)
	userinfo     = regexp.MustCompile(`^([^:@/]+)(:.*)?@`)
	inUserinfo   = regexp.MustCompile(`://[^/@]*\x00[^/@]*@`)
	keywordValue = strings.NewReplacer(`\`, `\\`, `'`, `\'`)
)

// Expand returns the DSN or URL that a value of a configuration file in dir means. It replaces ${NAME} by lookup's
// answer, and makes paths absolute. Errors contain no secret.
func Expand(text, dir string, lookup func(name string) (string, error)) (string, error) {
	if badReference.MatchString(reference.ReplaceAllString(text, "x")) {
		return "", errors.New("write a variable as ${NAME}; if the $ is part of a password, use a variable or a password_file")
	}

	dsn, done := "", 0
	for _, at := range reference.FindAllStringSubmatchIndex(text, -1) {
		value, err := lookup(text[at[2]:at[3]])
		if err != nil {
			return "", err
		}
		dsn += text[done:at[0]]
		dsn, done = dsn+escaped(dsn, strings.TrimRight(value, "\r\n"), text[at[1]:]), at[1]
	}
	dsn = strings.TrimSpace(dsn + text[done:])

	if s := (Source{dsn: dsn}); kindOf(dsn) == SQLite && s.sqlite() == nil {
		file := url.URL{Path: absolute(dir, s.Address)}
		if _, query, ok := strings.Cut(s.dsn, "?"); ok {
			return "file:" + file.EscapedPath() + "?" + query, nil
		}
		return "file:" + file.EscapedPath(), nil
	}

	withAbsolutePath := func(parameter string) string {
		key, file, _ := strings.Cut(parameter, "=")
		return key + "=" + percentEncoded(absolute(dir, percentDecoded(file)))
	}
	nodes := hostlist.Split(dsn)
	for i, node := range nodes {
		node = passwordFile.ReplaceAllStringFunc(node, withAbsolutePath)
		nodes[i] = loginFile.ReplaceAllStringFunc(node, withAbsolutePath)
		if scheme.IsAMQP(node) { // the transport reads the file at each dial
			continue
		}

		var err error
		if nodes[i], err = withPasswordFile(nodes[i]); err != nil {
			return "", err
		}
	}

	return strings.Join(nodes, ","), nil
}

// escaped returns a value as it must be written between two parts of a DSN. A password may have any character.
func escaped(before, value, after string) string {
	isURL := hasScheme.MatchString(before) && !mysqlDSN.MatchString(after)
	switch {
	case isURL && (inUserinfo.MatchString(before+"\x00"+after) || strings.HasSuffix(before, "password=")):
		return percentEncoded(value)
	case strings.HasSuffix(before, "password="):
		return "'" + keywordValue.Replace(value) + "'"
	case strings.HasSuffix(before, "password='"):
		return keywordValue.Replace(value)
	}

	return value
}

// withPasswordFile replaces the parameter password_file by the password in that file.
func withPasswordFile(dsn string) (string, error) {
	parameter := passwordFile.FindString(dsn)
	if parameter == "" {
		return dsn, nil
	}

	_, file, _ := strings.Cut(parameter, "=")
	password, err := textfile.Password(percentDecoded(file))
	if err != nil {
		return "", fmt.Errorf("password_file: %w", err)
	}

	dsn = strings.NewReplacer(parameter+"&", parameter[:1], parameter, "").Replace(dsn)
	if keyValue.MatchString(dsn) {
		return dsn + " password=" + escaped("password=", password, ""), nil
	}

	scheme := hasScheme.FindString(dsn)
	address, query, hasQuery := strings.Cut(dsn[len(scheme):], "?")
	user := userinfo.FindStringSubmatch(address)
	if user == nil {
		return "", errors.New("password_file needs a user: write its name and an @ before the host")
	}

	before, after := scheme+user[1]+":", "@"+address[len(user[0]):]
	if hasQuery {
		after += "?" + query
	}

	return before + escaped(before, password, after) + after, nil
}

// absolute resolves a path that begins at dir, or with ~/.
func absolute(dir, path string) string {
	if home, err := os.UserHomeDir(); err == nil && strings.HasPrefix(filepath.ToSlash(path), "~/") {
		return filepath.Join(home, path[2:])
	}
	if filepath.IsAbs(path) {
		return path
	}

	return filepath.Join(dir, path)
}

func percentEncoded(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }

func percentDecoded(text string) string {
	if plain, err := url.QueryUnescape(text); err == nil {
		return plain
	}

	return text
}
