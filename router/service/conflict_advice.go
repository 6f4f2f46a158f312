package service

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/core/settle"
)

// fingerprintSetting returns the field that the letter of a conflict on this queue names.
func (a *App) fingerprintSetting(q *queue) settle.FingerprintSetting {
	hasOwn := slices.ContainsFunc(q.handlers, func(h *handler) bool { return h.fingerprint != nil })
	hasShared := a.config.Router.Stack.Fingerprint != nil

	if a.hostsRouter() || hasShared && !hasOwn {
		return settle.FingerprintSetting{Name: "Config.Router.Stack.Fingerprint", IsSet: hasShared}
	}

	return settle.FingerprintSetting{Name: "Options.Fingerprint", Maker: "Topic.FingerprintBy", IsSet: hasOwn}
}
