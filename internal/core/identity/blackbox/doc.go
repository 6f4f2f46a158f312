// Package blackbox tests the identity of messages through the public entry points, which import package identity.
package blackbox
