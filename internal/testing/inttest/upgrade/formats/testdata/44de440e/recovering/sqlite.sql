PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('sales','processed',1799518744631,X'01b4687d9aa882b487fb5e2751d6b9e55a',X'01d29138e5e2013e3814aec20fec5f0a6201a6fffccf2d95e20b08e04eb29020eaa96181');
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
INSERT INTO sekali_consumers VALUES('find-by','shop','/shop/find-by','call header:event_id, cloudevents, message-id','enforce',1799518744396,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}',NULL,'25176c09b77e8b22 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518744396,NULL,NULL,NULL,NULL,1799518744407,NULL,NULL);
INSERT INTO sekali_consumers VALUES('may-repeat','shop','/shop/may-repeat','call header:event_id, cloudevents, message-id','enforce',1799518744316,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}',NULL,'9dd82929efaf6c51 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518744316,NULL,NULL,NULL,NULL,1799518744407,NULL,NULL);
INSERT INTO sekali_consumers VALUES('moves','shop','/shop/moves','header:event_id, cloudevents, message-id','enforce',1799518744240,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}',NULL,'0b71963a66ef7587 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518744240,NULL,NULL,NULL,NULL,1799518744398,NULL,NULL);
INSERT INTO sekali_consumers VALUES('one-request','shop','/shop/one-request','call header:event_id, cloudevents, message-id','enforce',1799518744297,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}',NULL,'ce02302b6e54ab43 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518744297,NULL,NULL,NULL,NULL,1799518744406,NULL,NULL);
INSERT INTO sekali_consumers VALUES('only-transport','shop','/shop/only-transport','call header:event_id, cloudevents, message-id','enforce',1799518744353,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}',NULL,'d0f27b13fca10b66 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518744353,NULL,NULL,NULL,NULL,1799518744407,NULL,NULL);
INSERT INTO sekali_consumers VALUES('parcels','shop','/shop/parcels','func:name','enforce',1799518744209,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}',NULL,'26100befcb9dd503 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518744209,NULL,NULL,NULL,NULL,1799518744398,NULL,NULL);
INSERT INTO sekali_consumers VALUES('sales','shop','/shop/sales','header:event_id, cloudevents, message-id','enforce',1799518744163,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}',NULL,'7529321125907529 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518744163,NULL,NULL,NULL,NULL,1799518744891,NULL,NULL);
INSERT INTO sekali_consumers VALUES('shop.http','shop','','http:idempotency-key','enforce',1799518744140,'[]',NULL,'','',NULL,NULL,NULL,NULL,NULL,NULL,1799518744140,NULL,NULL,NULL,NULL,1799518744398,NULL,NULL);
INSERT INTO sekali_consumers VALUES('versions','shop','/shop/versions','header:event_id, cloudevents, message-id','enforce',1799518744269,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}',NULL,'9816d7abbd046fe1 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518744269,NULL,NULL,NULL,NULL,1799518744398,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799518744171,'sekali','registered','first-ordering','sales','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(2,1799518744210,'sekali','registered','first-ordering','parcels','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(3,1799518744241,'sekali','registered','first-ordering','moves','','group header:sekali_group; number header:sekali_number',NULL,NULL);
INSERT INTO sekali_actions VALUES(4,1799518744270,'sekali','registered','first-ordering','versions','','group header:sekali_group; number header:sekali_number',NULL,NULL);
INSERT INTO sekali_actions VALUES(5,1799518744298,'sekali','registered','first-ordering','one-request','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(6,1799518744321,'sekali','registered','first-ordering','may-repeat','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(7,1799518744356,'sekali','registered','first-ordering','only-transport','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(8,1799518744397,'sekali','registered','first-ordering','find-by','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(9,1799518745081,'Dewi O''Neil','harga "salah" \ 100% ☕?','recover-hold','','','restore of 2027-01-09T18:19:06Z',NULL,NULL);
INSERT INTO sekali_actions VALUES(10,1799518748097,'Dewi O''Neil','harga "salah" \ 100% ☕?','recover-replay','','','restore of 2027-01-09T18:19:06Z',NULL,NULL);
INSERT INTO sekali_actions VALUES(11,1799518748478,'Dewi O''Neil','harga "salah" \ 100% ☕?','replay','sales','','1 message of ["sales"] since 2027-01-09T18:19:04Z',NULL,NULL);
INSERT INTO sekali_actions VALUES(12,1799518748498,'Dewi O''Neil','harga "salah" \ 100% ☕?','replay-overtaken','sales','retried','',NULL,NULL);
INSERT INTO sekali_actions VALUES(13,1799518748501,'Dewi O''Neil','harga "salah" \ 100% ☕?','replay-end','sales','','1 of 1 sent',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('find-by','vm/31658+KeepSent','ended',1799518748892,1799518748892);
INSERT INTO sekali_processes VALUES('may-repeat','vm/31658+KeepSent','ended',1799518748891,1799518748891);
INSERT INTO sekali_processes VALUES('moves','vm/31658+KeepSent','ended',1799518748890,1799518748890);
INSERT INTO sekali_processes VALUES('one-request','vm/31658+KeepSent','ended',1799518748891,1799518748891);
INSERT INTO sekali_processes VALUES('only-transport','vm/31658+KeepSent','ended',1799518748892,1799518748892);
INSERT INTO sekali_processes VALUES('parcels','vm/31658+KeepSent','ended',1799518748890,1799518748890);
INSERT INTO sekali_processes VALUES('sales','vm/31658+KeepSent','ended',1799518748890,1799518748890);
INSERT INTO sekali_processes VALUES('shop.http','vm/31658','',1799518744406,1799518748890);
INSERT INTO sekali_processes VALUES('versions','vm/31658+KeepSent','ended',1799518748890,1799518748890);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('sales',X'01abc8a60e020001010001a7c8a60e0200010100','[{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:08.485238278Z","last":"2027-01-09T18:19:08.485238278Z"}]',1799518748891);
INSERT INTO sekali_history VALUES('(sekali: unread queues)',NULL,'[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":2,"since":"2027-01-09T18:19:04.902Z","seen":"2027-01-09T18:19:04.902Z"}]',1799518744902);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('RFY7WG2IKBQ2C6M5NRFCEJQCF6','shop','vm/31658',0,'null',1799518745943,NULL,'3d649706ed558efb','{"queues":{"find-by":{"any type":"3471306ce0ed","stored retries":"-"},"may-repeat":{"any type":"3471306ce0ed","stored retries":"-"},"moves":{"any type":"3471306ce0ed","stored retries":"-"},"one-request":{"any type":"3471306ce0ed","stored retries":"-"},"only-transport":{"any type":"3471306ce0ed","stored retries":"-"},"parcels":{"any type":"3471306ce0ed","stored retries":"-"},"sales":{"stored retries":"-","type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed","stored retries":"-"}},"lineage":["3d649706ed558efb"]}');
INSERT INTO sekali_instances VALUES('Y5DTXZMGG6GMAT355MRW4YFCJZ','shop','vm/31658',0,'null',1799518749902,NULL,'3d649706ed558efb','{"queues":{"find-by":{"any type":"3471306ce0ed","stored retries":"-"},"may-repeat":{"any type":"3471306ce0ed","stored retries":"-"},"moves":{"any type":"3471306ce0ed","stored retries":"-"},"one-request":{"any type":"3471306ce0ed","stored retries":"-"},"only-transport":{"any type":"3471306ce0ed","stored retries":"-"},"parcels":{"any type":"3471306ce0ed","stored retries":"-"},"sales":{"stored retries":"-","type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed","stored retries":"-"}},"lineage":["3d649706ed558efb"]}');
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
INSERT INTO sekali_outbox_later VALUES(1,1799518748668,'sekali retry','deferred','sales','4d3a8fe7-1484-4729-b0a5-e17a7f0a528a','amqp-content-type=application%2Fjson&amqp-delivery-mode=2&amqp-message-id=4d3a8fe7-1484-4729-b0a5-e17a7f0a528a&amqp-timestamp=2027-01-09T18%3A19%3A08Z&amqp-type=sold&sekali-attempt=0&sekali-deferred=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4BYP-ABgEBBXNhbGVzAgVzYWxlcwEBEGFwcGxpY2F0aW9uL2pzb24CAgUkNGQzYThmZTctMTQ4NC00NzI5LWIwYTUtZTE3YTdmMGE1MjhhAQ8BAAAADuLUcRwAAAAAAAABBHNvbGQAAQEFdGFibGUDAAIFCGV2ZW50X2lkAgZzdHJpbmcMCgAIZGVmZXJyZWQCAAARc2VrYWxpX2ZpcnN0X3RpbWUCBnN0cmluZwwaABgyMDI3LTAxLTA5VDE4OjE5OjA4LjY1NVoCAAAQc2VrYWxpX2lkX3RvcGljcwIGc3RyaW5nDBAADmEzNjRlODlhJnNhbGVzAgAABnRlbmFudAIGc3RyaW5nDAcABW5vcnRoAgAAF193YXRlcm1pbGxfbWVzc2FnZV91dWlkAgZzdHJpbmcMJgAkNGQzYThmZTctMTQ4NC00NzI5LWIwYTUtZTE3YTdmMGE1MjhhAgAAAAA&sekali-direct=1&sekali-exchange=&sekali-queue=sales&sekali-routing-key=sales&sekali_first_time=2027-01-09T18%3A19%3A08.655Z&sekali_id_topics=a364e89a%26sales&tenant=north',X'7b226e616d65223a226465666572726564227d',1799518748668,NULL);
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'F1CAA97DA449F1DA5C6406D54731519B','',0,NULL,NULL);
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
INSERT INTO sekali_order_groups VALUES('moves','first',1,1799518748161);
INSERT INTO sekali_order_groups VALUES('moves','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1799518744241);
INSERT INTO sekali_order_groups VALUES('versions','first',0,1799518748178);
INSERT INTO sekali_order_groups VALUES('versions','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1799518744270);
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
INSERT INTO sekali_sent VALUES(1,'processed','sales','d70850a8-dfae-49ee-922a-1b4e3ef3b344','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A04.614Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799518744642,4953118744642);
INSERT INTO sekali_sent VALUES(2,'retried','sales','56e8539f-b986-45e9-94c3-892827878678','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A04.614Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2272657472696564227d','shop',1799518744642,4953118744642);
INSERT INTO sekali_sent VALUES(3,'2c293976-388e-83df-bdeb-5140bfe7e310','events','19842125-1b78-4d0b-a775-028673f6fde9','amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2027-01-09T18%3A19%3A04.614Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799518744653,4953118744653);
INSERT INTO sekali_sent VALUES(4,'8b077796-a3d7-8d14-ad9f-f9748712e342','events','4773018c-776f-4636-b47b-434f220c9df6','amqp-content-type=application%2Fjson&correlation_id=retried&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=retried&sekali_first_time=2027-01-09T18%3A19%3A04.614Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&',X'7b226e616d65223a2272657472696564227d','shop',1799518744661,4953118744661);
INSERT INTO sekali_sent VALUES(5,'deferred','sales','4d3a8fe7-1484-4729-b0a5-e17a7f0a528a','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A08.655Z&sekali_id_topics=a364e89a%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a226465666572726564227d','shop',1799518748666,4953118748666);
CREATE TABLE sekali_subscriptions (
    consumer      TEXT NOT NULL,
    topic         TEXT NOT NULL,
    broker        TEXT NOT NULL,
    outbox_owner  TEXT NOT NULL,
    first_horizon INTEGER,
    derives_since INTEGER,
    PRIMARY KEY (consumer, topic)
);
INSERT INTO sekali_subscriptions VALUES('','','','',NULL,NULL);
INSERT INTO sekali_subscriptions VALUES('sales','','shop','',1799518744163,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','','shop','',1799518744209,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','','shop','',1799518744240,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','','shop','',1799518744269,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','','shop','',1799518744297,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','','shop','',1799518744316,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','','shop','',1799518744353,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','','shop','',1799518744396,946684800000);
INSERT INTO sekali_subscriptions VALUES('sales','sales','shop','',1799518744163,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','parcels','shop','',1799518744209,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','moves','shop','',1799518744240,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','versions','shop','',1799518744269,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','one-request','shop','',1799518744297,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','may-repeat','shop','',1799518744316,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','only-transport','shop','',1799518744353,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','find-by','shop','',1799518744396,946684800000);
CREATE TABLE sekali_receipts (
    consumer    TEXT NOT NULL,
    event_id    TEXT NOT NULL,
    message_key TEXT NOT NULL,
    skipped     INTEGER NOT NULL,
    retry_at    INTEGER,
    noted_at    INTEGER NOT NULL,
    PRIMARY KEY (consumer, event_id)
);
INSERT INTO sekali_receipts VALUES('sales','retried','',0,1799522348484,1799518748485);
INSERT INTO sekali_receipts VALUES('','late 1 862417b9e7c3720bcb3263cd873b09892d787823b6f9a0f453e42824c5a4d4b6','events',0,NULL,1799518750423);
CREATE TABLE sekali_restores (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    restored_at INTEGER NOT NULL,
    phase       TEXT NOT NULL,
    changed_at  INTEGER NOT NULL
);
INSERT INTO sekali_restores VALUES(1,1799518746000,'replay',1799518748097);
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
INSERT INTO sekali_queued VALUES(2,'shop','sales','','',0,1799522348485,'',0,'retried','56e8539f-b986-45e9-94c3-892827878678','amqp-content-type=application%2Fjson&amqp-delivery-mode=2&amqp-message-id=56e8539f-b986-45e9-94c3-892827878678&amqp-routing-key=sales&amqp-timestamp=2027-01-09T18%3A19%3A08Z&amqp-type=sold&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A08.485Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4BX_-ABgEBBXNhbGVzAgVzYWxlcwEBEGFwcGxpY2F0aW9uL2pzb24CAgUkNTZlODUzOWYtYjk4Ni00NWU5LTk0YzMtODkyODI3ODc4Njc4AQ8BAAAADuLUcRwc2M-DAAABBHNvbGQAAQEFdGFibGUDAAIFEHNla2FsaV9pZF90b3BpY3MCBnN0cmluZwwQAA42Njk1NjQ4MSZzYWxlcwIAAAhldmVudF9pZAIGc3RyaW5nDAkAB3JldHJpZWQCAAAGdGVuYW50AgZzdHJpbmcMBwAFbm9ydGgCAAARc2VrYWxpX2ZpcnN0X3RpbWUCBnN0cmluZwwaABgyMDI3LTAxLTA5VDE4OjE5OjA0LjYxNFoCAAAXX3dhdGVybWlsbF9tZXNzYWdlX3V1aWQCBnN0cmluZwwmACQ1NmU4NTM5Zi1iOTg2LTQ1ZTktOTRjMy04OTI4Mjc4Nzg2NzgCAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A08.485331578Z&sekali-last-error=handle+sales%2F%22retried%22%3A+busy&sekali-queue=sales&sekali-replay=1&sekali-retry-key=retried&sekali-routing-key=sales&sekali_first_time=2027-01-09T18%3A19%3A04.614Z&sekali_id_topics=66956481%26sales&tenant=north',X'7b226e616d65223a2272657472696564227d',1799518748485,NULL,NULL,NULL,NULL,NULL);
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
CREATE TABLE applied (name VARCHAR(50) NOT NULL, version INTEGER NOT NULL);
INSERT INTO applied VALUES('processed',0);
CREATE TABLE requests (name VARCHAR(50) NOT NULL, sent_key VARCHAR(200) NOT NULL);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',13);
INSERT INTO sqlite_sequence VALUES('sekali_outbox',6);
INSERT INTO sqlite_sequence VALUES('sekali_sent',5);
INSERT INTO sqlite_sequence VALUES('sekali_restores',1);
INSERT INTO sqlite_sequence VALUES('sekali_queued',2);
INSERT INTO sqlite_sequence VALUES('sekali_outbox_later',1);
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
