package source

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql/driver"
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgconn"
	amqp "github.com/rabbitmq/amqp091-go"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/textfile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/amqpdial"
	brokerlogin "github.com/sekali-mq/sekali/internal/transport/login"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	inboxdriver "github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// ExplainedError is an error with a sentence for an operator.
type ExplainedError struct {
	text advice.Text
	err  error
}

// Error returns the sentence.
func (e *ExplainedError) Error() string { return e.text.String() }

// Advice returns the sentence with its commands.
func (e *ExplainedError) Advice() advice.Text { return e.text }

// Unwrap returns the cause.
func (e *ExplainedError) Unwrap() error { return e.err }

// Explain returns a sentence that names the database and the fix, if the database or the way to it
// is the cause. Other errors stay as they are. After a timeout, it connects anew to see whether the server answers.
func (s Source) Explain(err error) error {
	if _, done := errors.AsType[*ExplainedError](err); done {
		return err
	}

	if errors.Is(err, sqldb.ErrUnconfirmed) { // the address was right, since the server has answered until the commit
		return &ExplainedError{text: advice.Textf("%s: %s", s.String(), unconfirmed(err)), err: err}
	}

	return explain(s.String(), system.MarkSlow(err, s.ping), server)
}

// unconfirmed says why it is not known whether a change was made.
func unconfirmed(err error) string {
	cause := "the connection was lost, or no answer came in time"
	if errors.Is(err, context.Canceled) {
		cause = "the command was interrupted"
	}

	return sqldb.ErrUnconfirmed.Error() + " (" + cause + ")"
}

func (s Source) ping(ctx context.Context) error {
	db, err := s.Open(ctx, false)
	if err != nil {
		return err
	}

	return db.Close()
}

// ExplainBroker does the same for a broker.
func ExplainBroker(name string, err error) error {
	return explain(name, err, func(err error) advice.Text { return advice.Prose(broker(err)) })
}

func explain(name string, err error, known func(error) advice.Text) error {
	if _, done := errors.AsType[*ExplainedError](err); done || err == nil {
		return err
	}
	text := known(err)
	if text == nil && system.IsSlow(err) {
		text = advice.Textf("%s, or allow more time with --timeout", system.SlowError{}.Error())
	}
	if text == nil {
		text = advice.Prose(network(err))
	}
	if text == nil {
		return err
	}
	return &ExplainedError{text: advice.Textf("%s: %s", name, text), err: err}
}

const (
	login     = "login refused: check user and password, and whether the server accepts that user from this host"
	startsNow = "the server is starting or stopping: try again in a moment"
	full      = "the server has no free connection: try again, or raise its limit"
	noAnswer  = "no answer in time: check host, port and firewalls, or allow more time with --timeout"
	hungUp    = "the server closed the connection: check that this is the right port, and the server's log"
	readOnly  = "the server accepts no writes: use the address of the primary"
	noVhost   = "the virtual host does not exist, or this user may not use it: check the end of the URL, and rabbitmqctl list_permissions"
)

var migrate = advice.Textf(`is this the database that the services use? If it is, run "%s"`, advice.Migrate.Flags("--apply"))

// server explains what a database answered.
func server(err error) advice.Text {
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
		return advice.Prose("no PostgreSQL answers there: check host and port, and sslmode in the URL")
	}
	return nil
}

func postgres(e *pgconn.PgError) advice.Text {
	switch e.Code {
	case "28P01", "28000":
		return advice.Prose(login)
	case "3D000":
		return advice.Prose("there is no such database: check the name at the end of the URL")
	case "42501":
		return advice.Textf("%s: %s", e.Message, postgresGrant(e))
	case "42P01", "42703":
		return advice.Textf("%s: %s", e.Message, migrate)
	case "53300":
		return advice.Prose(full)
	case "57P03", "57P01", "57P02":
		return advice.Prose(startsNow)
	case "25006":
		return advice.Prose(readOnly)
	}
	return advice.Textf("%s (SQLSTATE %s)", e.Message, e.Code)
}

func mySQL(e *mysql.MySQLError) advice.Text {
	switch e.Number {
	case 1045, 1698:
		return advice.Prose(login)
	case 1044:
		return advice.Textf("this user may not use the database: check the name after the slash, or %s", seeRoles)
	case 1049:
		return advice.Prose("there is no such database: check the name after the slash")
	case 1142, 1143, 1227:
		return advice.Textf("%s: %s", e.Message, mySQLGrant(e))
	case 1146, 1054:
		return advice.Textf("%s: %s", e.Message, migrate)
	case 1040, 1203:
		return advice.Prose(full)
	case 1053:
		return advice.Prose(startsNow)
	case 1290, 1836:
		return advice.Prose(readOnly)
	}
	return advice.Prose(e.Message)
}

func sqLite(e *sqlite.Error) advice.Text {
	switch e.Code() & 0xff {
	case sqlite3.SQLITE_NOTADB:
		return advice.Prose("the file is not an SQLite database: check the path")
	case sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED:
		return advice.Prose("another process has locked the file for a long time: try again, or find the " +
			"process with fuser")
	case sqlite3.SQLITE_READONLY, sqlite3.SQLITE_PERM:
		return advice.Prose("this user may not write to the file: run the command as the user of the service")
	case sqlite3.SQLITE_CANTOPEN:
		return advice.Prose("the file cannot be opened: check the path, and that this user may read and write " +
			"the file and its directory")
	}
	if strings.Contains(e.Error(), "no such table") || strings.Contains(e.Error(), "no such column") {
		return advice.Textf("%s: %s", strings.TrimSuffix(e.Error(), " (1)"), migrate)
	}
	return advice.Prose(e.Error())
}

// broker explains what a broker answered.
func broker(err error) string {
	if e, ok := errors.AsType[*brokerlogin.Error](err); ok {
		return e.Error()
	}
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
		return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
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

// Sentence returns the text of an error as an operator needs it: with commands instead of Go
// functions.
func Sentence(err error) advice.Text {
	if e, ok := errors.AsType[*inboxdriver.Error](err); ok && e.Claim.Consumer == "" && e.Claim.Key == "" {
		return advice.Without(err, e).For(advice.CLI).Mask(secret.Mask) // the operator knows the operation
	}
	return advice.Of(err).For(advice.CLI)
}
