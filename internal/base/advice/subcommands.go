package advice

import "strings"

// The subcommands that advice suggests.
var (
	Actions            = subcommand("actions")
	CallsList          = subcommand("calls list")
	CallsMigrate       = subcommand("calls migrate")
	CallsResolve       = subcommand("calls resolve")
	CallsShow          = subcommand("calls show")
	Console            = subcommand("console")
	DLQCollect         = subcommand("dlq collect")
	DLQDiscard         = subcommand("dlq discard")
	DLQEdit            = subcommand("dlq edit")
	DLQKinds           = subcommand("dlq kinds")
	DLQList            = subcommand("dlq list")
	DLQMigrate         = subcommand("dlq migrate")
	DLQRedrive         = subcommand("dlq redrive")
	DLQReopen          = subcommand("dlq reopen")
	DLQRuns            = subcommand("dlq runs")
	DLQShow            = subcommand("dlq show")
	Environment        = subcommand("environment")
	Erase              = subcommand("erase")
	Explain            = subcommand("explain")
	InboxAcceptKeyRule = subcommand("inbox accept-key-rule")
	InboxAcceptQueue   = subcommand("inbox accept-queue")
	InboxCheck         = subcommand("inbox check")
	InboxCopyClaims    = subcommand("inbox copy-claims")
	InboxForget        = subcommand("inbox forget")
	InboxHorizon       = subcommand("inbox horizon")
	InboxMigrate       = subcommand("inbox migrate")
	InboxMode          = subcommand("inbox mode")
	InboxRename        = subcommand("inbox rename")
	InboxRetire        = subcommand("inbox retire")
	InboxRetryNow      = subcommand("inbox retry-now")
	InboxStats         = subcommand("inbox stats")
	Migrate            = subcommand("migrate")
	OffsetsTakeOver    = subcommand("offsets take-over")
	OffsetsAccept      = subcommand("offsets accept")
	OffsetsList        = subcommand("offsets list")
	OffsetsSet         = subcommand("offsets set")
	OrderAdvance       = subcommand("order advance")
	OrderList          = subcommand("order list")
	OrderRelease       = subcommand("order release")
	OrderSkip          = subcommand("order skip")
	OrderStart         = subcommand("order start")
	OutboxDiscard      = subcommand("outbox discard")
	OutboxList         = subcommand("outbox list")
	OutboxMigrate      = subcommand("outbox migrate")
	OutboxMove         = subcommand("outbox move")
	OutboxRelay        = subcommand("outbox relay")
	OutboxRetry        = subcommand("outbox retry")
	OutboxShow         = subcommand("outbox show")
	Pause              = subcommand("pause")
	Reconcile          = subcommand("reconcile")
	Recover            = subcommand("recover")
	Replay             = subcommand("replay")
	Resume             = subcommand("resume")
	Status             = subcommand("status")
)

// CollectAll collects from queues until they are empty.
var CollectAll = DLQCollect.Flags("--until-empty")

// The first words of subcommands, by whether they get the inbox of a Scope.
var (
	forOneInbox = strings.Fields("status dlq explain erase actions pause resume inbox outbox calls order " +
		"offsets reconcile replay environment")
	forAllInboxes = strings.Fields("recover migrate console")
)

func subcommand(path string) Command { return Command{path: strings.Fields(path)} }
