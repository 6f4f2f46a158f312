package settle

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

type withBody struct {
	inbox.Message

	body string
}

func (m withBody) Body() []byte { return []byte(m.body) }

func TestUnfitMessagesOpenTheBreakerOnlyAfterAThousandLetters(t *testing.T) {
	unfit := letter.Unfit(errBroken)
	notJSON := json.Unmarshal([]byte("<order/>"), new(int))

	for name, c := range map[string]struct {
		body    string
		errs    []error // in turns
		letters int
	}{
		"unfit":                           {"{}", []error{unfit}, 1000},
		"the handler finds no JSON":       {"<order/>", []error{notJSON}, 1000},
		"json/v2 finds no JSON":           {"<order/>", []error{jsonv2.Unmarshal([]byte("<order/>"), new(int))}, 1000},
		"another service returns no JSON": {"{}", []error{notJSON}, 20},
		"the handler fails for the rest":  {"{}", []error{unfit, errBroken}, 40},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				runs := 0
				s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
					runs++
					return inbox.Failed, inbox.Permanent(c.errs[(runs-1)%len(c.errs)])
				})

				letters := 0
				for range 1010 {
					if paused := s.breaker("c").paused() != nil; paused != (letters == c.letters) {
						t.Fatalf("paused is %t after %d letters, want a pause at %d", paused, letters, c.letters)
					}
					if s.one(t.Context(), &delivered{Message: withBody{body: c.body}}).letter.Reason != nil {
						letters++
					}
				}
			})
		})
	}
}

func TestASuccessEndsTheRowOfUnfitMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runs := 0
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
			runs++
			if runs%1000 == 0 {
				return inbox.Processed, nil
			}
			return inbox.Failed, inbox.Permanent(letter.Unfit(errBroken))
		})
		s.stopped = func(_ string, why error) { t.Errorf("paused after %d runs: %v", runs, why) }

		for range 2500 {
			if d := s.one(t.Context(), &delivered{}); runs%1000 != 0 && !errors.Is(d.letter.Reason, errBroken) {
				t.Fatalf("run %d made no letter: %+v", runs, d)
			}
		}
	})
}
