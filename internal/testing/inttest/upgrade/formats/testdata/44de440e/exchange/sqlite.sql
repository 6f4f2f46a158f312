PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('inbound','cause',1799518774028,X'0107965910241bf6fa49afe4ba4dcb5daa',X'01035f0e624f4a4b2d359ef8d3496ec0a9056a7ef1ed9f15c2f50bc8311fb18ed54a3681');
INSERT INTO processed_messages VALUES('inbound','done',1799518774085,X'0162d3df7a3b85dc42baa1c0972ad308e5',X'016c5d9fa6bb39474425f5c9b79711180c05a4c3ed04a95a3da10b1baa1f0e3c2b82ea81');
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
INSERT INTO sekali_consumers VALUES('inbound','shop','/shop/inbound','json:/id, message-id','enforce',1799518773805,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["inbound.dlq"],"retry_steps":[3600000000000]}',NULL,'5c6c5b08f63a5e64 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518773805,NULL,NULL,NULL,'["order.placed@events","order.*@events"]',1799518775336,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799518773806,'sekali','registered','first-ordering','inbound','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(2,1799518775357,'Dewi O''Neil','harga "salah" \ 100% ☕?','pause','inbound','','','form that paused','08044f076ecc94ae8df7f33e');
INSERT INTO sekali_actions VALUES(3,1799518775357,'Dewi O''Neil','harga "salah" \ 100% ☕?','resume','inbound','','paused since 2027-01-09T18:19:35Z by Dewi O''Neil: harga "salah" \ 100% ☕?',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('inbound','vm/31658+KeepSent','ended',1799518775337,1799518775337);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('inbound',X'01abc8a60e020008060401a7c8a60e02000806047b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a33352e33385a227d','null',1799518775380);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('IDOGJBJKAWR4XMLD2DWMRIVLGS','shop','vm/31658',1,'null',1799518775337,NULL,'cf914379c01f1fda','{"queues":{"inbound":{"any type":"order.* ","stored retries":"-","type order.*":"af124be1c0a6","type order.placed":"af124be1c0a6"}},"lineage":["cf914379c01f1fda"]}');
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
INSERT INTO sekali_outbox_relay VALUES(0,'758ED05339FC9FBA3881D71CE3ED59B2','',0,NULL,NULL);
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
INSERT INTO sekali_dead_letters VALUES(1,'waiting','be7212bd0f5b6874bf2d9aee16437037b0f3b675c20c9a0b57917e80ff5e3ab6','inbound','shop','inbound.dlq','inbound','parked','',X'018f4d9b9464e087f2f6531c841554b36b',0,X'018874353da38ab3778410808a05f47ea8','failed','handle inbound/"parked": no such account','a688c6be2bfe1915','handle inbound/"#": no such account',1,1799518774117,1799518774117,1799518774116,1799518774241,1799518775357,1,0,'','',NULL,0,0,15,1,X'01411053005300530b696e626f756e642e646c7153106170706c69636174696f6e2f6a736f6e530053005300530053005300530053004200420054fffffff1886e0900460d086576656e745f696453067061726b6564046e616d6553067061726b65640e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a33342e3131365a0f73656b616c692d636f6e73756d65725307696e626f756e640e73656b616c692d646965642d6174531d323032372d30312d30395431383a31393a33342e31313731373135345a0f73656b616c692d65786368616e676553066576656e74731273656b616c692d66696e6765727072696e745322303138663464396239343634653038376632663635333163383431353534623336621473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a33342e3131373133303934365a1173656b616c692d6c65747465722d6b657953067061726b65640c73656b616c692d71756575655307696e626f756e640d73656b616c692d726561736f6e532868616e646c6520696e626f756e642f227061726b6564223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b6579530a6f726465722e70616964',X'7b226964223a227061726b6564227d',1,X'4f1b9eb89bc18dabf9efee2bd15cd03d067061726b6564003120302066616c73652066616c7365');
INSERT INTO sekali_dead_letters VALUES(3,'waiting','ef4be1e5811826032e83ba607aa0f7bead2d5182b92c8a00e9c304eff718c74c','inbound','shop','inbound.dlq','inbound','gzipped','',X'017861ff7d726b53e1fe7bc3c28ffdaa88',0,X'0184e2aeb02f6a4cde2b9e345ede6a6059','failed','handle inbound/"gzipped": no such account','a688c6be2bfe1915','handle inbound/"#": no such account',1,1799518774159,1799518774159,1799518774159,1799518774241,1799518774241,1,0,'','',NULL,0,0,39,1,X'0141105310616c696173206f6620677a69707065645300530b696e626f756e642e646c7153106170706c69636174696f6e2f6a736f6e5304677a69705300530053005310616c696173206f6620677a69707065645300530053004200420054fffffff1886e0900460b0e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a33342e3135395a0f73656b616c692d636f6e73756d65725307696e626f756e640e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a33342e3135393831383632365a0f73656b616c692d65786368616e676553066576656e74731273656b616c692d66696e6765727072696e745322303137383631666637643732366235336531666537626333633238666664616138381473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a33342e3135393738303739395a1173656b616c692d6c65747465722d6b65795307677a69707065640c73656b616c692d71756575655307696e626f756e640d73656b616c692d726561736f6e532968616e646c6520696e626f756e642f22677a6970706564223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b6579530a6f726465722e70616964',X'1f8b08000000000000ff011000efff7b226964223a22677a6970706564227d2cb38ff310000000',1,X'9421e63c4a1f8f4639bc6122e9bb79d507677a697070656410616c696173206f6620677a69707065643120322066616c73652066616c7365');
INSERT INTO sekali_dead_letters VALUES(4,'waiting','8cfc3b0e9144257479e8f584af82f72a3ea0e3e3d7592811e1da18916d0e236a','inbound','shop','inbound.dlq','inbound','after cause','',X'01f9c0b37b937785815a39b7047bc6d8ac',0,X'0125ed37a35ff43add498eefd4d4aa3edc','failed','handle inbound/"after cause": no such account','a688c6be2bfe1915','handle inbound/"#": no such account',1,1799518774366,1799518774366,1799518774365,1799518774405,1799518774405,1,0,'','',NULL,0,0,20,1,X'014110532433316637346433312d383665642d343337642d393032382d6234383639623364303932615300530b696e626f756e642e646c7153106170706c69636174696f6e2f6a736f6e5300530053005300532433316637346433312d383665642d343337642d393032382d6234383639623364303932615300530053004202420054000000006b427a364611175f77617465726d696c6c5f6d6573736167655f75756964532433316637346433312d383665642d343337642d393032382d6234383639623364303932610e636f7272656c6174696f6e5f696453056361757365086576656e745f6964532435636564623762642d373936322d386165622d626535302d3530383563336231313137610e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a33342e3336355a0f73656b616c692d636f6e73756d65725307696e626f756e640e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a33342e3336363236333436365a0f73656b616c692d65786368616e676553066576656e74731273656b616c692d66696e6765727072696e745322303166396330623337623933373738353831356133396237303437626336643861631473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a33342e3336363231323632365a1173656b616c692d6c65747465722d6b6579530b61667465722063617573650c73656b616c692d71756575655307696e626f756e640d73656b616c692d726561736f6e532d68616e646c6520696e626f756e642f226166746572206361757365223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b6579530a6f726465722e706169641573656b616c695f63617573655f636f6e73756d65725307696e626f756e641073656b616c695f63617573655f6b6579530563617573651173656b616c695f66697273745f74696d655318323032372d30312d30395431383a31393a33342e3033305a',X'7b226964223a226166746572206361757365227d',1,X'f9ded1b19677a0fe268bd9f4a7b685140b6166746572206361757365003120302066616c73652066616c7365');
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799518774241,'collected','waiting','','','','handle inbound/"parked": no such account');
INSERT INTO sekali_dead_letter_events VALUES(3,3,1799518774241,'collected','waiting','','','','handle inbound/"gzipped": no such account');
INSERT INTO sekali_dead_letter_events VALUES(4,4,1799518774405,'collected','waiting','','','','handle inbound/"after cause": no such account');
INSERT INTO sekali_dead_letter_events VALUES(5,1,1799518775338,'parked','parked','','Dewi O''Neil','harga "salah" \ 100% ☕?','');
INSERT INTO sekali_dead_letter_events VALUES(6,1,1799518775357,'reopened','waiting','','Dewi O''Neil','harga "salah" \ 100% ☕?','');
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
INSERT INTO sekali_letter_actions VALUES(1,1799518775338,'Dewi O''Neil','harga "salah" \ 100% ☕?','parked',1,'id=1','form that parked','bebf9e607ff528d6e58fce23');
INSERT INTO sekali_letter_actions VALUES(2,1799518775357,'Dewi O''Neil','harga "salah" \ 100% ☕?','reopened',1,'id=1',NULL,NULL);
INSERT INTO sekali_letter_actions VALUES(3,1799518775358,'Dewi O''Neil','(erased)','parked',1,'key=sha256:1dd9fb612aac31eccdb1690a1ce14107cc79e9c70e2fc1485bf238b026c4f8dc',NULL,NULL);
INSERT INTO sekali_letter_actions VALUES(4,1799518775390,'Dewi O''Neil','harga "salah" \ 100% ☕?','erase',1,'key=sha256:1dd9fb612aac31eccdb1690a1ce14107cc79e9c70e2fc1485bf238b026c4f8dc',NULL,NULL);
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
INSERT INTO sekali_letter_links VALUES(1,7673836817964450549,4);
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
INSERT INTO sekali_sent VALUES(1,'5cedb7bd-7962-8aeb-be50-5085c3b1117a','order.paid','31f74d31-86ed-437d-9028-b4869b3d092a','amqp-content-type=application%2Fjson&correlation_id=cause&sekali-keep=3153600000&sekali-send-exchange=events&sekali_cause_consumer=inbound&sekali_cause_key=cause&sekali_first_time=2027-01-09T18%3A19%3A34.030Z&sekali-unroutable=keep&sekali-route=7fd2cc48d16a&sekali-service=shop&',X'7b226964223a226166746572206361757365227d','shop',1799518774369,4953118774369);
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
INSERT INTO sekali_subscriptions VALUES('inbound','','shop','',1799518773805,946684800000);
INSERT INTO sekali_subscriptions VALUES('inbound','order.placed@events','shop','',1799518773805,946684800000);
INSERT INTO sekali_subscriptions VALUES('inbound','order.*@events','shop','',1799518773805,946684800000);
CREATE TABLE sekali_receipts (
    consumer    TEXT NOT NULL,
    event_id    TEXT NOT NULL,
    message_key TEXT NOT NULL,
    skipped     INTEGER NOT NULL,
    retry_at    INTEGER,
    noted_at    INTEGER NOT NULL,
    PRIMARY KEY (consumer, event_id)
);
INSERT INTO sekali_receipts VALUES('inbound','erased','',0,1799518774141,1799518774259);
INSERT INTO sekali_receipts VALUES('inbound','failing retried','',0,1799522375094,1799518775274);
INSERT INTO sekali_receipts VALUES('inbound','parked','',0,1799518774117,1799518774259);
INSERT INTO sekali_receipts VALUES('inbound','retried','',0,1799522375073,1799518775274);
INSERT INTO sekali_receipts VALUES('inbound','5cedb7bd-7962-8aeb-be50-5085c3b1117a','',0,1799518774367,1799518774574);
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
INSERT INTO sekali_queued VALUES(7,'shop','inbound','','',0,1799522375062,'',0,'retried','','amqp-content-type=application%2Fjson&amqp-exchange=events&amqp-routing-key=order.placed&name=retried&sekali-attempt=2&sekali-claimed-at=2027-01-09T18%3A19%3A35.062Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAHL_gAYBAQdpbmJvdW5kAgdpbmJvdW5kAQEQYXBwbGljYXRpb24vanNvbgABAQV0YWJsZQMAAgIIZXZlbnRfaWQCBnN0cmluZwwJAAdyZXRyaWVkAgAABG5hbWUCBnN0cmluZwwJAAdyZXRyaWVkAgAAAAA&sekali-exchange=events&sekali-first-error=handle+inbound%2F%22retried%22%3A+the+first+error&sekali-first-failure=2027-01-09T18%3A19%3A34.058264066Z&sekali-last-error=handle+inbound%2F%22retried%22%3A+busy&sekali-queue=inbound&sekali-retry-key=retried&sekali-routing-key=order.placed&sekali-unspent=59m59s',X'7b226964223a2272657472696564227d',1799518775062,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(8,'shop','inbound','','',0,1799522375094,'',0,'failing+retried','','amqp-content-type=application%2Fjson&amqp-exchange=events&amqp-routing-key=order.paid&name=failing+retried&sekali-attempt=2&sekali-claimed-at=2027-01-09T18%3A19%3A35.093Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-C_4AGAQEHaW5ib3VuZAIHaW5ib3VuZAEBEGFwcGxpY2F0aW9uL2pzb24AAQEFdGFibGUDAAICCGV2ZW50X2lkAgZzdHJpbmcMEQAPZmFpbGluZyByZXRyaWVkAgAABG5hbWUCBnN0cmluZwwRAA9mYWlsaW5nIHJldHJpZWQCAAAAAA&sekali-exchange=events&sekali-first-error=handle+inbound%2F%22failing+retried%22%3A+the+first+error&sekali-first-failure=2027-01-09T18%3A19%3A34.088729212Z&sekali-last-error=handle+inbound%2F%22failing+retried%22%3A+busy&sekali-queue=inbound&sekali-retry-key=failing+retried&sekali-routing-key=order.paid&sekali-unspent=59m59s',X'7b226964223a226661696c696e672072657472696564227d',1799518775094,NULL,NULL,NULL,NULL,NULL);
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
CREATE TABLE applied (id VARCHAR(50), attempt INTEGER, digest VARCHAR(64));
INSERT INTO applied VALUES('cause',1,'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855');
INSERT INTO applied VALUES('done',1,'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',3);
INSERT INTO sqlite_sequence VALUES('sekali_outbox',1);
INSERT INTO sqlite_sequence VALUES('sekali_queued',8);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',4);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',7);
INSERT INTO sqlite_sequence VALUES('sekali_sent',1);
INSERT INTO sqlite_sequence VALUES('sekali_letter_actions',4);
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
