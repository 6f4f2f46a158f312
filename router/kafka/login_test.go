package kafka

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestEachLoginHasTheNewestTokenAndTheExtensions(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	_, s, err := parseURL("kafka://a?sasl=OAUTHBEARER&sasl_extensions=cluster=c-1,pool=p&token_file=" + file)
	testkit.Must(t, err)

	mechanism := s.mechanism()
	for _, token := range []string{"first", "second"} {
		testkit.Must(t, os.WriteFile(file, []byte(token), 0o600))
		_, sent, err := mechanism.Authenticate(t.Context(), "a")
		testkit.Must(t, err)
		testkit.Says(t, string(sent), "Bearer "+token+"\x01cluster=c-1\x01pool=p\x01")
	}
}

func TestEachConnectionHasTheNewestAuthority(t *testing.T) {
	t.Parallel()
	authority := testkit.NewAuthority(t)
	server := &tls.Config{Certificates: []tls.Certificate{authority.Issue(t, "localhost")}}
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.TLS(server))
	testkit.Must(t, err)
	t.Cleanup(cluster.Close)

	file := testkit.NewAuthority(t).File
	connector := func(options ...kgo.Opt) func() error {
		config := Config{ClientOptions: options, Logger: new(testkit.Log).Logger()}
		b, err := newTransport("kafka+ssl://"+cluster.ListenAddrs()[0]+"?cacertfile="+file, config)
		testkit.Must(t, err)
		t.Cleanup(func() { b.Close() })

		return func() error { _, err := b.Connect(t.Context()); return err }
	}
	testkit.Must(t, connector(kgo.DialTLSConfig(&tls.Config{RootCAs: authority.Pool()}))()) // the user's option wins

	connect := connector()
	testkit.Says(t, fmt.Sprint(connect()), "cacertfile=FILE")
	testkit.Must(t, os.Rename(authority.File, file))
	testkit.Until(t, "the broker is trusted", func() bool { return connect() == nil })
}
