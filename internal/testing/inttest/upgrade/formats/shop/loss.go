package shop

import (
	"math"
	"reflect"
)

// AllowingLoss returns a service.Config that accepts a GoChannel as a publisher. Releases up to format 8 lack the field
// AllowLoss, and accept it anyway.
func AllowingLoss[Config any](c Config) Config {
	field := reflect.ValueOf(&c).Elem().FieldByName("AllowLoss")
	if field.IsValid() {
		field.SetUint(math.MaxUint8)
	}

	return c
}
