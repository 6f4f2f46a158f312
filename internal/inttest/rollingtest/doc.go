// Package rollingtest upgrades a service from the last release to the checkout and rolls it back, under load, with
// duplicates and crashes. No effect may be lost or doubled. It needs the build tag "long".
package rollingtest
