package sim

import (
	"slices"
	"time"
)

// idSource is where a handler gets an ID from.
type idSource string

const (
	derivedID  idSource = "NewID"
	randomID   idSource = "random"
	sequenceID idSource = "sequence"
)

// timerBase is the time that a timer's delay is added to.
type timerBase string

const (
	noTimer   timerBase = "none"
	fromOrder timerBase = "order"
	fromClock timerBase = "clock"
)

// release gives one of billing's outgoing topics a Type or an EventID.
type release struct{ topic, field string }

// traits say how the handlers of a drill are written, and what is restored.
type traits struct {
	restored []string
	// unsent is a topic of the first restored service. All backups are taken while its outbox has such an event.
	unsent string
	// unsentIsTimer makes that event a timer of the shop, which fires in the lost period.
	unsentIsTimer bool
	// staggered takes the backups in the order of restored, seconds apart. So the second service's backup has processed
	// events that the first service's backup lacks.
	staggered bool

	paymentID, invoiceID idSource
	stableReference      bool    // only declared where it is true
	declaredByOperator   bool    // stableReference is an option of recover, and not in the code
	invoiceIsEventID     bool    // otherwise the invoice ID is only in the body
	clockInEvents        bool    // from billing to the ledger
	failing              string  // the entry that billing can never write for some orders
	release              release // between the backup and the loss

	rolledBack     int  // runs of the lost period that have used up a number, as they do on PostgreSQL and MySQL
	keepsSequences bool // the operator overlooks the SQL that advances them
	// throttled lets the charges of the lost period wait for a late retry. Their event ID is the payment ID.
	throttled bool
	longStep  bool // that delay is one of the Delays of billing

	confirmAfter string // the entry of billing that a customer waits for, and that the confirmation needs
	timer        timerBase
	unkeptWriter bool // a job without KeepSent places some orders
	shopConsumes bool
	ordered      bool // the ledger books the invoices of each account in order

	billings, concurrency, attempts int
}

const (
	lossAfter  = 6 * time.Second  // of traffic
	lateRetry  = 40 * time.Second // longer than a recovery
	timerDelay = 3 * time.Second  // a customer confirms sooner, unless a service is down
)

func newTraits(seed uint64) traits {
	r := seeded(seed, "traits")
	t := traits{
		restored: pick(r, [][]string{
			{"billing"}, {"billing"}, {"billing"}, {"billing"}, {"shop"}, {"ledger"},
			{"shop", "billing"}, {"billing", "ledger"},
		}...),
		paymentID: derivedID, invoiceID: derivedID, stableReference: true, invoiceIsEventID: r.chance(0.6),
		confirmAfter: pick(r, "invoiced", "reserved", "filed"), timer: pick(r, noTimer, fromOrder, fromClock),
		unkeptWriter: r.chance(0.3), shopConsumes: r.chance(0.5), ordered: r.chance(0.25),
		billings: pick(r, 1, 1, 1, 2), concurrency: pick(r, 1, 4, 32), attempts: pick(r, 2, 3, 8),
	}

	// Few seeds have several flaws, because an order that is listed for one flaw hides the others.
	for range pick(r, 0, 0, 1, 1, 1, 3) {
		switch r.intN(5) {
		case 0:
			t.paymentID, t.stableReference = pick(r, randomID, randomID, sequenceID, derivedID), false
		case 1:
			t.invoiceID = pick(r, randomID, sequenceID)
		case 2:
			t.clockInEvents = true
		case 3:
			t.failing = pick(r, "invoiced", "accepted")
		default:
			topic := pick(r, invoiced, invoiced, invoiced, reminded, charge, reserve)
			t.release = release{topic.Name, pick(r, "Type", "EventID")}
		}
	}

	// Chance alone would rarely combine what these two cases need.
	switch seed % 10 {
	case 2:
		t.paymentID = sequenceID
		t.rolledBack = pick(r, 2, 4)
	case 4:
		t.paymentID = pick(r, randomID, randomID, sequenceID)
		t.throttled = true
		t.longStep = t.failing == "" && r.chance(0.5)
	}
	if t.rolledBack > 0 || t.throttled {
		t.stableReference = false
		if !t.restores("billing") {
			t.restored = []string{"billing"}
		}
	}

	// An event leaves its outbox within milliseconds, so few backups have one by chance.
	switch seed % 20 {
	case 5, 7:
		t.restored = []string{"shop", "billing"}
		t.unsent = placed.Name
		t.unsentIsTimer = seed%20 == 7
		t.shopConsumes = false
	case 6:
		t.restored = []string{"billing", "ledger"}
		t.unsent = invoiced.Name
		t.confirmAfter = "filed"
	case 9: // few backups are that far apart by chance, and few of those meet a change of IDs
		t.restored = []string{"billing", "ledger"}
		t.staggered = true
		if r.chance(0.5) {
			t.release = release{pick(r, invoiced, invoiced, reminded).Name, pick(r, "Type", "EventID")}
		}
	}

	t.declaredByOperator = t.stableReference && t.restores("billing") && r.chance(0.2)
	t.keepsSequences = !t.restores("shop") && r.chance(0.5)

	return t
}

// repeatable reports whether all handlers succeed, do the same when they run again, and declare so.
func (t traits) repeatable() bool {
	return t.stableReference && t.invoiceID == derivedID && !t.clockInEvents && t.failing == "" &&
		t.release == release{}
}

func (t traits) restores(service string) bool { return slices.Contains(t.restored, service) }
