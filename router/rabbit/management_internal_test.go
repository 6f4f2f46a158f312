package rabbit

import (
	"encoding/json"
	"reflect"
	"testing"
)

func TestEachEncodingOfQueueSettingsIsRead(t *testing.T) {
	for text, want := range map[string]queueSettings{`null`: nil, `{}`: {}, `[]`: {}, `{"expires":5}`: {"expires": 5.0}} {
		var q queueInfo
		err := json.Unmarshal([]byte(`{"arguments":`+text+`,"effective_policy_definition":`+text+`}`), &q)
		if err != nil || !reflect.DeepEqual(q.Policies, want) || !reflect.DeepEqual(q.Arguments, want) {
			t.Errorf("%s: got %#v, %v", text, q, err)
		}
	}

	if json.Unmarshal([]byte(`[["expires",5]]`), new(queueSettings)) == nil {
		t.Error("settings in an unknown encoding were ignored")
	}
}
