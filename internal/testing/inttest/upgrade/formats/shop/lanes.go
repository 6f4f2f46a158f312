package shop

import "reflect"

// WithHolds returns service.Options or a router.Config whose lanes wait behind their dead letters, or pass them. Older
// releases had to be told to wait, and later ones must be told to pass.
func WithHolds[Options any](o Options, holds bool) Options {
	for name, value := range map[string]bool{"HoldLanes": holds, "PassDeadLetters": !holds} {
		if field := reflect.ValueOf(&o).Elem().FieldByName(name); field.IsValid() {
			field.SetBool(value)
		}
	}

	return o
}
