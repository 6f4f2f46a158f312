package relaylease

import "testing"

func TestTargetsOfTwoKindsCanHaveTheSameName(t *testing.T) {
	for other, want := range map[Target]bool{RabbitMQ("shop"): true, RabbitMQ("mail"): false, Unnamed: false} {
		if Broker("shop").SameName(other) != want {
			t.Errorf("%s: want %t", other, want)
		}
	}
}
