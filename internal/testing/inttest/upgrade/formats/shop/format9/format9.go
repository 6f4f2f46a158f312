// Package format9 has two programs on RabbitMQ, which store what no earlier recording has:
//
//   - [Service] runs jobs. With other queues and settings, it stores bodies in parts, withholds the work of a copy, reads a
//     topic exchange, and continues the work of hand-wired consumers.
//   - [Plain] is a Watermill router with only Sekali's middleware, which stores its events with their claims.
package format9

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// Columns defines the columns of the table "applied", which has the effects of Service.
const Columns = "id VARCHAR(50), attempt INTEGER, digest VARCHAR(64)"

// Job is the body of all messages of Service.
type Job struct {
	ID      string `json:"id"`
	Lane    string `json:"lane,omitempty"`
	Padding string `json:"padding,omitempty"`
}

// Message returns the job as its producer sends it. Its ID is also its event ID.
func (j Job) Message() amqp.Publishing {
	body, _ := json.Marshal(j) //nolint:errchkjson // it has only texts

	return amqp.Publishing{ContentType: "application/json", Headers: amqp.Table{"event_id": j.ID, "name": j.ID}, Body: body}
}

// Digest is what the job's effect notes of its padding.
func (j Job) Digest() string { return fmt.Sprintf("%x", sha256.Sum256([]byte(j.Padding))) }

// Service is one instance.
type Service struct {
	*shop.Shop

	App *service.App
	// Fault returns the error of a run, or nil. Set it before Run. Without it, every run succeeds.
	Fault func(id string, attempt int) error

	t testing.TB
}

// open starts on the tables as they are. The shop must be connected.
func open(t testing.TB, base *shop.Shop, c service.Config) *Service {
	t.Helper()
	c.Name = "shop"
	c.Logger = slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
	c.Router.Stack.InPlace = time.Millisecond
	c.Router.Stack.Delays = []time.Duration{time.Hour}
	c.Router.StartTimeout = shop.StartTimeout

	app, err := service.Open(t.Context(), base.ForService(), base.URL, c)
	shop.Must(t, err)
	t.Cleanup(func() { app.Close() })

	return &Service{Shop: base, App: app, t: t}
}

// Run runs the instance until stop is called.
func (s *Service) Run() (stop func()) { return format3.Run(s.t, s.App) }

// Send publishes jobs to a queue.
func (s *Service) Send(queue string, jobs ...Job) {
	s.t.Helper()
	for _, job := range jobs {
		s.Publish(queue, job.Message())
	}
}

func (s *Service) apply(ctx context.Context, job Job) error {
	if s.Fault != nil {
		if err := s.Fault(job.ID, inbox.Attempt(ctx)); err != nil {
			return err
		}
	}

	_, err := s.App.DB().ExecContext(ctx, InsertEffect(job, inbox.Attempt(ctx)))
	return err
}

// InsertEffect returns the statement that applies a job.
func InsertEffect(job Job, attempt int) string {
	return fmt.Sprintf("INSERT INTO applied VALUES ('%s', %d, '%s')", job.ID, attempt, job.Digest())
}

// AwaitEffects waits until each of these jobs has an effect.
func (s *Service) AwaitEffects(ids ...string) {
	s.t.Helper()
	for _, id := range ids {
		s.AwaitRows(1, "SELECT DISTINCT id FROM applied WHERE id = '"+id+"'")
	}
}

// declareQueue creates a queue without arguments, as its owner would.
func declareQueue(t testing.TB, s *shop.Shop, name string) {
	t.Helper()
	_, err := s.Channel.QueueDeclare(name, true, false, false, false, nil)
	shop.Must(t, err)
}
