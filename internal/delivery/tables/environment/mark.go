package environment

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Mark is the environment of a database. The zero value means that it has none.
//
// All services of a database have one environment, because a relay sends the events of other services, too.
type Mark struct {
	Name string
	// Services have started with an environment, and must name one from then on.
	Services []string
}

var validName = regexp.MustCompile(`^[A-Za-z0-9._/-]{1,64}$`)

// CheckName refuses a name that a deployment has probably garbled, such as an unexpanded variable.
func CheckName(name string) error {
	if name != "" && !validName.MatchString(name) {
		return errors.New("use at most 64 ASCII letters, digits, '.', '_', '-' and '/'")
	}

	return nil
}

// Read returns the mark.
func Read(ctx context.Context, db *sqldb.DB) (mark Mark, err error) {
	err = db.ReadAlone(ctx, func(q *sqldb.Tx) { mark = selectMark(q, "") })
	if err != nil {
		return Mark{}, fmt.Errorf("read the database's environment: %w", err)
	}

	return mark, nil
}

// Declare records a service's environment, unless name is empty or the database has another environment. It returns the
// mark that the database has afterwards. Of simultaneous first declarations, one wins.
func Declare(ctx context.Context, db *sqldb.DB, service, name string) (Mark, error) {
	mark, err := Read(ctx, db)
	if err != nil || !mark.isExtendedBy(service, name) {
		return mark, err
	}

	err = db.Write(ctx, func(q *sqldb.Tx) error {
		mark = selectMark(q, " FOR UPDATE")
		if mark.isExtendedBy(service, name) {
			mark.Name = name
			mark.Services = append(mark.Services, service)
			updateMark(q, mark)
		}
		return nil
	})
	if err != nil {
		return Mark{}, fmt.Errorf("store the environment %q: %w", name, err)
	}

	return mark, nil
}

// isExtendedBy reports whether a service's declaration is new, and agrees with the mark.
func (m Mark) isExtendedBy(service, name string) bool {
	if m.Name == "" {
		return name != ""
	}

	return m.Name == name && !slices.Contains(m.Services, service)
}

// Refuses reports whether a service must not start. A service that has never named an environment may start without one:
// otherwise one service's new setting would stop the others of its database at their next restart.
func (m Mark) Refuses(service, name string) bool {
	if name == "" {
		return slices.Contains(m.Services, service)
	}

	return m.Name != "" && m.Name != name
}

// Refusal is the error for a refused service. setting is the field or flag that has its value.
func (m Mark) Refusal(setting, value string) error {
	change := advice.Environment.With(value)
	if value == "" {
		change = advice.Environment.Flags("--clear")
	}

	return advice.Errorf("the database belongs to the environment %q, but %s is %q: correct that, or the database's URL. "+
		"%s. To keep its rows, and use it here: %s",
		m.Name, setting, value, advice.OnCopy, change.Why())
}

func selectMark(q *sqldb.Tx, lock string) Mark {
	var name, services sql.NullString
	found := q.One([]any{&name, &services},
		"SELECT environment, environment_services FROM sekali_outbox_relay WHERE id = 0"+lock)
	if !found && q.Err == nil {
		q.Err = errors.New("the table sekali_outbox_relay has no row 0")
	}
	if name.String == "" {
		return Mark{}
	}

	mark := Mark{Name: name.String}
	for encoded := range strings.FieldsSeq(services.String) {
		service, err := url.QueryUnescape(encoded)
		if err != nil {
			q.Err = fmt.Errorf("column environment_services: %w", err)
		}
		mark.Services = append(mark.Services, service)
	}

	return mark
}

func updateMark(q *sqldb.Tx, mark Mark) {
	var encoded []string
	for _, service := range mark.Services {
		encoded = append(encoded, url.QueryEscape(service))
	}

	q.Exec("UPDATE sekali_outbox_relay SET environment = ?, environment_services = ? WHERE id = 0",
		mark.Name, strings.Join(encoded, " "))
}
