package mill

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/internal/hosted"
	"github.com/sekali-mq/sekali/router/internal/intake"
)

func TestTheLogNamesASubscriptionThatEndsBeforeItsService(t *testing.T) {
	stopped, stop := context.WithCancel(t.Context())
	stop()
	closed := make(chan *message.Message)
	close(closed)

	for service, want := range map[context.Context]bool{t.Context(): true, stopped: false} {
		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, nil))
		h := &Handler{call: new(hosted.Call), Name: "invoice", wanted: t.Context(), end: func() {}, subscription: intake.NewSubscription(t.Context())}
		h.subscription.Messages = closed

		NewBroker(NewHost(nil, logger), nil).read(service, service, h, intake.NewReader(nil, 1, nil, logger))

		if strings.Contains(log.String(), "handler=invoice") != want {
			t.Errorf("the log must name the handler: %t\n%s", want, &log)
		}
	}
}
