package service

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// fingerprintSetting returns the field that the letter of a conflict on this queue names.
func (a *App) fingerprintSetting(q *queue) settle.FingerprintSetting {
	hasOwn := slices.ContainsFunc(q.handlers, func(h *handler) bool { return h.fingerprint != nil })
	hasShared := a.config.Router.Stack.Fingerprint != nil

	if a.hostsRouter() || hasShared && !hasOwn {
		return settle.FingerprintSetting{Name: "Config.Router.Stack.Fingerprint", IsSet: hasShared, ExplainTypes: q.explainTypes}
	}

	return settle.FingerprintSetting{
		Name: "Options.Fingerprint", Maker: "Topic.FingerprintBy", IsSet: hasOwn, ExplainTypes: q.explainTypes,
	}
}

// explainTypes is for a key that identifies an order, although the order has several events. It names the types of the two
// messages, and the rule that gives each its own key.
func (q *queue) explainTypes(conflict error, m inbox.Message) string {
	types, differ := errors.AsType[identity.TypeConflictError](conflict)
	if !differ {
		return q.explainHiddenTypes(m)
	}

	header, first, own := types.Difference(m, q.knownTypes())
	if header == "" {
		return ""
	}

	text := fmt.Sprintf("this message has the %s %.200q, and the first one had ", header, own)
	if first == "" {
		text += "another"
	} else {
		text += fmt.Sprintf("%.200q", first)
	}
	if rule := joinedRule(q.options.Key, "header:"+header); rule != "" {
		text += fmt.Sprintf(": if they are two events, set Options.Key to %q", rule)
	}

	return text
}

// explainHiddenTypes is for a TypeFrom that only the fingerprint covers, so that no conflict shows the first message's type.
func (q *queue) explainHiddenTypes(m inbox.Message) string {
	typeFrom := ruleText(q.handlers[0].typeFrom)
	rule := joinedRule(q.options.Key, typeFrom)
	if q.shared || len(q.handlers) < 2 || typeFrom == "" || rule == "" {
		return ""
	}
	own, _ := q.typeOf(m)

	return fmt.Sprintf("if the first one had another type than %.200q, set Options.Key to %q", own, rule)
}

// knownTypes returns the types, routing keys and exchanges that the first message of a conflict is likely to have had.
func (q *queue) knownTypes() []string {
	known := q.matched.All()
	for _, h := range q.handlers {
		known = append(known, h.Type, h.binding.Key, h.binding.Exchange)
	}
	if q.declared != nil {
		known = slices.AppendSeq(known, maps.Keys(q.declared.types))
	}

	return known
}

// joinedRule returns a key rule with one more part in each of its sources. It returns "" if the rule has that part already, or
// cannot have it.
func joinedRule(rule, part string) string {
	key, err := inbox.ParseKey(rule)
	if err != nil || strings.Contains(rule, part) {
		return ""
	}

	var sources []string
	for rest := key.String(); rest != ""; rest = strings.TrimLeft(rest, ", ") {
		var parts string
		if inner, isJoin := strings.CutPrefix(rest, "join("); isJoin {
			parts, rest, _ = strings.Cut(inner, ")")
		} else {
			parts, rest, _ = strings.Cut(rest, ",")
		}
		sources = append(sources, "join("+parts+", "+part+")")
	}

	joined := strings.Join(sources, ", ")
	if _, err := inbox.ParseKey(joined); err != nil { // a quoted name may have a comma or a bracket
		return ""
	}

	return joined
}
