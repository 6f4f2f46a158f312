package selector_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/transport/selector"
)

var (
	event = map[string]string{"amqp-type": "paid", "region": "eu.west", "name": "O'Neil"}

	verdicts = map[string]bool{
		"": true, "true": true, "JMSType='paid'": true, "JMSType = 'Paid'": false, "JMSType <> 'refund'": true,
		"name = 'O''Neil'": true, "region in ('us', 'eu.west')": true, "region NOT IN ('eu.west')": false,
		"region LIKE 'e_.%'": true, "region LIKE 'e.%'": false, "region NOT LIKE 'us%'": true,
		"absent IS NULL": true, "absent IS NOT NULL": false, "region IS NULL": false, "region IS NOT NULL": true,
		"absent <> 'x'": false, "NOT (absent = 'x')": false, "NOT (absent = 'x' AND region = 'us')": true,
		"JMSType = 'paid' OR region = 'us' AND name = ''":   true,
		"(JMSType = 'paid' OR region = 'us') AND name = ''": false,
	}
)

func TestASelectorFollowsThreeValuedLogic(t *testing.T) {
	for text, want := range verdicts {
		if matches, err := selector.Parse(text); err != nil || matches(event) != want {
			t.Errorf("%s: want %t (%v)", text, want, err)
		}
	}
}

func TestWhatDependsOnTheBrokerIsRefused(t *testing.T) {
	for _, text := range []string{
		"amount > 5", "amount = 5", "urgent", "a = b", "JMSPriority = '4'", "a LIKE 'x' ESCAPE '!'", "(a = 'x'", "a = '",
	} {
		if _, err := selector.Parse(text); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}

func FuzzParse(f *testing.F) {
	for text := range verdicts {
		f.Add(text)
	}
	f.Fuzz(func(_ *testing.T, text string) {
		if matches, err := selector.Parse(text); err == nil {
			matches(event)
		}
	})
}
