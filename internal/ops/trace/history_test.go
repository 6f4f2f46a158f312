package trace

import (
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestAFailedMessageStandsWhereItFirstRan(t *testing.T) {
	const key = "1234|paid"
	minute := func(n int) time.Time { return time.Date(2026, 3, 1, 16, n, 0, 0, time.UTC) }
	failed, later := minute(2), minute(9)
	metadata := outboxrow.RetryKey + "=" + key + "&" + wire.HeaderLastError + "=declined&" +
		wire.HeaderFirstFailure + "=" + failed.Format(time.RFC3339Nano)

	// Each way in which an explanation finds a failed message returns the entries of the search, if any.
	for name, find := range map[string]func(e *Explanation) []Entry{
		"letter by key": func(e *Explanation) []Entry {
			var l Letter
			l.Letter = &dlq.Letter{ID: 1, Key: key, FirstFailure: failed, DiedAt: later, Message: &dlq.Message{}}
			e.Letters = []Letter{l}
			return nil
		},
		"letter by text": func(*Explanation) []Entry {
			found := candidate{kind: MatchLetter, Searchable: letter.Searchable{Label: key, At: later, FirstFailure: failed}}
			return []Entry{found.entry(waiting.Ref{ID: 1})}
		},
		"retry by lane": func(e *Explanation) []Entry {
			e.Lane.Retries = []waiting.Retry{{Message: waiting.Message{Due: later}, Key: key, FirstFailure: failed}}
			return nil
		},
		"retry by text": func(e *Explanation) []Entry {
			row := storedRow{Searchable: letter.Searchable{At: later}, metadata: metadata, title: outboxrow.RetryName}
			return []Entry{e.candidateOf(waiting.Source{}, MatchTimer, row).entry(waiting.Ref{ID: 1})}
		},
		"retry by key": func(e *Explanation) []Entry {
			var u Unsent
			u.SendAt = later
			outboxrow.Relate(key, "", "payments", metadata, &u.Unsent)
			e.Journey.addUnsent(u)
			return nil
		},
	} {
		e := &Explanation{Journey: Journey{steps: map[string]*Step{}}}
		e.completeHistory("1234", append(find(e),
			Entry{Key: "1234|remind", Fact: Fact{What: "timer", At: minute(5)}, Due: true},
			Entry{Key: "1234|shipped", Fact: Fact{What: "processed", At: minute(3)}},
			Entry{Key: "1234|placed", Fact: Fact{What: "processed", At: minute(1)}},
		))

		var got []string
		for _, entry := range e.History {
			got = append(got, entry.Key)
		}
		if want := []string{"1234|placed", key, "1234|shipped", "1234|remind"}; !slices.Equal(got, want) {
			t.Errorf("%s: the history is %q, want %q", name, got, want)
		}
	}
}
