package source

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql/driver"
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"regexp"
	"strings"
	"syscall"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"
	amqp "github.com/rabbitmq/amqp091-go"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/sekali-mq/sekali/internal/base/textfile"
	"github.com/sekali-mq/sekali/internal/transport/amqpdial"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	inboxdriver "github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ExplainedError is an error with a sentence for an operator.
type ExplainedError struct {
	text string
	err  error
}

// Error returns the sentence.
func (e *ExplainedError) Error() string { return e.text }

// Unwrap returns the cause.
func (e *ExplainedError) Unwrap() error { return e.err }

// Explain returns a sentence that names the database and the fix, if the database or the way to it
// is the cause. Other errors stay as they are.
func (s Source) Explain(err error) error { return explain(s.String(), err, server) }

// ExplainBroker does the same for a broker.
func ExplainBroker(name string, err error) error { return explain(name, err, broker) }

func explain(name string, err error, known func(error) string) error {
	if _, done := errors.AsType[*ExplainedError](err); done || err == nil {
		return err
	}
	text := cmp.Or(known(err), network(err))
	if text == "" {
		return err
	}
	return &ExplainedError{text: name + ": " + text, err: err}
}

const (
	login     = "login refused: check user and password, and whether the server accepts that user from this host"
	migrate   = `is this the database that the services use? If it is, run "sekali inbox migrate" and, if you use them, "sekali dlq migrate" and "sekali outbox migrate"`
	startsNow = "the server is starting or stopping: try again in a moment"
	full      = "the server has no free connection: try again, or raise its limit"
	noAnswer  = "no answer in time: check host, port and firewalls, or allow more time with --timeout"
	hungUp    = "the server closed the connection: check that this is the right port, and the server's log"
	readOnly  = "the server accepts no writes: use the address of the primary"
	noVhost   = "the virtual host does not exist, or this user may not use it: check the end of the URL, and rabbitmqctl list_permissions"
)

// server explains what a database answered.
func server(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return postgres(e)
	}
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		return mySQL(e)
	}
	if e, ok := errors.AsType[*sqlite.Error](err); ok {
		return sqLite(e)
	}
	if _, ok := errors.AsType[*pgconn.ConnectError](err); ok && network(err) == "" {
		return "no PostgreSQL answers there: check host and port, and sslmode in the URL"
	}
	return ""
}

func postgres(e *pgconn.PgError) string {
	switch e.Code {
	case "28P01", "28000":
		return login
	case "3D000":
		return "there is no such database: check the name at the end of the URL"
	case "42501":
		return e.Message + ": " + postgresGrant(e)
	case "42P01", "42703":
		return e.Message + ": " + migrate
	case "53300":
		return full
	case "57P03", "57P01", "57P02":
		return startsNow
	case "25006":
		return readOnly
	}
	return e.Message + " (SQLSTATE " + e.Code + ")"
}

func mySQL(e *mysql.MySQLError) string {
	switch e.Number {
	case 1045, 1698:
		return login
	case 1044:
		return "this user may not use the database: check the name after the slash, or " + seeRoles
	case 1049:
		return "there is no such database: check the name after the slash"
	case 1142, 1143, 1227:
		return e.Message + ": " + mySQLGrant(e)
	case 1146, 1054:
		return e.Message + ": " + migrate
	case 1040, 1203:
		return full
	case 1053:
		return startsNow
	case 1290, 1836:
		return readOnly
	}
	return e.Message
}

func sqLite(e *sqlite.Error) string {
	switch e.Code() & 0xff {
	case sqlite3.SQLITE_NOTADB:
		return "the file is not an SQLite database: check the path"
	case sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED:
		return "another process has locked the file for a long time: try again, or find the process with fuser"
	case sqlite3.SQLITE_READONLY, sqlite3.SQLITE_PERM:
		return "this user may not write to the file: run the command as the user of the service"
	case sqlite3.SQLITE_CANTOPEN:
		return "the file cannot be opened: check the path, and that this user may read and write the file and its directory"
	}
	if strings.Contains(e.Error(), "no such table") || strings.Contains(e.Error(), "no such column") {
		return strings.TrimSuffix(e.Error(), " (1)") + ": " + migrate
	}
	return e.Error()
}

