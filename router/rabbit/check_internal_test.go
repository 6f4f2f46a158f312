package rabbit

import (
	"fmt"
	"strings"
	"testing"
)

// What a delivery limit means differs from version to version.
func TestDeliveryLimitsAreReadAsTheServerReadsThem(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		major    int
		argument any
		policy   any
		want     string // part of the DLQ's fault; "" for none
	}{
		"3, nothing said":                    {3, nil, nil, ""},
		"3, policy":                          {3, nil, 5.0, `"delivery-limit":1000000000`},
		"3, policy that repaired":            {3, nil, 1e9, ""},
		"3, -1 drops at once":                {3, -1.0, nil, "crashed with it once"},
		"4, nothing said is 20":              {4, nil, nil, `crashed with it 21 times (the broker's default): rabbitmqctl set_policy -p 'v' --priority 100 --apply-to queues 'q' '^q$' '{"delivery-limit":-1}'`},
		"4, -1":                              {4, -1.0, nil, ""},
		"4, -1 by policy":                    {4, nil, -1.0, ""},
		"4, -1 by policy beside an argument": {4, 10.0, -1.0, "crashed with it 11 times"},
		"4, argument":                        {4, 10.0, nil, "declare it with x-delivery-limit -1"},
		"4, policy beside an argument of -1": {4, -1.0, 5.0, `6 times (set by policy "p"): rabbitmqctl set_policy`},
		"4, both":                            {4, 10.0, 5.0, "with x-delivery-limit -1; and rabbitmqctl set_policy"},
	} {
		t.Run(name, func(t *testing.T) {
			q := queueInfo{Name: "q", Type: "quorum", Policy: "p", server: c.major, vhost: "v", Arguments: map[string]any{}, Policies: map[string]any{}}
			if c.argument != nil {
				q.Arguments["x-delivery-limit"] = c.argument
			}
			if c.policy != nil {
				q.Policies["delivery-limit"] = c.policy
			}
			k := &checker{}
			k.letters(q)
			got := ""
			for _, f := range k.found {
				got += f.Text
			}
			if (c.want == "") != (got == "") || !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestCheckTellsAPolicyFromAnOperatorPolicy(t *testing.T) {
	t.Parallel()
	limit := func(n float64) queueSettings { return queueSettings{"delivery-limit": n} }
	for name, c := range map[string]struct {
		policy, operator queueSettings
		want             string
	}{
		"only the policy":     {limit(5), queueSettings{}, `(set by policy "p"): rabbitmqctl`},
		"only the operator":   {queueSettings{}, limit(5), `(set by operator policy "o"): remove delivery-limit from operator policy "o"; and rabbitmqctl`},
		"the policy is lower": {limit(5), limit(9), `(set by policy "p"): remove delivery-limit from operator policy "o"; and rabbitmqctl`},
		"equal":               {limit(5), limit(5), `(set by policy "p" and operator policy "o")`},
		"policy hidden":       {nil, limit(5), `(set by operator policy "o")`},
		"both hidden":         {nil, nil, `(set by policy "p" or operator policy "o")`},
	} {
		k := &checker{}
		k.letters(queueInfo{
			Type: "quorum", server: 4, Policy: "p", OperatorPolicy: "o", Policies: limit(5),
			definition: c.policy, operatorDefinition: c.operator,
		})
		if len(k.found) != 1 || !strings.Contains(k.found[0].Text, c.want) {
			t.Errorf("%s: got %v, want %q", name, k.found, c.want)
		}
	}
}

func TestCheckSuggestsNoPolicyAloneAgainstTheOverflowOfAClassicQueue(t *testing.T) {
	t.Parallel()
	k := &checker{}
	k.overflow(queueInfo{Type: "classic", Arguments: queueSettings{"x-max-length": 5.0, "x-overflow": "drop-head"}})
	if len(k.found) != 1 || !strings.Contains(k.found[0].Text, "declare it without x-overflow") {
		t.Errorf("got %v", k.found)
	}
}

func TestCheckSaysThatOneCrashCanLoseALetterThatKeepsItsCount(t *testing.T) {
	t.Parallel()
	k := &checker{}
	k.letters(queueInfo{Type: "quorum", server: 4, keepsCounts: versionOf("4.3.6").keepsCounts()})
	if len(k.found) != 1 || !strings.Contains(k.found[0].Text, "or once if it died of a delivery limit") {
		t.Errorf("got %v", k.found)
	}
}

func TestCheckWarnsOfAClassicQueueWithASingleActiveConsumer(t *testing.T) {
	t.Parallel()
	k := &checker{}
	k.work(queueInfo{Type: "classic", server: 3, Arguments: map[string]any{"x-single-active-consumer": true}})
	if len(k.found) != 2 || !strings.Contains(k.found[1].Text, "OrderBy") {
		t.Errorf("got %v", k.found)
	}
}

func TestCheckNamesADelayedRetry(t *testing.T) {
	t.Parallel()
	declared := queueSettings{"x-delayed-retry-type": "all", "x-delayed-retry-min": 1000.0}
	for name, c := range map[string]struct {
		arguments, policies queueSettings
		named               bool
	}{
		"none":            {nil, nil, false},
		"argument":        {declared, nil, true},
		"policy":          {nil, queueSettings{"delayed-retry-type": "failed", "delayed-retry-min": 1000.0}, true},
		"turned off":      {declared, queueSettings{"delayed-retry-type": "disabled"}, false},
		"without a delay": {queueSettings{"x-delayed-retry-type": "all"}, nil, false},
	} {
		k := &checker{}
		k.work(queueInfo{Type: "quorum", server: 4, Arguments: c.arguments, Policies: c.policies})
		if strings.Contains(fmt.Sprint(k.found), "has a delayed retry") != c.named {
			t.Errorf("%s: got %v", name, k.found)
		}
	}
}
