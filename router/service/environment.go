package service

import (
	"context"

	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
)

// declareEnvironment stores Config.Environment, and refuses a database of another environment.
func (a *App) declareEnvironment(ctx context.Context) error {
	c := a.config
	mark, err := environment.Declare(ctx, a.link.Outbox, c.Name, c.Environment)
	if err == nil && mark.Refuses(c.Name, c.Environment) {
		return mark.Refusal("Config.Environment", c.Environment)
	}

	return err
}

// arrive withholds the waiting work if the database is a copy.
func (a *App) arrive(ctx context.Context, brokers []string) error {
	self := environment.Service{Name: a.config.Name, Environment: a.config.Environment, Brokers: brokers}
	return a.link.Environment.Arrive(ctx, self)
}
