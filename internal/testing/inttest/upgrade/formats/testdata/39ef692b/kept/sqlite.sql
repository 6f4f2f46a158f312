PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('moves','01a2cd9a-915e-75ab-aa6c-a34426a57d40',1798745788867,X'01ed5d0acdcf97a76b1cab84616c2a2ce6',X'018c3a0973b4acd179370dabe054212cf981');
INSERT INTO processed_messages VALUES('parcels','parcel',1798745788800,X'0115459d607782c05092b87e29fe105a66',X'019455e757ba031cb11fe6a2598bd50aca');
INSERT INTO processed_messages VALUES('sales','processed',1798745788764,X'01b4687d9aa882b487fb5e2751d6b9e55a',X'01d29138e5e2013e3814aec20fec5f0a6201a6fffccf2d95e20b08e04eb29020eaa96181');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/bytes',1798745788681,X'01b9361466cba3be1b4706dea2e591686c',X'01b9361466cba3be1b4706dea2e591686c');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/declined',1798745788682,X'015488d0a428aada4a80a0defee3283c08',X'015488d0a428aada4a80a0defee3283c08');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/erased',1798745788682,X'010d15ad6343b576dc8cc38e91119bd418',X'010d15ad6343b576dc8cc38e91119bd418');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/form',1798745788680,X'01447e8041fca042eaa184bd84da139878',X'01447e8041fca042eaa184bd84da139878');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/json',1798745788665,X'01ae3b38117a1a432f42425959380a1aae',X'01ae3b38117a1a432f42425959380a1aae');
INSERT INTO processed_messages VALUES('shop.http','north%2F100%25/multipart',1798745788681,X'01271ea0069c52fb8b2240a667b1680a9c',X'01d4a25a54090fe6c43a8eb15245ce18ef');
INSERT INTO processed_messages VALUES('versions','from zero/0',1798745788772,X'0124c0106535dd038fc16c07ff211365d8',X'0113b7fa488c69e7dcf2c2be27025c553a81');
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
, queue_topology TEXT) WITHOUT ROWID;
INSERT INTO sekali_consumers VALUES('find-by','shop','/shop/find-by','call header:event_id, cloudevents, message-id','enforce',1798745788393,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}');
INSERT INTO sekali_consumers VALUES('may-repeat','shop','/shop/may-repeat','call header:event_id, cloudevents, message-id','enforce',1798745788262,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}');
INSERT INTO sekali_consumers VALUES('moves','shop','/shop/moves','header:event_id, cloudevents, message-id','enforce',1798745788084,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}');
INSERT INTO sekali_consumers VALUES('one-request','shop','/shop/one-request','call header:event_id, cloudevents, message-id','enforce',1798745788186,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}');
INSERT INTO sekali_consumers VALUES('only-transport','shop','/shop/only-transport','call header:event_id, cloudevents, message-id','enforce',1798745788305,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}');
INSERT INTO sekali_consumers VALUES('parcels','shop','/shop/parcels','func:name','enforce',1798745788006,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}');
INSERT INTO sekali_consumers VALUES('sales','shop','/shop/sales','header:event_id, cloudevents, message-id','enforce',1798745787939,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}');
INSERT INTO sekali_consumers VALUES('shop.http','shop','','http:idempotency-key','enforce',1798745787847,'[]',NULL,'','',NULL,NULL,NULL);
INSERT INTO sekali_consumers VALUES('versions','shop','/shop/versions','header:event_id, cloudevents, message-id','enforce',1798745788153,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}');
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
INSERT INTO sekali_actions VALUES(1,1798745787955,'sekali','registered','first-ordering','sales','','off');
INSERT INTO sekali_actions VALUES(2,1798745788034,'sekali','registered','first-ordering','parcels','','off');
INSERT INTO sekali_actions VALUES(3,1798745788106,'sekali','registered','first-ordering','moves','','group header:sekali_group; number header:sekali_number');
INSERT INTO sekali_actions VALUES(4,1798745788161,'sekali','registered','first-ordering','versions','','group header:sekali_group; number header:sekali_number');
INSERT INTO sekali_actions VALUES(5,1798745788201,'sekali','registered','first-ordering','one-request','','off');
INSERT INTO sekali_actions VALUES(6,1798745788265,'sekali','registered','first-ordering','may-repeat','','off');
INSERT INTO sekali_actions VALUES(7,1798745788322,'sekali','registered','first-ordering','only-transport','','off');
INSERT INTO sekali_actions VALUES(8,1798745788419,'sekali','registered','first-ordering','find-by','','off');
INSERT INTO sekali_actions VALUES(9,1798745788731,'Dewi O''Neil','harga "salah" \ 100% ☕?','erase','','north%2F100%25/erased','HTTP responses: 1');
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('find-by','vm/2788+KeepSent','ended',1798745789042,1798745789042);
INSERT INTO sekali_processes VALUES('may-repeat','vm/2788+KeepSent','ended',1798745789041,1798745789041);
INSERT INTO sekali_processes VALUES('moves','vm/2788+KeepSent','ended',1798745789032,1798745789032);
INSERT INTO sekali_processes VALUES('one-request','vm/2788+KeepSent','ended',1798745789035,1798745789035);
INSERT INTO sekali_processes VALUES('only-transport','vm/2788+KeepSent','ended',1798745789042,1798745789042);
INSERT INTO sekali_processes VALUES('parcels','vm/2788+KeepSent','ended',1798745789032,1798745789032);
INSERT INTO sekali_processes VALUES('sales','vm/2788+KeepSent','ended',1798745789032,1798745789032);
INSERT INTO sekali_processes VALUES('shop.http','vm/2788','',1798745789033,1798745789033);
INSERT INTO sekali_processes VALUES('versions','vm/2788+KeepSent','ended',1798745789032,1798745789032);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('find-by',X'01d8e3a50e000001010001d2e3a50e0000010100','[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2026-12-31T19:36:28.883962536Z","last":"2026-12-31T19:36:28.883962536Z"}]',1798745789034);
INSERT INTO sekali_history VALUES('may-repeat',X'01d8e3a50e000001010001d2e3a50e0000010100','[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2026-12-31T19:36:28.845141366Z","last":"2026-12-31T19:36:28.845141366Z"}]',1798745789034);
INSERT INTO sekali_history VALUES('moves',X'01d8e3a50e010000000001d2e3a50e0100000000','null',1798745789034);
INSERT INTO sekali_history VALUES('one-request',X'01d8e3a50e000001010001d2e3a50e0000010100','[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2026-12-31T19:36:28.815875172Z","last":"2026-12-31T19:36:28.815875172Z"}]',1798745789034);
INSERT INTO sekali_history VALUES('only-transport',X'01d8e3a50e000001010001d2e3a50e0000010100','[{"text":"failed before its request","cause":"handler","count":1,"first":"2026-12-31T19:36:28.86620003Z","last":"2026-12-31T19:36:28.86620003Z"}]',1798745789034);
INSERT INTO sekali_history VALUES('parcels',X'01d8e3a50e010000000001d2e3a50e0100000000','null',1798745789034);
INSERT INTO sekali_history VALUES('sales',X'01d8e3a50e020102020101d2e3a50e0201020201','[{"text":"no such item","cause":"rejected","count":1,"first":"2026-12-31T19:36:28.842739649Z","last":"2026-12-31T19:36:28.842739649Z"},{"text":"busy","cause":"handler","count":1,"first":"2026-12-31T19:36:28.810507203Z","last":"2026-12-31T19:36:28.810507203Z"}]',1798745789034);
INSERT INTO sekali_history VALUES('shop.http',X'01d8e3a50e060000000001d2e3a50e0600000000','null',1798745789034);
INSERT INTO sekali_history VALUES('versions',X'01d8e3a50e010000000001d2e3a50e0100000000','null',1798745789034);
INSERT INTO sekali_history VALUES('(sekali: unread queues)',NULL,'[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":1,"since":"2026-12-31T19:36:29.065Z","seen":"2026-12-31T19:36:29.065Z"},{"service":"shop","topic":"moves","broker":"shop","queue":"moves","waiting":1,"since":"2026-12-31T19:36:29.38Z","seen":"2026-12-31T19:36:29.38Z"},{"service":"shop","topic":"sales","broker":"shop","queue":"sales","waiting":1,"since":"2026-12-31T19:36:29.38Z","seen":"2026-12-31T19:36:29.38Z"}]',1798745789380);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT);
INSERT INTO sekali_instances VALUES('JONZM7W5MNU2JYDKMVSWBOW7MY','shop','vm/2788',0,'null',1798745789651,NULL);
INSERT INTO sekali_instances VALUES('5SRMRUCZU6OAOFA27OK64Q75E2','shop','vm/2788',1,'null',1798745789381,NULL);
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
INSERT INTO sekali_schema VALUES('inbox',5,2);
INSERT INTO sekali_schema VALUES('dlq',3,2);
INSERT INTO sekali_schema VALUES('outbox',3,2);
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
INSERT INTO sekali_dead_letters VALUES(1,'waiting','03a69bd89f9bdd79c2f6b0628b4ba4262fbd2cdb8b76061c4e7d837f13c82564','sales','shop','sales.dlq','sales','dead','',X'010a3d2a4aad431e7b452627a83af41620',0,X'010a3d2a4aad431e7b452627a83af41620','failed','handle sales/"dead": no such item','f3c09dbb44b27ff6','handle sales/"#": no such item',1,1798745788842,1798745788842,1798745788842,1798745788896,1798745788896,1,0,'','',NULL,0,0,15,1,X'014110532466393265396538372d393134652d346333642d386436362d6664363337386263666532315300530973616c65732e646c7153106170706c69636174696f6e2f6a736f6e5300530053005300532466393265396538372d393134652d346333642d386436362d6664363337386263666532315304736f6c64530053004202420054000000006b36aebc4610175f77617465726d696c6c5f6d6573736167655f75756964532466393265396538372d393134652d346333642d386436362d666436333738626366653231086576656e745f69645304646561640e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032362d31322d33315431393a33363a32382e3834325a0f73656b616c692d636f6e73756d6572530573616c65730e73656b616c692d646965642d6174531e323032362d31322d33315431393a33363a32382e3834323838303437325a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303130613364326134616164343331653762343532363237613833616634313632301473656b616c692d66697273742d6661696c757265531e323032362d31322d33315431393a33363a32382e3834323834333630345a1173656b616c692d6c65747465722d6b65795304646561640c73656b616c692d7175657565530573616c65730d73656b616c692d726561736f6e532168616e646c652073616c65732f2264656164223a206e6f2073756368206974656d1273656b616c692d726f7574696e672d6b6579530573616c65731173656b616c695f66697273745f74696d655318323032362d31322d33315431393a33363a32382e3734375a1073656b616c695f69645f746f70696373530e65643235343932342673616c65730674656e616e7453056e6f727468',X'7b226e616d65223a2264656164227d',1);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1798745788896,'collected','waiting','','','','handle sales/"dead": no such item');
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
CREATE TABLE sekali_outbox (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    event_id   TEXT    NOT NULL,
    topic      TEXT    NOT NULL,
    uuid       TEXT    NOT NULL,
    metadata   TEXT    NOT NULL,
    payload    BLOB    NOT NULL,
    created_at INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER))
