package inbox_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAPurgeObeysBothKeepAndUntil(t *testing.T) {
	const day = 24 * time.Hour
	const age = 10 * day
	now := time.Now()

	for name, c := range map[string]struct {
		options inbox.PurgeOptions
		want    inbox.Outcome // of a copy after the purge
	}{
		"only Keep retains":  {inbox.PurgeOptions{Keep: 2 * age, Until: now.Add(-day)}, inbox.Duplicate},
		"only Until retains": {inbox.PurgeOptions{Keep: day, Until: now.Add(-2 * age)}, inbox.Duplicate},
		"neither retains":    {inbox.PurgeOptions{Keep: day, Until: now}, inbox.Processed},
	} {
		t.Run(name, func(t *testing.T) {
			db, box := openPool(t, sqliteDSN(t), inbox.Config{})
			claim := inbox.Claim{Consumer: "stock", Key: "k"}
			_, err := box.Do(t.Context(), claim, noEffect)
			testkit.Must(t, err)
			_, err = db.Exec("UPDATE processed_messages SET processed_at = processed_at - ?", age.Milliseconds())
			testkit.Must(t, err)

			_, err = box.Purge(t.Context(), "stock", c.options)
			testkit.Must(t, err)

			if out, err := box.Do(t.Context(), claim, noEffect); out != c.want {
				t.Errorf("the copy is %s (%v), want %s", out, err, c.want)
			}
		})
	}
}
