package source

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
)

// Kind of a database.
type Kind uint8

// The databases that have a store.
const (
	Unknown Kind = iota
	Postgres
	MySQL
	SQLite
)

// String returns the name of the database.
func (k Kind) String() string { return [...]string{"database", "PostgreSQL", "MySQL", "SQLite"}[k%4] }

// Source is one database that an operator named.
type Source struct {
	// From is the flag or the variable that had the DSN.
	From string
	// Kind of the database.
	Kind Kind
	// Address may be shown: host:port/database, or the file.
	Address string
	// Brief is for a command that sends each statement only once, and changes nothing. It saves PostgreSQL's round trip
	// for describing a statement, but binary values travel as text, at twice their size. Defaults to false.
	Brief bool

	dsn string
}

// String returns which database it is, and who named it.
func (s Source) String() string { return s.Kind.String() + " at " + s.Address + " (" + s.From + ")" }

// Parse reads a DSN. from is the flag or the variable that had it. The error contains no part of
// the DSN.
func Parse(from, dsn string) (Source, error) {
	dsn, err := withPasswordFile(strings.TrimSpace(dsn))
	if err != nil {
		return Source{}, fmt.Errorf("%s: %w", from, err)
	}

	s := Source{From: from, dsn: dsn}
	switch s.Kind = kindOf(s.dsn); s.Kind {
	case Postgres:
		err = s.postgres()
	case MySQL:
		err = s.mysql()
	case SQLite:
		err = s.sqlite()
	default:
		err = errors.New("cannot tell which database this is: use postgres://user:password@host:5432/database, " +
			"user:password@tcp(host:3306)/database for MySQL, or the path of an SQLite file")
	}
	if err != nil {
		return Source{}, fmt.Errorf("%s: %w", from, err)
	}
	return s, nil
}

var (
	keyValue  = regexp.MustCompile(`(?i)^\s*(host|hostaddr|port|user|password|dbname|service|sslmode)\s*=`)
	mysqlDSN  = regexp.MustCompile(`(^[^/]*|@)(tcp|tcp6|unix)\(.*\)/|@/`)
	hasScheme = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]*://`)
	named     = regexp.MustCompile(`^[A-Za-z0-9_.-]+=`)
)

// Name splits "name=DSN". The name may be missing.
func Name(text string) (name, dsn string) {
	text = strings.TrimSpace(text)
	if keyValue.MatchString(text) || !named.MatchString(text) {
		return "", text
	}
	name, dsn, _ = strings.Cut(text, "=")
	return name, dsn
}

func kindOf(dsn string) Kind {
	switch scheme := strings.ToLower(hasScheme.FindString(dsn)); {
	case dsn == "":
		return Unknown
	case scheme == "postgres://" || scheme == "postgresql://":
		return Postgres
	case scheme == "mysql://" || scheme == "mariadb://":
		return MySQL
	case strings.HasPrefix(dsn, "file:") || strings.HasPrefix(dsn, "sqlite:"):
		return SQLite
	case keyValue.MatchString(dsn):
		return Postgres
	case mysqlDSN.MatchString(dsn):
		return MySQL
	case strings.Contains(dsn, "://") || strings.ContainsAny(dsn, "@="):
		return Unknown
	}
	return SQLite
}

func (s *Source) postgres() error {
	c, err := pgx.ParseConfig(s.dsn)
	if err != nil {
		return errors.New("cannot be read as postgres://user:password@host:5432/database: " +
			"characters like / ? # @ : % in user or password must be percent-encoded")
	}
	s.Address = net.JoinHostPort(c.Host, strconv.Itoa(int(c.Port))) + "/" + c.Database
	if strings.HasPrefix(c.Host, "/") {
		s.Address = c.Host + " database " + c.Database
	}
	return nil
}

func (s *Source) mysql() error {
	bad := errors.New("cannot be read as user:password@tcp(host:3306)/database?param=value")
	dsn := s.dsn
	if _, rest, _ := strings.Cut(dsn, "://"); hasScheme.MatchString(dsn) {
		dsn = rest
		if !mysqlDSN.MatchString(rest) {
			u, err := url.Parse(s.dsn)
			if err != nil || u.Host == "" {
				return bad
			}
			password, _ := u.User.Password()
			c := mysql.NewConfig()
			c.User, c.Passwd, c.Net, c.Addr, c.DBName = u.User.Username(), password, "tcp", u.Host, strings.TrimPrefix(u.Path, "/")
			if dsn = c.FormatDSN(); u.RawQuery != "" { // it has no parameters of its own
				dsn += "?" + u.RawQuery
			}
		}
	}
	c, err := mysql.ParseDSN(dsn)
	if err != nil {
		return bad
	}
	s.dsn = dsn
	if c.DBName == "" {
		return errors.New("names no database: add it after the slash, as in user:password@tcp(host:3306)/database")
	}
	s.Address = c.Addr + "/" + c.DBName
	return nil
}

// sqlite accepts a path, or a URL. If the URL has parameters, they stay as they are.
func (s *Source) sqlite() error {
	path := strings.TrimPrefix(s.dsn, "sqlite:")
	path = strings.TrimPrefix(path, "file:")
	path, query, hasQuery := strings.Cut(path, "?")
	if strings.HasPrefix(path, "//") {
		if path = strings.TrimLeft(path, "/"); filepath.VolumeName(path) == "" { // not file:///C:/shop.db
			path = "/" + path
		}
	}
	if strings.HasPrefix(s.dsn, "file:") {
		if plain, err := url.PathUnescape(path); err == nil {
			path = plain
		}
	}
	switch {
	case path == "" || path == ":memory:" || strings.Contains(query, "mode=memory"):
		return errors.New("a database in memory belongs to one process: give the path of a file")
	case hasQuery && strings.HasPrefix(s.dsn, "file:"):
		s.Address = path
		return nil
	}
	s.Address, s.dsn = path, ""
	return nil
}

// exists looks for the file of an SQLite database. SQLite would create an empty one for a wrong
// path.
func (s Source) exists() error {
	if s.Kind != SQLite {
		return nil
	}
	info, err := os.Stat(s.Address)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return errors.New("there is no such file: check the path")
	case err != nil:
		return err
	case info.IsDir():
		return errors.New("this is a directory: give the path of the database file")
	}
	return nil
}
