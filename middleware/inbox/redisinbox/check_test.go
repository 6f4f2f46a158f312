package redisinbox_test

import (
	"bufio"
	"cmp"
	"io"
	"net"
	"os/exec"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
)

func TestPermissionsWorkOrAreRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	_, admin, _ := rig(t, redisinbox.Config{})

	for rules, works := range map[string]bool{
		"~* +@all -@dangerous": true,
		"~sekali:* +@read +@write +@transaction +eval +evalsha +time +ping": true,
		"~* +@all -@scripting":   false,
		"~* +@all -@transaction": false,
		"~* +@all -evalsha":      false,
		"~* +@all -time":         false,
		"~shop:* +@all":          false,
	} {
		t.Run(rules, func(t *testing.T) {
			ctx := t.Context()
			if err := admin.ACLSetUser(ctx, "shop", strings.Fields("reset on >test "+rules)...).Err(); err != nil {
				t.Fatal(err)
			}
			client := redis.NewClient(&redis.Options{Addr: admin.Options().Addr, Username: "shop", Password: "test"})
			defer client.Close()

			box, err := redisinbox.Open(ctx, client, redisinbox.Config{Config: inbox.Config{Service: "shop"}})
			if !works {
				wantRefusal(t, err, "ACL SETUSER")
				return
			}
			if err != nil {
				t.Fatal(err)
			}

			for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
				registered := box.Register(ctx, inbox.Consumer{Name: "acl", Queue: "acl"})
				if got, err := box.Do(ctx, inbox.Claim{Consumer: "acl", Key: rules}, none); got != want {
					t.Errorf("%v, want %v: %v", got, want, cmp.Or(registered, err))
				}
			}
		})
	}
}

func TestARedisThatEvictsKeysIsRefused(t *testing.T) {
	t.Parallel()
	_, client, _ := rig(t, redisinbox.Config{}) // a server of this test's own
	openWith := func(memory, policy string) error {
		testkit.Must(t, client.ConfigSet(t.Context(), "maxmemory", memory).Err())
		testkit.Must(t, client.ConfigSet(t.Context(), "maxmemory-policy", policy).Err())
		_, err := redisinbox.Open(t.Context(), client, redisinbox.Config{Config: inbox.Config{Service: "shop"}})
		return err
	}

	wantRefusal(t, openWith("100mb", "allkeys-lru"), "noeviction")
	wantRefusal(t, openWith("100mb", "volatile-ttl"), "noeviction")
	testkit.Must(t, openWith("100mb", "noeviction"))
	testkit.Must(t, openWith("0", "allkeys-lru")) // without a limit, nothing is evicted
}

func TestClusterModeIsRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	testkit.Program(t, "redis-server")
	port, bus := freePorts(t)

	server := exec.CommandContext(t.Context(), "redis-server", "--bind", "127.0.0.1", "--port", port,
		"--cluster-enabled", "yes", "--cluster-port", bus, "--dir", t.TempDir())
	log, err := server.StdoutPipe()
	if err = cmp.Or(err, server.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	awaitLine(t, log, "Ready to accept")

	client := redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + port})
	defer client.Close()
	if err := client.ClusterAddSlotsRange(t.Context(), 0, 16383).Err(); err != nil {
		t.Fatal(err)
	}

	_, err = redisinbox.Open(t.Context(), client, redisinbox.Config{})
	wantRefusal(t, err, "cluster mode")
}

func freePorts(t *testing.T) (first, second string) {
	t.Helper()
	for _, port := range []*string{&first, &second} {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		_, *port, _ = net.SplitHostPort(l.Addr().String())
	}
	return first, second
}

func awaitLine(t *testing.T, log io.Reader, text string) {
	t.Helper()
	for lines := bufio.NewScanner(log); lines.Scan(); {
		if strings.Contains(lines.Text(), text) {
			return
		}
		t.Log(lines.Text())
	}
	t.Fatal("the server exited")
}

func wantRefusal(t *testing.T, err error, fix string) {
	t.Helper()
	if err == nil || inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), fix) {
		t.Errorf("want a configuration error with %q: %v", fix, err)
	}
}
