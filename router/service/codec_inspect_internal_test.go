package service

import (
	"reflect"
	"testing"
)

// Most messages leave some field empty. They must not pay for the search for an envelope, which copies each member's name.
func TestMembersThatFillFieldsAreInspectedWithoutCopies(t *testing.T) {
	type order struct {
		ID       string   `json:"id"`
		Customer string   `json:"customer"`
		Items    []string `json:"items"`
		Total    int      `json:"total"`
		Coupon   string   `json:"coupon"`
	}
	value := reflect.ValueOf(order{ID: "o-1"})
	allocations := func(body string) float64 {
		text := []byte(body)
		if found := inspect(text, value, "", false); found != (doubt{}) {
			t.Errorf("%s: %+v", body, found)
		}
		return testing.AllocsPerRun(1000, func() { inspect(text, value, "", false) })
	}

	few := allocations(`{"id": "o-1"}`)
	many := allocations(`{"id": "o-1", "customer": "", "items": [], "total": 0}`)
	if many > few {
		t.Errorf("%v allocations for four members, and %v for one", many, few)
	}
}

func TestAWellSpeltBodyIsCheckedWithoutAllocations(t *testing.T) {
	type order struct {
		ID    string
		Lines []struct {
			UnitPrice int `json:"unit_price"`
		}
	}
	text := []byte(`{"id":"o-1","unknown":{"a":1},"lines":[{"unit_price":1,"other":2},{"UNIT_PRICE":3}]}`)
	var decoded order

	allocations := testing.AllocsPerRun(100, func() {
		if _, err := checkSpelling(text, &decoded, ""); err != nil {
			t.Error(err)
		}
	})
	if allocations > 0 {
		t.Errorf("%v allocations", allocations)
	}
}
