package cli

import "testing"

func TestRepeatSkipsOnlyTheRetriesThatItHasRun(t *testing.T) {
	t.Parallel()
	everywhere(t, func(_ *testing.T, s *shop) {
		s.storeWaiting("4711")
		s.storeWaiting("4712")
		s.call("retries", "run", "1", "--why", "x").wants(exitDone)
		s.exec("DELETE FROM sekali_queued WHERE id <= 2") // the consumer has run them

		s.call("retries", "run", "2", "3", "--why", "x").wants(exitFailed, "retry 2 no longer waits")
		s.wantRows("sekali_actions WHERE action = 'retry run'", 1)
		s.call("retries", "run", "1", "3", "--why", "x").wants(exitDone, "skipped retry 1", "Retry 3 is due now")
	})
}
