package format9

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/router/service"
)

// Scans is the queue of the large jobs.
const Scans = "scans"

// OpenArchive returns a service that reads Scans.
func OpenArchive(t testing.TB, base *shop.Shop) *Service {
	t.Helper()
	s := open(t, base, service.Config{})
	service.Handle(s.App, service.Topic[Job]{Name: Scans}, s.apply, service.Options{Lane: "json:/lane"})

	return s
}

// LargeJob returns the largest message that RabbitMQ takes, which exceeds MariaDB's default max_allowed_packet. Its ID is
// also its lane.
//
// Its padding has long runs of one letter, which a dump writes in a few bytes. The length of a run does not divide the
// size of a part, so parts in the wrong order give another body.
func LargeJob(id string) Job {
	const largestOnRabbitMQ, runLength = 16 << 20, 200_003

	job := Job{ID: id, Lane: id, Padding: "a"}
	size := largestOnRabbitMQ - len(job.Message().Body) + len(job.Padding)

	var padding strings.Builder
	for run := 0; padding.Len() < size; run++ {
		padding.WriteString(strings.Repeat(string(rune('a'+run%26)), runLength))
	}
	job.Padding = padding.String()[:size]

	return job
}

// ArchiveView adds the message that the letter "edited" had before its edit.
func (s *Service) ArchiveView() shop.View {
	s.t.Helper()
	v := s.View()

	queue, original, err := private.Of(s.Letters).Original(s.t.Context(), s.Named("edited").IDs[0])
	shop.Must(s.t, err)
	v["original "+queue] = shop.FieldsOf(original)

	return v
}
