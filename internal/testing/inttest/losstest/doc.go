// Package losstest checks that a running service notices lost commits, and takes nothing else for a loss. It deletes
// claims behind the service's back; package clustertest loses them on real servers.
package losstest
