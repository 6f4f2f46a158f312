package watermillcheck

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

// Warning is a risk with its fix, and the handlers or publishers that have it.
type Warning struct {
	Text     string
	Subjects []string
	Harm     Harm
}

// Harm says who must see a Warning.
type Harm int

// The harms.
const (
	// Logged is a surprise for the developer.
	Logged Harm = iota
	// Risk is a loss of messages that a check cannot rule out. Operators get a notice.
	Risk
	// Certain is a loss of messages that shows too late for a refusal, see Guard.warnAround. Operators get a problem.
	Certain
)

// Show passes a warning to operators, unless it is only for the log.
func (w Warning) Show(to *history.Recorder) {
	if w.Harm == Logged {
		return
	}

	text := w.Text
	if len(w.Subjects) > 0 {
		text += " (" + strings.Join(w.Subjects, ", ") + ")"
	}
	to.Notify(history.Notice{Text: text, Loses: w.Harm == Certain})
}

// findings has each text once, and each of its subjects once.
type findings struct {
	// inService says that the application has service.Config.AllowLoss, whose value is allowed.
	inService bool
	allowed   Loss

	warnings []Warning
	refusals []Warning
}

// result returns the warnings, and the refusals as one error.
func (f *findings) result() ([]Warning, error) {
	var errs []error
	for _, refusal := range f.refusals {
		errs = append(errs, fmt.Errorf("%s: %s", strings.Join(refusal.Subjects, ", "), refusal.Text))
	}

	return f.warnings, errors.Join(errs...)
}

// reporter adds the findings about one subject. If it is unsure, its refusals become warnings.
type reporter struct {
	to      *findings
	subject string
	unsure  bool
}

func (r reporter) refuse(reason string) {
	if r.unsure {
		r.warnOf(Risk, reason)
		return
	}
	r.to.refusals = r.add(r.to.refusals, Certain, reason)
}

func (r reporter) warn(reason string) { r.warnOf(Logged, reason) }

func (r reporter) warnOf(harm Harm, reason string) {
	r.to.warnings = r.add(r.to.warnings, harm, reason)
}

func (r reporter) add(found []Warning, harm Harm, reason string) []Warning {
	i := slices.IndexFunc(found, func(w Warning) bool { return w.Text == reason })
	if i < 0 {
		return append(found, Warning{Text: reason, Subjects: []string{r.subject}, Harm: harm})
	}
	found[i].Harm = max(found[i].Harm, harm)
	if !slices.Contains(found[i].Subjects, r.subject) {
		found[i].Subjects = append(found[i].Subjects, r.subject)
	}

	return found
}
