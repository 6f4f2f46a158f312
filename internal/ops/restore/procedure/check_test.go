package procedure

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

func TestCheckTellsANewRestoreFromTheRecordedOne(t *testing.T) {
	never := &database{lastHeartbeat: minutes(-60)}
	held := restoredDB("stock", recovery.Hold)
	done := restoredDB("stock", recovery.Done)
	newAt := func(at time.Time) recovery.Restore { return recovery.Restore{At: at, Phase: recovery.Hold} }
	var refused recovery.Restore

	for name, tt := range map[string]struct {
		config Config
		d      *database
		now    time.Time
		behind int64
		want   recovery.Restore
		says   string
	}{
		"first, rounded up":    {Config{}, never, noon.Add(-time.Millisecond), 0, newAt(noon), ""},
		"first, given time":    {Config{At: minutes(-5)}, never, noon, 0, newAt(minutes(-5)), ""},
		"in the future":        {Config{At: minutes(2)}, never, noon, 0, refused, "error: *in the future*"},
		"time of the backup":   {Config{At: minutes(-60)}, never, noon, 0, refused, "error: *too early*"},
		"later than recorded":  {Config{At: minutes(5)}, done, minutes(9), 1, newAt(minutes(5)), ""},
		"fresh record":         {Config{}, held, minutes(60), 0, held.restore, "warning: stock has begun*"},
		"old record":           {Config{}, done, minutes(61), 0, refused, "error: *a backup would have*"},
		"old record, named":    {Config{At: noon}, done, minutes(61), 0, done.restore, ""},
		"behind in the hold":   {Config{At: noon}, held, noon, 1, held.restore, ""},
		"behind after it":      {Config{At: noon}, done, noon, 1, refused, "error: *1 counter behind*12:00:01Z*"},
		"behind, wait skipped": {skip(stepDrain), done, noon, 1, done.restore, "warning: *"},
	} {
		got, found, err := chooseRestore(tt.config, tt.d, tt.now, tt.behind)
		match(t, name, printed(found, err), tt.says)
		if err == nil {
			equal(t, name, got, tt.want)
		}
	}
}

func TestCheckRefusesABackupWhoseMessagesHaveExpired(t *testing.T) {
	for name, tt := range map[string]struct {
		config Config
		kept   retention
		want   string
	}{
		"kept since the backup": {Config{}, retention{"shop", minutes(-59), time.Minute}, ""},
		"idle producer":         {Config{}, retention{"shop", noon, time.Hour}, "warning: *"},
		"expired":               {Config{}, retention{"shop", noon, time.Minute}, "error: *expired*--force"},
		"forced":                {Config{Force: true}, retention{"shop", noon, time.Minute}, "warning: *"},
		"restored producer":     {Config{Restored: []string{"shop"}}, retention{"shop", noon, time.Minute}, ""},
	} {
		match(t, name, printed(decideRetention(tt.config, &database{lastHeartbeat: minutes(-60)}, tt.kept, noon)), tt.want)
	}
}

func TestCheckDatesTheBackup(t *testing.T) {
	for name, tt := range map[string]struct {
		heartbeat, declared, want time.Time
		caughtUp                  bool
	}{
		"by its heartbeat":   {minutes(-60), time.Time{}, minutes(-60), true},
		"as declared":        {minutes(-60), minutes(-90), minutes(-90), true},
		"heartbeat replaced": {minutes(5), time.Time{}, minutes(-1), false},
	} {
		d := restoredDB("stock", recovery.Replay)
		d.lastHeartbeat = tt.heartbeat
		equal(t, name, dateDatabaseLoss(d, tt.declared), reconcile.LossTimes{Intact: tt.want, Over: noon, CaughtUp: tt.caughtUp})
	}
}

func TestCheckRefusesEffectsOutsideADatabaseWithoutKeepSent(t *testing.T) {
	for name, tt := range map[string]struct {
		calls, published, force bool
		want                    string
	}{
		"only writes": {},
		"calls":       {calls: true, want: "error: *its calls*--force*"},
		"publishes":   {published: true, want: "error: *the events and timers*--force*"},
		"forced":      {calls: true, force: true, want: "stock *take effect twice"},
	} {
		doubled, err := decideDoubles(Config{Force: tt.force}, "stock", tt.calls, tt.published)
		match(t, name, doubled+printed(findings{}, err), tt.want)
	}
}
