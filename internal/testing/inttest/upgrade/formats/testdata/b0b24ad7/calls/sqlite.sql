PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('charges','first',1799216246097,X'017a2640db45c5b5d926d104c4f1dfddd5',X'01361ebb924cebcd5dca82b96ada32630981');
INSERT INTO processed_messages VALUES('charges','second',1799216246111,X'01c808f21784d3cd1f746951d565a48612',X'0123938d10724f3f7fcfb87034f3c2c46d81');
INSERT INTO processed_messages VALUES('charges','sekali-alias:16367aacb67a4a017c8da8ab95682ccb',1799216246111,X'a374616b656e',NULL);
INSERT INTO processed_messages VALUES('charges','sekali-alias:99341d56cc28805370b9f449c044a4cf',1799216246111,X'a17365636f6e64',NULL);
INSERT INTO processed_messages VALUES('charges','sekali-alias:a7937b64b8caa58f03721bb6bacf5c78',1799216246097,X'a37370617265',NULL);
INSERT INTO processed_messages VALUES('charges','sekali-alias:cf2d9706736982fb261656d2e712344c',1799216246228,X'a16669727374',NULL);
INSERT INTO processed_messages VALUES('charges','spare',1799216246228,X'017a2640db45c5b5d926d104c4f1dfddd5',X'01361ebb924cebcd5dca82b96ada3263098a');
INSERT INTO processed_messages VALUES('charges','taken',1799216246111,X'01c808f21784d3cd1f746951d565a48612',X'0123938d10724f3f7fcfb87034f3c2c46d8a');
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
INSERT INTO sekali_consumers VALUES('charges','shop','/shop/charges','call json:/id, message-id','enforce',1799216245910,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["charges.dlq"],"retry_steps":[3600000000000]}',NULL,'c599ac4348b35d7c ',NULL,1799216245910,NULL,NULL,NULL,NULL,1799216246139,NULL,NULL);
INSERT INTO sekali_consumers VALUES('sales','shop','/shop/sales','json:/id, message-id','enforce',1799216245898,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}',NULL,'7529321125907529 ',NULL,1799216245898,NULL,NULL,NULL,NULL,1799216245912,NULL,NULL);
CREATE TABLE sekali_actions (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    at          INTEGER NOT NULL,
    who         TEXT    NOT NULL,
    why         TEXT    NOT NULL,
    action      TEXT    NOT NULL,
    consumer    TEXT    NOT NULL,
    message_key TEXT    NOT NULL,
    detail      TEXT    NOT NULL
);
INSERT INTO sekali_actions VALUES(1,1799216245900,'sekali','registered','first-ordering','sales','','off');
INSERT INTO sekali_actions VALUES(2,1799216245911,'sekali','registered','first-ordering','charges','','off');
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('charges','vm/1442','ended',1799216246240,1799216246240);
INSERT INTO sekali_processes VALUES('sales','vm/1442','ended',1799216246239,1799216246239);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('charges',X'01f9a0a60e020004040001f7a0a60e0200040400','[{"text":"no answer","cause":"handler","count":4,"first":"2027-01-06T06:17:25.943595208Z","last":"2027-01-06T06:17:26.232244077Z"}]',1799216246239);
INSERT INTO sekali_history VALUES('(sekali: unread queues)',NULL,'[{"service":"shop","topic":"receipts","broker":"shop","queue":"receipts","waiting":2,"since":"2027-01-06T06:17:26.142Z","seen":"2027-01-06T06:17:26.142Z"}]',1799216246142);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('ABUA3NO4ZEEUKYCIBEAM73WUHP','shop','vm/1442',1,'null',1799216245984,NULL,'72bfc97e4a579061','{"queues":{"charges":{"any type":"c05e45e9c420"},"sales":{"any type":"c05e45e9c420"}},"lineage":["72bfc97e4a579061"]}');
INSERT INTO sekali_instances VALUES('JWPFXYGBQF6PZZAZTAUF6UH4EG','shop','vm/1442',1,'null',1799216246142,NULL,'72bfc97e4a579061','{"queues":{"charges":{"any type":"c05e45e9c420"},"sales":{"any type":"c05e45e9c420"}},"lineage":["72bfc97e4a579061"]}');
INSERT INTO sekali_instances VALUES('RBJPYX43YZVSJOBLND5PLIFGLR','shop','vm/1442',1,'null',1799216246240,NULL,'72bfc97e4a579061','{"queues":{"charges":{"any type":"c05e45e9c420"},"sales":{"any type":"c05e45e9c420"}},"lineage":["72bfc97e4a579061"]}');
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
INSERT INTO sekali_schema VALUES('inbox',8,2);
INSERT INTO sekali_schema VALUES('outbox',5,2);
INSERT INTO sekali_schema VALUES('calls',3,2);
INSERT INTO sekali_schema VALUES('dlq',5,2);
INSERT INTO sekali_schema VALUES('order',2,2);
INSERT INTO sekali_schema VALUES('endpoint',2,2);
INSERT INTO sekali_schema VALUES('queues',5,2);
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
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'FA419CEFF6E5DBA827AC1478F5E212A6','',0,NULL,NULL);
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
INSERT INTO sekali_calls VALUES(1,'charges','alias of both',X'01a22b18b5809f5c7aafa573e4138d25c4','b06f3a62-7edc-4208-9cab-efba2f226a8a',1,1799216245941,4952816245941,0,1799216265941,577,'open',X'7b226b6579223a2262303666336136322d376564632d343230382d396361622d656662613266323236613861222c227265717565737473223a312c2272656d656d62657273223a333135333630303030303030303030303030302c226b65796564223a747275652c2272656164223a747275657d',X'01701f6977613b578aa154cdf24a2745438a',NULL);
INSERT INTO sekali_calls VALUES(2,'charges','both',X'','alias',0,NULL,1799216245941,0,2114576245941,0,'open',X'616c696173206f6620626f7468',X'82',NULL);
INSERT INTO sekali_calls VALUES(3,'charges','only key of old',X'01c0c7ed323861da17dd0a307bbba219ab','b8dc7b54-f040-44fa-82de-3f2f31109b89',1,1799216245952,4952816245952,0,1799216265952,741,'open',X'7b226b6579223a2262386463376235342d663034302d343466612d383264652d336632663331313039623839222c227265717565737473223a312c2272656d656d62657273223a333135333630303030303030303030303030302c226b65796564223a747275652c2272656164223a747275657d',X'01ba5680639bfb40a331e5cf09a2f3dd2a',NULL);
INSERT INTO sekali_calls VALUES(4,'charges','taken',X'01a456de7d4c447358feb0d9560a1cea6b','b5c279fe-cca6-478c-95fd-19806f2111c8',1,1799216245970,4952816245970,0,1799216265970,-810,'open',X'7b226b6579223a2262356332373966652d636361362d343738632d393566642d313938303666323131316338222c227265717565737473223a312c2272656d656d62657273223a333135333630303030303030303030303030302c226b65796564223a747275652c2272656164223a747275657d',X'015cc85647d4db4453aee4a10dfc4aeed281',NULL);
INSERT INTO sekali_calls VALUES(5,'charges','spare',X'017a2640db45c5b5d926d104c4f1dfddd5','7b84b411-42e2-4e4b-addb-5c65be076252',1,1799216246097,4952816246097,0,1799216246098,89,'done',NULL,X'01361ebb924cebcd5dca82b96ada3263098a',NULL);
INSERT INTO sekali_calls VALUES(6,'charges','first',X'','alias',0,NULL,1799216246096,0,1799216246098,0,'done',NULL,X'82',NULL);
INSERT INTO sekali_calls VALUES(7,'charges','second',X'01c808f21784d3cd1f746951d565a48612','f26c4dc4-d2f0-4712-aee0-26bff333fd74',1,1799216246111,4952816246111,0,1799216246111,246,'done',NULL,X'0123938d10724f3f7fcfb87034f3c2c46d81',NULL);
INSERT INTO sekali_calls VALUES(8,'charges','sekali-alias:cf2d9706736982fb261656d2e712344c:spare',X'01b66f52e34b9aef9949f5603a903ece17','82035372-fdb0-4f9c-a606-01d7173644a7',1,1799216246231,4952816246231,0,1799216266231,335,'open',X'7b226b6579223a2238323033353337322d666462302d346639632d613630362d303164373137333634346137222c227265717565737473223a312c2272656d656d62657273223a333135333630303030303030303030303030302c226b65796564223a747275652c2272656164223a747275657d',X'01f4e3944c07cb5eb8b9fcd880411cf1ea81',NULL);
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
, linked INTEGER);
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
);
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
CREATE TABLE requests (id VARCHAR(50), sent_key VARCHAR(200));
INSERT INTO requests VALUES('both','b06f3a62-7edc-4208-9cab-efba2f226a8a');
INSERT INTO requests VALUES('old','b8dc7b54-f040-44fa-82de-3f2f31109b89');
INSERT INTO requests VALUES('taken','b5c279fe-cca6-478c-95fd-19806f2111c8');
INSERT INTO requests VALUES('first','7b84b411-42e2-4e4b-addb-5c65be076252');
INSERT INTO requests VALUES('second','f26c4dc4-d2f0-4712-aee0-26bff333fd74');
INSERT INTO requests VALUES('spare','82035372-fdb0-4f9c-a606-01d7173644a7');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',2);
INSERT INTO sqlite_sequence VALUES('sekali_calls',8);
INSERT INTO sqlite_sequence VALUES('sekali_outbox',2);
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
CREATE INDEX sekali_order_held_key ON sekali_order_held (message_key);
CREATE INDEX sekali_responses_age ON sekali_responses (consumer, stored_at);
CREATE INDEX sekali_queued_due ON sekali_queued (topic, due_at, id);
CREATE INDEX sekali_queued_lane ON sekali_queued (topic, behind, lane, id);
COMMIT;
