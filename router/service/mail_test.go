package service_test

import (
	"bytes"
	"context"
	"net"
	"net/mail"
	"net/textproto"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/router/service"
)

// mailServer speaks enough SMTP for net/smtp.
type mailServer struct {
	addr  string
	close func()

	mu    sync.Mutex
	drops int                 // how many more mails it accepts without a reply
	ids   map[string][]string // the Message-IDs, by recipient
}

func listenForMail(t *testing.T, addr string, drops int) *mailServer {
	s, err := serveMail(addr, drops)
	testkit.Must(t, err)
	t.Cleanup(s.close)

	return s
}

func serveMail(addr string, drops int) (*mailServer, error) {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, err
	}
	s := &mailServer{addr: l.Addr().String(), drops: drops, ids: make(map[string][]string)}

	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			serving.Go(func() { s.serve(textproto.NewConn(conn)) })
		}
	})
	s.close = func() { l.Close(); serving.Wait() }

	return s, nil
}

func (s *mailServer) serve(c *textproto.Conn) {
	defer c.Close()
	for reply := "220 ready"; c.PrintfLine("%s", reply) == nil; {
		switch line, err := c.ReadLine(); {
		case err != nil:
			return
		case line == "QUIT":
			reply = "221 bye"
		case line == "DATA" && !s.receive(c):
			return
		default:
			reply = "250 ok"
		}
	}
}

func (s *mailServer) receive(c *textproto.Conn) (reply bool) {
	c.PrintfLine("354 go on")
	text, _ := c.ReadDotBytes()
	m, err := mail.ReadMessage(bytes.NewReader(text))
	if err != nil {
		return false
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	to := m.Header.Get("To")
	s.ids[to] = append(s.ids[to], m.Header.Get("Message-ID"))
	s.drops--

	return s.drops < 0
}

func (s *mailServer) received(to string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()

	return slices.Clone(s.ids[to])
}

func publishMails(t *testing.T, app *service.App, to ...string) {
	for _, to := range to {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
			return mails.Publish(ctx, app, Mail{To: to, Subject: "Your order", Text: "It has shipped."})
		}))
	}
}

func TestMailsArriveAfterTheServerRefusedConnections(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	db, addr := sqlite(t), testkit.ClosedAddress(t)
	config := service.Config{Name: "shop", Logger: log.Logger()}
	config.Router.Stack.Delays = []time.Duration{20 * time.Millisecond, time.Second}
	app := open(t, db, service.InProcess, config)
	sendMails(app, addr, nil)

	recipients := []string{"ana@a.example", "budi@b.example", "citra@c.example"}
	publishMails(t, app, recipients...)
	start(t, app)
	until(t, "each mail has failed", func() bool {
		return count(t, db.Pool, "sekali_calls") == 3 && log.Count("connection refused") >= 3
	})

	server := listenForMail(t, addr, 0)
	until(t, "all calls have ended", func() bool { return count(t, db.Pool, "sekali_calls WHERE state = 'open'") == 0 })
	for _, to := range recipients {
		if ids := server.received(to); len(ids) != 1 {
			t.Errorf("%s got %d mails, want 1", to, len(ids))
		}
	}
}

func TestARedriveSendsAMailWithItsFirstMessageID(t *testing.T) {
	t.Parallel()
	db, addr, b := sqlite(t), testkit.ClosedAddress(t), inprocess.New()
	t.Cleanup(func() { b.Close() })
	server := listenForMail(t, addr, 2)

	config := service.Config{Name: "shop", Migrate: true}
	config.Router.Stack.MaxAttempts, config.Router.Stack.Delays = 2, []time.Duration{time.Millisecond}
	config.Router.Concurrency = 1
	app, err := service.OpenOn(t.Context(), db, b, config)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })
	sendMails(app, addr, nil)

	publishMails(t, app, "ana@a.example")
	start(t, app)
	until(t, "the mail is a dead letter", func() bool { return count(t, db.Pool, "sekali_dead_letters") == 1 })
	if n := count(t, db.Pool, "sekali_calls WHERE state = 'uncertain'"); n > 0 {
		t.Fatalf("%d calls are uncertain", n)
	}

	_, err = app.Letters().Redrive(t.Context(), port.Queues(b), dlq.RedriveConfig{
		Filter: dlq.Filter{Queue: mails.Name, VirtualHost: b.Name()},
	})
	testkit.Must(t, err)
	until(t, "the call is done", func() bool { return count(t, db.Pool, "sekali_calls WHERE state = 'done'") == 1 })
	if ids := server.received("ana@a.example"); len(ids) != 3 || len(slices.Compact(ids)) != 1 {
		t.Errorf("Message-IDs %q, want one, three times", ids)
	}
}
