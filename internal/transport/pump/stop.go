package pump

import (
	"context"
	"time"
)

// DelayStops lets each Feed go on delivering while its BeforeStop runs, for at most limit. That time counts towards the
// CloseTimeout, of which it takes at most a quarter. Call it before Subscribe.
func (s *Subscriber) DelayStops(limit time.Duration) {
	s.stopDelay = min(limit, s.config.CloseTimeout/4)
}

// BeforeStop sets what runs before Stopping ends. It runs only after Subscriber.DelayStops.
func (f *Feed) BeforeStop(finish func()) { f.beforeStop.Store(&finish) }

// feedUntil returns a Feed that stops after asked has ended. The caller must end asked.
func (s *Subscriber) feedUntil(asked context.Context, h Handler) *Feed {
	if s.stopDelay == 0 {
		return newFeed(asked, s.config, s.logger, h)
	}

	stopping, stop := context.WithCancel(context.WithoutCancel(asked))
	f := newFeed(stopping, s.config, s.logger, h)
	f.asked = asked.Done()
	context.AfterFunc(asked, func() {
		defer time.AfterFunc(s.config.CloseTimeout, f.abandon).Stop()
		defer time.AfterFunc(s.stopDelay, stop).Stop()

		if finish := f.beforeStop.Load(); finish != nil {
			(*finish)()
		}
		stop()
		<-f.ended
	})

	return f
}
