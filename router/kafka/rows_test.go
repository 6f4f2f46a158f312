package kafka

import (
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestSurveysShareAQueryOnlyIfItBeginsAfterTheyAsk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		shared := newSharedRows()
		var queries atomic.Int64
		answer := make(chan struct{})
		query := func() (rowsByQueue, error) {
			rows := rowsByQueue{"q": {{Version: queries.Add(1)}}}
			<-answer

			return rows, nil
		}

		var surveys sync.WaitGroup
		ask := func(arrive func(), want int64) {
			surveys.Go(func() {
				if rows, _ := shared.read(t.Context(), arrive, query); rows["q"][0].Version != want {
					t.Errorf("got the rows of query %d, want %d", rows["q"][0].Version, want)
				}
			})
			synctest.Wait()
		}

		for _, arrive := range []func(){shared.expect(), shared.expect(), shared.expect()} {
			ask(arrive, 1)
		}
		shared.expect() // Kafka never answers this survey
		ask(shared.expect(), 2)
		close(answer)
		surveys.Wait()
	})
}
