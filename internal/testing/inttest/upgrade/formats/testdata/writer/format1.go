//go:build 7a9ae20

package writer

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func pause(on bool) inbox.Change { return inbox.Change{Hold: &on} }

func writeRelease(t *testing.T, s *shop.Shop) shop.View {
	acts, err := s.Inbox.Acts(t.Context(), 100)
	shop.Must(t, err)

	view := shop.View{}
	shop.Add(view, "action", acts)
	return view
}
