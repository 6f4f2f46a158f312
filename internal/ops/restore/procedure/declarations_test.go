package procedure

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

func TestADeclarationHoldsInEachDatabaseWithItsConsumer(t *testing.T) {
	restored := []*reconcile.Comparison{consumerOf("pay"), consumerOf("pay"), consumerOf("mail")}
	restored[1].Database = "pay-eu"
	for _, c := range restored {
		c.FormerRules = make([]reconcile.FormerRule, 1)
	}
	config := Config{StableReferences: []string{"pay"}}
	config.KeyRuleChanges = map[string][]time.Time{"pay": {noon}}

	for name, decide := range map[string]func(Config, []*reconcile.Comparison) ([]*reconcile.Comparison, error){
		"--key-rule-changed": decideChanged,
		"--stable-reference": decideStable,
	} {
		got, err := decide(config, restored)
		equal(t, name, err, nil)
		equal(t, name, got, restored[:2])

		_, err = decide(config, restored[2:])
		match(t, name, printed(findings{}, err), `error: no restored consumer "pay" *`)
	}
}
