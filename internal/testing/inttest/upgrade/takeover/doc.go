// Package takeover follows "Take over" and "Roll back" in docs/operations/kafka.md, under traffic, with consumers on sarama
// and on Spring Kafka. They have no claims, so each wrong offset shows in the books. It needs the build tag "long".
package takeover
