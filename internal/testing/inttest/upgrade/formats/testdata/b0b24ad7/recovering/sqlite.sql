PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('sales','processed',1799167597070,X'01b4687d9aa882b487fb5e2751d6b9e55a',X'01d29138e5e2013e3814aec20fec5f0a6201a6fffccf2d95e20b08e04eb29020eaa96181');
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
INSERT INTO sekali_consumers VALUES('find-by','shop','/shop/find-by','call header:event_id, cloudevents, message-id','enforce',1799167596893,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}',NULL,'25176c09b77e8b22 ',NULL,1799167596893,NULL,NULL,NULL,NULL,1799167596903,NULL,NULL);
INSERT INTO sekali_consumers VALUES('may-repeat','shop','/shop/may-repeat','call header:event_id, cloudevents, message-id','enforce',1799167596846,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}',NULL,'9dd82929efaf6c51 ',NULL,1799167596846,NULL,NULL,NULL,NULL,1799167596902,NULL,NULL);
INSERT INTO sekali_consumers VALUES('moves','shop','/shop/moves','header:event_id, cloudevents, message-id','enforce',1799167596750,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}',NULL,'0b71963a66ef7587 ',NULL,1799167596750,NULL,NULL,NULL,NULL,1799167596895,NULL,NULL);
INSERT INTO sekali_consumers VALUES('one-request','shop','/shop/one-request','call header:event_id, cloudevents, message-id','enforce',1799167596826,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}',NULL,'ce02302b6e54ab43 ',NULL,1799167596826,NULL,NULL,NULL,NULL,1799167596895,NULL,NULL);
INSERT INTO sekali_consumers VALUES('only-transport','shop','/shop/only-transport','call header:event_id, cloudevents, message-id','enforce',1799167596868,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}',NULL,'d0f27b13fca10b66 ',NULL,1799167596868,NULL,NULL,NULL,NULL,1799167596902,NULL,NULL);
INSERT INTO sekali_consumers VALUES('parcels','shop','/shop/parcels','func:name','enforce',1799167596735,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}',NULL,'26100befcb9dd503 ',NULL,1799167596735,NULL,NULL,NULL,NULL,1799167596895,NULL,NULL);
INSERT INTO sekali_consumers VALUES('sales','shop','/shop/sales','header:event_id, cloudevents, message-id','enforce',1799167596708,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}',NULL,'7529321125907529 ',NULL,1799167596708,NULL,NULL,NULL,NULL,1799167597110,NULL,NULL);
INSERT INTO sekali_consumers VALUES('shop.http','shop','','http:idempotency-key','enforce',1799167596678,'[]',NULL,'','',NULL,NULL,NULL,NULL,NULL,NULL,1799167596678,NULL,NULL,NULL,NULL,1799167596895,NULL,NULL);
INSERT INTO sekali_consumers VALUES('versions','shop','/shop/versions','header:event_id, cloudevents, message-id','enforce',1799167596780,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}',NULL,'9816d7abbd046fe1 ',NULL,1799167596780,NULL,NULL,NULL,NULL,1799167596895,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799167596709,'sekali','registered','first-ordering','sales','','off');
INSERT INTO sekali_actions VALUES(2,1799167596736,'sekali','registered','first-ordering','parcels','','off');
INSERT INTO sekali_actions VALUES(3,1799167596758,'sekali','registered','first-ordering','moves','','group header:sekali_group; number header:sekali_number');
INSERT INTO sekali_actions VALUES(4,1799167596793,'sekali','registered','first-ordering','versions','','group header:sekali_group; number header:sekali_number');
INSERT INTO sekali_actions VALUES(5,1799167596827,'sekali','registered','first-ordering','one-request','','off');
INSERT INTO sekali_actions VALUES(6,1799167596851,'sekali','registered','first-ordering','may-repeat','','off');
INSERT INTO sekali_actions VALUES(7,1799167596869,'sekali','registered','first-ordering','only-transport','','off');
INSERT INTO sekali_actions VALUES(8,1799167596894,'sekali','registered','first-ordering','find-by','','off');
INSERT INTO sekali_actions VALUES(9,1799167597309,'Dewi O''Neil','harga "salah" \ 100% ☕?','recover-hold','','','restore of 2027-01-05T16:46:38Z');
INSERT INTO sekali_actions VALUES(10,1799167600318,'Dewi O''Neil','harga "salah" \ 100% ☕?','recover-replay','','','restore of 2027-01-05T16:46:38Z');
INSERT INTO sekali_actions VALUES(11,1799167600491,'Dewi O''Neil','harga "salah" \ 100% ☕?','replay','sales','','1 message of ["sales"] since 2027-01-05T16:46:36Z');
INSERT INTO sekali_actions VALUES(12,1799167600513,'Dewi O''Neil','harga "salah" \ 100% ☕?','replay-overtaken','sales','retried','');
INSERT INTO sekali_actions VALUES(13,1799167600514,'Dewi O''Neil','harga "salah" \ 100% ☕?','replay-end','sales','','1 of 1 sent');
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('find-by','vm/10795+KeepSent','ended',1799167600563,1799167600563);
INSERT INTO sekali_processes VALUES('may-repeat','vm/10795+KeepSent','ended',1799167600562,1799167600562);
INSERT INTO sekali_processes VALUES('moves','vm/10795+KeepSent','ended',1799167600561,1799167600561);
INSERT INTO sekali_processes VALUES('one-request','vm/10795+KeepSent','ended',1799167600562,1799167600562);
INSERT INTO sekali_processes VALUES('only-transport','vm/10795+KeepSent','ended',1799167600563,1799167600563);
INSERT INTO sekali_processes VALUES('parcels','vm/10795+KeepSent','ended',1799167600561,1799167600561);
INSERT INTO sekali_processes VALUES('sales','vm/10795+KeepSent','ended',1799167600561,1799167600561);
INSERT INTO sekali_processes VALUES('shop.http','vm/10795','',1799167596895,1799167600561);
INSERT INTO sekali_processes VALUES('versions','vm/10795+KeepSent','ended',1799167600561,1799167600561);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('sales',X'01ce9aa60e020001010001cd9aa60e0200010100','[{"text":"busy","cause":"handler","count":1,"first":"2027-01-05T16:46:40.503221114Z","last":"2027-01-05T16:46:40.503221114Z"}]',1799167600562);
INSERT INTO sekali_history VALUES('(sekali: unread queues)',NULL,'[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":2,"since":"2027-01-05T16:46:37.12Z","seen":"2027-01-05T16:46:37.12Z"}]',1799167597120);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('4O5Q3IFLIAM2TP6PRICN35C6QC','shop','vm/10795',0,'null',1799167598479,NULL,'35b35e1ad75645d1','{"queues":{"find-by":{"any type":"3471306ce0ed"},"may-repeat":{"any type":"3471306ce0ed"},"moves":{"any type":"3471306ce0ed"},"one-request":{"any type":"3471306ce0ed"},"only-transport":{"any type":"3471306ce0ed"},"parcels":{"any type":"3471306ce0ed"},"sales":{"type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed"}},"lineage":["35b35e1ad75645d1"]}');
INSERT INTO sekali_instances VALUES('GKQ7TH4OHPQKDUYZF6KTLBFQCG','shop','vm/10795',0,'null',1799167602128,NULL,'35b35e1ad75645d1','{"queues":{"find-by":{"any type":"3471306ce0ed"},"may-repeat":{"any type":"3471306ce0ed"},"moves":{"any type":"3471306ce0ed"},"one-request":{"any type":"3471306ce0ed"},"only-transport":{"any type":"3471306ce0ed"},"parcels":{"any type":"3471306ce0ed"},"sales":{"type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed"}},"lineage":["35b35e1ad75645d1"]}');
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
INSERT INTO sekali_schema VALUES('dlq',5,2);
INSERT INTO sekali_schema VALUES('outbox',5,2);
INSERT INTO sekali_schema VALUES('calls',3,2);
INSERT INTO sekali_schema VALUES('order',2,2);
INSERT INTO sekali_schema VALUES('endpoint',2,2);
INSERT INTO sekali_schema VALUES('replay',2,2);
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
INSERT INTO sekali_outbox_later VALUES(1,1799167600549,'sekali retry','deferred','sales','ab00d733-9e8d-4c84-99e1-3cea1b3781c3','amqp-content-type=application%2Fjson&amqp-delivery-mode=2&amqp-message-id=ab00d733-9e8d-4c84-99e1-3cea1b3781c3&amqp-timestamp=2027-01-05T16%3A46%3A40Z&amqp-type=sold&sekali-attempt=0&sekali-deferred=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4BYP-ABgEBBXNhbGVzAgVzYWxlcwEBEGFwcGxpY2F0aW9uL2pzb24CAgUkYWIwMGQ3MzMtOWU4ZC00Yzg0LTk5ZTEtM2NlYTFiMzc4MWMzAQ8BAAAADuLPFXAAAAAAAAABBHNvbGQAAQEFdGFibGUDAAIFF193YXRlcm1pbGxfbWVzc2FnZV91dWlkAgZzdHJpbmcMJgAkYWIwMGQ3MzMtOWU4ZC00Yzg0LTk5ZTEtM2NlYTFiMzc4MWMzAgAACGV2ZW50X2lkAgZzdHJpbmcMCgAIZGVmZXJyZWQCAAARc2VrYWxpX2ZpcnN0X3RpbWUCBnN0cmluZwwaABgyMDI3LTAxLTA1VDE2OjQ2OjQwLjU0NVoCAAAQc2VrYWxpX2lkX3RvcGljcwIGc3RyaW5nDBAADmEzNjRlODlhJnNhbGVzAgAABnRlbmFudAIGc3RyaW5nDAcABW5vcnRoAgAAAAA&sekali-direct=1&sekali-exchange=&sekali-queue=sales&sekali-routing-key=sales&sekali_first_time=2027-01-05T16%3A46%3A40.545Z&sekali_id_topics=a364e89a%26sales&tenant=north',X'7b226e616d65223a226465666572726564227d',1799167600549,NULL);
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'C340B1348C2333FD128C67CBB709B653','',0,NULL,NULL);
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
INSERT INTO sekali_order_groups VALUES('moves','first',1,1799167600363);
INSERT INTO sekali_order_groups VALUES('moves','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1799167596760);
INSERT INTO sekali_order_groups VALUES('versions','first',0,1799167600371);
INSERT INTO sekali_order_groups VALUES('versions','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1799167596804);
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
INSERT INTO sekali_sent VALUES(1,'processed','sales','6ffade3d-4437-4a44-8a80-fce1de3d16b8','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A37.045Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799167597073,4952767597073);
INSERT INTO sekali_sent VALUES(2,'retried','sales','ec55f559-7fd0-4178-8bcb-eefc74b29e45','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A37.046Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2272657472696564227d','shop',1799167597073,4952767597073);
INSERT INTO sekali_sent VALUES(3,'2c293976-388e-83df-bdeb-5140bfe7e310','events','10c2b038-7e0a-4b12-a633-0ffea9dbd665','amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2027-01-05T16%3A46%3A37.045Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799167597088,4952767597088);
INSERT INTO sekali_sent VALUES(4,'8b077796-a3d7-8d14-ad9f-f9748712e342','events','fe50aff3-2540-43df-aa71-1659800c8153','amqp-content-type=application%2Fjson&correlation_id=retried&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=retried&sekali_first_time=2027-01-05T16%3A46%3A37.046Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&',X'7b226e616d65223a2272657472696564227d','shop',1799167597094,4952767597094);
INSERT INTO sekali_sent VALUES(5,'deferred','sales','ab00d733-9e8d-4c84-99e1-3cea1b3781c3','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A40.545Z&sekali_id_topics=a364e89a%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a226465666572726564227d','shop',1799167600548,4952767600548);
CREATE TABLE sekali_subscriptions (
    consumer      TEXT NOT NULL,
    topic         TEXT NOT NULL,
    broker        TEXT NOT NULL,
    outbox_owner  TEXT NOT NULL,
    first_horizon INTEGER,
    derives_since INTEGER,
    PRIMARY KEY (consumer, topic)
);
INSERT INTO sekali_subscriptions VALUES('sales','','shop','',1799167596708,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','','shop','',1799167596735,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','','shop','',1799167596750,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','','shop','',1799167596780,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','','shop','',1799167596826,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','','shop','',1799167596846,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','','shop','',1799167596868,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','','shop','',1799167596893,946684800000);
INSERT INTO sekali_subscriptions VALUES('sales','sales','shop','',1799167596708,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','parcels','shop','',1799167596735,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','moves','shop','',1799167596750,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','versions','shop','',1799167596780,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','one-request','shop','',1799167596826,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','may-repeat','shop','',1799167596846,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','only-transport','shop','',1799167596868,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','find-by','shop','',1799167596893,946684800000);
CREATE TABLE sekali_receipts (
    consumer    TEXT NOT NULL,
    event_id    TEXT NOT NULL,
    message_key TEXT NOT NULL,
    skipped     INTEGER NOT NULL,
    retry_at    INTEGER,
    noted_at    INTEGER NOT NULL,
    PRIMARY KEY (consumer, event_id)
);
INSERT INTO sekali_receipts VALUES('sales','retried','',0,1799171200505,1799167600506);
INSERT INTO sekali_receipts VALUES('','late 1 862417b9e7c3720bcb3263cd873b09892d787823b6f9a0f453e42824c5a4d4b6','events',0,NULL,1799167602098);
CREATE TABLE sekali_restores (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    restored_at INTEGER NOT NULL,
    phase       TEXT NOT NULL,
    changed_at  INTEGER NOT NULL
);
INSERT INTO sekali_restores VALUES(1,1799167598000,'replay',1799167600318);
CREATE TABLE applied (name VARCHAR(50) NOT NULL, version INTEGER NOT NULL);
INSERT INTO applied VALUES('processed',0);
CREATE TABLE requests (name VARCHAR(50) NOT NULL, sent_key VARCHAR(200) NOT NULL);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',13);
INSERT INTO sqlite_sequence VALUES('sekali_outbox',6);
INSERT INTO sqlite_sequence VALUES('sekali_sent',5);
INSERT INTO sqlite_sequence VALUES('sekali_restores',1);
INSERT INTO sqlite_sequence VALUES('sekali_outbox_later',1);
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
CREATE INDEX sekali_outbox_later_at ON sekali_outbox_later (send_at, id);
CREATE INDEX sekali_outbox_later_name ON sekali_outbox_later (name);
CREATE INDEX sekali_calls_state ON sekali_calls (state, id) WHERE state <> 'done';
CREATE INDEX sekali_order_held_key ON sekali_order_held (message_key);
CREATE INDEX sekali_responses_age ON sekali_responses (consumer, stored_at);
CREATE INDEX sekali_sent_at ON sekali_sent (sent_at, id);
CREATE INDEX sekali_sent_until ON sekali_sent (keep_until);
COMMIT;
