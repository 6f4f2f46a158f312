package endpoint

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// message shows a request to a key rule.
type message struct {
	header http.Header
	body   []byte

	malformed error // of a header that the rule has asked for
}

// Header implements inbox.Message. Idempotency-Key gives the same key with and without a rule.
func (m *message) Header(name string) (any, bool) {
	values := m.header.Values(name)
	if len(values) == 0 {
		return nil, false
	}

	value, ok := values[0], !slices.ContainsFunc(values, func(v string) bool { return v != values[0] })
	if strings.EqualFold(name, keyHeader) {
		value, ok = readKey(m.header)
	}
	if !ok {
		m.malformed = fmt.Errorf("header %s is malformed or repeated: %w", name, inbox.ErrUnreadable)
	}

	return value, true
}

// MessageID implements inbox.Message. A request has none.
func (*message) MessageID() string { return "" }

// Body implements inbox.Message.
func (m *message) Body() []byte { return m.body }

const keylessWarning = "a request has no usable idempotency key"

// headerKey returns the value of Idempotency-Key, or "" if the request needs none. Unless ok, it has answered.
func (x *exchange) headerKey() (key string, ok bool) {
	if key, ok = readKey(x.r.Header); !ok {
		x.refuse(x.w, badKey)
		return "", false
	}
	if key != "" {
		return key, true
	}

	x.warnOfUndeclaredKey()
	if !x.Optional {
		x.refuse(x.w, noKey)
	}

	return "", x.Optional
}

// ruleKey is headerKey for a declared rule. It logs and counts a refusal, because the sender of a webhook tells no one.
func (x *exchange) ruleKey() (key string, ok bool) {
	if len(x.body) == 0 && x.r.ContentLength > 0 && !hasParsedForm(x.r) {
		x.fail(broken, errBodyRead)
		return "", false
	}

	m := &message{header: x.r.Header, body: x.declaredBody()}
	found, err := inbox.ReadKey(x.KeyFunc, m) // no release has stored an alias for a request
	if m.malformed != nil {
		err = m.malformed
	}
	if found.Warning != "" {
		x.warn(&x.keyWarning, "a source of the idempotency key was passed over", errors.New(found.Warning))
	}

	switch {
	case err == nil:
		return found.Key, true
	case errors.Is(err, inbox.Skip):
		x.w.WriteHeader(http.StatusNoContent)
	case !errors.Is(err, inbox.ErrNoKey) && inbox.ClassOf(err) != driver.Permanent:
		x.fail(broken, err)
	case x.Optional && errors.Is(err, inbox.ErrNoKey) && !errors.Is(err, inbox.ErrUnreadable):
		x.warnOfUndeclaredKey()
		return "", true
	default:
		x.failure = err
		x.warn(&x.keyWarning, keylessWarning, err)
		x.refuse(x.w, newProblem(http.StatusBadRequest, "Missing or malformed idempotency key",
			fmt.Sprintf("Send one unique value in %s. Send the same value with each retry.", x.KeyFunc)))
	}

	return "", false
}

// declaredBody returns the body for a key rule or Config.Fingerprint. A form that outer middleware has parsed, as to
// check its signature, is encoded again.
func (x *exchange) declaredBody() []byte {
	if len(x.body) == 0 && hasParsedForm(x.r) {
		return []byte(x.r.PostForm.Encode())
	}

	return x.body
}

// keyLikeHeader matches the headers that senders repeat with each retry. X-Request-Id is new with each attempt.
var keyLikeHeader = regexp.MustCompile(
	`(?i)idempoten|(webhook|event|delivery|^svix|^ce|paypal-request|repeatability-request)[-_]id$|-delivery$`)

func (x *exchange) warnOfUndeclaredKey() {
	for name := range x.r.Header {
		if keyLikeHeader.MatchString(name) {
			x.warn(&x.keyWarning, keylessWarning, fmt.Errorf(
				`if its header %.80s identifies it, add "header:%.80s" to Key in endpoint.Config`, name, name))
			return
		}
	}
}
