package join

import (
	"sync"
	"time"
)

// memo keeps what is costly to find out, such as answers of the server that only a migration changes. Its zero value is empty.
type memo[K comparable, V any] struct {
	mu      sync.Mutex
	answers map[K]datedAnswer[V]
}

type datedAnswer[V any] struct {
	value V
	given time.Time
}

const (
	answerLifetime = time.Minute
	// mostAnswers bounds the memory for a service whose statements keep changing.
	mostAnswers = 1024
)

func (m *memo[K, V]) get(key K) (value V, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()

	answer, found := m.answers[key]
	return answer.value, found && time.Since(answer.given) < answerLifetime
}

func (m *memo[K, V]) set(key K, value V) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.answers == nil || len(m.answers) >= mostAnswers {
		m.answers = map[K]datedAnswer[V]{}
	}
	m.answers[key] = datedAnswer[V]{value, time.Now()}
}
