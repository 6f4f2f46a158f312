package mill

import (
	"log/slog"
	"runtime"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
)

// The handlers of a router can end before its Close has begun. That is rare, so the test has many rounds.
func TestAStopLogsNoError(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(16)) // with more threads than processors, any goroutine can be late

	log := watermill.NewCaptureLogger()
	pubSub := gochannel.NewGoChannel(gochannel.Config{}, nil)
	for range 3000 {
		h := NewHost(pubSub, slog.Default())
		r, err := h.NewRouter(message.RouterConfig{}, log)
		if err != nil {
			t.Fatal(err)
		}
		r.AddConsumerHandler("stock", "orders", pubSub, func(*message.Message) error { return nil })

		if _, err := h.Start(t.Context(), Events{Closed: func(error) {}}); err != nil {
			t.Fatal(err)
		}
		h.Running(t.Context())
		h.Stop()
	}

	if errs := log.Captured()[watermill.ErrorLogLevel]; len(errs) > 0 {
		t.Errorf("%d errors, such as %q", len(errs), errs[0].Msg)
	}
}
