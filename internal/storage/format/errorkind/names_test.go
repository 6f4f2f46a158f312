package errorkind

import "testing"

func TestOurOwnErrorsKeepTheNamesThatTheProgramHasDeclared(t *testing.T) {
	for _, text := range []string{
		`the message has the type "order.v3", and the handlers of "orders" take ["order.v1" "order.v2"]: add a handler`,
		`the message is from topic "bills", but its consumer has handlers for ["orders"]`,
		`the message has no lane, because Options.Lane "json:/order" finds no value in it`,
		`the context for "shipped" has no transaction`,
		`only another release of the service has a handler for the message ("OrderPaid")`,
		`its content type is "text/xml"; send JSON`,
		`publish: with KeepSent, a handler's second message of one type to "shipped" needs an ID`,
		`encode main.Order for "shipped": EventID returned nothing`,
		`headers "event_id" and "Event_ID" have different values`,
		`the object has "orderId", but the field of main.Order is "order_id": correct the field's tag`,
		`the body has "ID" for "id"`,
		`key for consumer "stock.v2"`,
	} {
		if got := WithCodes(text, "k-1"); got != text {
			t.Errorf("got %q, want %q", got, text)
		}
	}
}

func TestOurOwnErrorsStillLoseTheDataOfAMessage(t *testing.T) {
	for text, want := range map[string]string{
		`publish: two messages to "shipped" have the event_id "ada"`: `publish: two messages to "shipped" have the event_id "#"`,
		`since it has ["ada"], and the fields are ["id" "sum"]`:      `since it has ["#"], and the fields are ["id" "sum"]`,
		`encode main.Order for "shipped": no customer "Ada"`:         `encode main.Order for "shipped": no customer "#"`,
		`encode invoice for "Ada"`:                                   "",
		`publish: send the invoice to "Ada"`:                         "",
		`the topic "user.4711" is closed`:                            "",
	} {
		if got := WithCodes(text, "k-1"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
