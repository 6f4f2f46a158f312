package brokers

import (
	"context"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// echo subscribes to a new queue. Its func returns when a new message has passed through that queue.
func echo(t *testing.T, url string, c rabbit.ConnectionConfig) (*rabbit.Connection, func()) {
	t.Helper()
	conn, err := rabbit.NewConnection(url, c)
	testkit.Must(t, err)
	topology := &rabbit.Topology{QueueType: "classic"}
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: topology, CloseTimeout: time.Second})
	testkit.Must(t, err)
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = errors.Join(sub.Close(), pub.Close(), conn.Close()) })

	queue := testkit.Name(t)
	msgs, err := sub.Subscribe(t.Context(), queue)
	testkit.Must(t, err)

	return conn, func() {
		t.Helper()
		id := testkit.Name(t)
		testkit.Until(t, "a confirm", func() bool { return pub.Publish(queue, message.NewMessage(id, nil)) == nil })
		testkit.Until(t, "a delivery", func() bool { msg := receive(t, msgs); msg.Ack(); return msg.UUID == id })
	}
}

func TestFailover(t *testing.T) {
	t.Parallel()
	direct := testkit.NewVirtualHost(t)
	u, err := url.Parse(direct)
	testkit.Must(t, err)

	t.Run("ReadyTellsAFrozenBrokerFromAnEmptyQueue", func(t *testing.T) {
		t.Parallel()
		proxy := faultproxy.New(t, u.Host)
		idle, _ := echo(t, direct, rabbit.ConnectionConfig{})
		conn, pass := echo(t, strings.Replace(direct, u.Host, proxy.Addr(), 1), rabbit.ConnectionConfig{})
		pass()

		proxy.BlackHole()
		testkit.Until(t, "an error of Ready", func() bool { return conn.Ready() != nil })
		testkit.Until(t, "Ready with an empty queue", func() bool { return idle.Ready() == nil })

		proxy.Heal()
		pass()
		testkit.Until(t, "Ready", func() bool { return conn.Ready() == nil })
	})

	t.Run("FrozenAndDeadNodesAreLeft", func(t *testing.T) {
		t.Parallel()
		a, b, c := faultproxy.New(t, u.Host), faultproxy.New(t, u.Host), faultproxy.New(t, u.Host)
		list := strings.Replace(direct, u.Host, a.Addr()+","+b.Addr()+","+c.Addr(), 1)
		a.BlackHole()
		_, pass := echo(t, list+"?heartbeat=2", rabbit.ConnectionConfig{})
		pass()

		b.Down()
		pass()

		a.Heal()
		c.BlackHole()
		pass()
	})

	t.Run("CredentialsAreReadAtEachDial", func(t *testing.T) {
		t.Parallel()
		proxy := faultproxy.New(t, u.Host)
		password, _ := u.User.Password()
		var asked atomic.Int32
		_, pass := echo(t, "amqp://stranger:wrong@"+proxy.Addr()+u.Path, rabbit.ConnectionConfig{
			Credentials: func(context.Context) (string, string, error) {
				if asked.Add(1) == 1 {
					return "", "", errors.New("the vault is unavailable")
				}
				return u.User.Username(), password, nil
			},
		})
		pass()

		before := asked.Load()
		proxy.Cut()
		pass()
		if n := asked.Load() - before; n < 2 {
			t.Errorf("asked %d times for two new connections", n)
		}
	})

	t.Run("ChannelWithAnOverdueConfirmIsReplaced", func(t *testing.T) {
		t.Parallel()
		conn, proxy := throughProxy(t, "heartbeat=60", rabbit.ConnectionConfig{})
		pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
		testkit.Must(t, err)
		defer pub.Close()
		msg := message.NewMessage("1", nil)
		testkit.Must(t, pub.Publish("none", msg))

		proxy.BlackHole()
		ctx, cancel := context.WithTimeout(t.Context(), 8*time.Second)
		defer cancel()
		if err := pub.PublishEach(ctx, "none", msg)[0]; !errors.Is(err, rabbit.ErrUnknown) {
			t.Fatalf("without a confirm: %v", err)
		}

		const confirmSelect = "\x00\x55\x00\x0a"
		opened := proxy.LoseRequest(confirmSelect, 1)
		proxy.Heal()
		testkit.Must(t, pub.Publish("none", msg))
		select {
		case <-opened.Struck():
		default:
			t.Error("the next message took the same channel")
		}
	})

	t.Run("PasswordFile", func(t *testing.T) {
		t.Parallel()
		file := filepath.Join(t.TempDir(), "password")
		login := "amqp://" + u.User.Username() + ":wrong@" + u.Host + u.Path + "?password_file=" + url.QueryEscape(file)
		conn, err := rabbit.NewConnection(login, rabbit.ConnectionConfig{})
		testkit.Must(t, err)
		defer conn.Close()
		if err := conn.FindQueue(t.Context(), "none"); !errors.Is(err, os.ErrNotExist) {
			t.Fatalf("without the file: %v", err)
		}

		password, _ := u.User.Password()
		testkit.Must(t, os.WriteFile(file, []byte(password+"\n"), 0o600))
		testkit.Until(t, "a login", func() bool { return errors.Is(conn.FindQueue(t.Context(), "none"), rabbit.ErrNoQueue) })
	})
}
