package console

import (
	"net"
	"net/http"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestByDefaultOnlyLocalhostCanNameAUser(t *testing.T) {
	t.Parallel()
	const secret = "0123456789abcdef0123456789abcdef"

	p, err := (&proxyLogin{userHeader: "Remote-User", secret: secret}).checked(true)
	testkit.Must(t, err)
	for peer, trusted := range map[string]bool{"127.0.0.1": true, "::1": true, "::ffff:127.0.0.1": true, "127.0.0.6": false, "10.0.3.1": false} {
		r := &http.Request{RemoteAddr: net.JoinHostPort(peer, "1"), Host: "localhost", Header: http.Header{"Remote-User": {"bob"}}}
		r.Header.Set(proxySecretHeader, secret)
		if _, err := p.user(r, nil); isRefusal(err) == trusted {
			t.Errorf("by default, %s gets %v", peer, err)
		}
	}
}
