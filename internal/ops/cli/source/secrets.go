package source

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/base/secret"
)

// Secrets are texts that must not be printed. Our own sentences do not contain them, but those of
// libraries may.
type Secrets struct{ texts []string }

// shortest secret that is hidden. A shorter one would be found in many words.
const shortest = 4

// Add a DSN or URL and the passwords in it.
func (s *Secrets) Add(dsn string) {
	if kindOf(dsn) == SQLite {
		return // a path
	}
	s.add(dsn)
	if c, err := pgx.ParseConfig(dsn); err == nil && kindOf(dsn) == Postgres {
		s.add(c.Password)
	}
	if c, err := mysql.ParseDSN(dsn); err == nil {
		s.add(c.Passwd)
	}
	if u, err := url.Parse(dsn); err == nil {
		password, _ := u.User.Password()
		s.add(password, url.QueryEscape(password), url.PathEscape(password))
	}
	// If nothing can be parsed, the password may be everything between the first colon and the
	// last @.
	if m := guessed.FindStringSubmatch(dsn); m != nil {
		s.add(m[1])
	}
}

var guessed = regexp.MustCompile(`^(?:[a-z0-9+]+://)?[^:@/]*:(.*)@`)

// Guess adds an argument that looks like a URL with credentials. One in the wrong place would be
// repeated in an error.
func (s *Secrets) Guess(arg string) {
	for _, text := range []string{arg, afterEqual(arg)} {
		if credentials.MatchString(text) {
			s.Add(text)
		}
	}
}

var credentials = regexp.MustCompile(`^[^=/]*://.*(@|file=)|^[^/]*:.*@(tcp|tcp6|unix)?\(|(?i)\bpassword\s*=`)

func afterEqual(text string) string {
	_, after, _ := strings.Cut(text, "=")
	return after
}

func (s *Secrets) add(texts ...string) {
	for _, text := range texts {
		if len(text) >= shortest && !slices.Contains(s.texts, text) {
			s.texts = append(s.texts, text)
		}
	}
	// The longest first, because a part of it may be a secret, too.
	slices.SortStableFunc(s.texts, func(a, b string) int { return len(b) - len(a) })
}

// Hide replaces the known secrets in a text, also where they stand alone, and masks the others.
func (s *Secrets) Hide(text string) string {
	for _, known := range s.texts {
		text = strings.ReplaceAll(text, known, secret.Masked)
	}
	return secret.Mask(text)
}
