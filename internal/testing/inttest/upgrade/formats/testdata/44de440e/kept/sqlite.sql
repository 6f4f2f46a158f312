PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('moves','01a2fbac-e21d-7143-979d-1fcdd334adc4',1799518741100,X'01ed5d0acdcf97a76b1cab84616c2a2ce6',X'018c3a0973b4acd179370dabe054212cf981');
INSERT INTO processed_messages VALUES('parcels','parcel',1799518741096,X'0115459d607782c05092b87e29fe105a66',X'019455e757ba031cb11fe6a2598bd50aca');
INSERT INTO processed_messages VALUES('sales','processed',1799518741074,X'01b4687d9aa882b487fb5e2751d6b9e55a',X'01d29138e5e2013e3814aec20fec5f0a6201a6fffccf2d95e20b08e04eb29020eaa96181');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/bytes',1799518740967,X'01b9361466cba3be1b4706dea2e591686c',X'01b9361466cba3be1b4706dea2e591686c');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/declined',1799518740967,X'015488d0a428aada4a80a0defee3283c08',X'015488d0a428aada4a80a0defee3283c08');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/erased',1799518740968,X'010d15ad6343b576dc8cc38e91119bd418',X'010d15ad6343b576dc8cc38e91119bd418');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/form',1799518740966,X'01447e8041fca042eaa184bd84da139878',X'01447e8041fca042eaa184bd84da139878');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/json',1799518740965,X'01ae3b38117a1a432f42425959380a1aae',X'01ae3b38117a1a432f42425959380a1aae');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/multipart',1799518740966,X'01271ea0069c52fb8b2240a667b1680a9c',X'01d4a25a54090fe6c43a8eb15245ce18ef');
INSERT INTO processed_messages VALUES('versions','from zero/0',1799518741031,X'0124c0106535dd038fc16c07ff211365d8',X'0113b7fa488c69e7dcf2c2be27025c553a81');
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
INSERT INTO sekali_consumers VALUES('find-by','shop','/shop/find-by','call header:event_id, cloudevents, message-id','enforce',1799518740735,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}',NULL,'25176c09b77e8b22 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518740735,NULL,NULL,NULL,NULL,1799518740755,NULL,NULL);
INSERT INTO sekali_consumers VALUES('may-repeat','shop','/shop/may-repeat','call header:event_id, cloudevents, message-id','enforce',1799518740674,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}',NULL,'9dd82929efaf6c51 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518740674,NULL,NULL,NULL,NULL,1799518740754,NULL,NULL);
INSERT INTO sekali_consumers VALUES('moves','shop','/shop/moves','header:event_id, cloudevents, message-id','enforce',1799518740506,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}',NULL,'0b71963a66ef7587 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518740506,NULL,NULL,NULL,NULL,1799518741492,NULL,NULL);
INSERT INTO sekali_consumers VALUES('one-request','shop','/shop/one-request','call header:event_id, cloudevents, message-id','enforce',1799518740632,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}',NULL,'ce02302b6e54ab43 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518740632,NULL,NULL,NULL,NULL,1799518740753,NULL,NULL);
INSERT INTO sekali_consumers VALUES('only-transport','shop','/shop/only-transport','call header:event_id, cloudevents, message-id','enforce',1799518740696,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}',NULL,'d0f27b13fca10b66 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518740696,NULL,NULL,NULL,NULL,1799518740754,NULL,NULL);
INSERT INTO sekali_consumers VALUES('parcels','shop','/shop/parcels','func:name','enforce',1799518740482,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}',NULL,'26100befcb9dd503 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518740482,NULL,NULL,NULL,NULL,1799518741492,NULL,NULL);
INSERT INTO sekali_consumers VALUES('sales','shop','/shop/sales','header:event_id, cloudevents, message-id','enforce',1799518740455,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}',NULL,'7529321125907529 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518740455,NULL,NULL,NULL,NULL,1799518741492,NULL,NULL);
INSERT INTO sekali_consumers VALUES('shop.http','shop','','http:idempotency-key','enforce',1799518740416,'[]',NULL,'','',NULL,NULL,NULL,NULL,NULL,NULL,1799518740416,NULL,NULL,NULL,NULL,1799518741492,NULL,NULL);
INSERT INTO sekali_consumers VALUES('versions','shop','/shop/versions','header:event_id, cloudevents, message-id','enforce',1799518740571,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}',NULL,'9816d7abbd046fe1 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}',NULL,1799518740571,NULL,NULL,NULL,NULL,1799518741492,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799518740457,'sekali','registered','first-ordering','sales','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(2,1799518740483,'sekali','registered','first-ordering','parcels','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(3,1799518740508,'sekali','registered','first-ordering','moves','','group header:sekali_group; number header:sekali_number',NULL,NULL);
INSERT INTO sekali_actions VALUES(4,1799518740589,'sekali','registered','first-ordering','versions','','group header:sekali_group; number header:sekali_number',NULL,NULL);
INSERT INTO sekali_actions VALUES(5,1799518740633,'sekali','registered','first-ordering','one-request','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(6,1799518740675,'sekali','registered','first-ordering','may-repeat','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(7,1799518740700,'sekali','registered','first-ordering','only-transport','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(8,1799518740741,'sekali','registered','first-ordering','find-by','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(9,1799518741011,'Dewi O''Neil','harga "salah" \ 100% ☕?','erase','','sha256:0fad2c311c36bd10c49f869d3339cbc345107c9292f51bcf29096482103ab011','HTTP responses: 1',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('find-by','vm/31658+KeepSent','ended',1799518741510,1799518741510);
INSERT INTO sekali_processes VALUES('may-repeat','vm/31658+KeepSent','ended',1799518741506,1799518741506);
INSERT INTO sekali_processes VALUES('moves','vm/31658+KeepSent','ended',1799518741495,1799518741495);
INSERT INTO sekali_processes VALUES('one-request','vm/31658+KeepSent','ended',1799518741497,1799518741497);
INSERT INTO sekali_processes VALUES('only-transport','vm/31658+KeepSent','ended',1799518741507,1799518741507);
INSERT INTO sekali_processes VALUES('parcels','vm/31658+KeepSent','ended',1799518741495,1799518741495);
INSERT INTO sekali_processes VALUES('sales','vm/31658+KeepSent','ended',1799518741495,1799518741495);
INSERT INTO sekali_processes VALUES('shop.http','vm/31658','',1799518740753,1799518741495);
INSERT INTO sekali_processes VALUES('versions','vm/31658+KeepSent','ended',1799518741495,1799518741495);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('find-by',X'01abc8a60e000001010001a7c8a60e00000101007b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a30315a227d','[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-09T18:19:01.073551839Z","last":"2027-01-09T18:19:01.073551839Z"}]',1799518741496);
INSERT INTO sekali_history VALUES('may-repeat',X'01abc8a60e000001010001a7c8a60e00000101007b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a30315a227d','[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-09T18:19:01.078649303Z","last":"2027-01-09T18:19:01.078649303Z"}]',1799518741496);
INSERT INTO sekali_history VALUES('moves',X'01abc8a60e010000000001a7c8a60e01000000007b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a30315a227d','null',1799518741496);
INSERT INTO sekali_history VALUES('one-request',X'01abc8a60e000001010001a7c8a60e00000101007b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a30315a227d','[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-09T18:19:01.057548549Z","last":"2027-01-09T18:19:01.057548549Z"}]',1799518741496);
INSERT INTO sekali_history VALUES('only-transport',X'01abc8a60e000001010001a7c8a60e00000101007b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a30315a227d','[{"text":"failed before its request","cause":"handler","count":1,"first":"2027-01-09T18:19:01.069755522Z","last":"2027-01-09T18:19:01.069755522Z"}]',1799518741496);
INSERT INTO sekali_history VALUES('parcels',X'01abc8a60e010000000001a7c8a60e01000000007b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a30315a227d','null',1799518741496);
INSERT INTO sekali_history VALUES('sales',X'01abc8a60e020102020101a7c8a60e02010202017b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a30315a227d','[{"text":"no such item","cause":"rejected","count":1,"first":"2027-01-09T18:19:01.092769087Z","last":"2027-01-09T18:19:01.092769087Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:01.08884329Z","last":"2027-01-09T18:19:01.08884329Z"}]',1799518741496);
INSERT INTO sekali_history VALUES('shop.http',X'01abc8a60e060000000001a7c8a60e06000000007b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a30315a227d','null',1799518741496);
INSERT INTO sekali_history VALUES('versions',X'01abc8a60e010000000001a7c8a60e01000000007b2277616974696e67223a302c226174223a22303030312d30312d30315430303a30303a30305a222c227065616b73223a5b6e756c6c2c6e756c6c5d2c226572617365645f6174223a22323032372d30312d30395431383a31393a30315a227d','null',1799518741496);
INSERT INTO sekali_history VALUES('(sekali: unread queues)',NULL,'[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":1,"since":"2027-01-09T18:19:01.519Z","seen":"2027-01-09T18:19:01.519Z"},{"service":"shop","topic":"moves","broker":"shop","queue":"moves","waiting":1,"since":"2027-01-09T18:19:01.693Z","seen":"2027-01-09T18:19:01.693Z"},{"service":"shop","topic":"sales","broker":"shop","queue":"sales","waiting":1,"since":"2027-01-09T18:19:01.693Z","seen":"2027-01-09T18:19:01.693Z"}]',1799518741693);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('QX3DEGHNA6PKSQRGCTEFK57O2T','shop','vm/31658',0,'null',1799518741519,NULL,'3d649706ed558efb','{"queues":{"find-by":{"any type":"3471306ce0ed","stored retries":"-"},"may-repeat":{"any type":"3471306ce0ed","stored retries":"-"},"moves":{"any type":"3471306ce0ed","stored retries":"-"},"one-request":{"any type":"3471306ce0ed","stored retries":"-"},"only-transport":{"any type":"3471306ce0ed","stored retries":"-"},"parcels":{"any type":"3471306ce0ed","stored retries":"-"},"sales":{"stored retries":"-","type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed","stored retries":"-"}},"lineage":["3d649706ed558efb"]}');
INSERT INTO sekali_instances VALUES('XDDBWMM2YSNHX6UVW4UD4XS5S3','shop','vm/31658',1,'null',1799518741693,NULL,NULL,NULL);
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
INSERT INTO sekali_outbox VALUES(11,'01a2fbac-e4c4-79cc-9a0e-012b18e4d33d','moves','daf2e876-3b90-4288-bfa4-0c566b1e7e07','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2fbac-e4c4-79cc-9a0e-012b18e4d33d&sekali_counter=stock+%E2%98%95%40400A6D7015219CE3&sekali_first_time=2027-01-09T18%3A19%3A01.700Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=3',X'7b226e616d65223a226d6f766564222c2276657273696f6e223a337d',1799518741701,NULL);
INSERT INTO sekali_outbox VALUES(12,'unsent','sales','6623bc85-23c6-4ec2-88fa-115837595509','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A01.701Z&sekali_id_topics=57af0148%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a22756e73656e74227d',1799518741704,NULL);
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
INSERT INTO sekali_outbox_later VALUES(1,1580702706000,'due','due','sales','117740ff-eb79-49a6-949e-b23f34c6886c','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A01.705Z&sekali_id_topics=df0fa28a%26sales&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a22647565227d',1799518741705,NULL);
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
, environment_services TEXT, environment TEXT);
INSERT INTO sekali_outbox_relay VALUES(0,'400A6D7015219CE34E810B850A5AB641','',0,NULL,NULL);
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
INSERT INTO sekali_calls VALUES(1,'one-request','one-request',X'01dcd0638d93a68ea25d39d55ff32c98ce','28f81004-6e15-8ca2-9b2c-12bfce2eb1f1',1,1799518741057,4953118741057,0,1799518761057,-88,'open',X'7b226b6579223a2232386638313030342d366531352d386361322d396232632d313262666365326562316631222c227265717565737473223a312c2272656d656d62657273223a333135333630303030303030303030303030302c226b65796564223a747275652c2273656e74223a5b7b226b6579223a2236434741364c584234365659484444414c534b5756485a585147222c22686561646572223a224964656d706f74656e63792d4b6579222c2273746570223a2232386638313030342d366531352d386361322d396232632d313262666365326562316631222c22656e64706f696e74223a22366239323466663538386266366139613337666133363363222c22646967657374223a22636338333361663435656163313235656266636565613331227d5d7d',X'01a74a67b54584c4f05ff070a354c064ba01268ad70eb5bc473781',NULL);
INSERT INTO sekali_calls VALUES(2,'only-transport','only-transport',X'010c95bc72baed537de16e74f620f81e22','fbe3c88d-7c9b-8061-8d81-b343480349c0',1,NULL,NULL,0,1799518741069,-4477,'open',NULL,X'0171c4786ae7ea66b5f9dabebe003736c901268ad70eb5bc473781',NULL);
INSERT INTO sekali_calls VALUES(3,'may-repeat','may-repeat',X'0133b08e5492fd4f4ffc5ea076b517fc6a','bfb12aef-521d-8b87-aec0-61a248af13f7',1,1799518741072,NULL,0,1799518741078,106,'open',X'7b226b6579223a2262666231326165662d353231642d386238372d616563302d363161323438616631336637222c227265717565737473223a312c22756e6b65796564223a747275657d',X'013e92634e1b00c433f32092808d0d897401268ad70eb5bc473781',NULL);
INSERT INTO sekali_calls VALUES(4,'find-by','find-by',X'01dd6d7ab4c513a6dd038f231938db867d','b5a2ef7c-276a-8c2a-b04d-937f7eb19ae6',1,1799518741073,NULL,0,1799518761073,194,'open',X'7b226b6579223a2262356132656637632d323736612d386332612d623034642d393337663765623139616536222c227265717565737473223a312c22756e6b65796564223a747275657d',X'016f834783e5072c9bf01656391b1ae04401268ad70eb5bc473781',NULL);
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
INSERT INTO sekali_dead_letters VALUES(1,'waiting','03a69bd89f9bdd79c2f6b0628b4ba4262fbd2cdb8b76061c4e7d837f13c82564','sales','shop','sales.dlq','sales','dead','',X'010a3d2a4aad431e7b452627a83af41620',0,X'010a3d2a4aad431e7b452627a83af41620','failed','handle sales/"dead": no such item','f3c09dbb44b27ff6','handle sales/"#": no such item',1,1799518741093,1799518741093,1799518741092,1799518741108,1799518741108,1,0,'','',NULL,0,0,15,1,X'014110532466633561306366362d303135322d343736392d396163392d6465313134353432636430635300530973616c65732e646c7153106170706c69636174696f6e2f6a736f6e5300530053005300532466633561306366362d303135322d343736392d396163392d6465313134353432636430635304736f6c64530053004202420054000000006b427a154610175f77617465726d696c6c5f6d6573736167655f75756964532466633561306366362d303135322d343736392d396163392d646531313435343263643063086576656e745f69645304646561640e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a30312e3039325a0f73656b616c692d636f6e73756d6572530573616c65730e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a30312e3039333131343434345a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303130613364326134616164343331653762343532363237613833616634313632301473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a30312e3039333039353938375a1173656b616c692d6c65747465722d6b65795304646561640c73656b616c692d7175657565530573616c65730d73656b616c692d726561736f6e532168616e646c652073616c65732f2264656164223a206e6f2073756368206974656d1273656b616c692d726f7574696e672d6b6579530573616c65731173656b616c695f66697273745f74696d655318323032372d30312d30395431383a31393a30312e3031395a1073656b616c695f69645f746f70696373530e65643235343932342673616c65730674656e616e7453056e6f727468',X'7b226e616d65223a2264656164227d',1,NULL);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799518741108,'collected','waiting','','','','handle sales/"dead": no such item');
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
INSERT INTO sekali_order_held VALUES(1,'versions','from zero',2,X'a0691891a6cd064b3e09c6e8b85b87aafe4726fd4694c09adde88a643eb7d134','from zero/2',X'ffb17f0301010673746f72656401ff8000010d010455554944010c0001084d6574616461746101ff820001075061796c6f6164010a000105456d70747901020001094475706c69636174650102000104414d515001020001055175657565010c00010845786368616e6765010c00010a526f7574696e674b6579010c00010a50726f7065727469657301ff840001074865616465727301ff88000104426f6479010a000109436f6e766572746564010200000021ff81040101116d61705b737472696e675d737472696e6701ff8200010c010c0000ffc2ff830301010a50726f7065727469657301ff8400010c010b436f6e74656e7454797065010c00010f436f6e74656e74456e636f64696e67010c00010c44656c69766572794d6f646501060001085072696f72697479010600010d436f7272656c6174696f6e4944010c0001075265706c79546f010c00010a45787069726174696f6e010c0001094d6573736167654944010c00010954696d657374616d7001ff8600010454797065010c000106557365724944010c0001054170704944010c00000010ff850501010454696d6501ff8600000052ff870301010576616c756501ff8800010601044b696e64010c0001054261736963011000010454696d6501ff86000107446563696d616c01ff8a0001044c69737401ff8c0001055461626c6501ff8e00000029ff8903010107446563696d616c01ff8a00010201055363616c65010600010556616c756501040000001dff8b0201010e5b5d6c65747465722e76616c756501ff8c0001ff88000028ff8d040101176d61705b737472696e675d6c65747465722e76616c756501ff8e00010c01ff880000fe0108ff800204086576656e745f69640b66726f6d207a65726f2f320c73656b616c695f67726f75700966726f6d207a65726f0d73656b616c695f6e756d626572013210616d71702d726f7574696e672d6b65790876657273696f6e7301207b226e616d65223a2266726f6d207a65726f222c2276657273696f6e223a327d0301010876657273696f6e73020876657273696f6e7301000101057461626c6503000203086576656e745f69640206737472696e670c0d000b66726f6d207a65726f2f320200000c73656b616c695f67726f75700206737472696e670c0b000966726f6d207a65726f0200000d73656b616c695f6e756d6265720206737472696e670c030001320200000000',1799518741043);
CREATE TABLE sekali_order_groups (
    consumer  TEXT NOT NULL,
    group_key TEXT NOT NULL,
    done      BIGINT NOT NULL,
    sweep_at  INTEGER NOT NULL,
    PRIMARY KEY (consumer, group_key)
);
INSERT INTO sekali_order_groups VALUES('moves','first',1,1799518740520);
INSERT INTO sekali_order_groups VALUES('moves','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1799518740521);
INSERT INTO sekali_order_groups VALUES('versions','first',0,1799518740589);
INSERT INTO sekali_order_groups VALUES('versions','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1799518740589);
INSERT INTO sekali_order_groups VALUES('versions','from zero',0,1799518741532);
INSERT INTO sekali_order_groups VALUES('moves','names/1cf9b00c58af6147/0000stock+%E2%98%95%40400A6D7015219CE3',2087893469336920391,1799518741100);
INSERT INTO sekali_order_groups VALUES('moves','moved',1,1799518741601);
INSERT INTO sekali_order_groups VALUES('moves','counter/5edd1832df25e2f1a72585c0ee55c1e5',2087893469336920391,1799518741101);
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
INSERT INTO sekali_responses VALUES(1,'north%2F100%25/json','shop.http',X'01ae3b38117a1a432f42425959380a1aae',201,1799518740965,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'7b226974656d223a226b6f706920e29895222c227072696365223a312e35307d');
INSERT INTO sekali_responses VALUES(2,'north%2F100%25/form','shop.http',X'01447e8041fca042eaa184bd84da139878',201,1799518740966,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'70726963653d312e3530266974656d3d6b6f7069');
INSERT INTO sekali_responses VALUES(3,'north%2F100%25/multipart','shop.http',X'01271ea0069c52fb8b2240a667b1680a9c',201,1799518740967,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'2d2d620d0a436f6e74656e742d446973706f736974696f6e3a20666f726d2d646174613b206e616d653d660d0a0d0a6b6f70690d0a2d2d622d2d');
INSERT INTO sekali_responses VALUES(4,'north%2F100%25/bytes','shop.http',X'01b9361466cba3be1b4706dea2e591686c',201,1799518740967,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'ff00275c');
INSERT INTO sekali_responses VALUES(5,'north%2F100%25/declined','shop.http',X'015488d0a428aada4a80a0defee3283c08',402,1799518740968,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'6e6f206d6f6e6579');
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
INSERT INTO sekali_sent VALUES(1,'processed','sales','bcf6657f-967c-464d-834a-d06843f9a94b','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A01.019Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799518741079,4953118741079);
INSERT INTO sekali_sent VALUES(2,'processed','sales','c69ab673-7137-4890-99c3-9ca145198a33','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A01.019Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799518741079,4953118741079);
INSERT INTO sekali_sent VALUES(3,'retried','sales','cd242ebd-dd8f-4135-87ad-8cc35d3403e8','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A01.019Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2272657472696564227d','shop',1799518741079,4953118741079);
INSERT INTO sekali_sent VALUES(4,'dead','sales','fc5a0cf6-0152-4769-9ac9-de114542cd0c','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A01.019Z&sekali_id_topics=ed254924%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2264656164227d','shop',1799518741079,4953118741079);
INSERT INTO sekali_sent VALUES(5,'skipped','sales','4ff9be68-e633-4445-bb34-c89eb9e387bf','amqp-content-type=application%2Fjson&amqp-type=refunded&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A01.020Z&sekali_id_topics=db660d02%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a22736b6970706564227d','shop',1799518741079,4953118741079);
INSERT INTO sekali_sent VALUES(6,'01a2fbac-e21c-75ae-8576-352fab3a39fe','parcels','4cc8dec7-1a4c-4834-837c-5828eed78903','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A01.020Z&tenant=north&sekali-unroutable=keep&sekali-route=9fccdf50cc2a&sekali-service=shop&',X'7b226e616d65223a2270617263656c227d','shop',1799518741101,4953118741101);
INSERT INTO sekali_sent VALUES(7,'01a2fbac-e21d-7143-979d-1fcdd334adc4','moves','7a32e3d0-e6f1-45d6-952b-7b23349581c0','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2fbac-e21d-7143-979d-1fcdd334adc4&sekali_counter=stock+%E2%98%95%40400A6D7015219CE3&sekali_first_time=2027-01-09T18%3A19%3A01.021Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=1',X'7b226e616d65223a226d6f766564222c2276657273696f6e223a317d','shop',1799518741101,4953118741101);
INSERT INTO sekali_sent VALUES(8,'2c293976-388e-83df-bdeb-5140bfe7e310','events','b1db15e5-3873-4b55-bede-30a12c86ea5d','amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2027-01-09T18%3A19%3A01.019Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1799518741101,4953118741101);
INSERT INTO sekali_sent VALUES(9,'01a2fbac-e48e-779c-b3fa-de525be9c171','moves','baf2469c-177c-4875-9cb2-5d1bec70a7fb','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2fbac-e48e-779c-b3fa-de525be9c171&sekali_counter=stock+%E2%98%95%40400A6D7015219CE3&sekali_first_time=2027-01-09T18%3A19%3A01.646Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=2',X'7b226e616d65223a226d6f766564222c2276657273696f6e223a327d','shop',1799518741673,4953118741673);
INSERT INTO sekali_sent VALUES(10,'lost','sales','b431ca89-8ecc-4239-ba61-f0ab3288477f','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A01.647Z&sekali_id_topics=404584aa%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a226c6f7374227d','shop',1799518741673,4953118741673);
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
INSERT INTO sekali_subscriptions VALUES('sales','','shop','',1799518740455,946684800000);
INSERT INTO sekali_subscriptions VALUES('sales','sales','shop','',1799518740455,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','','shop','',1799518740482,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','parcels','shop','',1799518740482,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','','shop','',1799518740506,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','moves','shop','',1799518740506,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','','shop','',1799518740571,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','versions','shop','',1799518740571,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','','shop','',1799518740632,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','one-request','shop','',1799518740632,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','','shop','',1799518740674,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','may-repeat','shop','',1799518740674,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','','shop','',1799518740696,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','only-transport','shop','',1799518740696,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','','shop','',1799518740735,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','find-by','shop','',1799518740735,946684800000);
CREATE TABLE sekali_receipts (
    consumer    TEXT NOT NULL,
    event_id    TEXT NOT NULL,
    message_key TEXT NOT NULL,
    skipped     INTEGER NOT NULL,
    retry_at    INTEGER,
    noted_at    INTEGER NOT NULL,
    PRIMARY KEY (consumer, event_id)
);
INSERT INTO sekali_receipts VALUES('find-by','find-by','',0,1799522341074,1799518741263);
INSERT INTO sekali_receipts VALUES('may-repeat','may-repeat','',0,1799522341079,1799518741263);
INSERT INTO sekali_receipts VALUES('one-request','one-request','',0,1799522341062,1799518741263);
INSERT INTO sekali_receipts VALUES('only-transport','only-transport','',0,1799522341070,1799518741263);
INSERT INTO sekali_receipts VALUES('parcels','01a2fbac-e21c-75ae-8576-352fab3a39fe','parcel',0,NULL,1799518741263);
INSERT INTO sekali_receipts VALUES('sales','dead','',0,1799518741093,1799518741263);
INSERT INTO sekali_receipts VALUES('sales','retried','',0,1799522341090,1799518741263);
INSERT INTO sekali_receipts VALUES('sales','skipped','',1,NULL,1799518741263);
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
INSERT INTO sekali_queued VALUES(1,'shop','one-request','','',0,1799522341061,'',0,'one-request','','amqp-routing-key=one-request&amqp-type=paid&correlation_id=visit+of+one-request&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A01.057Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-J_4AGAQELb25lLXJlcXVlc3QCC29uZS1yZXF1ZXN0AQoEcGFpZAABAQV0YWJsZQMAAgIIZXZlbnRfaWQCBnN0cmluZwwNAAtvbmUtcmVxdWVzdAIAAA5jb3JyZWxhdGlvbl9pZAIGc3RyaW5nDBYAFHZpc2l0IG9mIG9uZS1yZXF1ZXN0AgAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A01.057935741Z&sekali-last-error=call+one-request%2F%22one-request%22%3A+unexpected+EOF&sekali-queue=one-request&sekali-retry-key=one-request&sekali-routing-key=one-request',X'7b226e616d65223a226f6e652d72657175657374222c227072696365223a312e35307d',1799518741061,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(2,'shop','only-transport','','',0,1799522341070,'',0,'only-transport','','amqp-routing-key=only-transport&amqp-type=paid&correlation_id=visit+of+only-transport&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A01.069Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-V_4AGAQEOb25seS10cmFuc3BvcnQCDm9ubHktdHJhbnNwb3J0AQoEcGFpZAABAQV0YWJsZQMAAgIOY29ycmVsYXRpb25faWQCBnN0cmluZwwZABd2aXNpdCBvZiBvbmx5LXRyYW5zcG9ydAIAAAhldmVudF9pZAIGc3RyaW5nDBAADm9ubHktdHJhbnNwb3J0AgAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A01.070139183Z&sekali-last-error=call+only-transport%2F%22only-transport%22%3A+failed+before+its+request&sekali-queue=only-transport&sekali-retry-key=only-transport&sekali-routing-key=only-transport',X'7b226e616d65223a226f6e6c792d7472616e73706f7274222c227072696365223a312e35307d',1799518741070,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(3,'shop','find-by','','',0,1799522341074,'',0,'find-by','','amqp-routing-key=find-by&amqp-type=paid&correlation_id=visit+of+find-by&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A01.073Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAHn_gAYBAQdmaW5kLWJ5AgdmaW5kLWJ5AQoEcGFpZAABAQV0YWJsZQMAAgIIZXZlbnRfaWQCBnN0cmluZwwJAAdmaW5kLWJ5AgAADmNvcnJlbGF0aW9uX2lkAgZzdHJpbmcMEgAQdmlzaXQgb2YgZmluZC1ieQIAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A01.07388217Z&sekali-last-error=call+find-by%2F%22find-by%22%3A+unexpected+EOF&sekali-queue=find-by&sekali-retry-key=find-by&sekali-routing-key=find-by',X'7b226e616d65223a2266696e642d6279222c227072696365223a312e35307d',1799518741074,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(4,'shop','may-repeat','','',0,1799522341079,'',0,'may-repeat','','amqp-routing-key=may-repeat&amqp-type=paid&correlation_id=visit+of+may-repeat&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A01.072Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-F_4AGAQEKbWF5LXJlcGVhdAIKbWF5LXJlcGVhdAEKBHBhaWQAAQEFdGFibGUDAAICCGV2ZW50X2lkAgZzdHJpbmcMDAAKbWF5LXJlcGVhdAIAAA5jb3JyZWxhdGlvbl9pZAIGc3RyaW5nDBUAE3Zpc2l0IG9mIG1heS1yZXBlYXQCAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A01.078974478Z&sekali-last-error=call+may-repeat%2F%22may-repeat%22%3A+unexpected+EOF&sekali-queue=may-repeat&sekali-retry-key=may-repeat&sekali-routing-key=may-repeat',X'7b226e616d65223a226d61792d726570656174222c227072696365223a312e35307d',1799518741079,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(5,'shop','sales','','',0,1799522341089,'',0,'retried','cd242ebd-dd8f-4135-87ad-8cc35d3403e8','amqp-content-type=application%2Fjson&amqp-delivery-mode=2&amqp-message-id=cd242ebd-dd8f-4135-87ad-8cc35d3403e8&amqp-routing-key=sales&amqp-timestamp=2027-01-09T18%3A19%3A01Z&amqp-type=sold&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A01.088Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4BX_-ABgEBBXNhbGVzAgVzYWxlcwEBEGFwcGxpY2F0aW9uL2pzb24CAgUkY2QyNDJlYmQtZGQ4Zi00MTM1LTg3YWQtOGNjMzVkMzQwM2U4AQ8BAAAADuLUcRUAAAAAAAABBHNvbGQAAQEFdGFibGUDAAIFEHNla2FsaV9pZF90b3BpY3MCBnN0cmluZwwQAA42Njk1NjQ4MSZzYWxlcwIAAAZ0ZW5hbnQCBnN0cmluZwwHAAVub3J0aAIAABdfd2F0ZXJtaWxsX21lc3NhZ2VfdXVpZAIGc3RyaW5nDCYAJGNkMjQyZWJkLWRkOGYtNDEzNS04N2FkLThjYzM1ZDM0MDNlOAIAABFzZWthbGlfZmlyc3RfdGltZQIGc3RyaW5nDBoAGDIwMjctMDEtMDlUMTg6MTk6MDEuMDE5WgIAAAhldmVudF9pZAIGc3RyaW5nDAkAB3JldHJpZWQCAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A01.08918962Z&sekali-last-error=handle+sales%2F%22retried%22%3A+busy&sekali-queue=sales&sekali-retry-key=retried&sekali-routing-key=sales&sekali_first_time=2027-01-09T18%3A19%3A01.019Z&sekali_id_topics=66956481%26sales&tenant=north',X'7b226e616d65223a2272657472696564227d',1799518741089,NULL,NULL,NULL,NULL,NULL);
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
INSERT INTO applied VALUES('POST json',0);
INSERT INTO applied VALUES('POST form',0);
INSERT INTO applied VALUES('POST multipart',0);
INSERT INTO applied VALUES('POST bytes',0);
INSERT INTO applied VALUES('POST declined',0);
INSERT INTO applied VALUES('POST erased',0);
INSERT INTO applied VALUES('from zero',0);
INSERT INTO applied VALUES('processed',0);
INSERT INTO applied VALUES('parcel',0);
INSERT INTO applied VALUES('moved',1);
CREATE TABLE requests (name VARCHAR(50) NOT NULL, sent_key VARCHAR(200) NOT NULL);
INSERT INTO requests VALUES('one-request','6CGA6LXB46VYHDDALSKWVHZXQG');
INSERT INTO requests VALUES('find-by','L5EEMNQQMYIBUAIMFMHVCZEIRC');
INSERT INTO requests VALUES('may-repeat','7THZU4FSAJOMWTG3XAPQSUBUDZ');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',9);
INSERT INTO sqlite_sequence VALUES('sekali_outbox',12);
INSERT INTO sqlite_sequence VALUES('sekali_order_held',1);
INSERT INTO sqlite_sequence VALUES('sekali_calls',4);
INSERT INTO sqlite_sequence VALUES('sekali_queued',6);
INSERT INTO sqlite_sequence VALUES('sekali_sent',10);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',1);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',1);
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
