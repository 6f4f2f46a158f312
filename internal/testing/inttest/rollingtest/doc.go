// Package rollingtest upgrades a service from each release since e3ebfa9 to the checkout and rolls it back, under load,
// with duplicates and crashes. No effect may be lost, doubled or out of order. It needs the build tag "long".
package rollingtest