, sekali_owner TEXT);
INSERT INTO sekali_outbox VALUES(11,'01a2cd9a-93c9-7d30-8b26-a532a358446a','moves','6c2eb353-8d25-4b58-9a63-f189b9057745','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2cd9a-93c9-7d30-8b26-a532a358446a&sekali_counter=stock+%E2%98%95%40B488C46F6B754457&sekali_first_time=2026-12-31T19%3A36%3A29.385Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=3',X'7b226e616d65223a226d6f766564222c2276657273696f6e223a337d',1798745789386,NULL);
INSERT INTO sekali_outbox VALUES(12,'unsent','sales','772cbb02-aaa7-403f-9c3d-d08c8292cf47','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A29.386Z&sekali_id_topics=57af0148%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a22756e73656e74227d',1798745789386,NULL);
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
INSERT INTO sekali_outbox_later VALUES(1,1580702706000,'due','due','sales','283a5b41-4a8c-4694-ae64-51eb2cdf59f3','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A29.386Z&sekali_id_topics=df0fa28a%26sales&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a22647565227d',1798745789386,NULL);
CREATE TABLE sekali_outbox_relay (
    id     INTEGER PRIMARY KEY,
    holder TEXT    NOT NULL,
    target TEXT    NOT NULL,
    until  INTEGER NOT NULL
);
INSERT INTO sekali_outbox_relay VALUES(0,'B488C46F6B754457F9459E064A6D9562','',0);
CREATE TABLE sekali_outbox_numbers (
    counter     TEXT NOT NULL PRIMARY KEY,
    last_number BIGINT NOT NULL
);
INSERT INTO sekali_outbox_numbers VALUES('213b10928ba3b162d18ae9d60e1887ed33e6a2f4a03e17f47e65750619b1798e',3);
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
INSERT INTO sekali_calls VALUES(1,'one-request','one-request',X'01dcd0638d93a68ea25d39d55ff32c98ce','a295190e-a34a-8661-b94f-99ec7f2246c9',1,1798745788813,NULL,0,1798745808814,389,'open',X'7b226b6579223a2261323935313930652d613334612d383636312d623934662d393965633766323234366339222c227265717565737473223a312c2272656d656d62657273223a333135333630303030303030303030303030302c2266656e636564223a747275652c226b65796564223a747275652c2273656e74223a5b7b226b6579223a22344f4753594e49334236454c54594b5941413346345246575958222c22686561646572223a224964656d706f74656e63792d4b6579222c2273746570223a2261323935313930652d613334612d383636312d623934662d393965633766323234366339222c22656e64706f696e74223a22366239323466663538386266366139613337666133363363222c22646967657374223a22366438623430366163343537636663373839346266633839227d5d7d',X'01a74a67b54584c4f05ff070a354c064ba01268ad70eb5bc473781',NULL);
INSERT INTO sekali_calls VALUES(2,'may-repeat','may-repeat',X'0133b08e5492fd4f4ffc5ea076b517fc6a','7acb1660-6c1b-84cf-8251-6ebc0096aa54',1,1798745788838,NULL,0,1798745788845,-14512,'open',X'7b226b6579223a2237616362313636302d366331622d383463662d383235312d366562633030393661613534222c227265717565737473223a312c22756e6b65796564223a747275657d',X'013e92634e1b00c433f32092808d0d897401268ad70eb5bc473781',NULL);
INSERT INTO sekali_calls VALUES(3,'only-transport','only-transport',X'010c95bc72baed537de16e74f620f81e22','2579c124-1d7a-8fc9-b23f-f748837c35ac',1,NULL,NULL,0,1798745788866,584,'open',NULL,X'0171c4786ae7ea66b5f9dabebe003736c901268ad70eb5bc473781',NULL);
INSERT INTO sekali_calls VALUES(4,'find-by','find-by',X'01dd6d7ab4c513a6dd038f231938db867d','0b45ae68-49ca-8517-8423-f07aa9eae403',1,1798745788874,NULL,0,1798745808874,252,'open',X'7b226b6579223a2230623435616536382d343963612d383531372d383432332d663037616139656165343033222c227265717565737473223a312c22756e6b65796564223a747275657d',X'016f834783e5072c9bf01656391b1ae04401268ad70eb5bc473781',NULL);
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
INSERT INTO sekali_order_held VALUES(1,'versions','from zero',2,X'a0691891a6cd064b3e09c6e8b85b87aafe4726fd4694c09adde88a643eb7d134','from zero/2',X'ffb17f0301010673746f72656401ff8000010d010455554944010c0001084d6574616461746101ff820001075061796c6f6164010a000105456d70747901020001094475706c69636174650102000104414d515001020001055175657565010c00010845786368616e6765010c00010a526f7574696e674b6579010c00010a50726f7065727469657301ff840001074865616465727301ff88000104426f6479010a000109436f6e766572746564010200000021ff81040101116d61705b737472696e675d737472696e6701ff8200010c010c0000ffc2ff830301010a50726f7065727469657301ff8400010c010b436f6e74656e7454797065010c00010f436f6e74656e74456e636f64696e67010c00010c44656c69766572794d6f646501060001085072696f72697479010600010d436f7272656c6174696f6e4944010c0001075265706c79546f010c00010a45787069726174696f6e010c0001094d6573736167654944010c00010954696d657374616d7001ff8600010454797065010c000106557365724944010c0001054170704944010c00000010ff850501010454696d6501ff8600000052ff870301010576616c756501ff8800010601044b696e64010c0001054261736963011000010454696d6501ff86000107446563696d616c01ff8a0001044c69737401ff8c0001055461626c6501ff8e00000029ff8903010107446563696d616c01ff8a00010201055363616c65010600010556616c756501040000001dff8b0201010e5b5d6c65747465722e76616c756501ff8c0001ff88000028ff8d040101176d61705b737472696e675d6c65747465722e76616c756501ff8e00010c01ff880000fe0108ff800204086576656e745f69640b66726f6d207a65726f2f320c73656b616c695f67726f75700966726f6d207a65726f10616d71702d726f7574696e672d6b65790876657273696f6e730d73656b616c695f6e756d626572013201207b226e616d65223a2266726f6d207a65726f222c2276657273696f6e223a327d0301010876657273696f6e73020876657273696f6e7301000101057461626c65030002030d73656b616c695f6e756d6265720206737472696e670c03000132020000086576656e745f69640206737472696e670c0d000b66726f6d207a65726f2f320200000c73656b616c695f67726f75700206737472696e670c0b000966726f6d207a65726f0200000000',1798745788791);
CREATE TABLE sekali_order_groups (
    consumer  TEXT NOT NULL,
    group_key TEXT NOT NULL,
    done      BIGINT NOT NULL,
    sweep_at  INTEGER NOT NULL,
    PRIMARY KEY (consumer, group_key)
);
INSERT INTO sekali_order_groups VALUES('moves','first',1,1798745788107);
INSERT INTO sekali_order_groups VALUES('moves','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1798745788107);
INSERT INTO sekali_order_groups VALUES('versions','first',0,1798745788162);
INSERT INTO sekali_order_groups VALUES('versions','rules/0000group=header%3Asekali_group&number=header%3Asekali_number',0,1798745788162);
INSERT INTO sekali_order_groups VALUES('versions','from zero',0,1798745789272);
INSERT INTO sekali_order_groups VALUES('moves','names/565198501fd7d883/0000stock+%E2%98%95%40B488C46F6B754457',6219920030274410627,1798745788866);
INSERT INTO sekali_order_groups VALUES('moves','moved',1,1798745789367);
INSERT INTO sekali_order_groups VALUES('moves','counter/5edd1832df25e2f1a72585c0ee55c1e5',6219920030274410627,1798745788872);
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
INSERT INTO sekali_responses VALUES(1,'north%2F100%25/json','shop.http',X'01ae3b38117a1a432f42425959380a1aae',201,1798745788677,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'7b226974656d223a226b6f706920e29895222c227072696365223a312e35307d');
INSERT INTO sekali_responses VALUES(2,'north%2F100%25/form','shop.http',X'01447e8041fca042eaa184bd84da139878',201,1798745788680,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'70726963653d312e3530266974656d3d6b6f7069');
INSERT INTO sekali_responses VALUES(3,'north%2F100%25/multipart','shop.http',X'01271ea0069c52fb8b2240a667b1680a9c',201,1798745788681,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'2d2d620d0a436f6e74656e742d446973706f736974696f6e3a20666f726d2d646174613b206e616d653d660d0a0d0a6b6f70690d0a2d2d622d2d');
INSERT INTO sekali_responses VALUES(4,'north%2F100%25/bytes','shop.http',X'01b9361466cba3be1b4706dea2e591686c',201,1798745788681,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'ff00275c');
INSERT INTO sekali_responses VALUES(5,'north%2F100%25/declined','shop.http',X'015488d0a428aada4a80a0defee3283c08',402,1798745788682,X'304c696e6b3d0a2b4c696e6b3d25334366697273742533450a2b4c696e6b3d2533437365636f6e642b2545322539382539352533450a304c6f636174696f6e3d0a2b4c6f636174696f6e3d2532466f7264657273253246312533466125334425323532300a',X'6e6f206d6f6e6579');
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
INSERT INTO sekali_sent VALUES(1,'processed','sales','8ae3f3fa-e5cd-4a0f-8205-2d78d036c78f','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A28.733Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1798745788767,4952345788767);
INSERT INTO sekali_sent VALUES(2,'processed','sales','8b7328f1-9dc7-4a44-9869-7e37eb8a89cf','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A28.743Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1798745788806,4952345788806);
INSERT INTO sekali_sent VALUES(3,'retried','sales','02c1d885-bb4c-4710-829d-c56a3e048a40','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A28.746Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2272657472696564227d','shop',1798745788806,4952345788806);
INSERT INTO sekali_sent VALUES(4,'dead','sales','f92e9e87-914e-4c3d-8d66-fd6378bcfe21','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A28.747Z&sekali_id_topics=ed254924%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a2264656164227d','shop',1798745788806,4952345788806);
INSERT INTO sekali_sent VALUES(5,'skipped','sales','6a2f5c96-daad-4a8a-b539-50d0b89d1e48','amqp-content-type=application%2Fjson&amqp-type=refunded&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A28.747Z&sekali_id_topics=db660d02%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a22736b6970706564227d','shop',1798745788806,4952345788806);
INSERT INTO sekali_sent VALUES(6,'01a2cd9a-914b-765a-a6b9-80fdce5e4a0d','parcels','04915b66-e3ef-4556-ba25-41568cbad8cf','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A28.747Z&tenant=north&sekali-unroutable=keep&sekali-route=9fccdf50cc2a&sekali-service=shop&',X'7b226e616d65223a2270617263656c227d','shop',1798745788806,4952345788806);
INSERT INTO sekali_sent VALUES(7,'2c293976-388e-83df-bdeb-5140bfe7e310','events','d75ed264-6f4f-43b9-a5f4-99b76c59f262','amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2026-12-31T19%3A36%3A28.733Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&',X'7b226e616d65223a2270726f636573736564227d','shop',1798745788806,4952345788806);
INSERT INTO sekali_sent VALUES(8,'01a2cd9a-915e-75ab-aa6c-a34426a57d40','moves','33871381-edf9-412b-8722-bbb7b17d2932','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2cd9a-915e-75ab-aa6c-a34426a57d40&sekali_counter=stock+%E2%98%95%40B488C46F6B754457&sekali_first_time=2026-12-31T19%3A36%3A28.766Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=1',X'7b226e616d65223a226d6f766564222c2276657273696f6e223a317d','shop',1798745788897,4952345788897);
INSERT INTO sekali_sent VALUES(9,'01a2cd9a-938d-7055-a8e1-e6e906af4f1f','moves','8fd257fb-b9fa-4174-b62c-7924cfbdc250','amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2cd9a-938d-7055-a8e1-e6e906af4f1f&sekali_counter=stock+%E2%98%95%40B488C46F6B754457&sekali_first_time=2026-12-31T19%3A36%3A29.325Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=2',X'7b226e616d65223a226d6f766564222c2276657273696f6e223a327d','shop',1798745789356,4952345789356);
INSERT INTO sekali_sent VALUES(10,'lost','sales','05067a75-9171-4f91-8c1c-53a76371c5ac','amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2026-12-31T19%3A36%3A29.326Z&sekali_id_topics=404584aa%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&',X'7b226e616d65223a226c6f7374227d','shop',1798745789360,4952345789360);
CREATE TABLE sekali_subscriptions (
    consumer      TEXT NOT NULL,
    topic         TEXT NOT NULL,
    broker        TEXT NOT NULL,
    outbox_owner  TEXT NOT NULL,
    first_horizon INTEGER,
    derives_since INTEGER,
    PRIMARY KEY (consumer, topic)
);
INSERT INTO sekali_subscriptions VALUES('sales','','shop','',1798745787939,946684800000);
INSERT INTO sekali_subscriptions VALUES('sales','sales','shop','',1798745787939,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','','shop','',1798745788006,946684800000);
INSERT INTO sekali_subscriptions VALUES('parcels','parcels','shop','',1798745788006,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','','shop','',1798745788084,946684800000);
INSERT INTO sekali_subscriptions VALUES('moves','moves','shop','',1798745788084,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','','shop','',1798745788153,946684800000);
INSERT INTO sekali_subscriptions VALUES('versions','versions','shop','',1798745788153,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','','shop','',1798745788186,946684800000);
INSERT INTO sekali_subscriptions VALUES('one-request','one-request','shop','',1798745788186,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','','shop','',1798745788262,946684800000);
INSERT INTO sekali_subscriptions VALUES('may-repeat','may-repeat','shop','',1798745788262,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','','shop','',1798745788305,946684800000);
INSERT INTO sekali_subscriptions VALUES('only-transport','only-transport','shop','',1798745788305,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','','shop','',1798745788393,946684800000);
INSERT INTO sekali_subscriptions VALUES('find-by','find-by','shop','',1798745788393,946684800000);
CREATE TABLE sekali_receipts (
    consumer    TEXT NOT NULL,
    event_id    TEXT NOT NULL,
    message_key TEXT NOT NULL,
    skipped     INTEGER NOT NULL,
    retry_at    INTEGER,
    noted_at    INTEGER NOT NULL,
    PRIMARY KEY (consumer, event_id)
);
INSERT INTO sekali_receipts VALUES('find-by','find-by','',0,1798749388904,1798745789004);
INSERT INTO sekali_receipts VALUES('may-repeat','may-repeat','',0,1798749388851,1798745789004);
INSERT INTO sekali_receipts VALUES('one-request','one-request','',0,1798749388828,1798745789004);
INSERT INTO sekali_receipts VALUES('only-transport','only-transport','',0,1798749388903,1798745789004);
INSERT INTO sekali_receipts VALUES('parcels','01a2cd9a-914b-765a-a6b9-80fdce5e4a0d','parcel',0,NULL,1798745789004);
INSERT INTO sekali_receipts VALUES('sales','dead','',0,1798745788852,1798745789004);
INSERT INTO sekali_receipts VALUES('sales','retried','',0,1798749388828,1798745789004);
INSERT INTO sekali_receipts VALUES('sales','skipped','',1,NULL,1798745789004);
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
INSERT INTO requests VALUES('one-request','4OGSYNI3B6ELTYKYAA3F4RFWYX');
INSERT INTO requests VALUES('may-repeat','ELTLJR5DRYWSRU52G6S6PV7GQR');
INSERT INTO requests VALUES('find-by','QGIXRWTYL7IOKDOMDGRCCF4RTK');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',9);
INSERT INTO sqlite_sequence VALUES('sekali_outbox',12);
INSERT INTO sqlite_sequence VALUES('sekali_sent',10);
INSERT INTO sqlite_sequence VALUES('sekali_order_held',1);
INSERT INTO sqlite_sequence VALUES('sekali_calls',4);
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
CREATE INDEX sekali_outbox_later_at ON sekali_outbox_later (send_at, id);
CREATE INDEX sekali_outbox_later_name ON sekali_outbox_later (name);
CREATE INDEX sekali_calls_state ON sekali_calls (state, id) WHERE state <> 'done';
CREATE INDEX sekali_order_held_key ON sekali_order_held (message_key);
CREATE INDEX sekali_responses_age ON sekali_responses (consumer, stored_at);
CREATE INDEX sekali_sent_at ON sekali_sent (sent_at, id);
CREATE INDEX sekali_sent_until ON sekali_sent (keep_until);
COMMIT;
