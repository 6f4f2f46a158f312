PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('moves','01a2e6be-cd68-7957-ac5d-84086e85bc2b',1799167593915,X'01ed5d0acdcf97a76b1cab84616c2a2ce6',X'018c3a0973b4acd179370dabe054212cf981');
INSERT INTO processed_messages VALUES('parcels','parcel',1799167593902,X'0115459d607782c05092b87e29fe105a66',X'019455e757ba031cb11fe6a2598bd50aca');
INSERT INTO processed_messages VALUES('sales','processed',1799167593837,X'01b4687d9aa882b487fb5e2751d6b9e55a',X'01d29138e5e2013e3814aec20fec5f0a6201a6fffccf2d95e20b08e04eb29020eaa96181');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/bytes',1799167593782,X'01b9361466cba3be1b4706dea2e591686c',X'01b9361466cba3be1b4706dea2e591686c');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/declined',1799167593783,X'015488d0a428aada4a80a0defee3283c08',X'015488d0a428aada4a80a0defee3283c08');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/erased',1799167593791,X'010d15ad6343b576dc8cc38e91119bd418',X'010d15ad6343b576dc8cc38e91119bd418');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/form',1799167593751,X'01447e8041fca042eaa184bd84da139878',X'01447e8041fca042eaa184bd84da139878');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/json',1799167593740,X'01ae3b38117a1a432f42425959380a1aae',X'01ae3b38117a1a432f42425959380a1aae');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/multipart',1799167593772,X'01271ea0069c52fb8b2240a667b1680a9c',X'01d4a25a54090fe6c43a8eb15245ce18ef');
INSERT INTO processed_messages VALUES('versions','from zero/0',1799167593840,X'0124c0106535dd038fc16c07ff211365d8',X'0113b7fa488c69e7dcf2c2be27025c553a81');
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
INSERT INTO sekali_consumers VALUES('find-by','shop','/shop/find-by','call header:event_id, cloudevents, message-id','enforce',1799167593543,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}',NULL,'25176c09b77e8b22 ',NULL,1799167593543,NULL,NULL,NULL,NULL,1799167593558,NULL,NULL);
INSERT INTO sekali_consumers VALUES('may-repeat','shop','/shop/may-repeat','call header:event_id, cloudevents, message-id','enforce',1799167593501,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}',NULL,'9dd82929efaf6c51 ',NULL,1799167593501,NULL,NULL,NULL,NULL,1799167593557,NULL,NULL);
INSERT INTO sekali_consumers VALUES('moves','shop','/shop/moves','header:event_id, cloudevents, message-id','enforce',1799167593406,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}',NULL,'0b71963a66ef7587 ',NULL,1799167593406,NULL,NULL,NULL,NULL,1799167594134,NULL,NULL);
INSERT INTO sekali_consumers VALUES('one-request','shop','/shop/one-request','call header:event_id, cloudevents, message-id','enforce',1799167593471,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}',NULL,'ce02302b6e54ab43 ',NULL,1799167593471,NULL,NULL,NULL,NULL,1799167593557,NULL,NULL);
INSERT INTO sekali_consumers VALUES('only-transport','shop','/shop/only-transport','call header:event_id, cloudevents, message-id','enforce',1799167593515,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}',NULL,'d0f27b13fca10b66 ',NULL,1799167593515,NULL,NULL,NULL,NULL,1799167593557,NULL,NULL);
INSERT INTO sekali_consumers VALUES('parcels','shop','/shop/parcels','func:name','enforce',1799167593377,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}',NULL,'26100befcb9dd503 ',NULL,1799167593377,NULL,NULL,NULL,NULL,1799167594134,NULL,NULL);
INSERT INTO sekali_consumers VALUES('sales','shop','/shop/sales','header:event_id, cloudevents, message-id','enforce',1799167593338,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}',NULL,'7529321125907529 ',NULL,1799167593338,NULL,NULL,NULL,NULL,1799167594134,NULL,NULL);
INSERT INTO sekali_consumers VALUES('shop.http','shop','','http:idempotency-key','enforce',1799167593302,'[]',NULL,'','',NULL,NULL,NULL,NULL,NULL,NULL,1799167593302,NULL,NULL,NULL,NULL,1799167594134,NULL,NULL);
INSERT INTO sekali_consumers VALUES('versions','shop','/shop/versions','header:event_id, cloudevents, message-id','enforce',1799167593435,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}',NULL,'9816d7abbd046fe1 ',NULL,1799167593435,NULL,NULL,NULL,NULL,1799167594134,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799167593350,'sekali','registered','first-ordering','sales','','off');
INSERT INTO sekali_actions VALUES(2,1799167593378,'sekali','registered','first-ordering','parcels','','off');
INSERT INTO sekali_actions VALUES(3,1799167593408,'sekali','registered','first-ordering','moves','','group header:sekali_group; number header:sekali_number');
INSERT INTO sekali_actions VALUES(4,1799167593437,'sekali','registered','first-ordering','versions','','group header:sekali_group; number header:sekali_number');
INSERT INTO sekali_actions VALUES(5,1799167593475,'sekali','registered','first-ordering','one-request','','off');
INSERT INTO sekali_actions VALUES(6,1799167593502,'sekali','registered','first-ordering','may-repeat','','off');
INSERT INTO sekali_actions VALUES(7,1799167593516,'sekali','registered','first-ordering','only-transport','','off');
INSERT INTO sekali_actions VALUES(8,1799167593546,'sekali','registered','first-ordering','find-by','','off');
INSERT INTO sekali_actions VALUES(9,1799167593807,'Dewi O''Neil','harga "salah" \ 100% ☕?','erase','','north%2F100%25/erased','HTTP responses: 1');
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('find-by','vm/10795+KeepSent','ended',1799167594158,1799167594158);
INSERT INTO sekali_processes VALUES('may-repeat','vm/10795+KeepSent','ended',1799167594152,1799167594152);
INSERT INTO sekali_processes VALUES('moves','vm/10795+KeepSent','ended',1799167594138,1799167594138);
INSERT INTO sekali_processes VALUES('one-request','vm/10795+KeepSent','ended',1799167594147,1799167594147);
INSERT INTO sekali_processes VALUES('only-transport','vm/10795+KeepSent','ended',1799167594157,1799167594157);
INSERT INTO sekali_processes VALUES('parcels','vm/10795+KeepSent','ended',1799167594138,1799167594138);
INSERT INTO sekali_processes VALUES('sales','vm/10795+KeepSent','ended',1799167594138,1799167594138);
INSERT INTO sekali_processes VALUES('shop.http','vm/10795','',1799167593557,1799167594138);
INSERT INTO sekali_processes VALUES('versions','vm/10795+KeepSent','ended',1799167594138,1799167594138);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('find-by',X'01ce9aa60e000001010001cd9aa60e0000010100','[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-05T16:46:33.958531321Z","last":"2027-01-05T16:46:33.958531321Z"}]',1799167594140);
INSERT INTO sekali_history VALUES('may-repeat',X'01ce9aa60e000001010001cd9aa60e0000010100','[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-05T16:46:33.935460111Z","last":"2027-01-05T16:46:33.935460111Z"}]',1799167594140);
INSERT INTO sekali_history VALUES('moves',X'01ce9aa60e010000000001cd9aa60e0100000000','null',1799167594140);
INSERT INTO sekali_history VALUES('one-request',X'01ce9aa60e000001010001cd9aa60e0000010100','[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-05T16:46:33.884568526Z","last":"2027-01-05T16:46:33.884568526Z"}]',1799167594140);
INSERT INTO sekali_history VALUES('only-transport',X'01ce9aa60e000001010001cd9aa60e0000010100','[{"text":"failed before its request","cause":"handler","count":1,"first":"2027-01-05T16:46:33.895974529Z","last":"2027-01-05T16:46:33.895974529Z"}]',1799167594140);
INSERT INTO sekali_history VALUES('parcels',X'01ce9aa60e010000000001cd9aa60e0100000000','null',1799167594140);
INSERT INTO sekali_history VALUES('sales',X'01ce9aa60e020102020101cd9aa60e0201020201','[{"text":"no such item","cause":"rejected","count":1,"first":"2027-01-05T16:46:33.973431395Z","last":"2027-01-05T16:46:33.973431395Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-05T16:46:33.948326931Z","last":"2027-01-05T16:46:33.948326931Z"}]',1799167594140);
INSERT INTO sekali_history VALUES('shop.http',X'01ce9aa60e060000000001cd9aa60e0600000000','null',1799167594140);
INSERT INTO sekali_history VALUES('versions',X'01ce9aa60e010000000001cd9aa60e0100000000','null',1799167594140);
INSERT INTO sekali_history VALUES('(sekali: unread queues)',NULL,'[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":1,"since":"2027-01-05T16:46:34.178Z","seen":"2027-01-05T16:46:34.178Z"},{"service":"shop","topic":"moves","broker":"shop","queue":"moves","waiting":1,"since":"2027-01-05T16:46:34.504Z","seen":"2027-01-05T16:46:34.504Z"},{"service":"shop","topic":"sales","broker":"shop","queue":"sales","waiting":1,"since":"2027-01-05T16:46:34.504Z","seen":"2027-01-05T16:46:34.504Z"}]',1799167594504);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('U2Y4LJM64EWBCOXIIHAZ4GRCPS','shop','vm/10795',0,'null',1799167594324,NULL,'35b35e1ad75645d1','{"queues":{"find-by":{"any type":"3471306ce0ed"},"may-repeat":{"any type":"3471306ce0ed"},"moves":{"any type":"3471306ce0ed"},"one-request":{"any type":"3471306ce0ed"},"only-transport":{"any type":"3471306ce0ed"},"parcels":{"any type":"3471306ce0ed"},"sales":{"type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed"}},"lineage":["35b35e1ad75645d1"]}');
INSERT INTO sekali_instances VALUES('XGNZAPVAXATBYJHBAW64EFR74Y','shop','vm/10795',1,'null',1799167594505,NULL,NULL,NULL);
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
INSERT INTO sekali_dead_letters VALUES(1,'waiting','03a69bd89f9bdd79c2f6b0628b4ba4262fbd2cdb8b76061c4e7d837f13c82564','sales','shop','sales.dlq','sales','dead','',X'010a3d2a4aad431e7b452627a83af41620',0,X'010a3d2a4aad431e7b452627a83af41620','failed','handle sales/"dead": no such item','f3c09dbb44b27ff6','handle sales/"#": no such item',1,1799167593973,1799167593973,1799167593973,1799167593983,1799167593983,1,0,'','',NULL,0,0,15,1,X'014110532435653431313464612d363831372d343164382d613736372d3565653561623334643561665300530973616c65732e646c7153106170706c69636174696f6e2f6a736f6e5300530053005300532435653431313464612d363831372d343164382d613736372d3565653561623334643561665304736f6c64530053004202420054000000006b3d1e694610175f77617465726d696c6c5f6d6573736167655f75756964532435653431313464612d363831372d343164382d613736372d356565356162333464356166086576656e745f69645304646561640e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30355431363a34363a33332e3937335a0f73656b616c692d636f6e73756d6572530573616c65730e73656b616c692d646965642d6174531e323032372d30312d30355431363a34363a33332e3937333638323236345a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303130613364326134616164343331653762343532363237613833616634313632301473656b616c692d66697273742d6661696c757265531d323032372d30312d30355431363a34363a33332e39373336353236395a1173656b616c692d6c65747465722d6b65795304646561640c73656b616c692d7175657565530573616c65730d73656b616c692d726561736f6e532168616e646c652073616c65732f2264656164223a206e6f2073756368206974656d1273656b616c692d726f7574696e672d6b6579530573616c65731173656b616c695f66697273745f74696d655318323032372d30312d30355431363a34363a33332e3831385a1073656b616c695f69645f746f70696373530e65643235343932342673616c65730674656e616e7453056e6f727468',X'7b226e616d65223a2264656164227d',1);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799167593983,'collected','waiting','','','','handle sales/"dead": no such item');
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
INSERT INTO sekali_outbox VALUES(11,'01a2e6be-d00c-7431-9302-e3303c85f0a6','moves','419a3cfe-d485-4bd3-bd8b-79953e20abb7','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2e6be-d00c-7431-9302-e3303c85f0a6&sekali_counter=stock+%E2%98%95%400C68C5DCC0143275&sekali_first_time=2027-01-05T16%3A46%3A34.508Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=3',X'7b226e616d65223a226d6f766564222c2276657273696f6e223a337d',1799167594508,NULL);
INSERT INTO sekali_outbox VALUES(12,'unsent','sales','366baaa4-76b0-4305-a559-8bbdd4bbef0f','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A34.508Z&sekali_id_topics=57af0148%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a22756e73656e74227d',1799167594508,NULL);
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
INSERT INTO sekali_outbox_later VALUES(1,1580702706000,'due','due','sales','f4edae05-9cde-4b4c-9394-34f5a5dc9549','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A34.508Z&sekali_id_topics=df0fa28a%26sales&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a22647565227d',1799167594508,NULL);
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'0C68C5DCC014327537EF22C078BC6324','',0,NULL,NULL);
CREATE TABLE sekali_outbox_numbers (
    counter     TEXT NOT NULL PRIMARY KEY,
    last_number BIGINT NOT NULL
);
INSERT INTO sekali_outbox_numbers VALUES('213b10928ba3b162d18ae9d60e1887ed33e6a2f4a03e17f47e65750619b1798e',3);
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
INSERT INTO sekali_calls VALUES(1,'one-request','one-request',X'01dcd0638d93a68ea25d39d55ff32c98ce','784b1b21-09fe-847c-b4d0-4d1ab10dd2ad',1,1799167593874,NULL,0,1799167613874,489,'open',X'7b226b6579223a2237383462316232312d303966652d383437632d623464302d346431616231306464326164222c227265717565737473223a312c2272656d656d62657273223a333135333630303030303030303030303030302c2266656e636564223a747275652c226b65796564223a747275652c2273656e74223a5b7b226b6579223a2237354c4a5656554d4f494a493632324f5a4c5651474547474758222c22686561646572223a224964656d706f74656e63792d4b6579222c2273746570223a2237383462316232312d303966652d383437632d623464302d346431616231306464326164222c22656e64706f696e74223a22366239323466663538386266366139613337666133363363222c22646967657374223a22393231383262356632336135396333386231323333613166227d5d7d',X'01a74a67b54584c4f05ff070a354c064ba01268ad70eb5bc473781',NULL);
INSERT INTO sekali_calls VALUES(2,'may-repeat','may-repeat',X'0133b08e5492fd4f4ffc5ea076b517fc6a','9f0412e2-5cc7-85a6-a11a-652814cab803',1,1799167593890,NULL,0,1799167593935,600,'open',X'7b226b6579223a2239663034313265322d356363372d383561362d613131612d363532383134636162383033222c227265717565737473223a312c22756e6b65796564223a747275657d',X'013e92634e1b00c433f32092808d0d897401268ad70eb5bc473781',NULL);
INSERT INTO sekali_calls VALUES(3,'only-transport','only-transport',X'010c95bc72baed537de16e74f620f81e22','0c097161-1b85-8a63-b513-ef19a65b134d',1,NULL,NULL,0,1799167593895,890,'open',NULL,X'0171c4786ae7ea66b5f9dabebe003736c901268ad70eb5bc473781',NULL);
INSERT INTO sekali_calls VALUES(4,'find-by','find-by',X'01dd6d7ab4c513a6dd038f231938db867d','e7bb7bf3-5b19-80cd-aab6-5983ad119d93',1,1799167593933,NULL,0,1799167613934,698,'open',X'7b226b6579223a2265376262376266332d356231392d383063642d616162362d353938336164313139643933222c227265717565737473223a312c22756e6b65796564223a747275657d',X'016f834783e5072c9bf01656391b1ae04401268ad70eb5bc473781',NULL);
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
INSERT INTO sekali_order_held VALUES(1,'versions','from zero',2,X'a0691891a6cd064b3e09c6e8b85b87aafe4726fd4694c09adde88a643eb7d134','from zero/2',X'ffb17f0301010673746f72656401ff8000010d010455554944010c0001084d6574616461746101ff820001075061796c6f6164010a000105456d70747901020001094475706c69636174650102000104414d515001020001055175657565010c00010845786368616e6765010c00010a526f7574696e674b6579010c00010a50726f7065727469657301ff840001074865616465727301ff88000104426f6479010a000109436f6e766572746564010200000021ff81040101116d61705b737472696e675d737472696e6701ff8200010c010c0000ffc2ff830301010a50726f7065727469657301ff8400010c010b436f6e74656e7454797065010c00010f436f6e74656e74456e636f64696e67010c00010c44656c69766572794d6f646501060001085072696f72697479010600010d436f7272656c6174696f6e4944010c0001075265706c79546f010c00010a45787069726174696f6e010c0001094d6573736167654944010c00010954696d657374616d7001ff8600010454797065010c000106557365724944010c0001054170704944010c00000010ff850501010454696d6501ff8600000052ff870301010576616c756501ff8800010601044b696e64010c0001054261736963011000010454696d6501ff86000107446563696d616c01ff8a0001044c69737401ff8c0001055461626c6501ff8e00000029ff8903010107446563696d616c01ff8a00010201055363616c65010600010556616c756501040000001dff8b0201010e5b5d6c65747465722e76616c756501ff8c0001ff88000028ff8d040101176d61705b737472696e675d6c65747465722e76616c756501ff8e00010c01ff880000fe0108ff8002040d73656b616c695f6e756d6265720132086576656e745f69640b66726f6d207a65726f2f320c73656b616c695f67726f75700966726f6d207a65726f10616d71702d726f7574696e672d6b65790876657273696f6e7301207b226e616d65223a2266726f6d207a65726f222c2276657273696f6e223a327d0301010876657273696f6e73020876657273696f6e7301000101057461626c6503000203086576656e745f69640206737472696e670c0d000b66726f6d207a65726f2f320200000c73656b616c695f67726f75700206737472696e670c0b000966726f6d207a65726f0200000d73656b616c695f6e756d6265720206737472696e670c030001320200000000',1799167593916);
CREATE TABLE sekali_order_groups (
    consumer  TEXT NOT NULL,
    group_key TEXT NOT NULL,
    done      BIGINT NOT NULL,
    sweep_at  INTEGER NOT NULL,
    PRIMARY KEY (consumer, group_key)
);
INSERT INTO sekali_order_groups VALUES('moves','first',1,1799167593416);
INSERT INTO sekali_order_groups VALUES('moves','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1799167593418);
INSERT INTO sekali_order_groups VALUES('versions','first',0,1799167593437);
INSERT INTO sekali_order_groups VALUES('versions','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1799167593437);
INSERT INTO sekali_order_groups VALUES('versions','from zero',0,1799167594349);
INSERT INTO sekali_order_groups VALUES('moves','names/37a81866460780cb/0000stock+%E2%98%95%400C68C5DCC0143275',4010482295714054347,1799167593912);
INSERT INTO sekali_order_groups VALUES('moves','moved',1,1799167594415);
INSERT INTO sekali_order_groups VALUES('moves','counter/5edd1832df25e2f1a72585c0ee55c1e5',4010482295714054347,1799167593915);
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
INSERT INTO sekali_responses VALUES(1,'north%2F100%25/json','shop.http',X'01ae3b38117a1a432f42425959380a1aae',201,1799167593750,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'7b226974656d223a226b6f706920e29895222c227072696365223a312e35307d');
INSERT INTO sekali_responses VALUES(2,'north%2F100%25/form','shop.http',X'01447e8041fca042eaa184bd84da139878',201,1799167593768,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'70726963653d312e3530266974656d3d6b6f7069');
INSERT INTO sekali_responses VALUES(3,'north%2F100%25/multipart','shop.http',X'01271ea0069c52fb8b2240a667b1680a9c',201,1799167593780,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'2d2d620d0a436f6e74656e742d446973706f736974696f6e3a20666f726d2d646174613b206e616d653d660d0a0d0a6b6f70690d0a2d2d622d2d');
INSERT INTO sekali_responses VALUES(4,'north%2F100%25/bytes','shop.http',X'01b9361466cba3be1b4706dea2e591686c',201,1799167593783,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'ff00275c');
INSERT INTO sekali_responses VALUES(5,'north%2F100%25/declined','shop.http',X'015488d0a428aada4a80a0defee3283c08',402,1799167593784,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'6e6f206d6f6e6579');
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
INSERT INTO sekali_sent VALUES(1,'processed','sales','aa66a004-b3cd-4324-b18f-79d2fbd0aae0','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A33.811Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799167593833,4952767593833);
INSERT INTO sekali_sent VALUES(2,'processed','sales','b665ac78-09b1-421f-ad3d-47b7549909ea','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A33.811Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799167593888,4952767593888);
INSERT INTO sekali_sent VALUES(3,'retried','sales','2f0bbf6d-4619-43bf-ac11-a3fe3282324b','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A33.817Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2272657472696564227d','shop',1799167593888,4952767593888);
INSERT INTO sekali_sent VALUES(4,'dead','sales','5e4114da-6817-41d8-a767-5ee5ab34d5af','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A33.818Z&sekali_id_topics=ed254924%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2264656164227d','shop',1799167593888,4952767593888);
INSERT INTO sekali_sent VALUES(5,'skipped','sales','d638578d-a90f-4971-8792-88d960c194c4','amqp-content-type=application%2Fjson&amqp-type=refunded&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A33.824Z&sekali_id_topics=db660d02%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a22736b6970706564227d','shop',1799167593888,4952767593888);
INSERT INTO sekali_sent VALUES(6,'01a2e6be-cd61-74f5-8317-3aac28bf42a3','parcels','585665c8-173c-4e89-bf9f-2d1f6f074506','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A33.825Z&tenant=north&sekali-unroutable=keep&sekali-route=9fccdf50cc2a&sekali-service=shop&',X'7b226e616d65223a2270617263656c227d','shop',1799167593888,4952767593888);
INSERT INTO sekali_sent VALUES(7,'01a2e6be-cd68-7957-ac5d-84086e85bc2b','moves','492032a8-c5cc-4a31-ac7b-ded643813be0','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2e6be-cd68-7957-ac5d-84086e85bc2b&sekali_counter=stock+%E2%98%95%400C68C5DCC0143275&sekali_first_time=2027-01-05T16%3A46%3A33.832Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=1',X'7b226e616d65223a226d6f766564222c2276657273696f6e223a317d','shop',1799167593888,4952767593888);
INSERT INTO sekali_sent VALUES(8,'2c293976-388e-83df-bdeb-5140bfe7e310','events','a910b2d1-bb5a-4cf2-bca7-92a8a3dda2f8','amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2027-01-05T16%3A46%3A33.811Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799167593935,4952767593935);
INSERT INTO sekali_sent VALUES(9,'01a2e6be-cfda-73ff-a814-805962bc6bd9','moves','809eb55a-286e-42f5-8ce1-d71f4e9a0da2','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2e6be-cfda-73ff-a814-805962bc6bd9&sekali_counter=stock+%E2%98%95%400C68C5DCC0143275&sekali_first_time=2027-01-05T16%3A46%3A34.458Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=2',X'7b226e616d65223a226d6f766564222c2276657273696f6e223a327d','shop',1799167594491,4952767594491);
INSERT INTO sekali_sent VALUES(10,'lost','sales','c0ce67cc-83de-480f-88f1-cbce1710ffa6','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-05T16%3A46%3A34.459Z&sekali_id_topics=404584aa%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a226c6f7374227d','shop',1799167594491,4952767594491);
CREATE TABLE sekali_subscriptions (
    consumer      TEXT NOT NULL,
    topic         TEXT NOT NULL,
    broker        TEXT NOT NULL,
    outbox_owner  TEXT NOT NULL,
    first_horizon INTEGER,
    derives_since INTEGER,
    PRIMARY KEY (consumer, topic)
);
INSERT INTO sekali_subscriptions VALUES('sales','','shop','',1799167593338,946684800000);
INSERT INTO sekali_subscriptions VALUES('sales','sales','shop','',1799167593338,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','','shop','',1799167593377,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','parcels','shop','',1799167593377,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','','shop','',1799167593406,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','moves','shop','',1799167593406,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','','shop','',1799167593435,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','versions','shop','',1799167593435,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','','shop','',1799167593471,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','one-request','shop','',1799167593471,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','','shop','',1799167593501,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','may-repeat','shop','',1799167593501,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','','shop','',1799167593515,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','only-transport','shop','',1799167593515,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','','shop','',1799167593543,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','find-by','shop','',1799167593543,946684800000);
CREATE TABLE sekali_receipts (
    consumer    TEXT NOT NULL,
    event_id    TEXT NOT NULL,
    message_key TEXT NOT NULL,
    skipped     INTEGER NOT NULL,
    retry_at    INTEGER,
    noted_at    INTEGER NOT NULL,
    PRIMARY KEY (consumer, event_id)
);
INSERT INTO sekali_receipts VALUES('find-by','find-by','',0,1799171193963,1799167594113);
INSERT INTO sekali_receipts VALUES('may-repeat','may-repeat','',0,1799171193957,1799167594113);
INSERT INTO sekali_receipts VALUES('one-request','one-request','',0,1799171193925,1799167594113);
INSERT INTO sekali_receipts VALUES('only-transport','only-transport','',0,1799171193928,1799167594113);
INSERT INTO sekali_receipts VALUES('parcels','01a2e6be-cd61-74f5-8317-3aac28bf42a3','parcel',0,NULL,1799167594113);
INSERT INTO sekali_receipts VALUES('sales','dead','',0,1799167593982,1799167594113);
INSERT INTO sekali_receipts VALUES('sales','retried','',0,1799171193965,1799167594113);
INSERT INTO sekali_receipts VALUES('sales','skipped','',1,NULL,1799167594113);
CREATE TABLE sekali_restores (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    restored_at INTEGER NOT NULL,
    phase       TEXT NOT NULL,
    changed_at  INTEGER NOT NULL
);
CREATE TABLE applied (name VARCHAR(50) NOT NULL, version INTEGER NOT NULL);
INSERT INTO applied VALUES('POST json',0);
INSERT INTO applied VALUES('POST form',0);
INSERT INTO applied VALUES('POST multipart',0);
INSERT INTO applied VALUES('POST bytes',0);
INSERT INTO applied VALUES('POST declined',0);
INSERT INTO applied VALUES('POST erased',0);
INSERT INTO applied VALUES('processed',0);
INSERT INTO applied VALUES('from zero',0);
INSERT INTO applied VALUES('parcel',0);
INSERT INTO applied VALUES('moved',1);
CREATE TABLE requests (name VARCHAR(50) NOT NULL, sent_key VARCHAR(200) NOT NULL);
INSERT INTO requests VALUES('one-request','75LJVVUMOIJI622OZLVQGEGGGX');
INSERT INTO requests VALUES('may-repeat','HR6TSAZS7PO54RP5RFWYT3R66O');
INSERT INTO requests VALUES('find-by','UHUVDDKUWY3A5UWDYECOIFQKW6');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',9);
INSERT INTO sqlite_sequence VALUES('sekali_outbox',12);
INSERT INTO sqlite_sequence VALUES('sekali_sent',10);
INSERT INTO sqlite_sequence VALUES('sekali_calls',4);
INSERT INTO sqlite_sequence VALUES('sekali_order_held',1);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',1);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',1);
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
