package inbox

import "testing"

func TestEachNodeOfAURLGetsTheOldVirtualHost(t *testing.T) {
	t.Parallel()
	const want = "amqp://ada:p%40ss@a/%2F?heartbeat=5,amqp://ada:p%40ss@b/%2F?heartbeat=5"
	if got := inVirtualHost("amqp://ada:p%40ss@a,b/new?heartbeat=5", "/"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
