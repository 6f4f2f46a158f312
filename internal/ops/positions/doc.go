// Package positions sets a consumer's positions in Kafka: to reprocess a topic, or to go on in another cluster.
//
// NewPlan reads the records between the old and the new positions, and looks up their claims. Refusals judges the
// result, and Plan.Apply stores it.
package positions
