// Package views prints the things that several groups of commands show, as text or JSON.
package views

import (
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const AfterUsage = "continue the list at this `position`, which the last page has printed"

// OfferNextPage says how a list continues, unless it has ended.
func OfferNextPage(a *invocation.App, next string) {
	if next != "" {
		a.Stderr.Linef("(the next page: --after %s)", next)
	}
}

// ActionsTable begins a table for [ActionRow].
func ActionsTable(a *invocation.App) *report.Table {
	return a.Out.Table("AT", "WHO", "ACTION", "CONSUMER")
}

// ActionRow prints an entry of the audit log.
func ActionRow(a *invocation.App, table *report.Table, object any, action driver.Action) {
	table.Row(object, action.At, action.Who, action.Action, action.Consumer)
	what := strings.TrimSpace(action.Key + " " + a.Out.Short(action.Detail, 200))
	if what != "" {
		what = " (" + what + ")"
	}
	table.Notef("%s%s", action.Why, what)
}

// InTable follows a noun with the label of its table, if it has one.
func InTable(label string) string {
	if label == "" {
		return ""
	}
	return " in " + label
}

// Sorted returns the keys of a map in order.
func Sorted[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// CallsTable begins a table for [CallRow].
func CallsTable(a *invocation.App) *report.Table {
	return a.Out.Table("ID", "STATE", "CONSUMER", "FIRST REQUEST", "REQUESTS")
}

// CallRow has the key below the other facts, because people need all of it.
func CallRow(t *report.Table, object any, c calls.Call, in string) {
	first := "-"
	if !c.First.IsZero() {
		first = report.Time(c.First)
	}
	t.Row(object, system.Ref(in, c.ID), c.State, c.Consumer, first, usage.Number(int64(c.Requests)))
	t.Notef("%s", c.Key)
}

// ClaimOut is a claim in JSON.
type ClaimOut struct {
	Inbox       string    `json:"inbox"`
	Consumer    string    `json:"consumer"`
	Key         string    `json:"key"`
	Found       bool      `json:"found"`
	Split       bool      `json:"split,omitempty"`
	ProcessedAt time.Time `json:"processed_at,omitzero"`
	Fingerprint string    `json:"fingerprint,omitempty"`
	Horizon     time.Time `json:"horizon,omitzero"`
}

// NewClaimOut describes a claim in the inbox with this name.
func NewClaimOut(name string, r inbox.Record) ClaimOut {
	return ClaimOut{name, r.Claim.Consumer, r.Claim.Key, r.Found, r.Split(), r.ProcessedAt, hex.EncodeToString(r.Fingerprint), r.Horizon}
}

// Describe says what a claim that was found proves.
func Describe(r inbox.Record) string {
	if r.Split() {
		return "split at " + report.Time(r.ProcessedAt) + ": its handler ended the transaction, find out what it wrote"
	}
	return "processed at " + report.Time(r.ProcessedAt)
}

// ServesHTTP reports whether a consumer handles HTTP requests.
func ServesHTTP(c inbox.Consumer) bool { return c.KeyRule == identity.RequestRule }

// PartitionOut is a position in JSON.
type PartitionOut struct {
	Inbox     string         `json:"inbox"`
	Consumer  string         `json:"consumer"`
	Topic     string         `json:"topic"`
	Partition int32          `json:"partition"`
	Next      int64          `json:"next_offset"`
	Updated   time.Time      `json:"updated,omitzero"`
	Stopped   offsets.Reason `json:"stopped,omitempty"`
	Why       string         `json:"why,omitempty"`
}

// NewPartitionOut describes a partition.
func NewPartitionOut(p queues.Partition) PartitionOut {
	return PartitionOut{p.Database, p.Consumer.Name, p.Topic, p.Partition, p.Next, p.Updated, p.Stopped, p.Problem()}
}
