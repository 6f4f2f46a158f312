package format9

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// The queues of the service whose database is copied.
const (
	// Errands has lanes, and Steps is ordered by numbers.
	Errands = "errands"
	Steps   = "steps"
	// Notes gets the events, and Reminders the timers. Neither has a consumer.
	Notes     = "notes"
	Reminders = "reminders"
)

// OpenErrands returns a service that can have each kind of waiting message.
func OpenErrands(t testing.TB, base *shop.Shop) *Service {
	t.Helper()
	s := open(t, base, service.Config{})
	declareQueue(t, base, Notes)
	declareQueue(t, base, Reminders)
	service.Handle(s.App, service.Topic[Job]{Name: Errands}, s.apply, service.Options{Lane: "json:/lane"})
	service.Handle(s.App, service.Topic[Job]{Name: Steps}, s.apply, service.Options{Order: &order.Config{}})

	return s
}

// SendStep publishes the job "step-NUMBER". All steps are in one group.
func (s *Service) SendStep(number int) {
	s.t.Helper()
	p := Job{ID: "step-" + strconv.Itoa(number)}.Message()
	p.Headers["sekali_group"] = "steps"
	p.Headers["sekali_number"] = strconv.Itoa(number)
	s.Publish(Steps, p)
}

// WriteEventAndTimer commits an event for Notes, and a timer for Reminders that is due in a day. Both have this ID.
func (s *Service) WriteEventAndTimer(id string) {
	s.t.Helper()
	shop.Must(s.t, s.App.InTx(s.t.Context(), func(ctx context.Context) error {
		if err := (service.Topic[Job]{Name: Notes}).Publish(ctx, s.App, Job{ID: id}); err != nil {
			return err
		}
		return service.Topic[Job]{Name: Reminders}.PublishAt(ctx, s.App, time.Now().Add(service.Day), id, Job{ID: id})
	}))
}

// Finding returns what "sekali environment" shows about a copy.
func (s *Service) Finding() environment.Finding {
	s.t.Helper()
	finding, err := environment.Inspect(s.t.Context(), outboxlink.Of(s.App.Outbox()).Recovery.Outbox)
	shop.Must(s.t, err)

	return finding
}

// ErrandsView adds the stored rows, and the counts of the withheld work.
func (s *Service) ErrandsView() shop.View {
	s.t.Helper()
	v := s.View()
	format5.AddRows(s.t, v, s.Database, s.App)
	v["withheld"] = shop.FieldsOf(s.Finding())

	return v
}
