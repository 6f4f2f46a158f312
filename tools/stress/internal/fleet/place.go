package fleet

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// variables have the URLs of the servers.
var variables = map[string]string{
	"postgres": "SEKALI_POSTGRES_URL", "rabbitmq": "SEKALI_RABBITMQ_URL", "management": "SEKALI_RABBITMQ_MANAGEMENT_URL",
}

// Place is what one run has on the servers: a virtual host and databases. Two runs do not share any.
type Place struct {
	Broker string // URL of the virtual host

	driver, name string
	databases    []string
}

// NewPlace creates the virtual host. driver is that of database/sql for PostgreSQL.
func NewPlace(ctx context.Context, driver string) (*Place, error) {
	for _, variable := range variables {
		if os.Getenv(variable) == "" {
			return nil, fmt.Errorf(`%s is not set: run scripts/services up && eval "$(scripts/services env)", or set it to the URL of a server of your own`, variable)
		}
	}
	var token [4]byte
	_, _ = rand.Read(token[:]) // never fails
	p := &Place{driver: driver, name: "sekali_example_" + hex.EncodeToString(token[:])}
	u, err := url.Parse(os.Getenv(variables["rabbitmq"]))
	if err != nil || u.Host == "" {
		return nil, fmt.Errorf("%s is not of the form amqp://user:password@host:port/", variables["rabbitmq"])
	}
	u.Path = "/" + p.name
	p.Broker = u.String()
	if err := manage(ctx, http.MethodPut, "/api/vhosts/"+p.name, ""); err != nil {
		return nil, err
	}
	permissions := "/api/permissions/" + p.name + "/" + url.PathEscape(u.User.Username())
	if err := manage(ctx, http.MethodPut, permissions, `{"configure":".*","write":".*","read":".*"}`); err != nil {
		return nil, errors.Join(err, p.Clear(ctx))
	}
	return p, nil
}

// manage calls RabbitMQ's management API.
func manage(ctx context.Context, method, path, body string) error {
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(os.Getenv(variables["management"]), "/")+path, strings.NewReader(body))
	if err != nil {
		return fmt.Errorf("%s is no URL", variables["management"])
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("call RabbitMQ's management API: %w", err)
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s on RabbitMQ's management API: %s", method, path, response.Status)
	}
	return nil
}

// Database creates a database and returns its URL.
func (p *Place) Database(ctx context.Context, name string) (string, error) {
	u, err := url.Parse(os.Getenv(variables["postgres"]))
	if err != nil || u.Host == "" {
		return "", fmt.Errorf("%s is not of the form postgres://user:password@host:port/database", variables["postgres"])
	}
	name = p.name + "_" + name
	if err := p.onServer(ctx, "CREATE DATABASE "+name); err != nil {
		return "", fmt.Errorf("create a database on the server of %s: %w", variables["postgres"], err)
	}
	p.databases = append(p.databases, name)
	u.Path = "/" + name
	return u.String(), nil
}

func (p *Place) onServer(ctx context.Context, statement string) error {
	db, err := sql.Open(p.driver, os.Getenv(variables["postgres"]))
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.ExecContext(ctx, statement)
	return err
}

// Waiting counts the messages in queues that no consumer has.
func (p *Place) Waiting(queues ...string) (n int, err error) {
	err = p.OnBroker(func(ch *amqp.Channel) error {
		for _, name := range queues {
			q, err := ch.QueueDeclarePassive(name, true, false, false, false, nil)
			if err != nil {
				return fmt.Errorf("look at queue %q: %w", name, err)
			}
			n += q.Messages
		}
		return nil
	})
	return n, err
}

// OnBroker calls f with a channel.
func (p *Place) OnBroker(f func(ch *amqp.Channel) error) error {
	conn, err := amqp.DialConfig(p.Broker, amqp.Config{Dial: amqp.DefaultDial(5 * time.Second)})
	if err != nil {
		return fmt.Errorf("connect to the broker of %s: %w", variables["rabbitmq"], err)
	}
	defer conn.Close()
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	return f(ch)
}

// Clear deletes everything, also when ctx has ended. All children must have ended.
func (p *Place) Clear(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	errs := []error{manage(ctx, http.MethodDelete, "/api/vhosts/"+p.name, "")}
	for _, name := range p.databases {
		errs = append(errs, p.onServer(ctx, "DROP DATABASE IF EXISTS "+name+" WITH (FORCE)"))
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("clean up: %w", err)
	}
	return nil
}
