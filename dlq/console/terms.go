package console

import (
	"net/http"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
)

// verdictMeanings follow the name of a verdict, which the CLI and the manual use, too.
var verdictMeanings = map[dlq.Verdict]string{
	dlq.New:       "not processed yet",
	dlq.Processed: "a copy has succeeded",
	dlq.Conflict:  "its key was processed with other content",
	dlq.Split:     "only some of its writes were committed",
	dlq.Unknown:   "it may have been processed",
}

// stateMeanings follow the name of a dead letter's state.
var stateMeanings = map[dlq.State]string{
	dlq.Waiting:   "it stays here until an operator redrives or discards it",
	dlq.Sending:   "a redrive is publishing it, or has ended before the broker confirmed it",
	dlq.Sent:      "it was redriven, and returns here if it fails again",
	dlq.Resolved:  "it was processed, or merged into another dead letter of the same message",
	dlq.Parked:    "redrives leave it out until an operator reopens it",
	dlq.Discarded: "an operator gave it up, and can reopen it until it is purged",
}

// failureTitles head the page of a request that failed. HTTP's own "Conflict" would read like the verdict.
var failureTitles = map[int]string{
	http.StatusBadRequest:         "The form is not valid",
	http.StatusForbidden:          "You may not do this",
	http.StatusNotFound:           "Not found",
	http.StatusMethodNotAllowed:   "This request is not supported",
	http.StatusConflict:           "The action did not complete",
	http.StatusServiceUnavailable: "Unavailable at the moment",
}

// manualPages are the parts of the manual that the pages link to.
var manualPages = map[string]string{
	"concepts": advice.Manual + "guides/concepts.md",
	"runbook":  advice.Manual + "operations/runbook.md",
	"verdicts": advice.Manual + "operations/runbook.md#resolve-conflict-split-and-unknown-letters",
	"calls":    advice.Manual + "operations/runbook.md#resolve-an-uncertain-call",
	"order":    advice.Manual + "operations/runbook.md#unblock-an-ordered-group",
	"outbox":   advice.Manual + "operations/runbook.md#outbox-messages-are-not-sent",
	"recovery": advice.Manual + "operations/recovery.md",
}

func verdictMeaning(v dlq.Verdict) string { return verdictMeanings[v] }

func stateMeaning(s dlq.State) string { return stateMeanings[s] }

func manual(page string) string { return manualPages[page] }
