PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('billing','order-7',1799518785723,X'01a8014df4ca0f32ec1f755f7c582ec4c8',X'026e25c7bc6ef308f5d4fefb75692463a3013e75dcc0dc4d5f76ecf80c37ac60c8d105fb81b961af456e5e0a0000000000000000');
INSERT INTO processed_messages VALUES('stock','done-1',1799518785693,X'0144136fa355b3678a1146ad16f7e8649e',X'0145136fa355b3678a1146ad16f7e8649e81');
CREATE TABLE sekali_consumers (
    name         TEXT    NOT NULL PRIMARY KEY,
    service      TEXT    NOT NULL,
    queue        TEXT    NOT NULL,
    key_rule     TEXT    NOT NULL,
    mode         TEXT    NOT NULL CHECK (mode IN ('enforce', 'observe')),
    horizon      INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    former_names TEXT    NOT NULL DEFAULT '[]',
    paused_since INTEGER,
    paused_by    TEXT    NOT NULL DEFAULT '',
    paused_why   TEXT    NOT NULL DEFAULT '',
    purger       TEXT,
    purger_until INTEGER
, queue_topology TEXT, origin TEXT, broker_traits TEXT, retired_at INTEGER, first_horizon INTEGER, purged_at INTEGER, purged_keep INTEGER, purge_reserved_until INTEGER, topics TEXT, worked_at INTEGER, outages TEXT, sources TEXT) WITHOUT ROWID;
INSERT INTO sekali_consumers VALUES('billing','shop','/watermill/billing','json:/order','enforce',1799518785673,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["billing.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}',NULL,'b6f634ab843a6bea {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}',NULL,1799518785673,1799518785691,630720000,NULL,'["billing"]',1799518785749,NULL,NULL);
INSERT INTO sekali_consumers VALUES('stock','shop','/watermill/stock','header:event_id, cloudevents, message-id','enforce',1799518785679,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["stock.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}',NULL,'a0dec96fb4e430e9 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}',NULL,1799518785679,1799518785691,630720000,1799518845769,'["orders"]',1799518785749,NULL,NULL);
CREATE TABLE sekali_actions (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    at          INTEGER NOT NULL,
    who         TEXT    NOT NULL,
    why         TEXT    NOT NULL,
    action      TEXT    NOT NULL,
    consumer    TEXT    NOT NULL,
    message_key TEXT    NOT NULL,
    detail      TEXT    NOT NULL
, action_id TEXT, action_step TEXT);
INSERT INTO sekali_actions VALUES(1,1799518785544,'Dewi O''Neil','harga "salah" \ 100% ☕?','environment','','','"" -> "eu/production"',NULL,NULL);
INSERT INTO sekali_actions VALUES(2,1799518785674,'sekali','registered','first-ordering','billing','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(3,1799518785681,'sekali','registered','first-ordering','stock','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(4,1799518785987,'Dewi O''Neil','harga "salah" \ 100% ☕?','timer run','','early','timer 1 named "", to "reminders", was due at 2150-01-01T00:00:00Z',NULL,NULL);
INSERT INTO sekali_actions VALUES(5,1799518786163,'Dewi O''Neil','harga "salah" \ 100% ☕?','timer cancel','','cancelled','timer 2 named "", to "reminders", was due at 2150-01-01T00:00:00Z',NULL,NULL);
INSERT INTO sekali_actions VALUES(6,1799518786322,'Dewi O''Neil','harga "salah" \ 100% ☕?','retry run','stock','retried-1','retry 8 in queue "stock", attempt 2, was due at 2027-01-09T19:19:45Z',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('billing','vm/31658','ended',1799518785749,1799518785749);
INSERT INTO sekali_processes VALUES('stock','vm/31658','ended',1799518785749,1799518785749);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('billing',X'01abc8a60e010001010101a7c8a60e0100010101','[{"text":"key was processed before with other content: the producer used one key for two messages: the message type differs; give each event its own id, or join the type to the key; if the header type, name or __TypeId__ differs between copies, set Fingerprint (not in a CQRS processor)","cause":"conflict","count":1,"first":"2027-01-09T18:19:45.729182814Z","last":"2027-01-09T18:19:45.729182814Z"}]',1799518785750);
INSERT INTO sekali_history VALUES('stock',X'01abc8a60e010004040301a7c8a60e0100040403','[{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:45.721929435Z","last":"2027-01-09T18:19:45.721929435Z"},{"text":"no such account","cause":"rejected","count":3,"first":"2027-01-09T18:19:45.695364616Z","last":"2027-01-09T18:19:45.714212489Z"}]',1799518785750);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('U4C72JPZWHTS6JWKNRR3V7VJX5','shop','vm/31658',1,'null',1799518785750,NULL,'fd98da4591e042fd','{"queues":{"billing":{"any type":"4fc93d6a1da6","stored retries":"-","topic billing":"-","type Paid":"b9d3b020ca34","type Refunded":"1936003e129b"},"stock":{"any type":"4fc93d6a1da6","stored retries":"-","topic orders":"-"}},"lineage":["fd98da4591e042fd"]}');
INSERT INTO sekali_instances VALUES('Y7KBNHHWAXPBEYM2YFHQZ7XDII','shop','vm/31658',0,'[{"part":"purge","text":"last at 2027-01-09 18:19:52Z: permission denied","since":"2027-01-09T18:19:46.625990852Z","recurs":true},{"part":"writes","text":"last at 2027-01-09 18:19:46Z: no transaction","since":"2027-01-09T18:19:46.625983626Z","recurs":true}]',1799518792588,'[{"consumer":"stock","text":"updates can be lost: no lock. To fix it, lock the row. Read: SELECT. Write: UPDATE"}]',NULL,NULL);
CREATE TABLE sekali_crashes (
    subject TEXT NOT NULL,
    owner   TEXT NOT NULL,
    alone   INTEGER NOT NULL,
    seen    INTEGER NOT NULL,
    PRIMARY KEY (subject, owner)
) WITHOUT ROWID;
CREATE TABLE sekali_schema (
    component     VARCHAR(32) NOT NULL PRIMARY KEY,
    version       INTEGER     NOT NULL,
    oldest_reader INTEGER     NOT NULL
);
INSERT INTO sekali_schema VALUES('inbox',9,2);
INSERT INTO sekali_schema VALUES('outbox',9,2);
INSERT INTO sekali_schema VALUES('calls',9,2);
INSERT INTO sekali_schema VALUES('dlq',9,2);
INSERT INTO sekali_schema VALUES('order',9,2);
INSERT INTO sekali_schema VALUES('endpoint',9,2);
INSERT INTO sekali_schema VALUES('replay',9,2);
INSERT INTO sekali_schema VALUES('queues',9,2);
CREATE TABLE sekali_outbox (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    event_id   TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER))
, sekali_owner TEXT);
CREATE TABLE sekali_outbox_aside (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    event_id   TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL,
    refused_at INTEGER NOT NULL,
    reason     TEXT    NOT NULL
, sekali_owner TEXT);
CREATE TABLE sekali_outbox_later (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    send_at    INTEGER NOT NULL,
    name       TEXT    NOT NULL,
    event_id   TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER))
, sekali_owner TEXT);
INSERT INTO sekali_outbox_later VALUES(1,1799518785987,'','early','reminders','early','_watermill_delayed_for=1077989h40m14.26578769s&_watermill_delayed_until=2027-01-09T18%3A19%3A45Z&sekali-send-publisher=partner&sekali-service=shop&',X'6561726c79',1799518785734,NULL);
INSERT INTO sekali_outbox_later VALUES(3,5680281600000,'','later','reminders','later','_watermill_delayed_for=1077989h40m14.265365723s&_watermill_delayed_until=2150-01-01T00%3A00%3A00Z&sekali-send-publisher=partner&sekali-service=shop&',X'6c61746572',1799518785734,NULL);
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'4321C25C95E9A80F205666A606D16B41','',0,'shop','eu/production');
INSERT INTO sekali_outbox_relay VALUES(1,'id=b60cb4ee-8ffd-48aa-b3c8-8e00f2152e60&keeps=1&owners=1&publishers=.e3b0c442.7f3fa48c.&service=shop&yielded=1','broker "watermill"',1799518785769,NULL,NULL);
CREATE TABLE sekali_outbox_numbers (
    counter     TEXT NOT NULL PRIMARY KEY,
    last_number BIGINT NOT NULL
);
CREATE TABLE sekali_outbox_topics (
    id           INTEGER PRIMARY KEY,
    topic        TEXT    NOT NULL,
    sekali_owner TEXT,
    routed_at    INTEGER,
    dropped      INTEGER NOT NULL,
    allowed      INTEGER NOT NULL
);
CREATE TABLE sekali_calls (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    consumer    TEXT    NOT NULL,
    message_key TEXT    NOT NULL,
    fingerprint BLOB    NOT NULL,
    call_key    TEXT    NOT NULL,
    requests    INTEGER NOT NULL,
    first_at    INTEGER,
    key_until   INTEGER,
    searchable  BOOLEAN NOT NULL,
    until_at    INTEGER NOT NULL,
    ahead       INTEGER NOT NULL,
    state       TEXT    NOT NULL,
    answer      BLOB, content_print BLOB, answer_metadata BLOB,
    UNIQUE (message_key, consumer)
);
CREATE TABLE sekali_dead_letters (
    id            INTEGER PRIMARY KEY AUTOINCREMENT,
    state         TEXT    NOT NULL CHECK (state IN ('waiting', 'sending', 'sent', 'resolved', 'parked', 'discarded')),
    identity      TEXT    UNIQUE,
    queue         TEXT    NOT NULL,
    virtual_host  TEXT    NOT NULL,
    source        TEXT    NOT NULL,
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    no_key        TEXT    NOT NULL,
    fingerprint   BLOB,
    guessed       INTEGER NOT NULL,
    body_print    BLOB    NOT NULL,
    reason        TEXT    NOT NULL,
    error_text    TEXT    NOT NULL,
    kind          TEXT    NOT NULL,
    shape         TEXT    NOT NULL,
    attempts      INTEGER NOT NULL,
    first_failure INTEGER,
    died_at       INTEGER,
    claimed_at    INTEGER,
    collected_at  INTEGER NOT NULL,
    changed_at    INTEGER NOT NULL,
    seen          INTEGER NOT NULL,
    redrives      INTEGER NOT NULL,
    run_id        TEXT    NOT NULL,
    sent_key      TEXT    NOT NULL,
    sent_at       INTEGER,
    copy_of       INTEGER NOT NULL,
    merged_into   INTEGER NOT NULL,
    size          INTEGER NOT NULL,
    amqp          INTEGER NOT NULL,
    envelope      BLOB    NOT NULL,
    body          BLOB    NOT NULL,
    failed_since  INTEGER GENERATED ALWAYS AS (coalesce(first_failure, died_at, collected_at)) STORED,
    dead_since    INTEGER GENERATED ALWAYS AS (coalesce(died_at, collected_at)) STORED
, linked INTEGER, key_memo BLOB);
INSERT INTO sekali_dead_letters VALUES(1,'waiting','9c1b4959b00fecbfbe99e47b2bd5edba20182d07e3fdd8db10f0d77cd7c2482f','stock','watermill','stock.dlq','stock','held-1','',X'0144136fa355b3678a1146ad16f7e8649e',0,X'0144136fa355b3678a1146ad16f7e8649e','failed','handle stock/"held-1": no such account','6a7e5165bcb44b51','handle stock/"#": no such account',1,1799518785695,1799518785695,1799518785695,1799518785696,1799518785696,1,0,'','',NULL,0,0,2,0,X'014110530668656c642d31530053005300530053005300530053005300530053004200420054fffffff1886e09004610076163636f756e74530468656c64086576656e745f6964530668656c642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a34352e3639355a0f73656b616c692d636f6e73756d6572530573746f636b0e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a34352e3639353534363734355a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303134343133366661333535623336373861313134366164313666376538363439651473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a34352e3639353532313135365a0f73656b616c692d66697273742d696453072f68656c642d310b73656b616c692d6c616e65530468656c641273656b616c692d6c616e652d76616c75657353fc02666f726d6174372e7265636f72644b6579253238302532393d737472696e672533416b6f70692b2532362533442533412b25453225393825393526666f726d6174372e7265636f72644b6579253238312532393d627974657325334125303025464626666f726d6174372e7265636f72644b6579253238322532393d6e6f627974657325334126666f726d6174372e7265636f72644b6579253238332532393d626f6f6c2533417472756526666f726d6174372e7265636f72644b6579253238342532393d696e742533412d3126666f726d6174372e7265636f72644b6579253238352532393d696e7433322533412d3226666f726d6174372e7265636f72644b6579253238362532393d696e7436342533412d3326666f726d6174372e7265636f72644b6579253238372532393d75696e7436342533413426666f726d6174372e7265636f72644b6579253238382532393d74696d65253341323030312d30322d3033543034253341303525334130362e3030303030303030375a1173656b616c692d6c65747465722d6b6579530668656c642d310c73656b616c692d7175657565530573746f636b0d73656b616c692d726561736f6e532668616e646c652073746f636b2f2268656c642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953066f7264657273',X'7b7d',1,NULL);
INSERT INTO sekali_dead_letters VALUES(2,'sent',NULL,'stock','watermill','stock.dlq','stock','redriven-1','',X'0144136fa355b3678a1146ad16f7e8649e',0,X'0144136fa355b3678a1146ad16f7e8649e','failed','handle stock/"redriven-1": no such account','6a7e5165bcb44b51','handle stock/"#": no such account',1,1799518785706,1799518785706,1799518785706,1799518785707,1799518786625,1,1,'20270109-181946-a6c3998b','',NULL,0,0,2,0,X'014110530a726564726976656e2d31530053005300530053005300530053005300530053004200420054fffffff1886e09004610076163636f756e745308726564726976656e086576656e745f6964530a726564726976656e2d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a34352e3730365a0f73656b616c692d636f6e73756d6572530573746f636b0e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a34352e3730363936383439385a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303134343133366661333535623336373861313134366164313666376538363439651473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a34352e3730363934363836375a0f73656b616c692d66697273742d6964530b2f726564726976656e2d310b73656b616c692d6c616e655308726564726976656e1273656b616c692d6c616e652d76616c75657353fc02666f726d6174372e7265636f72644b6579253238302532393d737472696e672533416b6f70692b2532362533442533412b25453225393825393526666f726d6174372e7265636f72644b6579253238312532393d627974657325334125303025464626666f726d6174372e7265636f72644b6579253238322532393d6e6f627974657325334126666f726d6174372e7265636f72644b6579253238332532393d626f6f6c2533417472756526666f726d6174372e7265636f72644b6579253238342532393d696e742533412d3126666f726d6174372e7265636f72644b6579253238352532393d696e7433322533412d3226666f726d6174372e7265636f72644b6579253238362532393d696e7436342533412d3326666f726d6174372e7265636f72644b6579253238372532393d75696e7436342533413426666f726d6174372e7265636f72644b6579253238382532393d74696d65253341323030312d30322d3033543034253341303525334130362e3030303030303030375a1173656b616c692d6c65747465722d6b6579530a726564726976656e2d310c73656b616c692d7175657565530573746f636b0d73656b616c692d726561736f6e532a68616e646c652073746f636b2f22726564726976656e2d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953066f7264657273',X'7b7d',1,NULL);
INSERT INTO sekali_dead_letters VALUES(3,'discarded',NULL,'stock','watermill','stock.dlq','stock','discarded-1','',X'0144136fa355b3678a1146ad16f7e8649e',0,X'0144136fa355b3678a1146ad16f7e8649e','failed','handle stock/"discarded-1": no such account','6a7e5165bcb44b51','handle stock/"#": no such account',1,1799518785714,1799518785714,1799518785714,1799518785714,1799518786561,1,0,'','',NULL,0,0,2,0,X'014110530b6469736361726465642d31530053005300530053005300530053005300530053004200420054fffffff1886e09004610076163636f756e745309646973636172646564086576656e745f6964530b6469736361726465642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a34352e3731345a0f73656b616c692d636f6e73756d6572530573746f636b0e73656b616c692d646965642d6174531d323032372d30312d30395431383a31393a34352e37313433373433345a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303134343133366661333535623336373861313134366164313666376538363439651473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a34352e3731343335353537325a0f73656b616c692d66697273742d6964530c2f6469736361726465642d310b73656b616c692d6c616e6553096469736361726465641273656b616c692d6c616e652d76616c75657353fc02666f726d6174372e7265636f72644b6579253238302532393d737472696e672533416b6f70692b2532362533442533412b25453225393825393526666f726d6174372e7265636f72644b6579253238312532393d627974657325334125303025464626666f726d6174372e7265636f72644b6579253238322532393d6e6f627974657325334126666f726d6174372e7265636f72644b6579253238332532393d626f6f6c2533417472756526666f726d6174372e7265636f72644b6579253238342532393d696e742533412d3126666f726d6174372e7265636f72644b6579253238352532393d696e7433322533412d3226666f726d6174372e7265636f72644b6579253238362532393d696e7436342533412d3326666f726d6174372e7265636f72644b6579253238372532393d75696e7436342533413426666f726d6174372e7265636f72644b6579253238382532393d74696d65253341323030312d30322d3033543034253341303525334130362e3030303030303030375a1173656b616c692d6c65747465722d6b6579530b6469736361726465642d310c73656b616c692d7175657565530573746f636b0d73656b616c692d726561736f6e532b68616e646c652073746f636b2f226469736361726465642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953066f7264657273',X'7b7d',1,NULL);
INSERT INTO sekali_dead_letters VALUES(4,'waiting','68191c16c0f7d0d34878b06a4cf52f885245f1b835f457c31f76693aa60f3018','billing','watermill','billing.dlq','billing','order-7','',X'01a8014df4ca0f32ec1f755f7c582ec4c8',0,X'013e75dcc0dc4d5f76ecf80c37ac60c8d1','failed','claim billing/"order-7": key was processed before with other content: the producer used one key for two messages: the message type differs; give each event its own id, or join the type to the key; if the header type, name or __TypeId__ differs between copies, set Fingerprint (not in a CQRS processor)','958c6e41358aac1b','claim billing/"#": key was processed before with other content: the producer used one key for two messages: the message type differs; give each event its own id, or join the type to the key; if the header type, name or __TypeId__ differs between copies, set Fingerprint (not in a CQRS processor)',0,1799518785733,1799518785733,NULL,1799518785744,1799518785744,1,0,'','',NULL,0,0,19,0,X'014110532462623862643338612d646664332d346639612d623734642d316265313164373463333464530053005300530053005300530053005300530053004200420054fffffff1886e0900460c046e616d655308526566756e6465640e73656b616c692d617474656d70745301300f73656b616c692d636f6e73756d6572530762696c6c696e670e73656b616c692d646965642d6174531d323032372d30312d30395431383a31393a34352e37333332373631375a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303161383031346466346361306633326563316637353566376335383265633463381473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a34352e3733333231343432365a0f73656b616c692d66697273742d696453252f62623862643338612d646664332d346639612d623734642d3162653131643734633334641173656b616c692d6c65747465722d6b657953076f726465722d370c73656b616c692d7175657565530762696c6c696e670d73656b616c692d726561736f6e53ad02636c61696d2062696c6c696e672f226f726465722d37223a206b6579207761732070726f636573736564206265666f72652077697468206f7468657220636f6e74656e743a207468652070726f64756365722075736564206f6e65206b657920666f722074776f206d657373616765733a20746865206d657373616765207479706520646966666572733b20676976652065616368206576656e7420697473206f776e2069642c206f72206a6f696e20746865207479706520746f20746865206b65793b206966207468652068656164657220747970652c206e616d65206f72205f5f5479706549645f5f2064696666657273206265747765656e20636f706965732c207365742046696e6765727072696e7420286e6f7420696e206120435152532070726f636573736f72291273656b616c692d726f7574696e672d6b6579530762696c6c696e67',X'7b226f72646572223a226f726465722d37227d',1,X'c5de885dc38ecd1bc5cb8aa584546095');
CREATE TABLE sekali_dead_letter_events (
    id        INTEGER PRIMARY KEY AUTOINCREMENT,
    letter_id INTEGER NOT NULL,
    at        INTEGER NOT NULL,
    what      TEXT    NOT NULL,
    state     TEXT    NOT NULL,
    run_id    TEXT    NOT NULL,
    who       TEXT    NOT NULL,
    why       TEXT    NOT NULL,
    note      TEXT    NOT NULL
);
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799518785696,'collected','waiting','','','','handle stock/"held-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(2,2,1799518785707,'collected','waiting','','','','handle stock/"redriven-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(3,3,1799518785714,'collected','waiting','','','','handle stock/"discarded-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(4,4,1799518785748,'collected','waiting','','','','claim billing/"order-7": key was processed before with other content: the producer used one key for two messages: the message type differs; give each event its own id, or join the type to the key; if the header type, name or __TypeId__ differs between copies, set Fingerprint (not in a CQRS processor)');
INSERT INTO sekali_dead_letter_events VALUES(5,3,1799518786562,'discarded','discarded','','Dewi O''Neil','harga "salah" \ 100% ☕?','');
INSERT INTO sekali_dead_letter_events VALUES(6,2,1799518786613,'sending','sending','20270109-181946-a6c3998b','Dewi O''Neil','harga "salah" \ 100% ☕?','verdict: new');
INSERT INTO sekali_dead_letter_events VALUES(7,2,1799518786626,'sent','sent','20270109-181946-a6c3998b','','','');
CREATE TABLE sekali_runs (
    id         TEXT    NOT NULL PRIMARY KEY,
    state      TEXT    NOT NULL CHECK (state IN ('running', 'paused', 'done', 'cancelled')),
    details    TEXT    NOT NULL,
    begun_at   INTEGER NOT NULL,
    changed_at INTEGER NOT NULL
);
INSERT INTO sekali_runs VALUES('20270109-181946-a6c3998b','done','{"run":{"run":"20270109-181946-a6c3998b","state":"done","who":"Dewi O''Neil","why":"harga \"salah\" \\ 100% ☕?","queues":["stock"],"looked":1,"sent":1,"resolved":0,"parked":0,"stayed":null,"failed":0,"unconfirmed":0,"fates":{"processed":0,"back":0,"open":1,"other":0}},"config":{"Filter":{"All":false,"IDs":null,"States":null,"Queue":"","VirtualHost":"","Consumer":"","Kind":"","Reason":"","Error":"","Key":"redriven-1","MinAge":0,"MaxAge":0,"Headers":null,"Verdicts":null,"Run":"","UpTo":0,"Limit":0},"Rate":200,"Cap":3,"Batch":500,"AsNew":false,"AcceptUnknown":false,"TrustKey":false,"Ramp":false,"KeepGoing":false,"Lease":60000000000},"last":2,"newest":2,"bound":4,"note":{"Who":"Dewi O''Neil","Why":"harga \"salah\" \\ 100% ☕?","Stopped":false},"cancelled_live":false}',1799518786597,1799518786626);
CREATE TABLE sekali_run_leases (
    queue  TEXT    NOT NULL PRIMARY KEY,
    run_id TEXT    NOT NULL,
    owner  TEXT    NOT NULL,
    until  INTEGER NOT NULL
);
CREATE TABLE sekali_letter_actions (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    who     TEXT    NOT NULL,
    why     TEXT    NOT NULL,
    action  TEXT    NOT NULL,
    letters INTEGER NOT NULL,
    detail  TEXT    NOT NULL
, action_id TEXT, action_step TEXT);
INSERT INTO sekali_letter_actions VALUES(1,1799518786562,'Dewi O''Neil','harga "salah" \ 100% ☕?','discarded',1,'key=discarded-1',NULL,NULL);
INSERT INTO sekali_letter_actions VALUES(2,1799518786597,'Dewi O''Neil','harga "salah" \ 100% ☕?','redrive',0,'run 20270109-181946-a6c3998b: key=redriven-1',NULL,NULL);
CREATE TABLE sekali_letter_originals (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    letter_id   INTEGER NOT NULL,
    message_key TEXT    NOT NULL,
    queue       TEXT    NOT NULL,
    envelope    BLOB    NOT NULL,
    body        BLOB    NOT NULL
);
CREATE TABLE sekali_letter_links (
    id        INTEGER PRIMARY KEY,
    link      INTEGER NOT NULL,
    letter_id INTEGER NOT NULL
);
CREATE TABLE sekali_letter_identities (
    id                  INTEGER PRIMARY KEY,
    letter_id           INTEGER NOT NULL,
    collected_at        INTEGER NOT NULL,
    consumer_name       TEXT NOT NULL,
    arrived_key         TEXT NOT NULL,
    arrived_bucket      TEXT NOT NULL,
    arrived_fingerprint BLOB NOT NULL,
    arrived_content     BLOB NOT NULL,
    given_key           TEXT NOT NULL,
    sent_key            TEXT NOT NULL,
    sent_bucket         TEXT NOT NULL,
    sent_fingerprint    BLOB NOT NULL,
    sent_content        BLOB NOT NULL,
    sent_at             INTEGER NOT NULL
);
CREATE TABLE sekali_order_held (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    consumer    TEXT NOT NULL,
    group_key   TEXT NOT NULL,
    number      BIGINT NOT NULL,
    digest      BLOB NOT NULL,
    message_key TEXT NOT NULL,
    message     BLOB NOT NULL,
    held_at     INTEGER NOT NULL,
    UNIQUE (consumer, group_key, number, digest)
);
CREATE TABLE sekali_order_groups (
    consumer  TEXT NOT NULL,
    group_key TEXT NOT NULL,
    done      BIGINT NOT NULL,
    sweep_at  INTEGER NOT NULL,
    PRIMARY KEY (consumer, group_key)
);
CREATE TABLE sekali_responses (
    id          INTEGER PRIMARY KEY,
    message_key TEXT NOT NULL,
    consumer    TEXT NOT NULL,
    fingerprint BLOB NOT NULL,
    status      INTEGER NOT NULL,
    stored_at   INTEGER NOT NULL,
    header      BLOB NOT NULL,
    body        BLOB NOT NULL,
    UNIQUE (message_key, consumer)
);
CREATE TABLE sekali_sent (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    event_id   TEXT NOT NULL,
    topic      TEXT NOT NULL,
    uuid       TEXT NOT NULL,
    metadata   TEXT NOT NULL,
    payload    BLOB NOT NULL,
    broker     TEXT NOT NULL,
    sent_at    INTEGER NOT NULL,
    keep_until INTEGER NOT NULL
);
CREATE TABLE sekali_subscriptions (
    consumer      TEXT NOT NULL,
    topic         TEXT NOT NULL,
    broker        TEXT NOT NULL,
    outbox_owner  TEXT NOT NULL,
    first_horizon INTEGER,
    derives_since INTEGER,
    PRIMARY KEY (consumer, topic)
);
CREATE TABLE sekali_receipts (
    consumer    TEXT NOT NULL,
    event_id    TEXT NOT NULL,
    message_key TEXT NOT NULL,
    skipped     INTEGER NOT NULL,
    retry_at    INTEGER,
    noted_at    INTEGER NOT NULL,
    PRIMARY KEY (consumer, event_id)
);
CREATE TABLE sekali_restores (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    restored_at INTEGER NOT NULL,
    phase       TEXT NOT NULL,
    changed_at  INTEGER NOT NULL
);
CREATE TABLE sekali_queued (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    broker     TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    lane       TEXT    NOT NULL,
    lane_name  TEXT    NOT NULL,
    behind     INTEGER NOT NULL,
    due_at     INTEGER,
    holder     TEXT    NOT NULL DEFAULT '',
    version    INTEGER NOT NULL DEFAULT 0,
    event_id   TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL
, may_probe INTEGER, owner_part INTEGER, held_for INTEGER, held_key TEXT, held_print TEXT);
INSERT INTO sekali_queued VALUES(1,'watermill','stock','0e9f884ce53b58979415f66d31142b37','held',0,7258118400000,'',1,'','dead+letter+1','sekali-reason=hold',X'',1799518785702,NULL,NULL,1,'held-1','f54410417cf7dc264fec6e77bdd662fe056f44011cd7a987ecc4c9cfbf4e6441');
INSERT INTO sekali_queued VALUES(2,'watermill','stock','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-2','held-2','account=held&sekali-lane=held&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=held-2&sekali-routing-key=orders',X'7b7d',1799518785705,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(3,'watermill','stock','a106f09b356bd425706d5314221ffc12','redriven',0,7258118400000,'',1,'','dead+letter+2','sekali-reason=hold',X'',1799518785708,NULL,NULL,2,'redriven-1','f54410417cf7dc264fec6e77bdd662fe056f44011cd7a987ecc4c9cfbf4e6441');
INSERT INTO sekali_queued VALUES(4,'watermill','stock','a106f09b356bd425706d5314221ffc12','redriven',1,NULL,'',0,'redriven-2','redriven-2','account=redriven&sekali-lane=redriven&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=redriven-2&sekali-routing-key=orders',X'7b7d',1799518785713,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(5,'watermill','stock','db4399dd4f2eb29bed66ddc6506d5fd5','discarded',0,7258118400000,'',2,'','dead+letter+3','sekali-reason=hold',X'',1799518785715,NULL,NULL,3,'discarded-1','f54410417cf7dc264fec6e77bdd662fe056f44011cd7a987ecc4c9cfbf4e6441');
INSERT INTO sekali_queued VALUES(6,'watermill','stock','db4399dd4f2eb29bed66ddc6506d5fd5','discarded',1,NULL,'',0,'discarded-1','discarded-1','account=discarded&sekali-lane=discarded&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=discarded-1&sekali-routing-key=orders',X'7b7d',1799518785721,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(7,'watermill','stock','db4399dd4f2eb29bed66ddc6506d5fd5','discarded',1,NULL,'',0,'discarded-2','discarded-2','account=discarded&sekali-lane=discarded&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=discarded-2&sekali-routing-key=orders',X'7b7d',1799518785721,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(8,'watermill','stock','42b16d1167c4d8139af1ebb6daab333f','retried',0,1799518786322,'',1,'retried-1','01acbd69-7bdf-44e9-a97d-917addfd6c0e','account=retried&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A45.721Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A45.722053772Z&sekali-first-id=01acbd69-7bdf-44e9-a97d-917addfd6c0e%2Fretried-1&sekali-lane=retried&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-last-error=handle+stock%2F%22retried-1%22%3A+busy&sekali-queue=stock&sekali-retry-key=retried-1&sekali-routing-key=orders',X'7b7d',1799518785722,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(9,'watermill','stock','42b16d1167c4d8139af1ebb6daab333f','retried',1,NULL,'',0,'retried-2','retried-2','account=retried&sekali-lane=retried&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=retried-2&sekali-routing-key=orders',X'7b7d',1799518785722,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(11,'watermill','stock','afe719e0526dbb9c3df110129b8133a2','redrives+of+redriven',0,1799518786614,'',0,'redriven-1','682015f7-6e6a-427e-b54a-495b90b5e44a','account=redriven&sekali-first-id=682015f7-6e6a-427e-b54a-495b90b5e44a%2Fredriven-1&sekali-history=2027-01-09T18%3A19%3A45Z+failed+%22stock%22+1%0A&sekali-lane=redriven&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-redrive=2&sekali-routing-key=orders',X'7b7d',1799518786614,NULL,NULL,NULL,NULL,NULL);
CREATE TABLE sekali_offsets (
    broker         TEXT    NOT NULL,
    queue          TEXT    NOT NULL,
    part           INTEGER NOT NULL,
    topic          TEXT    NOT NULL,
    topic_id       TEXT    NOT NULL,
    first_offset   INTEGER NOT NULL,
    next_offset    INTEGER NOT NULL,
    stopped        TEXT    NOT NULL,
    found_topic_id TEXT    NOT NULL,
    found_group    INTEGER NOT NULL,
    found_start    INTEGER NOT NULL,
    found_end      INTEGER NOT NULL,
    version        INTEGER NOT NULL,
    updated_at     INTEGER NOT NULL, leader_epoch INTEGER, epoch_until INTEGER, epoch_version INTEGER, old_group TEXT, old_offset INTEGER, hand_back INTEGER, own_group TEXT, settled TEXT,
    PRIMARY KEY (broker, queue, part)
);
CREATE TABLE sekali_turns (
    id      TEXT    NOT NULL,
    holder  TEXT    NOT NULL,
    ends_at INTEGER NOT NULL,
    PRIMARY KEY (id)
);
CREATE TABLE applied (account VARCHAR(50), id VARCHAR(50), turn INTEGER);
INSERT INTO applied VALUES('done','done-1',0);
INSERT INTO applied VALUES('order-7','paid',0);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',6);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',4);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',7);
INSERT INTO sqlite_sequence VALUES('sekali_queued',11);
INSERT INTO sqlite_sequence VALUES('sekali_outbox_later',3);
INSERT INTO sqlite_sequence VALUES('sekali_letter_actions',2);
CREATE UNIQUE INDEX sekali_actions_claim ON sekali_actions (action_id, action_step);
CREATE INDEX sekali_actions_kind ON sekali_actions (action, consumer);
CREATE INDEX sekali_outbox_later_at ON sekali_outbox_later (send_at, id);
CREATE INDEX sekali_outbox_later_name ON sekali_outbox_later (name);
CREATE INDEX sekali_calls_state ON sekali_calls (state, id) WHERE state <> 'done';
CREATE INDEX sekali_dead_letters_state ON sekali_dead_letters (state, id);
CREATE INDEX sekali_dead_letters_queue ON sekali_dead_letters (queue, state, id);
CREATE INDEX sekali_dead_letters_kind ON sekali_dead_letters (kind, id);
CREATE INDEX sekali_dead_letters_claim ON sekali_dead_letters (consumer_name, message_key);
CREATE INDEX sekali_dead_letters_run ON sekali_dead_letters (run_id, state, id);
CREATE INDEX sekali_dead_letters_count ON sekali_dead_letters (state, kind);
CREATE INDEX sekali_dead_letters_failed ON sekali_dead_letters (state, kind, failed_since);
CREATE INDEX sekali_dead_letters_dead ON sekali_dead_letters (state, kind, dead_since, id);
CREATE INDEX sekali_dead_letter_events_letter ON sekali_dead_letter_events (letter_id, id);
CREATE INDEX sekali_letter_originals_letter ON sekali_letter_originals (letter_id, id);
CREATE INDEX sekali_letter_links_link ON sekali_letter_links (link, letter_id);
CREATE INDEX sekali_letter_links_letter ON sekali_letter_links (letter_id);
CREATE INDEX sekali_dead_letters_linked ON sekali_dead_letters (linked);
CREATE INDEX sekali_dead_letters_key ON sekali_dead_letters (message_key);
CREATE INDEX sekali_letter_identities_letter ON sekali_letter_identities (letter_id);
CREATE INDEX sekali_letter_identities_key ON sekali_letter_identities (arrived_key);
CREATE INDEX sekali_letter_identities_arrived ON sekali_letter_identities (arrived_bucket);
CREATE INDEX sekali_letter_identities_sent ON sekali_letter_identities (sent_bucket);
CREATE INDEX sekali_letter_identities_claim ON sekali_letter_identities (sent_key);
CREATE INDEX sekali_dead_letters_changed ON sekali_dead_letters (changed_at);
CREATE UNIQUE INDEX sekali_letter_actions_claim ON sekali_letter_actions (action_id, action_step);
CREATE INDEX sekali_order_held_key ON sekali_order_held (message_key);
CREATE INDEX sekali_responses_age ON sekali_responses (consumer, stored_at);
CREATE INDEX sekali_sent_at ON sekali_sent (sent_at, id);
CREATE INDEX sekali_sent_until ON sekali_sent (keep_until);
CREATE INDEX sekali_queued_due ON sekali_queued (topic, due_at, id);
CREATE INDEX sekali_queued_lane ON sekali_queued (topic, behind, lane, id);
COMMIT;
