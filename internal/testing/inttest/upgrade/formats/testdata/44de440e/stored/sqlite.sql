PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('moves','done-1',1799518783827,X'0185f61d38ae14ddfea02a93823087fe30',X'0118578456fadb388fb10f97bd9a396c8a016796883fecf6b1ac055aaf1dc9a54f3f0a81');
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
INSERT INTO sekali_consumers VALUES('moves','shop','/shop/moves','header:event_id, cloudevents, message-id','enforce',1799518783724,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["moves.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000]}',NULL,'211b7600a8161ba2 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"lane_rule":"json:/account","log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518783724,NULL,NULL,NULL,NULL,1799518783920,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799518783725,'sekali','registered','first-ordering','moves','','off',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('moves','vm/31658','ended',1799518783920,1799518783920);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('moves',X'01abc8a60e010004040101a7c8a60e0100040401','[{"text":"busy","cause":"handler","count":3,"first":"2027-01-09T18:19:43.878928076Z","last":"2027-01-09T18:19:43.909126257Z"},{"text":"no such account","cause":"rejected","count":1,"first":"2027-01-09T18:19:43.857131842Z","last":"2027-01-09T18:19:43.857131842Z"}]',1799518783921);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('LOIV4VKEK7P3PXPWBQN3XFWDVK','shop','vm/31658',1,'null',1799518783921,NULL,'c960d087d07b2808','{"queues":{"moves":{"key lanes":"-","stored retries":"-","type booked":"f5d772e774f2","type refunded":"f5d772e774f2"}},"lineage":["c960d087d07b2808"]}');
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
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'62D6E72E1C09D44F98622CAC4E0742CA','',0,NULL,NULL);
INSERT INTO sekali_outbox_relay VALUES(1,'id=55479b5e-0c5e-4ad7-8018-5e71f7fb25f7&keeps=1&owners=1&route=exchange+%22%22+with+routing+key+%22topic%22&service=shop','RabbitMQ, virtual host "shop"',1799518783941,NULL,NULL);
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
INSERT INTO sekali_dead_letters VALUES(1,'waiting','54880bcc0b25a40432f717be64843adef68065ff4ed09b0cdb57d1f7d4edd725','moves','shop','moves.dlq','moves','held-1','',X'019e9ae1af74890b0901b6a8ef5263ddc4',0,X'019e9ae1af74890b0901b6a8ef5263ddc4','failed','handle moves/"held-1": no such account','0e20e582d5455c22','handle moves/"#": no such account',1,1799518783857,1799518783857,1799518783848,1799518783858,1799518783858,1,0,'','',NULL,0,0,32,1,X'014110530668656c642d31530053096d6f7665732e646c7153106170706c69636174696f6e2f6a736f6e53086964656e746974795303632d315307616e73776572735300530668656c642d315306626f6f6b65645300530474696c6c4202420354000000005e379bf2461d0561727261794102530161490000000104626f6f6c7401046279746542c8056279746573780200ff07646563696d616c4402fffff83105656d7074795300086576656e745f6964530668656c642d3107666c6f61743332663dcccccd07666c6f61743634643fb999999999999a05696e74313673fff005696e74333249ffffffe005696e7436346c400000000000000104696e743862f8046e616d65530668656c642d31036e696c560e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a34332e3834385a0f73656b616c692d636f6e73756d657253056d6f7665730e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a34332e3835373432313036335a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303139653961653161663734383930623039303162366138656635323633646463341473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a34332e3835373338383239335a0b73656b616c692d6c616e65530468656c641173656b616c692d6c65747465722d6b6579530668656c642d310c73656b616c692d717565756553056d6f7665730d73656b616c692d726561736f6e532668616e646c65206d6f7665732f2268656c642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953056d6f766573057461626c65460105696e6e6572460104746578745304ffe298950474696d6554000000005e379bf2',X'7b226163636f756e74223a2268656c64222c226964223a2268656c642d31227d',1,NULL);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799518783858,'collected','waiting','','','','handle moves/"held-1": no such account');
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
INSERT INTO sekali_letter_links VALUES(1,-6415396051941996470,1);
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
INSERT INTO sekali_queued VALUES(1,'shop','moves','0e9f884ce53b58979415f66d31142b37','held',0,7258118400000,'',1,'','dead+letter+1','sekali-reason=hold',X'',1799518783858,NULL,NULL,1,'held-1','7a585e13968dbd0b0b28ba7a15dac5dda9d8fb4effd77c9900127bfff344ded9');
INSERT INTO sekali_queued VALUES(2,'shop','moves','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-2','held-2','amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=held-2&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=held-2&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CQP-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAgZoZWxkLTIBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQRuYW1lAgZzdHJpbmcMCAAGaGVsZC0yAgAABGludDgCBGludDgEAgAPAgAABWludDE2AgVpbnQxNgQCAB8CAAAFdGFibGUBBXRhYmxlAwACAQVpbm5lcgEFdGFibGUDAAIBBHRleHQCBnN0cmluZwwGAAT_4piVAgAAAAAHZmxvYXQzMgIHZmxvYXQzMggHAPugmZm5PwIAAAVieXRlcwIHW111aW50OAoEAAIA_wIAAAR0aW1lAQR0aW1lAg8BAAAADtXJkvIAAAAAAAABAAAIZXZlbnRfaWQCBnN0cmluZwwIAAZoZWxkLTICAAAFaW50MzICBWludDMyBAIAPwIAAAVlbXB0eQIGc3RyaW5nDAIAAAIAAAVpbnQ2NAIFaW50NjQECgD4gAAAAAAAAAICAAAEYnl0ZQIFdWludDgGAwD_yAIAAAVhcnJheQEEbGlzdAMAAQICBnN0cmluZwwDAAFhAgAAAgVpbnQzMgQCAAICAAAAB2Zsb2F0NjQCB2Zsb2F0NjQICgD4mpmZmZmZuT8CAAAEYm9vbAIEYm9vbAICAAECAAAHZGVjaW1hbAEHZGVjaW1hbAMBAgH-D50AAANuaWwEAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=held-2&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z',X'7b226163636f756e74223a2268656c64222c226964223a2268656c642d32227d',1799518783869,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(3,'shop','moves','42b16d1167c4d8139af1ebb6daab333f','retried',0,1799522383879,'',3,'retried-1','retried-1','amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=retried-1&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=retried-1&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A43.878Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CSf-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAglyZXRyaWVkLTEBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQVpbnQ2NAIFaW50NjQECgD4gAAAAAAAAAICAAAEYnl0ZQIFdWludDgGAwD_yAIAAAV0YWJsZQEFdGFibGUDAAIBBWlubmVyAQV0YWJsZQMAAgEEdGV4dAIGc3RyaW5nDAYABP_imJUCAAAAAAVlbXB0eQIGc3RyaW5nDAIAAAIAAAdmbG9hdDMyAgdmbG9hdDMyCAcA-6CZmbk_AgAABGJvb2wCBGJvb2wCAgABAgAABWludDE2AgVpbnQxNgQCAB8CAAAHZmxvYXQ2NAIHZmxvYXQ2NAgKAPiamZmZmZm5PwIAAARuYW1lAgZzdHJpbmcMCwAJcmV0cmllZC0xAgAABWFycmF5AQRsaXN0AwABAgIGc3RyaW5nDAMAAWECAAACBWludDMyBAIAAgIAAAAIZXZlbnRfaWQCBnN0cmluZwwLAAlyZXRyaWVkLTECAAAEaW50OAIEaW50OAQCAA8CAAAFaW50MzICBWludDMyBAIAPwIAAAdkZWNpbWFsAQdkZWNpbWFsAwECAf4PnQAAA25pbAQAAAR0aW1lAQR0aW1lAg8BAAAADtXJkvIAAAAAAAABAAAFYnl0ZXMCB1tddWludDgKBAACAP8CAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A43.879152158Z&sekali-last-error=handle+moves%2F%22retried-1%22%3A+busy&sekali-queue=moves&sekali-retry-key=retried-1&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z',X'7b226163636f756e74223a2272657472696564222c226964223a22726574726965642d31227d',1799518783879,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(4,'shop','moves','42b16d1167c4d8139af1ebb6daab333f','retried',1,NULL,'',0,'retried-2','retried-2','amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=retried-2&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=retried-2&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CSf-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAglyZXRyaWVkLTIBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQR0aW1lAQR0aW1lAg8BAAAADtXJkvIAAAAAAAABAAAFZW1wdHkCBnN0cmluZwwCAAACAAAFYnl0ZXMCB1tddWludDgKBAACAP8CAAAEbmFtZQIGc3RyaW5nDAsACXJldHJpZWQtMgIAAAdmbG9hdDY0AgdmbG9hdDY0CAoA-JqZmZmZmbk_AgAABGJvb2wCBGJvb2wCAgABAgAABGJ5dGUCBXVpbnQ4BgMA_8gCAAADbmlsBAAABXRhYmxlAQV0YWJsZQMAAgEFaW5uZXIBBXRhYmxlAwACAQR0ZXh0AgZzdHJpbmcMBgAE_-KYlQIAAAAABGludDgCBGludDgEAgAPAgAABWludDE2AgVpbnQxNgQCAB8CAAAFYXJyYXkBBGxpc3QDAAECAgZzdHJpbmcMAwABYQIAAAIFaW50MzIEAgACAgAAAAVpbnQ2NAIFaW50NjQECgD4gAAAAAAAAAICAAAFaW50MzICBWludDMyBAIAPwIAAAdkZWNpbWFsAQdkZWNpbWFsAwECAf4PnQAACGV2ZW50X2lkAgZzdHJpbmcMCwAJcmV0cmllZC0yAgAAB2Zsb2F0MzICB2Zsb2F0MzIIBwD7oJmZuT8CAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=retried-2&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z',X'7b226163636f756e74223a2272657472696564222c226964223a22726574726965642d32227d',1799518783884,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(5,'shop','moves','42b16d1167c4d8139af1ebb6daab333f','retried',1,NULL,'',0,'retried-2','retried-2','amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=retried-2&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=retried-2&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CSf-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAglyZXRyaWVkLTIBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQVpbnQxNgIFaW50MTYEAgAfAgAABG5hbWUCBnN0cmluZwwLAAlyZXRyaWVkLTICAAAIZXZlbnRfaWQCBnN0cmluZwwLAAlyZXRyaWVkLTICAAAFYnl0ZXMCB1tddWludDgKBAACAP8CAAAEaW50OAIEaW50OAQCAA8CAAAFYXJyYXkBBGxpc3QDAAECAgZzdHJpbmcMAwABYQIAAAIFaW50MzIEAgACAgAAAAV0YWJsZQEFdGFibGUDAAIBBWlubmVyAQV0YWJsZQMAAgEEdGV4dAIGc3RyaW5nDAYABP_imJUCAAAAAAdkZWNpbWFsAQdkZWNpbWFsAwECAf4PnQAABGJ5dGUCBXVpbnQ4BgMA_8gCAAAEYm9vbAIEYm9vbAICAAECAAAHZmxvYXQ2NAIHZmxvYXQ2NAgKAPiamZmZmZm5PwIAAAVlbXB0eQIGc3RyaW5nDAIAAAIAAANuaWwEAAAFaW50NjQCBWludDY0BAoA-IAAAAAAAAACAgAABWludDMyAgVpbnQzMgQCAD8CAAAEdGltZQEEdGltZQIPAQAAAA7VyZLyAAAAAAAAAQAAB2Zsb2F0MzICB2Zsb2F0MzIIBwD7oJmZuT8CAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=retried-2&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z',X'7b226163636f756e74223a2272657472696564222c226964223a22726574726965642d32227d',1799518783895,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(6,'shop','moves','42b16d1167c4d8139af1ebb6daab333f','retried',1,NULL,'',0,'retried-3','retried-3','amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=retried-3&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=retried-3&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CSf-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAglyZXRyaWVkLTMBDwEAAAAO1cmS8gAAAAAAAAEGYm9va2VkAgR0aWxsAAEBBXRhYmxlAwACEQVhcnJheQEEbGlzdAMAAQICBnN0cmluZwwDAAFhAgAAAgVpbnQzMgQCAAICAAAABHRpbWUBBHRpbWUCDwEAAAAO1cmS8gAAAAAAAAEAAAVpbnQxNgIFaW50MTYEAgAfAgAABXRhYmxlAQV0YWJsZQMAAgEFaW5uZXIBBXRhYmxlAwACAQR0ZXh0AgZzdHJpbmcMBgAE_-KYlQIAAAAAB2RlY2ltYWwBB2RlY2ltYWwDAQIB_g-dAAAEYm9vbAIEYm9vbAICAAECAAADbmlsBAAABWludDMyAgVpbnQzMgQCAD8CAAAHZmxvYXQ2NAIHZmxvYXQ2NAgKAPiamZmZmZm5PwIAAARuYW1lAgZzdHJpbmcMCwAJcmV0cmllZC0zAgAABGludDgCBGludDgEAgAPAgAABWJ5dGVzAgdbXXVpbnQ4CgQAAgD_AgAABWVtcHR5AgZzdHJpbmcMAgAAAgAABWludDY0AgVpbnQ2NAQKAPiAAAAAAAAAAgIAAAdmbG9hdDMyAgdmbG9hdDMyCAcA-6CZmbk_AgAABGJ5dGUCBXVpbnQ4BgMA_8gCAAAIZXZlbnRfaWQCBnN0cmluZwwLAAlyZXRyaWVkLTMCAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=retried-3&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z',X'7b226163636f756e74223a2272657472696564222c226964223a22726574726965642d33227d',1799518783901,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(7,'shop','moves','694c615da620fdf7502d9e8abf9f3d82','leased',0,1799518793953,'killed',1,'leased-1','leased-1','amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=leased-1&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=leased-1&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A43.904Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CRv-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAghsZWFzZWQtMQEPAQAAAA7VyZLyAAAAAAAAAQZib29rZWQCBHRpbGwAAQEFdGFibGUDAAIRA25pbAQAAAR0aW1lAQR0aW1lAg8BAAAADtXJkvIAAAAAAAABAAAFYnl0ZXMCB1tddWludDgKBAACAP8CAAAFaW50MTYCBWludDE2BAIAHwIAAAdmbG9hdDY0AgdmbG9hdDY0CAoA-JqZmZmZmbk_AgAABWludDMyAgVpbnQzMgQCAD8CAAAFaW50NjQCBWludDY0BAoA-IAAAAAAAAACAgAABGJvb2wCBGJvb2wCAgABAgAABG5hbWUCBnN0cmluZwwKAAhsZWFzZWQtMQIAAAdkZWNpbWFsAQdkZWNpbWFsAwECAf4PnQAABGludDgCBGludDgEAgAPAgAABWVtcHR5AgZzdHJpbmcMAgAAAgAABWFycmF5AQRsaXN0AwABAgIGc3RyaW5nDAMAAWECAAACBWludDMyBAIAAgIAAAAIZXZlbnRfaWQCBnN0cmluZwwKAAhsZWFzZWQtMQIAAAV0YWJsZQEFdGFibGUDAAIBBWlubmVyAQV0YWJsZQMAAgEEdGV4dAIGc3RyaW5nDAYABP_imJUCAAAAAARieXRlAgV1aW50OAYDAP_IAgAAB2Zsb2F0MzICB2Zsb2F0MzIIBwD7oJmZuT8CAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A43.905727551Z&sekali-last-error=handle+moves%2F%22leased-1%22%3A+busy&sekali-queue=moves&sekali-retry-key=leased-1&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z',X'7b226163636f756e74223a226c6561736564222c226964223a226c65617365642d31227d',1799518783906,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(8,'shop','moves','694c615da620fdf7502d9e8abf9f3d82','leased',1,NULL,'',0,'leased-2','leased-2','amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=leased-2&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=leased-2&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CRv-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAghsZWFzZWQtMgEPAQAAAA7VyZLyAAAAAAAAAQZib29rZWQCBHRpbGwAAQEFdGFibGUDAAIRBWludDE2AgVpbnQxNgQCAB8CAAAFdGFibGUBBXRhYmxlAwACAQVpbm5lcgEFdGFibGUDAAIBBHRleHQCBnN0cmluZwwGAAT_4piVAgAAAAAHZmxvYXQ2NAIHZmxvYXQ2NAgKAPiamZmZmZm5PwIAAARpbnQ4AgRpbnQ4BAIADwIAAANuaWwEAAAFYnl0ZXMCB1tddWludDgKBAACAP8CAAAFYXJyYXkBBGxpc3QDAAECAgZzdHJpbmcMAwABYQIAAAIFaW50MzIEAgACAgAAAARieXRlAgV1aW50OAYDAP_IAgAABHRpbWUBBHRpbWUCDwEAAAAO1cmS8gAAAAAAAAEAAARib29sAgRib29sAgIAAQIAAAdkZWNpbWFsAQdkZWNpbWFsAwECAf4PnQAABG5hbWUCBnN0cmluZwwKAAhsZWFzZWQtMgIAAAdmbG9hdDMyAgdmbG9hdDMyCAcA-6CZmbk_AgAACGV2ZW50X2lkAgZzdHJpbmcMCgAIbGVhc2VkLTICAAAFZW1wdHkCBnN0cmluZwwCAAACAAAFaW50NjQCBWludDY0BAoA-IAAAAAAAAACAgAABWludDMyAgVpbnQzMgQCAD8CAAAAAA&sekali-exchange=&sekali-queue=moves&sekali-retry-key=leased-2&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z',X'7b226163636f756e74223a226c6561736564222c226964223a226c65617365642d32227d',1799518783906,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(9,'shop','moves','65701be342c51839b3ed0958f1772394','typed',0,1799522383909,'',0,'typed-1','typed-1','amqp-app-id=till&amqp-content-encoding=identity&amqp-content-type=application%2Fjson&amqp-correlation-id=c-1&amqp-delivery-mode=2&amqp-message-id=typed-1&amqp-priority=3&amqp-reply-to=answers&amqp-routing-key=moves&amqp-timestamp=2020-02-03T04%3A05%3A06Z&amqp-type=booked&bool=true&byte=200&bytes=%00%FF&decimal=-19.99&empty=&float32=0.1&float64=0.1&int16=-16&int32=-32&int64=4611686018427387905&int8=-8&name=typed-1&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A43.909Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4CQ_-ABgEBBW1vdmVzAgVtb3ZlcwEBEGFwcGxpY2F0aW9uL2pzb24BCGlkZW50aXR5AQIBAwEDYy0xAQdhbnN3ZXJzAgd0eXBlZC0xAQ8BAAAADtXJkvIAAAAAAAABBmJvb2tlZAIEdGlsbAABAQV0YWJsZQMAAhEHZmxvYXQ2NAIHZmxvYXQ2NAgKAPiamZmZmZm5PwIAAARib29sAgRib29sAgIAAQIAAAVieXRlcwIHW111aW50OAoEAAIA_wIAAAVpbnQzMgIFaW50MzIEAgA_AgAABHRpbWUBBHRpbWUCDwEAAAAO1cmS8gAAAAAAAAEAAARpbnQ4AgRpbnQ4BAIADwIAAAVpbnQxNgIFaW50MTYEAgAfAgAAA25pbAQAAARieXRlAgV1aW50OAYDAP_IAgAABWludDY0AgVpbnQ2NAQKAPiAAAAAAAAAAgIAAAdkZWNpbWFsAQdkZWNpbWFsAwECAf4PnQAAB2Zsb2F0MzICB2Zsb2F0MzIIBwD7oJmZuT8CAAAFZW1wdHkCBnN0cmluZwwCAAACAAAIZXZlbnRfaWQCBnN0cmluZwwJAAd0eXBlZC0xAgAABG5hbWUCBnN0cmluZwwJAAd0eXBlZC0xAgAABXRhYmxlAQV0YWJsZQMAAgEFaW5uZXIBBXRhYmxlAwACAQR0ZXh0AgZzdHJpbmcMBgAE_-KYlQIAAAAABWFycmF5AQRsaXN0AwABAgIGc3RyaW5nDAMAAWECAAACBWludDMyBAIAAgIAAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A43.909348832Z&sekali-last-error=handle+moves%2F%22typed-1%22%3A+busy&sekali-queue=moves&sekali-retry-key=typed-1&sekali-routing-key=moves&time=2020-02-03T04%3A05%3A06Z',X'7b226163636f756e74223a227479706564222c226964223a2274797065642d31227d',1799518783909,NULL,NULL,NULL,NULL,NULL);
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
INSERT INTO sekali_turns VALUES('e36c5d96161f0b5f84ba3227b992179f','killed',1799518793945);
CREATE TABLE applied (account VARCHAR(50), id VARCHAR(50), turn INTEGER);
INSERT INTO applied VALUES('done','done-1',0);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',1);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',1);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',1);
INSERT INTO sqlite_sequence VALUES('sekali_queued',9);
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
