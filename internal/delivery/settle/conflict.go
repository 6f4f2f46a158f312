package settle

import (
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// FingerprintSetting is the field by which the user of an entry point chooses what copies have in common.
type FingerprintSetting struct {
	// Name of the field, such as "StackConfig.Fingerprint".
	Name string
	// Maker names what makes a value for the field, such as "Topic.FingerprintBy". Defaults to none: the value is a func.
	Maker string
	// IsSet says that the user has set the field.
	IsSet bool
	// ExplainTypes says how the type of a message differs from the first, and which key rule tells them apart. It may
	// return "". Defaults to none.
	ExplainTypes func(conflict error, m inbox.Message) string
}

// ExplainConflict adds the remedy to the error of a run whose message has other content than its claim. It returns every
// other error as it is.
func (s *Settler) ExplainConflict(out inbox.Outcome, err error, key string, m inbox.Message) error {
	if out != inbox.Conflict || !errors.Is(err, inbox.ErrConflict) {
		return err
	}
	if explain := s.config.Fingerprint.ExplainTypes; explain != nil {
		if text := explain(err, m); text != "" {
			return fmt.Errorf("%w; %s", s.explainContent(err, key, m), text)
		}
	}

	return s.explainContent(err, key, m)
}

func (s *Settler) explainContent(err error, key string, m inbox.Message) error {
	if !isContentConflict(err) {
		return err
	}

	setting := s.config.Fingerprint
	if setting.IsSet { // it may already leave out the members that a guess would name
		return fmt.Errorf("%w, or %s covers something that a resend changes, or was changed after the first message",
			err, setting.Name)
	}

	remedy := "set " + setting.Name
	if setting.Maker != "" {
		remedy += " with " + setting.Maker
	}

	var guess string
	if names := identity.PerSendMembers(m.Body(), key); len(names) > 0 {
		guess = fmt.Sprintf("; only a hash of the first is stored, but candidates for the difference are %q", names)
	}

	return fmt.Errorf("%w, or changed a resend; if resends differ, %s to compare only their stable part%s", err, remedy, guess)
}

// isContentConflict reports whether the cause of err is inbox.ErrConflict itself. A conflict of types or topics wraps that
// error, and has its own remedy.
func isContentConflict(err error) bool {
	e, ok := errors.AsType[*inbox.Error](err)
	return ok && e.Err == inbox.ErrConflict //nolint:errorlint // see above
}
