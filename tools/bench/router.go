package main

import (
	"context"
	"database/sql"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
)

// onRouter is a consumer on router.New and pgxinbox, whose handler takes one message or batches.
func onRouter(batches bool) func(ctx context.Context, w work) error {
	return func(ctx context.Context, w work) error {
		s, config := stores[onPgx], inbox.Config{Service: "bench", Hooks: w.hooks(), Logger: errorsOnly}
		box, _, stop, err := s.inbox(ctx, w.Database, workers, sql.LevelReadCommitted, config)
		if err != nil {
			return err
		}
		defer stop()

		svc, err := router.New(w.Broker, box, router.Config{
			Concurrency: w.concurrency(), Prefetch: w.steadyPrefetch(), Logger: errorsOnly,
		})
		if err != nil {
			return err
		}

		if batches {
			err = svc.HandleBatch(w.Queue, func(ctx context.Context, msgs []*message.Message) (err error) {
				all := make([]event, len(msgs))
				for i, msg := range msgs {
					if all[i], err = decode(msg.Payload); err != nil {
						return err
					}
				}
				return applyAll(ctx, s.exec, all, 0, false)
			})
		} else {
			err = svc.Handle(w.Queue, func(msg *message.Message) error {
				if framesAbove.Load() == nil {
					noteFrames()
				}
				e, err := decode(msg.Payload)
				if err != nil {
					return err
				}
				return s.exec(msg.Context(), update, e.N)
			})
		}
		if err != nil {
			return err
		}
		return svc.Run(ctx)
	}
}
