// Package identity decides whether two messages, or two consumers, are the same. Its hashes and rows are stored data.
//
//   - header.go, json.go, text.go, charset.go and amqp10.go read a message in the encodings and spellings that producers
//     send, for key rules and codecs alike. Errors never quote a body or a value, because they go to logs.
//   - pointer.go and scalar.go walk JSON without decoding it.
//   - fingerprint.go compares two messages that have one key.
//   - former.go says which consumer owns the data under a former name.
package identity
