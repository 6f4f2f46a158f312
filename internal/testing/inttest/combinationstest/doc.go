// Package combinationstest finds faults between features that each work alone. A seed draws a service from a table of
// dimensions. The service runs on real servers, and its effects are compared with a model.
//
// Each subtest is named after its seed. To repeat one, or to try more:
//
//	go test ./combinationstest -run Combinations -seed 17
//	go test ./combinationstest -run Combinations -seed 1000 -draws 200
//
// With the build tag "long", every possible pair of values runs at least once.
//
// To add a feature, add a line to dimensions, read its value where the service is built, and extend model if the
// feature changes the effects.
package combinationstest