// broker explains what RabbitMQ or ActiveMQ answered.
func broker(err error) string {
	if e, ok := errors.AsType[*stomp.Error](err); ok && strings.Contains(e.Message, "password is invalid") {
		return login
	}

	switch {
	case errors.Is(err, amqpdial.ErrPasswordFile): // not a fault of the network, whatever it wraps
		return err.Error()
	case errors.Is(err, textfile.ErrPadded):
		return "login refused: " + textfile.ErrPadded.Error()
	case errors.Is(err, amqp.ErrVhost):
		return noVhost
	case errors.Is(err, amqp.ErrCredentials) || errors.Is(err, amqp.ErrSASL):
		return login
	case errors.Is(err, amqp.ErrClosed): // the client found the connection closed when it wanted to send
		return hungUp
	}
	e, ok := errors.AsType[*amqp.Error](err)
	switch {
	case !ok:
		return ""
	case e.Code == amqp.AccessRefused:
		return "no permission (" + e.Reason + "): rabbitmqctl set_permissions for this user, or use another one"
	case e.Code == amqp.NotAllowed:
		return noVhost
	case e.Code == amqp.FrameError && strings.Contains(e.Reason, "timeout"): // the client keeps only this text
		return noAnswer
	case e.Code == amqp.FrameError:
		return hungUp
	}
	return ""
}

// Sockets of Windows have error numbers of their own. No other system uses them.
const (
	errWSANoNetwork syscall.Errno = 10051
	errWSAReset     syscall.Errno = 10054
	errWSARefused   syscall.Errno = 10061
	errWSANoHost    syscall.Errno = 10065
)

// network explains what happened to a connection.
func network(err error) string {
	if e, ok := errors.AsType[*net.DNSError](err); ok && !e.IsTimeout {
		return "the host " + e.Name + " is not known: check the name in the URL"
	}
	_, refused := errors.AsType[*tls.CertificateVerificationError](err)
	_, unknown := errors.AsType[x509.UnknownAuthorityError](err)
	timeout, ok := errors.AsType[net.Error](err)
	is := func(causes ...error) bool {
		for _, cause := range causes {
			if errors.Is(err, cause) {
				return true
			}
		}
		return false
	}
	switch {
	case refused || unknown:
		return "the server's certificate is not trusted: check it, and the authorities of this machine"
	case is(syscall.ECONNREFUSED, errWSARefused):
		return "nothing listens there (connection refused): check that the server is running, and host and port"
	case is(os.ErrDeadlineExceeded, context.DeadlineExceeded) || ok && timeout.Timeout():
		return noAnswer
	case is(syscall.EHOSTUNREACH, syscall.ENETUNREACH, errWSANoHost, errWSANoNetwork):
		return "the host cannot be reached: check the address and the network"
	case is(syscall.ENOENT) && ok:
		return "there is no such socket: check that the server is running, and its directory"
	case is(fs.ErrPermission):
		return "no permission: run the command as another user"
	case is(io.EOF, io.ErrUnexpectedEOF, syscall.ECONNRESET, errWSAReset, syscall.EPIPE,
		net.ErrClosed, driver.ErrBadConn, mysql.ErrInvalidConn):
		return hungUp
	}
	return ""
}

// migrateCall is how the libraries say that tables are missing.
var migrateCall = regexp.MustCompile(`(?:call|create the table with) (\w+)\.Migrate(?:, or run the statements of \w+\.Schema(?:\([^)]*\))? with your migration tool| or \w+\.Schema)?`)

// upgradeCall is how they say that tables are too old.
var upgradeCall = regexp.MustCompile(`(use them, then) call \w+\.Migrate`)

// Sentence returns the text of an error as an operator needs it: with commands instead of Go
// functions.
func Sentence(err error) string {
	text := err.Error()
	if e, ok := errors.AsType[*inboxdriver.Error](err); ok {
		text = strings.Replace(text, e.Op+": ", "", 1) // the operator knows the command
	}
	text = upgradeCall.ReplaceAllString(text, `$1 make a backup and run "sekali migrate --apply"`)
	return migrateCall.ReplaceAllStringFunc(text, func(call string) string {
		command := "sekali inbox migrate"
		for _, name := range []string{"dlq", "outbox"} {
			if strings.HasPrefix(call, "call "+name+".") {
				command = "sekali " + name + " migrate"
			}
		}
		return `is this the database that the services use? If it is, run "` + command + `", or the statements of "` + command + ` --print" with your migration tool`
	})
}
