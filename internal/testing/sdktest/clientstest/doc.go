// Package clientstest posts orders with real HTTP clients through nginx, to instances that are killed. Its tests have
// the build tag long.
package clientstest
