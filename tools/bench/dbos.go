package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/dbos-inc/dbos-transact-golang/dbos"
	amqp "github.com/rabbitmq/amqp091-go"
)

// dbosStages is how many workflows are unfinished for each handler: one being stored, one waiting, one in its
// transaction, and one recording its result. So a handler never waits for the bookkeeping of a workflow.
const dbosStages = 4

// dbosConsumer runs each message as a workflow with one transactional step.
type dbosConsumer struct {
	work     work
	source   *dbos.DataSource
	handlers chan struct{} // has an element for each running step, because DBOS does not limit workflows outside its queues
}

// onDBOS acknowledges a message once its workflow is stored, and lets the workflow run in the background. The message's
// key is the workflow's ID. Without a Conductor key, DBOS connects only to the database.
func onDBOS(ctx context.Context, w work) error {
	pool, err := openPgx(ctx, w.Database, int32(2*w.concurrency()+spare))
	if err != nil {
		return err
	}
	defer pool.Close()

	engine, err := dbos.NewContext(context.WithoutCancel(ctx), dbos.Config{
		AppName: "bench", ApplicationVersion: "1", SystemDBPool: pool, Logger: errorsOnly,
	})
	if err != nil {
		return err
	}
	source, err := dbos.NewDataSource(engine, pool) // on the same pool, a step and its checkpoint share one commit
	if err != nil {
		return err
	}
	c := &dbosConsumer{work: w, source: source, handlers: make(chan struct{}, w.concurrency())}
	dbos.RegisterWorkflow(engine, c.workflow)
	if err := dbos.Launch(engine); err != nil {
		return err
	}

	return errors.Join(c.consume(ctx, engine), dbos.Shutdown(engine, time.Minute))
}

// consume starts workflows until ctx ends or one of them fails, and then waits for the others.
func (c *dbosConsumer) consume(ctx context.Context, engine dbos.Context) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	var running sync.WaitGroup
	unfinished := make(chan struct{}, dbosStages*c.work.concurrency())
	err := consume(ctx, c.work.withoutTurns(), c.work.concurrency(), func(d amqp.Delivery) error {
		e, err := decode(d.Body)
		if err != nil {
			return err
		}

		unfinished <- struct{}{}
		handle, err := dbos.RunWorkflow(engine, c.workflow, e, dbos.WithWorkflowID(e.ID))
		if err != nil {
			<-unfinished
			return err
		}
		running.Go(func() {
			if _, err := handle.GetResult(); err != nil {
				fail(err)
			}
			<-unfinished
		})

		return nil
	})
	running.Wait()

	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		return errors.Join(err, cause)
	}

	return err
}

func (c *dbosConsumer) workflow(ctx dbos.Context, e event) (bool, error) {
	c.handlers <- struct{}{}
	defer func() { <-c.handlers }()

	done, err := dbos.RunAsTransaction(ctx, c.source, func(ctx context.Context, tx dbos.Tx) (bool, error) {
		_, err := tx.Exec(ctx, update, e.N)
		return err == nil, err
	})
	if err == nil {
		c.work.settle()
	}

	return done, err
}
