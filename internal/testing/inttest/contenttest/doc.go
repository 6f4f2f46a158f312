// Package contenttest tests how every store compares two messages with one key, also beside an older release.
package contenttest
