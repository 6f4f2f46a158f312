package inbox_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestReadyReportsStalledHandlers(t *testing.T) {
	for deadline, stalled := range map[time.Duration]bool{0: true, 5 * time.Minute: false} {
		dsn := sqliteDSN(t)
		synctest.Test(t, func(t *testing.T) {
			box := openWith(t, dsn, inbox.Config{Deadline: deadline})
			var early, late error
			_, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "k"}, func(context.Context) error {
				<-time.After(time.Second)
				early = box.Ready()
				<-time.After(13 * time.Second)
				late = box.Ready()
				return nil
			})
			if (late != nil) != stalled {
				t.Errorf("Deadline %s, after 14 s: %v", deadline, late)
			}

			if err := errors.Join(err, early, box.Ready()); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestReadyIgnoresFailingMessagesAndOperatorsPauses(t *testing.T) {
	dsn := sqliteDSN(t)
	synctest.Test(t, func(t *testing.T) {
		box := openWith(t, dsn, inbox.Config{})
		failFor30s := func() {
			for range 30 {
				<-time.After(time.Second)
				claim := inbox.Claim{Consumer: "stock", Key: "k"}
				_, _ = box.Do(t.Context(), claim, func(context.Context) error { return errors.New("no stock") })
				if err := box.Ready(); err != nil {
					t.Fatal(err)
				}
			}
		}

		failFor30s()
		_, err := box.Change(t.Context(), "stock", inbox.Change{Paused: new(true)}, inbox.Note{Who: "x", Why: "y"})
		if err != nil {
			t.Fatal(err)
		}
		failFor30s()
	})
}
