package console

import (
	"net/url"

	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// scope is what the address of the overview selects.
type scope struct {
	Span                            history.Span
	Inbox, Service, Queue, Consumer string
	// Full asks for exact counts of large backlogs.
	Full bool
}

func wantsFull(query url.Values) bool { return query.Get("full") == "1" }

func spanOf(query url.Values) history.Span {
	if query.Get("span") == "day" {
		return history.Day
	}

	return history.Hour
}

func scopeOf(query url.Values) scope {
	return scope{
		spanOf(query), query.Get("inbox"), query.Get("service"), query.Get("queue"), query.Get("consumer"), wantsFull(query),
	}
}

// All reports that it is the whole system.
func (s scope) All() bool { return s.Service == "" && s.Queue == "" }

// Day reports whether that is its span.
func (s scope) Day() bool { return s.Span == history.Day }

// Covers reports whether the scope has the whole of a service.
func (s scope) Covers(service, inbox string) bool {
	return s.All() || s.Queue == "" && s.Service == service && s.Inbox == inbox
}

func (s scope) hasQueue(q queues.Queue) bool {
	if s.Queue == "" {
		return s.Covers(q.Service, q.Inbox)
	}

	return s.Queue == q.Label() && s.Inbox == q.Inbox && s.Consumer == q.Consumer
}

// concerns keeps what is not known to be about another service or consumer.
func (s scope) concerns(p problem.Problem) bool {
	if p.Kind == problem.KindUnread {
		return s.Covers(p.Service, p.Database)
	}
	differs := func(x, y string) bool { return x != "" && y != "" && x != y }

	return s.All() || !differs(s.Inbox, p.Database) && !differs(s.Service, p.Service) &&
		!differs(s.Consumer, p.Consumer) && !differs(s.Queue, p.Queue) && (p.Queue == "" || p.Consumer != "" || p.Queue == s.Queue)
}

// Query returns the part of the address that begins with "?", if any.
func (s scope) Query() string {
	query := make(url.Values)
	for name, value := range map[string]string{"inbox": s.Inbox, "service": s.Service, "queue": s.Queue, "consumer": s.Consumer} {
		if value != "" {
			query.Set(name, value)
		}
	}
	if s.Day() {
		query.Set("span", "day")
	}
	if s.Full {
		query.Set("full", "1")
	}
	if len(query) == 0 {
		return ""
	}

	return "?" + query.Encode()
}

// Over returns the link to the same scope with another span.
func (s scope) Over(day bool) string {
	if s.Span = history.Hour; day {
		s.Span = history.Day
	}

	return "./" + s.Query()
}

// InFull returns the link to the same scope with exact counts.
func (s scope) InFull() string {
	s.Full = true
	return "./" + s.Query()
}

// ToQueue returns the link to a closer look.
func (s scope) ToQueue(q queues.Queue) string {
	return "./" + scope{Span: s.Span, Inbox: q.Inbox, Queue: q.Label(), Consumer: q.Consumer}.Query()
}

// ToService returns the link to all queues and instances of a service.
func (s scope) ToService(name, inbox string) string {
	return "./" + scope{Span: s.Span, Inbox: inbox, Service: name}.Query()
}

// ToProblem returns the link to where it is solved, or "".
func (s scope) ToProblem(p problem.Problem) string {
	switch {
	case p.Area == problem.Unreachable:
		return ""
	case p.Kind == problem.KindUnread:
		return "./" + scope{Span: s.Span}.Query() + "#unread"
	case p.Kind == problem.KindRestarting:
		return s.ToService(p.Service, p.Database) + "#restarts"
	case p.Area == problem.InOrder:
		return "./#order"
	case p.Area != problem.InConsumer && (p.Area != problem.InLetters || p.Consumer == "" || s.Queue != ""):
		return string(p.Area)
	case s.Queue != "":
		return ""
	case p.Queue == "":
		return s.ToService(p.Service, p.Database)
	default:
		return "./" + scope{Span: s.Span, Inbox: p.Database, Queue: p.Queue, Consumer: p.Consumer}.Query()
	}
}
