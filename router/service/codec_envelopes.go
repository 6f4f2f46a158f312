package service

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// What the default codec knows about envelopes. It is evidence for a refusal or a warning, and never unwraps a value.

// envelope is the format of a well-known producer.
type envelope struct {
	name    string
	marks   []string // members that it always has
	payload []string // members that can hold the value; the first is the usual one
}

var cloudEvent = &envelope{"a CloudEvent", []string{"specversion", "id"}, []string{"data", "data_base64"}}

var envelopes = []*envelope{
	cloudEvent,
	{"a MassTransit envelope", []string{"messageType", "message", "messageId"}, []string{"message"}},
	{"a NestJS packet", []string{"pattern", "data"}, []string{"data"}},
	{"a Debezium or Kafka Connect record", []string{"schema", "payload"}, []string{"payload"}},
	{"a Debezium change event", []string{"op", "source", "ts_ms"}, []string{"after", "before"}},
	{"a Celery task", []string{"task", "args", "kwargs"}, []string{"kwargs", "args"}},
	{"an SNS notification", []string{"TopicArn", "Message"}, []string{"Message"}},
}

// envelopeOf returns the envelope that has these members, or nil.
func envelopeOf(members []member) *envelope {
	lacks := func(mark string) bool {
		return !slices.ContainsFunc(members, func(m member) bool { return m.name == mark })
	}
	for _, e := range envelopes {
		if !slices.ContainsFunc(e.marks, lacks) {
			return e
		}
	}

	return nil
}

// Folded names of members.
var (
	// payloadNames usually hold the value.
	payloadNames = set("data database64 payload message msg body content contents detail event eventdata value " +
		"after args kwargs params object record")
	// typeNames say what kind of message it is.
	typeNames = set(typeWords)
	// metadataNames describe a message, and may as well be fields of its value.
	metadataNames = set(typeWords + " id uuid key messageid eventid requestid correlationid conversationid causationid " +
		"source subject time timestamp ts tsms senttime sentat occurredat created createdat version specversion schema " +
		"dataschema datacontenttype contenttype headers meta metadata traceid traceparent tracestate op")
)

const typeWords = "type eventtype messagetype detailtype event eventname kind action topic pattern task"

func set(words string) map[string]bool {
	all := make(map[string]bool)
	for word := range strings.FieldsSeq(words) {
		all[word] = true
	}

	return all
}

// importPaths are in the names of generic types.
var importPaths = regexp.MustCompile(`[\w.~-]+/`)

func typeName(t reflect.Type) string { return importPaths.ReplaceAllString(t.String(), "") }

// codecFor returns the source code of the codec for a value at a pointer.
func codecFor(t, pointer string) string { return fmt.Sprintf("service.JSONAt[%s](%.200q)", t, pointer) }

// escapeStep escapes a name for a JSON pointer.
var escapeStep = strings.NewReplacer("~", "~0", "/", "~1").Replace
