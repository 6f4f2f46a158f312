package outboxrow

import "net/url"

// Unroutable says what the writer of a row wants if no queue is bound. It is empty if that is not known.
type Unroutable string

// OptionalTopic as the value of Drops says that the writer has named the row's topic as one that may lack a reader. Older
// releases also wrote "keep", and "drop" for all topics of a service. Neither drops anything here.
const OptionalTopic Unroutable = "optional"

// Signature says which service wrote a row, and with which settings. Rows of older releases have the zero value.
type Signature struct {
	// Service is empty if it is not known.
	Service string
	// Route is a hash of the destination, or empty. It is stored only with a Service.
	Route      string
	Unroutable Unroutable
}

// Encode returns the text to append to the encoded metadata of a row.
func (s Signature) Encode() (text string) {
	if s.Unroutable == OptionalTopic {
		text = "&" + Drops + "=" + string(OptionalTopic)
	}

	if s.Service == "" {
		return text
	}
	if s.Route != "" {
		text += "&" + Route + "=" + s.Route
	}

	return text + SignedBy(s.Service)
}

// ReadSignature returns the signature in the metadata of a row.
func ReadSignature(stored url.Values) Signature {
	return Signature{Service: stored.Get(Service), Route: stored.Get(Route), Unroutable: Unroutable(stored.Get(Drops))}
}

// Signed is in the encoded metadata of a row exactly if its signature names a service.
const Signed = "&" + Service + "="

// SignedBy is in the encoded metadata of a row exactly if that service wrote it.
func SignedBy(service string) string { return Signed + url.QueryEscape(service) + "&" }
