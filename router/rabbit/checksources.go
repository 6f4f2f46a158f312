package rabbit

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shell"
)

// A queue gets a setting from up to three sources: its argument, its policy and its operator policy. Each is changed in
// another way, so a finding names the source of the value that it blames.

// sourceKind says where a setting comes from.
type sourceKind int

const (
	fromArgument sourceKind = iota
	fromPolicy
	fromOperatorPolicy
	fromEitherPolicy // the queue has both, and the user may not read the operator policy
)

// source is one place that gives a setting a value.
type source struct {
	kind  sourceKind
	label string
	value any
}

// sources returns the places that set a setting, whether their value is in force or not.
func (q *queueInfo) sources(name string) (all []source) {
	if value, set := q.Arguments["x-"+name]; set {
		all = append(all, source{fromArgument, "the queue's argument x-" + name, value})
	}
	merged, set := q.Policies[name]
	if !set {
		return all
	}

	policy := source{fromPolicy, fmt.Sprintf("policy %q", q.Policy), merged}
	operator := source{fromOperatorPolicy, fmt.Sprintf("operator policy %q", q.OperatorPolicy), merged}
	switch {
	case q.OperatorPolicy == "":
		return append(all, policy)
	case q.Policy == "":
		return append(all, operator)
	case q.operatorDefinition == nil:
		return append(all, source{fromEitherPolicy, policy.label + " or " + operator.label, merged})
	}

	operator.value = q.operatorDefinition[name]
	if own, read := q.definition[name]; read {
		policy.value = own
		all = append(all, policy)
	} else if operator.value != merged {
		all = append(all, policy)
	}
	if operator.value != nil {
		all = append(all, operator)
	}

	return all
}

// setBy names the sources of a setting's value, which is a string or an int64, in parentheses after a space.
func (q *queueInfo) setBy(name string, value any) string {
	if n, isNumber := value.(int64); isNumber {
		value = float64(n) // as in JSON
	}

	var labels []string
	for _, s := range q.sources(name) {
		if s.value == value {
			labels = append(labels, s.label)
		}
	}
	if len(labels) == 0 {
		return " (the broker's default)"
	}

	return " (set by " + strings.Join(labels, " and ") + ")"
}

// removal says how to remove a setting from this source.
func (s source) removal(name string) string {
	if s.kind == fromArgument {
		return "when it is empty, delete the queue and declare it without x-" + name
	}

	return "remove " + name + " from " + s.label
}

// without says how to remove a setting from all its sources.
func (q *queueInfo) without(name string) string {
	var steps []string
	for _, s := range q.sources(name) {
		steps = append(steps, s.removal(name))
	}

	return strings.Join(steps, "; and ")
}

// withoutLimit says how to remove the delivery limit. Any source that has a limit beats those that have none.
func (q *queueInfo) withoutLimit() string {
	const name = "delivery-limit"
	none := unlimited
	if q.server >= 4 {
		none = -1
	}

	var steps []string
	needsPolicy := q.server >= 4 // against the default limit
	policyLimits := false
	for _, s := range q.sources(name) {
		n, _ := whole(s.value)
		switch {
		case n >= unlimited, n < 0 && q.server >= 4:
			needsPolicy = false
		case s.kind == fromPolicy:
			policyLimits = true
		case s.kind == fromArgument && q.server >= 4:
			steps = append(steps, "no policy lifts the argument, so when the queue is empty, delete it and declare it "+
				"with x-delivery-limit -1")
			needsPolicy = false
		default:
			steps = append(steps, s.removal(name))
		}
	}
	if needsPolicy || policyLimits {
		steps = append(steps, q.policy(map[string]any{name: none}))
	}

	return strings.Join(steps, "; and ")
}

// rejectingPublishes says how a full queue gets the overflow reject-publish. A policy does not beat an operator policy,
// nor the argument of a classic queue.
func (q *queueInfo) rejectingPublishes() string {
	const name, wanted = "overflow", "reject-publish"

	var steps []string
	for _, s := range q.sources(name) {
		yieldsToPolicy := s.kind == fromPolicy || s.kind == fromArgument && q.Type == "quorum"
		if s.value != wanted && !yieldsToPolicy {
			steps = append(steps, s.removal(name))
		}
	}

	return strings.Join(append(steps, q.policy(map[string]any{name: wanted})), "; and ")
}

// policy returns the command that adds settings to the queue's policy. Of several policies, only the one with the
// highest priority counts, so the command repeats the present settings. The operator policy stays in force beside it.
func (q *queueInfo) policy(add map[string]any) string {
	all := make(map[string]any)
	for name := range q.Policies {
		sources := q.sources(name)
		own := slices.IndexFunc(sources, func(s source) bool { return s.kind == fromPolicy || s.kind == fromEitherPolicy })
		if own >= 0 {
			all[name] = sources[own].value
		}
	}
	maps.Copy(all, add)

	definition, err := json.Marshal(all)
	if err != nil {
		return "set a policy" // cannot happen, because it came from JSON
	}
	return shell.Command("rabbitmqctl set_policy -p "+shell.Quote(q.vhost)+" --priority 100 --apply-to queues", "",
		shell.Quote(q.Name), shell.Quote("^"+regexp.QuoteMeta(q.Name)+"$"), shell.Quote(string(definition)))
}
