# All linters, minus those below, each with its reason. "make lint" runs the pinned version.
version: "2"

linters:
  default: all
  disable:
    - containedctx # a transaction, a subscription and a message carry the context that bounds them
    - contextcheck # a claim's transaction outlives the delivery's context on purpose
    - cyclop # a number does not tell a clear state machine from a tangle; reviews do
    - depguard # internal/testing/archtest holds who may import what, and says why
    - dupl # alike tests and dialects stay readable side by side
    - dupword # SQL and tables repeat words
    - embeddedstructfieldcheck # blank lines are for paragraphs of thought
    - err113 # an error needs a variable only if code tests for it
    - exhaustruct # zero values are the configuration's defaults
    - exhaustruct_v5 # as exhaustruct
    - forbidigo # the demos and tools print
    - funcorder # methods stand where the reader needs them
    - funlen # a test that tells one story is not better in three
    - gochecknoglobals # tables, sentinels and compiled patterns are globals in Go
    - gochecknoinits # Toxiproxy and database/sql register that way
    - gocognit # as cyclop
    - gocyclo # as cyclop
    - goconst # a word of SQL or of a log is clearer where it stands
    - godot # also asks for a full stop after code, lists and directives
    - godox # a note of what is left to do is not a fault
    - gomoddirectives # nested modules use the checkout through replace
    - gomodguard # deprecated in favour of the next; nothing is configured
    - gomodguard_v2 # internal/testing/archtest lists the linked modules
    - inamedparam # an interface whose types say it all needs no names
    - interfacebloat # inbox.Store has as many methods as a store must have
    - intrange # modernize says it too
    - ireturn # sessions and contexts are interfaces on purpose
    - lll # gofmt decides; comments are wrapped at 128 by hand
    - maintidx # as cyclop
    - mnd # a number used once, beside its meaning, needs no name
    - nestif # as cyclop
    - nilnil # "nothing, and no fault" is an answer
    - nlreturn # blank lines are for paragraphs of thought
    - noinlineerr # if err := ...; err != nil is the house's form
    - nonamedreturns # deferred functions that change the error need the name
    - paralleltest # tests that share two cores and a server run one after the other
    - perfsprint # fmt reads better; hot paths are measured
    - prealloc # measured, where it matters
    - recvcheck # a small value may have one method that changes it
    - rowserrcheck # readers in a function of their own check it there, unseen
    - sqlclosecheck # handles are closed by the guard when the handler returned
    - tagliatelle # Toxiproxy and go list give us their names
    - testableexamples # an example that needs a server is compiled, not run
    - testpackage # white-box tests stand beside what they look into
    - thelper # helpers that take testing.TB inside tables need no mark
    - tparallel # as paralleltest
    - varnamelen # short names for short lives
    - wrapcheck # an error is wrapped once, where the operation is named
    - wsl # as nlreturn
    - wsl_v5 # as nlreturn
  settings:
    errcheck:
      exclude-functions:
        # Closing what was only read, or is given up anyway, has no error that anybody could use.
        - (io.Closer).Close
        - (*github.com/sekali-mq/sekali/router/service.App).Close
        - (net.Conn).Close
        - (net.Listener).Close
        - (*database/sql.DB).Close
        - (*database/sql.Rows).Close
        - (*database/sql.Tx).Rollback
        - (*github.com/jackc/pgx/v5.Conn).Close
        - (github.com/jackc/pgx/v5.Tx).Rollback
        - (*github.com/rabbitmq/amqp091-go.Connection).Close
        - (*github.com/rabbitmq/amqp091-go.Channel).Close
        # Reports on standard output and in memory.
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (*strings.Builder).WriteString
    exhaustive:
      default-signifies-exhaustive: true
    gosec:
      excludes:
        - G104 # errcheck says it, with exceptions
        - G202 # table names are quoted by the dialect and checked at start
        - G204 # tests and tools run the project's own programs
        - G304 # tools read the files that they are told to
        - G404 # jitter and test ports need no secrecy
    modernize:
      disable:
        - embedlit # a literal that names the embedded type shows where its fields belong
    gocritic:
      disabled-checks:
        - exitAfterDefer # a demo that ends has nothing left to clean up
    staticcheck:
      checks:
        - all
        - -ST1005 # faults of a configuration begin with the name of the field
        - -ST1000 # revive says it
        - -ST1003 # revive says it
        - -ST1016 # revive says it
        - -ST1020 # revive says it
        - -ST1021 # revive says it
        - -ST1022 # revive says it
    govet:
      enable-all: true
      disable:
        - fieldalignment # fields stand in the order in which they are read
        - shadow # err in an inner scope is idiom
    revive:
      rules:
        - name: exported
          # Constants and sentinels are told as "name: meaning", in blocks.
          arguments: ["sayRepetitiveInsteadOfStutters", "disableChecksOnConstants", "disableChecksOnVariables"]
        - name: package-comments
        - name: error-return
        - name: errorf
        - name: context-as-argument
        - name: context-keys-type
        - name: blank-imports
        - name: dot-imports
        - name: empty-block
        - name: increment-decrement
        - name: indent-error-flow
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: unused-parameter
        - name: var-declaration
    sloglint:
      attr-only: false
      no-mixed-args: true
      no-global: all
      static-msg: false # one place logs for several causes
      key-naming-case: snake
  exclusions:
    generated: strict
    rules:
      - path: _test\.go|/inboxtest/|internal/testing/testkit/|internal/testing/inttest/
        linters:
          - errcheck # a test says what it asserts; the rest may fail
          - forcetypeassert # a panic fails the test as well
          - gosec # tests use loopback servers, test files and constant passwords
          - noctx # a test ends by its own timeout
          - unparam # helpers say what they can do
          - usetesting # the test's context is cancelled before cleanup runs
      - path: internal/testing/archtest/
        linters: [musttag] # JSON between Go programs has Go's names
      - path: examples/|internal/ops/cli/
        linters: [noctx]
      - path: ^tools/ # developers run it on servers of their own, and its processes speak JSON with each other
        linters: [errchkjson, gosec, musttag, noctx]

formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/sekali-mq/sekali]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
