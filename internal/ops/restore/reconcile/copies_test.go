package reconcile

import (
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
)

func TestOnlyItsOwnLetterShowsThatACopyHasArrived(t *testing.T) {
	const restored = 10
	for name, tt := range map[string]struct {
		sent, letter int64
		intact, want bool
	}{
		"older letter":           {5, 4, false, false},
		"letter of the backup":   {5, 6, false, true},
		"letter of the replay":   {5, 11, false, false},
		"sent after the restore": {11, 0, false, true},
		"intact, with a letter":  {5, 11, true, true},
		"intact, without":        {11, 0, true, false},
	} {
		m := &Kept{Sent: recovery.Sent{Message: new(message.Message)}, LocalAt: time.Unix(tt.sent, 0)}
		if got := copyHasArrived(m, time.Unix(tt.letter, 0), time.Unix(restored, 0), tt.intact); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
