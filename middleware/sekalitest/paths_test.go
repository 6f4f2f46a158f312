package sekalitest_test

import (
	"context"
	"database/sql"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// TestAMistakeIsFoundWhereverItsFileIs has one mistake in files whose paths look like those of dependencies.
func TestAMistakeIsFoundWhereverItsFileIs(t *testing.T) {
	t.Parallel()
	s := sqlite(t)
	for file, h := range map[string]func(context.Context, *message.Message) error{
		"home_test.go":      inAHomeWithADomain,
		"vendor_test.go":    inAFolderNamedVendor,
		"module_test.go":    inAnotherModule,
		"goroutine_test.go": onAGoroutineOfAnotherModule,
	} {
		got := reported(t, func(t testing.TB) {
			sekalitest.Once(t, s, order(), func(*sql.DB) func(context.Context, *message.Message) error { return h })
		})
		if !strings.Contains(got, file) || !strings.Contains(got, "ignores the error") {
			t.Errorf("%s ignores the error of a write, and the kit says %q", file, got)
		}
	}
}

//line /home/ada@vienna.example/shop/home_test.go:1
func inAHomeWithADomain(ctx context.Context, _ *message.Message) error {
	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, _ = tx.ExecContext(ctx, sold)
	}
	return err
}

//line /src/vendor/shop/vendor_test.go:1
func inAFolderNamedVendor(ctx context.Context, _ *message.Message) error {
	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, _ = tx.ExecContext(ctx, sold)
	}
	return err
}

//line /go/pkg/mod/example.com/stock@v1.2.0/module_test.go:1
func inAnotherModule(ctx context.Context, _ *message.Message) error {
	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, _ = tx.ExecContext(ctx, sold)
	}
	return err
}

//line /go/pkg/mod/example.com/stock@v1.2.0/goroutine_test.go:1
func onAGoroutineOfAnotherModule(ctx context.Context, _ *message.Message) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_, _ = tx.ExecContext(ctx, sold)
	}()
	<-done
	return nil
}
