package service

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// celeryTask is a message of Celery's protocol 1 or 2.
type celeryTask struct {
	args, kwargs []byte
	workflow     []byte // the object that names the tasks to run next
	eta, expires string
}

// hasCeleryHeaders reports whether a message has the headers that protocol 2 requires.
func hasCeleryHeaders(h headers) bool { return h["task"] != "" && h["id"] != "" }

func parseCeleryTask(text []byte, h headers) (task celeryTask, ok bool) {
	if isSet(text, "task") {
		task = celeryTask{args: valueAt(text, "args"), kwargs: valueAt(text, "kwargs"), workflow: text}
		task.eta, _ = identity.Unquote(valueAt(text, "eta"))
		task.expires, _ = identity.Unquote(valueAt(text, "expires"))
	} else {
		task = celeryTask{args: valueAt(text, "0"), kwargs: valueAt(text, "1"), workflow: valueAt(text, "2")}
		task.eta, task.expires = h["eta"], h["expires"]
	}
	if h[wire.HeaderRedrive] != "" { // an operator wants the task to run
		task.expires = ""
	}

	return task, bytes.HasPrefix(task.args, []byte("[")) && bytes.HasPrefix(task.kwargs, []byte("{"))
}

// check is checkDemands for a handler that gets the value at path.
func (t celeryTask) check(path []string) (warning string, err error) {
	if len(path) == 0 { // the handler sees the whole body
		return "", t.checkTime()
	}

	if err := cmp.Or(t.checkArguments(path), t.checkWorkflow()); err != nil {
		return "", inbox.Permanent(fmt.Errorf(`%w, or read the whole body with the pointer ""`, err))
	}
	if isSet(t.workflow, "errbacks") {
		warning = "a Celery task has a link_error, which is never called: watch the dead letters instead"
	}

	return warning, t.checkTime()
}

// checkArguments refuses a task with arguments outside of path, which the handler would not get.
func (t celeryTask) checkArguments(path []string) error {
	const lost = "the Celery task has %s arguments, which the pointer of service.JSONAt leaves out: %s"

	switch positional := path[0] == "0" || strings.EqualFold(path[0], "args"); {
	case !positional && isSet(t.args):
		return fmt.Errorf(lost, "positional", "pass only keyword arguments")
	case positional && isSet(t.kwargs):
		return fmt.Errorf(lost, "keyword", "pass only positional arguments")
	case positional && len(path) > 1 && valueAt(t.args, "1") != nil:
		return fmt.Errorf(lost, "further positional", "pass one argument")
	}

	return nil
}

// checkWorkflow refuses a task whose worker has to start other tasks.
func (t celeryTask) checkWorkflow() error {
	if isSet(t.workflow, "chain") || isSet(t.workflow, "chord") || isSet(t.workflow, "callbacks") {
		return errors.New("the Celery task has a chain, chord or link, whose next tasks would never run: send it alone")
	}

	return nil
}

// checkTime delays a task until its eta, and refuses a task that has expired.
func (t celeryTask) checkTime() error {
	eta, etaErr := parseCeleryTime("eta", t.eta)
	expires, expiresErr := parseCeleryTime("expires", t.expires)

	switch now, err := time.Now(), cmp.Or(etaErr, expiresErr); {
	case err != nil:
		return inbox.Permanent(err)
	case t.expires != "" && now.After(expires):
		return inbox.Permanent(fmt.Errorf("the Celery task expired at %s: discard it, or redrive it to run it", t.expires))
	case eta.After(now):
		return inbox.RetryAfter(fmt.Errorf("the Celery task is %w before %s", txn.ErrNotDue, t.eta), eta.Sub(now))
	}

	return nil
}

// parseCeleryTime returns the zero time for an empty text. A time without a zone is in UTC, as for Celery's workers.
func parseCeleryTime(name, text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}

	for _, zone := range [...]string{"Z07:00", "Z0700", ""} {
		if at, err := time.Parse("2006-01-02T15:04:05"+zone, strings.Replace(text, " ", "T", 1)); err == nil {
			return at, nil
		}
	}

	return time.Time{}, fmt.Errorf("%s of the Celery task is %.60q: send a time as in RFC 3339", name, text)
}
