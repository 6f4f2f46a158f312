PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('legacy','copied-1',1799518776611,X'0144136fa355b3678a1146ad16f7e8649e',X'0145136fa355b3678a1146ad16f7e8649e81');
INSERT INTO processed_messages VALUES('stock','blocked-1',1799518781254,X'0144136fa355b3678a1146ad16f7e8649e',X'0145136fa355b3678a1146ad16f7e8649e81');
INSERT INTO processed_messages VALUES('stock','renamed-1',1799518776598,X'0144136fa355b3678a1146ad16f7e8649e',X'0145136fa355b3678a1146ad16f7e8649e81');
INSERT INTO processed_messages VALUES('successor','copied-1',1799518776611,X'0144136fa355b3678a1146ad16f7e8649e',X'0145136fa355b3678a1146ad16f7e8649e81');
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
INSERT INTO sekali_consumers VALUES('idle','shop','/watermill/idle','json:/second','enforce',1799518776560,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["idle.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}',NULL,'5a0a77edbd02281a {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}',NULL,1799518776560,NULL,NULL,NULL,'["idle"]',1799518776573,NULL,NULL);
INSERT INTO sekali_consumers VALUES('legacy','shop','/watermill/legacy','header:event_id, cloudevents, message-id','enforce',1799518776562,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["legacy.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}',NULL,'7dfb446b329eba2b {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}',1799518777595,1799518776562,NULL,NULL,NULL,'["legacy"]',1799518776620,NULL,NULL);
INSERT INTO sekali_consumers VALUES('stock','shop','/watermill/stock','header:event_id, cloudevents, message-id','enforce',1799518776563,'["reserve"]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["stock.dlq","reserve.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}','73686f70 72657365727665 0','0785518c592c6406 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}',NULL,1799518776563,NULL,NULL,NULL,'["stock"]',1799518781297,NULL,NULL);
INSERT INTO sekali_consumers VALUES('successor','shop','/watermill/successor','header:event_id, cloudevents, message-id','enforce',1799518776566,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["successor.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}',NULL,'db64c6fce841f4b7 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}',NULL,1799518776566,NULL,NULL,NULL,'["successor"]',1799518776573,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799518776561,'sekali','registered','first-ordering','idle','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(2,1799518776562,'sekali','registered','first-ordering','legacy','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(3,1799518776563,'sekali','registered','first-ordering','reserve','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(4,1799518776572,'sekali','registered','first-ordering','successor','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(5,1799518776781,'Dewi O''Neil','harga "salah" \ 100% ☕?','rename','stock','','reserve -> stock',NULL,NULL);
INSERT INTO sekali_actions VALUES(6,1799518776963,'Dewi O''Neil','harga "salah" \ 100% ☕?','queue','stock','','/watermill/reserve -> /watermill/stock',NULL,NULL);
INSERT INTO sekali_actions VALUES(7,1799518777179,'Dewi O''Neil','harga "salah" \ 100% ☕?','copy-claims','successor','','legacy -> successor',NULL,NULL);
INSERT INTO sekali_actions VALUES(8,1799518777595,'Dewi O''Neil','harga "salah" \ 100% ☕?','retire','legacy','','left behind: the CLI cannot count its backlog: check that with the broker''s own tools',NULL,NULL);
INSERT INTO sekali_actions VALUES(9,1799518781090,'sekali','the consumer had never stored a key','key-rule','idle','','json:/first -> json:/second',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('idle','vm/31658','ended',1799518781298,1799518781298);
INSERT INTO sekali_processes VALUES('legacy','vm/31658','ended',1799518776621,1799518776621);
INSERT INTO sekali_processes VALUES('reserve','vm/31658','ended',1799518776621,1799518776621);
INSERT INTO sekali_processes VALUES('stock','vm/31658','ended',1799518781298,1799518781298);
INSERT INTO sekali_processes VALUES('successor','vm/31658','ended',1799518781298,1799518781298);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('legacy',X'01abc8a60e010000000001a7c8a60e0100000000','null',1799518776621);
INSERT INTO sekali_history VALUES('reserve',X'01abc8a60e010000000001a7c8a60e0100000000','null',1799518776621);
INSERT INTO sekali_history VALUES('stock',X'01abc8a60e010002020101a7c8a60e0100020201','[{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:41.258347729Z","last":"2027-01-09T18:19:41.258347729Z"},{"text":"no such account","cause":"rejected","count":1,"first":"2027-01-09T18:19:41.224088475Z","last":"2027-01-09T18:19:41.224088475Z"}]',1799518781298);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('FWWZHDWONDWLNUHKDC3QWUFN5E','shop','vm/31658',1,'null',1799518776621,NULL,'9ae405336097f8ed','{"queues":{"idle":{"any type":"4fc93d6a1da6","stored retries":"-","topic idle":"-"},"legacy":{"any type":"4fc93d6a1da6","stored retries":"-","topic legacy":"-"},"reserve":{"any type":"4fc93d6a1da6","stored retries":"-","topic reserve":"-"},"successor":{"any type":"4fc93d6a1da6","stored retries":"-","topic successor":"-"}},"lineage":["9ae405336097f8ed"]}');
INSERT INTO sekali_instances VALUES('PFS7M3LKZ5SPWDN6OBFVAC5NA2','shop','vm/31658',1,'null',1799518781298,'[{"consumer":"stock","text":"a handler has left topic \"reserve\", so its messages stay in the broker: until none is left, keep a second handler on it, with the same Consumer in Config.Handlers. If the topic was renamed, move its timers and unsent events: sekali outbox move reserve stock --why ..."}]','cccfd1500801fc11','{"queues":{"idle":{"any type":"4fc93d6a1da6","stored retries":"-","topic idle":"-"},"stock":{"any type":"4fc93d6a1da6","stored retries":"-","topic stock":"-"},"successor":{"any type":"4fc93d6a1da6","stored retries":"-","topic successor":"-"}},"lineage":["9ae405336097f8ed","cccfd1500801fc11"]}');
INSERT INTO sekali_instances VALUES('L7VJKZ32W47WEODEBSADIL6O7R','shop','vm/31658',0,'[{"part":"exit","text":"the login was refused","since":"2027-01-09T18:19:44.701869507Z"},{"part":"subscription","consumer":"stock","text":"it waits to take over","since":"2027-01-09T18:19:44.68651553Z","planned":true}]',1799518784702,NULL,NULL,NULL);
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
INSERT INTO sekali_outbox VALUES(3,'01a2fbad-7f49-7c4f-9c19-7f23fe4d1ea6','mails','mail-blocked-1','correlation_id=blocked-1&sekali-send-publisher=partner&sekali_cause_consumer=stock&sekali_cause_key=blocked-1&sekali-service=shop&',X'626c6f636b65642d31',1799518781257,NULL);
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
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'A487DCC02B75AAB71E18B3AD7F791CA2','',0,NULL,NULL);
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
INSERT INTO sekali_dead_letters VALUES(1,'waiting','c47b10b987e45232557d2398e42ed99e488f96c8f717f1c1f55f43d360872703','stock','watermill','stock.dlq','stock','dead-1','',X'0144136fa355b3678a1146ad16f7e8649e',0,X'0144136fa355b3678a1146ad16f7e8649e','failed','handle stock/"dead-1": no such account','6a7e5165bcb44b51','handle stock/"#": no such account',1,1799518781229,1799518781229,1799518781224,1799518781250,1799518781250,1,0,'','',NULL,0,0,2,0,X'0141105306646561642d31530053005300530053005300530053005300530053004200420054fffffff1886e0900460f076163636f756e74530464656164086576656e745f69645306646561642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a34312e3232345a0f73656b616c692d636f6e73756d6572530573746f636b0e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a34312e3232393938343939325a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303134343133366661333535623336373861313134366164313666376538363439651473656b616c692d66697273742d6661696c757265531d323032372d30312d30395431383a31393a34312e32323939343837365a0f73656b616c692d66697273742d696453072f646561642d310b73656b616c692d6c616e655304646561641173656b616c692d6c65747465722d6b65795306646561642d310c73656b616c692d7175657565530573746f636b0d73656b616c692d726561736f6e532668616e646c652073746f636b2f22646561642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b6579530573746f636b',X'7b7d',1,NULL);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799518781250,'collected','waiting','','','','handle stock/"dead-1": no such account');
CREATE TABLE sekali_runs (
    id         TEXT    NOT NULL PRIMARY KEY,
    state      TEXT    NOT NULL CHECK (state IN ('running', 'paused', 'done', 'cancelled')),
    details    TEXT    NOT NULL,
    begun_at   INTEGER NOT NULL,
    changed_at INTEGER NOT NULL
);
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
INSERT INTO sekali_queued VALUES(2,'watermill','stock','d20a90480fdbd3f62c637fda45731910','blocked',0,1799518786289,'',1,'blocked-2','7f2e9a3f-dbb0-4377-b8da-5be411cec73f','account=blocked&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A41.258Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A41.273445412Z&sekali-first-id=7f2e9a3f-dbb0-4377-b8da-5be411cec73f%2Fblocked-2&sekali-lane=blocked&sekali-last-error=handle+stock%2F%22blocked-2%22%3A+busy&sekali-queue=stock&sekali-retry-key=blocked-2&sekali-routing-key=stock',X'7b7d',1799518781289,1,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(3,'watermill','stock','d20a90480fdbd3f62c637fda45731910','blocked',1,NULL,'',0,'blocked-3','blocked-3','account=blocked&sekali-lane=blocked&sekali-queue=stock&sekali-retry-key=blocked-3&sekali-routing-key=stock',X'7b7d',1799518781296,NULL,NULL,NULL,NULL,NULL);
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
CREATE TABLE applied (account VARCHAR(50), id VARCHAR(50), turn INTEGER, derived VARCHAR(50));
INSERT INTO applied VALUES('renamed','renamed-1',0,'8d952bf1-a00d-8ef2-8823-e740122a613e');
INSERT INTO applied VALUES('copied','copied-1',0,'9cc966ab-839c-8add-9e8a-16868f5bb6ef');
INSERT INTO applied VALUES('blocked','blocked-1',0,'8a235dde-0b90-8095-b0a5-8d4f8a646dff');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',9);
INSERT INTO sqlite_sequence VALUES('sekali_outbox',3);
INSERT INTO sqlite_sequence VALUES('sekali_queued',3);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',1);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',1);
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
