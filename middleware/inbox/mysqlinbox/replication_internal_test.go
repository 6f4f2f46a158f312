package mysqlinbox

import "testing"

func TestSemiSyncThatShowsCommitsEarlyIsNamed(t *testing.T) {
	for want, v := range map[string]variables{
		"rpl_semi_sync_master_wait_point": {"rpl_semi_sync_master_enabled": "ON", "rpl_semi_sync_master_wait_point": "AFTER_COMMIT"},
		"rpl_semi_sync_source_wait_point": {"rpl_semi_sync_source_enabled": "ON", "rpl_semi_sync_source_wait_point": "AFTER_COMMIT"},
		"":                                {"rpl_semi_sync_master_enabled": "OFF", "rpl_semi_sync_master_wait_point": "AFTER_COMMIT"},
	} {
		if got := v.earlyWaitPoint(); got != want {
			t.Errorf("%v: got %q, want %q", v, got, want)
		}
	}
}
