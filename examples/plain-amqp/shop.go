package main

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"os"
	"time"

	_ "github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

const (
	postgresVariable = "SEKALI_POSTGRES_URL"
	rabbitVariable   = "SEKALI_RABBITMQ_URL"
)

// There is no unique key, so a payment that is booked twice is counted, not refused.
const tables = "CREATE TABLE bookings (payment INTEGER NOT NULL, cents INTEGER NOT NULL)"

// shop has a database and two queues of its own.
type shop struct {
	server, name string // of the database
	dbURL        string
	db           *sql.DB // of the loop and the report
	brokerURL    string
	broker       *amqp.Connection // of the loop
	queue        string

	storedLetters int // in the service's table
}

func openShop(ctx context.Context) (*shop, error) {
	server, broker := os.Getenv(postgresVariable), os.Getenv(rabbitVariable)
	for _, v := range [][2]string{{postgresVariable, server}, {rabbitVariable, broker}} {
		if v[1] == "" {
			return nil, fmt.Errorf(`%s is not set: run scripts/services up && eval "$(scripts/services env)", or set it to the URL of a server of your own`, v[0])
		}
	}
	var token [4]byte
	_, _ = rand.Read(token[:]) // never fails
	s := &shop{server: server, brokerURL: broker, name: "sekali_plain_amqp_" + hex.EncodeToString(token[:])}
	s.queue = s.name
	if err := s.open(ctx); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// open creates the database and the queues, as they are before Sekali.
func (s *shop) open(ctx context.Context) error {
	u, err := url.Parse(s.server)
	if err != nil || u.Host == "" {
		return fmt.Errorf("%s cannot be read as postgres://user:password@host:port/database", postgresVariable)
	}
	if err := s.onServer(ctx, "CREATE DATABASE "+s.name); err != nil {
		return fmt.Errorf("create a database on the server of %s: %w", postgresVariable, err)
	}
	u.Path = "/" + s.name
	s.dbURL = u.String()
	if s.db, err = sql.Open("postgres", s.dbURL); err != nil {
		return err
	}
	if _, err := s.db.ExecContext(ctx, tables); err != nil {
		return err
	}
	if s.broker, err = amqp.Dial(s.brokerURL); err != nil {
		return fmt.Errorf("connect to the broker of %s: %w", rabbitVariable, err)
	}
	err = s.onChannel(func(ch *amqp.Channel) error {
		if _, err := ch.QueueDeclare(rabbit.DeadLetterQueue(s.queue), true, false, false, false, nil); err != nil {
			return err
		}
		_, err := ch.QueueDeclare(s.queue, true, false, false, false, amqp.Table{
			"x-dead-letter-exchange": "", "x-dead-letter-routing-key": rabbit.DeadLetterQueue(s.queue),
		})
		return err
	})
	if err != nil {
		return fmt.Errorf("declare the queues: %w", err)
	}
	return nil
}

func (s *shop) onServer(ctx context.Context, statement string) error {
	db, err := sql.Open("postgres", s.server)
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.ExecContext(ctx, statement)
	return err
}

func (s *shop) onChannel(f func(ch *amqp.Channel) error) error {
	ch, err := s.broker.Channel()
	if err != nil {
		return err
	}
	return errors.Join(f(ch), ch.Close())
}

// close deletes the database and the queues.
func (s *shop) close() {
	if s.broker != nil {
		_ = s.onChannel(func(ch *amqp.Channel) error {
			for _, name := range []string{s.queue, rabbit.DeadLetterQueue(s.queue)} {
				if _, err := ch.QueueDelete(name, false, false, false); err != nil {
					return err
				}
			}
			return nil
		})
		_ = s.broker.Close()
	}
	if s.db != nil {
		_ = s.db.Close()
	}
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	_ = s.onServer(ctx, "DROP DATABASE IF EXISTS "+s.name+" WITH (FORCE)")
}
