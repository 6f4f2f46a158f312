package main

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

// riverAhead is the most jobs that wait in River's table. Without a limit, the AMQP loop would insert the whole backlog
// between two turns, where nothing measures it.
const riverAhead = batchPrefetch

// riverArgs is a message as a job, which is unique by its key.
type riverArgs struct {
	Key   string `json:"key"   river:"unique"`
	Event event  `json:"event"`
}

// Kind implements river.JobArgs.
func (riverArgs) Kind() string { return "order" }

// InsertOpts implements river.JobArgsWithInsertOpts. By default, a completed job also keeps out its duplicates.
func (riverArgs) InsertOpts() river.InsertOpts {
	return river.InsertOpts{UniqueOpts: river.UniqueOpts{ByArgs: true}}
}

// riverConsumer stores messages as jobs, and works them.
type riverConsumer struct {
	river.WorkerDefaults[riverArgs]

	work    work
	pool    *pgxpool.Pool
	client  *river.Client[pgx.Tx]
	waiting chan struct{} // has an element for each job that is not done
}

// onRiver acknowledges each batch of messages after its jobs are committed.
func onRiver(ctx context.Context, w work) error {
	pool, err := openPgx(ctx, w.Database, workers+spare)
	if err != nil {
		return err
	}
	defer pool.Close()

	driver := riverpgxv5.New(pool)
	migrator, err := rivermigrate.New(driver, &rivermigrate.Config{Logger: errorsOnly})
	if err != nil {
		return err
	}
	if _, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil); err != nil {
		return err
	}

	c := &riverConsumer{work: w, pool: pool, waiting: make(chan struct{}, riverAhead)}
	kinds := river.NewWorkers()
	river.AddWorker(kinds, c)
	c.client, err = river.NewClient(driver, &river.Config{
		FetchCooldown:     river.FetchCooldownMin, // the default would allow each worker ten jobs a second
		FetchPollInterval: 20 * time.Millisecond,  // as in River's own benchmark
		Queues:            map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: w.concurrency()}},
		Workers:           kinds,
		Logger:            errorsOnly,
	})
	if err != nil {
		return err
	}

	unending := context.WithoutCancel(ctx) // a shutdown lets a job finish
	if err := c.client.Start(unending); err != nil {
		return err
	}
	err = consumeBatches(ctx, w.withoutTurns(), func(ds []amqp.Delivery) error { return c.insert(unending, ds) })

	return errors.Join(err, c.client.Stop(unending))
}

// insert stores a batch with one InsertMany.
func (c *riverConsumer) insert(ctx context.Context, ds []amqp.Delivery) error {
	jobs := make([]river.InsertManyParams, 0, len(ds))
	seen := make(map[string]bool, len(ds))
	for _, d := range ds {
		e, err := decode(d.Body)
		if err != nil {
			return err
		}
		if seen[e.ID] {
			continue
		}
		seen[e.ID] = true
		c.waiting <- struct{}{}
		jobs = append(jobs, river.InsertManyParams{Args: riverArgs{Key: e.ID, Event: e}})
	}

	results, err := c.client.InsertMany(ctx, jobs)
	for _, result := range results {
		if result.UniqueSkippedAsDuplicate {
			<-c.waiting
		}
	}

	return err
}

// Work implements river.Worker. The job is completed in the transaction of its effect, or a crash would repeat the effect.
func (c *riverConsumer) Work(ctx context.Context, job *river.Job[riverArgs]) error {
	err := pgx.BeginFunc(ctx, c.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, update, job.Args.Event.N); err != nil {
			return err
		}
		_, err := river.JobCompleteTx[*riverpgxv5.Driver](ctx, tx, job)
		return err
	})
	if err != nil {
		return err
	}

	<-c.waiting
	c.work.settle()

	return nil
}
