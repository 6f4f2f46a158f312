// Package calls keeps a retry from repeating a request to another service, such as a payment, a courier booking or an email.
// You need it if a handler makes a request that must not take effect twice. Register that handler with HandleCall of package
// [github.com/sekali-mq/sekali/router/service], and import this package for [Config], [Transport], [Key] and [NotMade].
//
// # Guarantee
//
// A rollback cannot undo such a request. So a separate handler makes it while no transaction is open, and a row in the
// [Ledger] keeps other copies of the message from making it, too. The answer is then written to the outbox, in one
// transaction with the claim of the message. The request is repeated only if the first one has certainly not taken
// effect, if the other service deduplicates it, or if [Config.MayRepeat] allows a second effect.
//
// Send [Key] with the request, as its idempotency key or as your reference. [Transport] does that for HTTP. If the
// response is lost, the first row that applies decides:
//
//	the service deduplicates (Remembers)         the request is repeated with the same key, within that period
//	the service can be searched (Find, FindBy)   the request is repeated only if the search finds nothing
//	a repeat does no harm (MayRepeat)            the request is repeated with the same key
//	none of these                                the call is uncertain: a dead letter, and an operator decides
//
// After a restore of the database, only [Config.FindBy] can prove that an older message has had no effect.
//
// # The handler of a call
//
// Another handler decides to make the call, and publishes a message for it through the outbox. The call's handler sends the
// request, and returns the response, also if it is a refusal. It may publish, but not schedule or cancel a timer, which needs
// a transaction. [Config.Timeout] must be shorter than the service's Router.CloseTimeout.
//
// # States and waits
//
// A call is open until it has an answer, and stays open through safe retries. It is done when the handler has answered, or a
// search has found the answer. It becomes uncertain if no retry is safe. An uncertain call is done if its answer arrives
// late. Otherwise an operator resolves it: as not made, which opens it again, or as made. A call that was resolved as made
// is done once its answer is published.
//
// After an unknown outcome, the next attempt waits until [Config.Timeout] has passed. With only MayRepeat, a retry after an
// error does not wait for that. The header Retry-After delays the next attempt by up to 24 hours, as [inbox.RetryAfter]
// does.
//
// The circuit breaker of a process opens when five new calls in a row return an error, and then probes with one message at a
// time. The wait between probes grows to 5 s, or to a minute if each failed probe leaves an uncertain call.
// [inbox.RetryAfter] sets a longer wait, and so does the header Retry-After, up to 5 minutes.
//
// # Uncertain calls
//
// Alert on [Ledger.CountUncertain]. Operators resolve such calls with "sekali calls" or in the web console. A program
// reads them with [Ledger.List], calls [Ledger.ResolveMade] or [Ledger.ResolveNotMade], and redrives their dead
// letters.
//
// # Crashes and changes
//
// A process can crash before a call's first request. Without [Config.OnlyTransport], a request may have bypassed Sekali
// then. So Remembers and Find count for that call only with StableKey, or if the handler has used a key for all other
// messages. A new process waits three times Timeout to see the handler use a key.
//
//   - A graceful shutdown waits for running calls, and does not cancel their contexts.
//   - The redrive of a call whose outcome is unknown repeats the request only if that is safe.
//   - A clock that jumps can delay a call, but never repeats it.
//   - If you add Remembers, it applies only to new calls.
//   - Before you add FindBy, make sure that the open calls have sent the reference, or they are repeated.
//   - If you add MayRepeat, a redrive sends the calls that are uncertain. Instances without it can still make calls
//     uncertain.
//   - A finished call that was purged can recur once its claim is purged, too. With KeepSent, it recurs under the same key.
//   - A new event_id repeats a call on purpose, and so does a redrive of a finished or uncertain call with --as-new and
//     the letter's --verdict. If the call has had no effect, --as-new keeps the key of its message, so a resend is a
//     duplicate.
//
// # Payment providers
//
// The [guide] has each provider's Header and Remembers, and the responses that are no decline. Sekali's keys have 36
// characters. Stripe allows 255, Adyen 64, and the payouts of Midtrans and Xendit 100. PayPal's limit of 38 is not
// confirmed, and the example of Midtrans's Core API has 43. The tested SDKs are stripe-go 82.5.1, midtrans-go 1.3.8, and the
// community's plutov/paypal 4.8.0.
//
// Stripe:
//
//   - The SDK's random keys and its retries can stay on. With KeepSent, a derived key is sent instead.
//   - A repeat must have the same parameters, so do not include the current time.
//   - Status 429, and 401 for a missing API key, come before Stripe's idempotency layer, so return [NotMade].
//   - Stripe replays a 500 for its key, and may complete the payment later. Without a search, the call is uncertain after
//     its last attempt. The payment may also complete after a search has found nothing; if that matters, set no FindBy.
//   - For FindBy, send your reference, such as the order number, as metadata. The search can lag by an hour, so FindAfter
//     must be at least that. After a restore, FindBy also delays new calls by FindAfter.
//
// PayPal:
//
//   - Without [Config.Header], only hosts under paypal.com get the key in PayPal's header. Not every endpoint supports a
//     key. The 6 hours for which PayPal remembers a key are from its SDK reference.
//   - A repeat returns the current status, not the first response. While the first request runs, a repeat can fail, with a
//     status that is not confirmed.
//
// Adyen:
//
//   - Keys are not shared between regions. After an unknown outcome, [Transport] refuses a failover to another host. With
//     [Key] or StableKey it does not, so a failover can charge twice.
//   - Status 409 or 422 with error code 704 means "processed or in progress". Return a plain error, never a decline or
//     NotMade. Do the same for the header "transient-error: true", which includes 503 with code 703. Adyen asks you not to
//     retry other errors.
//
// Midtrans:
//
//   - The SDK drops the context, even with SetContext. Make a client in each call, with [Transport.For].
//   - Status 202 means that the first request still runs. The SDK does not treat it as an error, so return one if
//     TransactionID is empty.
//   - The SDK returns *midtrans.Error. Compare it with nil before you assign it to an error.
//   - The Core API remembers only successes, and replays them whatever the body or endpoint. Give a second operation its own
//     key with [Step].
//   - The default retry delays outlast the 5 minutes for which the Core API remembers a key. After that, a call needs a
//     search or an operator.
//
// Xendit:
//
//   - The same key and body return the first payout. Another body gives DUPLICATE_ERROR, which is no decline, because the
//     first payout exists.
//   - Send [Key] as the key and as reference_id, so that Find or an operator can identify the payout.
//   - Keys at endpoints other than payouts are not confirmed.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/calls.md
package calls

// The ledger follows these rules:
//
//   - If the database fails after the response has arrived, the response stays in memory while its transaction is retried.
//   - A failover can change the database's clock. So a request's deadline has passed only if the caller's clock agrees.
//   - [NotMade] covers only the latest request, because a status 429 for a repeat says nothing about the first request.
//   - With OnlyTransport, a mark commits before the first request, so a call without that mark was never made.
//   - The consumer's key rule starts with "call", so a process that would ignore the ledger is refused at its start.
//   - Recorded keys are in the column answer, which is free while a call is open.

// SDKs generate their own idempotency keys, and net/http resends requests by itself. So Transport records the key that is
// really sent, and stops resends with httptrace, which works below any Base transport. Marking a body as not replayable
// would stop net/http from resending it, but would change a GET on HTTP/2.
