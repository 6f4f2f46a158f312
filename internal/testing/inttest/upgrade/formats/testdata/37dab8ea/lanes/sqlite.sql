PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('images.shop','poison-1',1798993042340,X'01be62ae6213253c41e5677018594b797f',X'01329114f633d2479462e00b253f5b8def81');
INSERT INTO processed_messages VALUES('payments.shop','blocked 100% ☕-1',1798993042156,X'01c493df521c8fc156a06564fdb96cd08e',X'014d49dbc3c749d18dcd0bbe49c0c1730781');
INSERT INTO processed_messages VALUES('payments.shop','done-1',1798993042013,X'01161407c679ee922faa65f00f52af27b0',X'0145704fa0661eb5d4dee8d7ef8cdd7db381');
INSERT INTO processed_messages VALUES('payments.shop','done-2',1798993042032,X'0174c211f41f5d2be0de653216d681336c',X'010452e00e3efd2f4156e1f916dbb62fac81');
INSERT INTO processed_messages VALUES('payments.shop','held-1',1798993042126,X'015b5d393a7907f6872fcaf8603690617e',X'010ce51995cf54cc48b2eb7015603bbbf981');
INSERT INTO processed_messages VALUES('payments.shop','stopped-1',1798993041999,X'01ea29a6d16c45502fa0e927eb117f79f7',X'01a685451bcbb40757a3b3057c6a4a76d981');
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
, queue_topology TEXT, origin TEXT, broker_traits TEXT, retired_at INTEGER, first_horizon INTEGER, purged_at INTEGER, purged_keep INTEGER, purge_reserved_until INTEGER, topics TEXT) WITHOUT ROWID;
INSERT INTO sekali_consumers VALUES('images.shop','shop','/kafka/images.shop','header:event_id, cloudevents, message-id','enforce',1798993041802,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["images.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}',NULL,'b7267d5fac245262 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}',NULL,1798993041802,NULL,NULL,NULL,NULL);
INSERT INTO sekali_consumers VALUES('payments.shop','shop','/kafka/payments.shop','header:event_id, cloudevents, message-id','enforce',1798993041768,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["payments.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}',NULL,'a4c8e3e66aa30293 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}',NULL,1798993041768,NULL,NULL,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1798993041795,'sekali','registered','first-ordering','payments.shop','','off');
INSERT INTO sekali_actions VALUES(2,1798993041832,'sekali','registered','first-ordering','images.shop','','off');
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('images.shop','vm/26610','ended',1798993043027,1798993043027);
INSERT INTO sekali_processes VALUES('payments.shop','vm/26610','ended',1798993043027,1798993043027);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('images.shop',X'01f183a60e010001010001ef83a60e0100010100','[{"text":"busy","cause":"handler","count":1,"first":"2027-01-03T16:17:22.34850767Z","last":"2027-01-03T16:17:22.34850767Z"}]',1798993043028);
INSERT INTO sekali_history VALUES('payments.shop',X'01f183a60e050006060301ef83a60e05000606037b2277616974696e67223a3530302c226d61785f64656c6179223a36303030303030303030302c226174223a22323032372d30312d30335431363a31373a32392e3339323533343135315a222c2273696e6365223a22323032372d30312d30335431363a31373a32392e3339323533343135315a222c227065616b73223a5b7b223239393833323137223a3530307d2c7b223239393833323135223a3530307d5d7d','[{"text":"busy","cause":"handler","count":3,"first":"2027-01-03T16:17:22.135999417Z","last":"2027-01-03T16:17:22.16060785Z"},{"text":"no such account","cause":"rejected","count":3,"first":"2027-01-03T16:17:22.064406177Z","last":"2027-01-03T16:17:22.158586938Z"}]',1798993049393);
INSERT INTO sekali_history VALUES('(sekali: unread queues)',NULL,'[{"service":"shop","topic":"mails","broker":"","queue":"mails","waiting":9,"since":"2027-01-03T16:17:29.439Z","seen":"2027-01-03T16:17:29.439Z"}]',1798993049439);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT);
INSERT INTO sekali_instances VALUES('E4KA25VK6RJE4AHHSSS72V3F6A','shop','vm/26610',1,'null',1798993043028,NULL);
INSERT INTO sekali_instances VALUES('ZBX2ONG3V2TXCEF4ZI4Z2SCQAL','shop','vm/26977',0,'null',1798993044116,NULL);
INSERT INTO sekali_instances VALUES('BSYACMVVDVECO7G46XNEH7SY3U','shop','vm/26987',0,'null',1798993045046,NULL);
INSERT INTO sekali_instances VALUES('E44PFK5HL7TXVY2LGRMGQOBDWL','shop','vm/27005',0,'null',1798993045816,NULL);
INSERT INTO sekali_instances VALUES('5ZG223VTTKQJ7JDGKSMFVNFQSC','shop','vm/27022',0,'null',1798993046419,NULL);
INSERT INTO sekali_instances VALUES('Z5APU3HDCBTVZPND7FKNHAVZ4W','shop','vm/27039',0,'null',1798993046970,NULL);
INSERT INTO sekali_instances VALUES('2LC4DM5YBFXHGMFL7G7EQV7KPD','shop','vm/27045',0,'null',1798993047524,NULL);
INSERT INTO sekali_instances VALUES('LN6NBYBHGKBCLDIDUSWP2LTFEY','shop','vm/26610',1,'null',1798993049439,'[{"consumer":"payments.shop","text":"updates can be lost"}]');
CREATE TABLE sekali_crashes (
    subject TEXT NOT NULL,
    owner   TEXT NOT NULL,
    alone   INTEGER NOT NULL,
    seen    INTEGER NOT NULL,
    PRIMARY KEY (subject, owner)
) WITHOUT ROWID;
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','23T7IW4OX2MISESXHPPNH262LUGRFUX6PI2OYLZGURI6MRRZWNTT',0,1798993045813);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','4JE7TR4KTLB4VBO5OLERXVGRUDELURCAGOA6K7VT5MECYLLEWVOX',0,1798993046402);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','5KZWIS4U4MY562EVJLHBXIL2CDLM7E243A7M2W3HZBDSDB5RUNWW',0,1798993045046);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','A7EXOY2OZNUORBFMIYCFBOHTUIGGKNCLTZMIHTKEH5FGVLWVBRSJ',0,1798993046968);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','CKSU3N5VWCGKJDHO4M326TWSLAS7LBB4CUPJOJS2IDA5VOPQAFES',0,1798993044107);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','UWZXDGHB7ZK2AQTMSPU7EKZNZ46QRECAIFK2C2OHXMF6GLKMS6GY',0,1798993047509);
INSERT INTO sekali_crashes VALUES('9fcbb27b119584b26becd279562dc169','UWZXDGHB7ZK2AQTMSPU7EKZNZ46QRECAIFK2C2OHXMF6GLKMS6GY',0,1798993049134);
INSERT INTO sekali_crashes VALUES('f91d414ba8c0f0223b8234383c1a65e5','23T7IW4OX2MISESXHPPNH262LUGRFUX6PI2OYLZGURI6MRRZWNTT',1,1798993045858);
INSERT INTO sekali_crashes VALUES('f91d414ba8c0f0223b8234383c1a65e5','4JE7TR4KTLB4VBO5OLERXVGRUDELURCAGOA6K7VT5MECYLLEWVOX',1,1798993046498);
INSERT INTO sekali_crashes VALUES('f91d414ba8c0f0223b8234383c1a65e5','5KZWIS4U4MY562EVJLHBXIL2CDLM7E243A7M2W3HZBDSDB5RUNWW',0,1798993045091);
INSERT INTO sekali_crashes VALUES('f91d414ba8c0f0223b8234383c1a65e5','A7EXOY2OZNUORBFMIYCFBOHTUIGGKNCLTZMIHTKEH5FGVLWVBRSJ',1,1798993047000);
CREATE TABLE sekali_schema (
    component     VARCHAR(32) NOT NULL PRIMARY KEY,
    version       INTEGER     NOT NULL,
    oldest_reader INTEGER     NOT NULL
);
INSERT INTO sekali_schema VALUES('inbox',7,2);
INSERT INTO sekali_schema VALUES('outbox',4,2);
INSERT INTO sekali_schema VALUES('calls',3,2);
INSERT INTO sekali_schema VALUES('dlq',5,2);
INSERT INTO sekali_schema VALUES('order',2,2);
INSERT INTO sekali_schema VALUES('endpoint',2,2);
INSERT INTO sekali_schema VALUES('queues',4,2);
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
INSERT INTO sekali_outbox_relay VALUES(0,'5CE612886D6195A858A476D3E30A355E','',0,NULL,NULL);
INSERT INTO sekali_outbox_relay VALUES(1,'id=2d730a5b-78e9-4c92-b5f3-10bd7ef93831&keeps=1&owners=1&service=shop','broker "kafka"',1798993049169,NULL,NULL);
CREATE TABLE sekali_outbox_numbers (
    counter     TEXT NOT NULL PRIMARY KEY,
    last_number BIGINT NOT NULL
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
CREATE TABLE IF NOT EXISTS "sekali_dead_letters" (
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
INSERT INTO sekali_dead_letters VALUES(1,'waiting','de43f60cbe6356f7857d70c991af845dd657c374368925410dcb01fc8c38c3cf','payments.shop','kafka','payments.shop.dlq','payments.shop','dead-1','',X'0130c9b47845a27e065c666b6bfd593ca0',0,X'0130c9b47845a27e065c666b6bfd593ca0','failed','handle payments.shop/"dead-1": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1798993042065,1798993042065,1798993042059,1798993042124,1798993042124,1,0,'','',NULL,0,0,27,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f69645306646561642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30335431363a31373a32322e3035395a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30335431363a31373a32322e3036353532313435385a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303133306339623437383435613237653036356336363662366266643539336361301473656b616c692d66697273742d6661696c757265531e323032372d30312d30335431363a31373a32322e3036353435363531365a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b65795306646561642d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e532e68616e646c65207061796d656e74732e73686f702f22646561642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b65795304646561641473656b616c695f7265636f72645f6f66667365745301341773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30335431363a31373a32322e3033315a057472616365530600ff263d202b',X'7b226e616d65223a2264656164222c2276657273696f6e223a317d',1);
INSERT INTO sekali_dead_letters VALUES(2,'sent',NULL,'payments.shop','kafka','payments.shop.dlq','payments.shop','redriven-1','',X'01407cde3bf3e455249861023888cf5a70',0,X'01407cde3bf3e455249861023888cf5a70','failed','handle payments.shop/"redriven-1": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1798993042084,1798993042084,1798993042084,1798993042155,1798993049390,1,1,'20270103-161729-939f5c6a','',NULL,0,0,31,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f6964530a726564726976656e2d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30335431363a31373a32322e3038345a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30335431363a31373a32322e3038343833343335365a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303134303763646533626633653435353234393836313032333838386366356137301473656b616c692d66697273742d6661696c757265531e323032372d30312d30335431363a31373a32322e3038343738393831355a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b6579530a726564726976656e2d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e533268616e646c65207061796d656e74732e73686f702f22726564726976656e2d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b65795308726564726976656e1473656b616c695f7265636f72645f6f66667365745301361773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30335431363a31373a32322e3035325a057472616365530600ff263d202b',X'7b226e616d65223a22726564726976656e222c2276657273696f6e223a317d',1);
INSERT INTO sekali_dead_letters VALUES(3,'waiting','f28835732a3367caf3a6bb21e8f40d46fe9ccb42fd9022a20829128e15fb901d','payments.shop','kafka','payments.shop.dlq','payments.shop','dead-2','',X'01ea6a944f35001312efeb42602d8d7ced',0,X'01ea6a944f35001312efeb42602d8d7ced','failed','handle payments.shop/"dead-2": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1798993042159,1798993042159,1798993042159,1798993042176,1798993042176,1,0,'','',NULL,0,0,27,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f69645306646561642d320e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30335431363a31373a32322e3135395a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30335431363a31373a32322e3135393637323637395a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303165613661393434663335303031333132656665623432363032643864376365641473656b616c692d66697273742d6661696c757265531e323032372d30312d30335431363a31373a32322e3135393632383036365a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b65795306646561642d320c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e532e68616e646c65207061796d656e74732e73686f702f22646561642d32223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b65795304646561641473656b616c695f7265636f72645f6f66667365745301351773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30335431363a31373a32322e3034325a057472616365530600ff263d202b',X'7b226e616d65223a2264656164222c2276657273696f6e223a327d',1);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1798993042125,'collected','waiting','','','','handle payments.shop/"dead-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(2,2,1798993042156,'collected','waiting','','','','handle payments.shop/"redriven-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(3,3,1798993042186,'collected','waiting','','','','handle payments.shop/"dead-2": no such account');
INSERT INTO sekali_dead_letter_events VALUES(4,2,1798993049364,'sending','sending','20270103-161729-939f5c6a','Dewi O''Neil','harga "salah" \ 100% ☕?','verdict: new');
INSERT INTO sekali_dead_letter_events VALUES(5,2,1798993049391,'sent','sent','20270103-161729-939f5c6a','','','');
CREATE TABLE sekali_runs (
    id         TEXT    NOT NULL PRIMARY KEY,
    state      TEXT    NOT NULL CHECK (state IN ('running', 'paused', 'done', 'cancelled')),
    details    TEXT    NOT NULL,
    begun_at   INTEGER NOT NULL,
    changed_at INTEGER NOT NULL
);
INSERT INTO sekali_runs VALUES('20270103-161729-939f5c6a','done','{"run":{"run":"20270103-161729-939f5c6a","state":"done","who":"Dewi O''Neil","why":"harga \"salah\" \\ 100% ☕?","queues":["payments.shop"],"looked":1,"sent":1,"resolved":0,"parked":0,"stayed":null,"failed":0,"unconfirmed":0,"fates":{"processed":0,"back":0,"open":1,"other":0}},"config":{"Filter":{"All":false,"IDs":[2],"States":null,"Queue":"","VirtualHost":"kafka","Consumer":"","Kind":"","Reason":"","Error":"","Key":"","MinAge":0,"MaxAge":0,"Headers":null,"Verdicts":null,"Run":"","UpTo":0,"Limit":0},"Rate":200,"Cap":3,"Batch":500,"AsNew":false,"AcceptUnknown":false,"TrustKey":false,"Ramp":false,"KeepGoing":false,"Lease":60000000000},"last":2,"newest":2,"bound":3,"note":{"Who":"Dewi O''Neil","Why":"harga \"salah\" \\ 100% ☕?","Stopped":false}}',1798993049319,1798993049392);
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
INSERT INTO sekali_letter_actions VALUES(1,1798993049319,'Dewi O''Neil','harga "salah" \ 100% ☕?','redrive',0,'run 20270103-161729-939f5c6a: id=2');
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
INSERT INTO sekali_queued VALUES(3,'kafka','payments.shop','','',0,1798996642137,'',0,'keyless-2','cf02de73-aa12-465e-a1f3-8c65fb4c9a17','sekali-attempt=1&sekali-claimed-at=2027-01-03T16%3A17%3A22.136Z&sekali-exchange=&sekali-first-failure=2027-01-03T16%3A17%3A22.136987711Z&sekali-first-id=cf02de73-aa12-465e-a1f3-8c65fb4c9a17%2F&sekali-last-error=handle+payments.shop%2F%22keyless-2%22%3A+busy&sekali-queue=payments.shop&sekali-retry-key=keyless-2&sekali-routing-key=payments&sekali_record_offset=7&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.073Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a226b65796c657373222c2276657273696f6e223a327d',1798993042137,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(4,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',0,1798993059120,'NOW3XPAJDQ4VMG6JTMWO33JSCG',1,'held-2','5faf26f1-fe82-4cda-bae2-17f5e43de0ff','sekali-attempt=1&sekali-claimed-at=2027-01-03T16%3A17%3A22.143Z&sekali-exchange=&sekali-first-failure=2027-01-03T16%3A17%3A22.144225108Z&sekali-first-id=5faf26f1-fe82-4cda-bae2-17f5e43de0ff%2F&sekali-last-error=handle+payments.shop%2F%22held-2%22%3A+busy&sekali-queue=payments.shop&sekali-retry-key=held-2&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=9&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.083Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a2268656c64222c2276657273696f6e223a327d',1798993042144,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(5,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-3','','sekali-queue=payments.shop&sekali-retry-key=held-3&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=10&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.083Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a2268656c64222c2276657273696f6e223a337d',1798993042154,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(6,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-3','','sekali-queue=payments.shop&sekali-retry-key=held-3&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=11&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.083Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a2268656c64222c2276657273696f6e223a337d',1798993042154,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(7,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-0','','sekali-nil-payload=1&sekali-queue=payments.shop&sekali-retry-key=tombstone%7Cheld%7Cheld-0&sekali-routing-key=payments&sekali_record_key=held&sekali_record_null=true&sekali_record_offset=12&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.083Z&sekali_record_tombstone=true&trace=%00%FF%26%3D+%2B',X'',1798993042154,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(8,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-4','','sekali-queue=payments.shop&sekali-retry-key=held-4&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=13&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.084Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a2268656c64222c2276657273696f6e223a347d',1798993042154,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(10,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',0,1798996642162,'',15,'blocked+100%25+%E2%98%95-2','6155539c-784c-4c73-b745-05217498f725','sekali-attempt=1&sekali-claimed-at=2027-01-03T16%3A17%3A22.161Z&sekali-exchange=&sekali-first-failure=2027-01-03T16%3A17%3A22.161582472Z&sekali-first-id=6155539c-784c-4c73-b745-05217498f725%2F&sekali-last-error=handle+payments.shop%2F%22blocked+100%25+%E2%98%95-2%22%3A+busy&sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-2&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=15&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.084Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a327d',1798993042162,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(11,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-3','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-3&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=16&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.085Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a337d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(12,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-4','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-4&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=17&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.085Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a347d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(13,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-5','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-5&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=18&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.085Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a357d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(14,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-6','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-6&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=19&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.099Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a367d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(15,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-7','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-7&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=20&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.1Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a377d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(16,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-8','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-8&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=21&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.1Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a387d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(17,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-9','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-9&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=22&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.101Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a397d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(18,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-10','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-10&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=23&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.102Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31307d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(19,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-11','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-11&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=24&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.102Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31317d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(20,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-12','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-12&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=25&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.108Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31327d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(21,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-13','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-13&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=26&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.113Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31337d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(22,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-14','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-14&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=27&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.124Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31347d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(23,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-15','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-15&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=28&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.125Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31357d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(24,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-16','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-16&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=29&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.136Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31367d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(25,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-17','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-17&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=30&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.137Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31377d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(26,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-18','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-18&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=31&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.137Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31387d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(27,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-19','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-19&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=32&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.147Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31397d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(28,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-20','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-20&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=33&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.147Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32307d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(29,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-21','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-21&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=34&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.148Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32317d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(30,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-22','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-22&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=35&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.148Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32327d',1798993042174,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(31,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-23','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-23&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=36&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.149Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32337d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(32,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-24','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-24&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=37&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.172Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32347d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(33,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-25','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-25&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=38&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.172Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32357d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(34,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-26','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-26&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=39&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.173Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32367d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(35,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-27','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-27&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=40&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.173Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32377d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(36,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-28','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-28&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=41&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.176Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32387d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(37,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-29','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-29&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=42&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.183Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32397d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(38,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-30','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-30&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=43&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.183Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33307d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(39,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-31','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-31&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=44&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.183Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33317d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(40,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-32','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-32&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=45&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.184Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33327d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(41,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-33','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-33&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=46&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.184Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33337d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(42,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-34','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-34&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=47&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.184Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33347d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(43,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-35','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-35&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=48&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.185Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33357d',1798993042189,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(44,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-36','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-36&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=49&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.185Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33367d',1798993042193,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(45,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-37','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-37&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=50&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.191Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33377d',1798993042198,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(46,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-38','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-38&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=51&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.195Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33387d',1798993042198,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(47,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-39','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-39&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=52&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.195Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33397d',1798993042198,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(48,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-40','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-40&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=53&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.196Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34307d',1798993042208,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(49,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-41','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-41&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=54&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.203Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34317d',1798993042213,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(50,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-42','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-42&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=55&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.212Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34327d',1798993042221,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(51,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-43','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-43&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=56&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.213Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34337d',1798993042221,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(52,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-44','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-44&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=57&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.215Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34347d',1798993042223,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(53,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-45','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-45&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=58&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.222Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34357d',1798993042226,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(54,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-46','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-46&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=59&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.225Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34367d',1798993042227,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(55,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-47','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-47&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=60&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.228Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34377d',1798993042262,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(56,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-48','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-48&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=61&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.228Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34387d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(57,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-49','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-49&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=62&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.228Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34397d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(58,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-50','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-50&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=63&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.229Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35307d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(59,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-51','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-51&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=64&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.229Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35317d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(60,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-52','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-52&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=65&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.234Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35327d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(61,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-53','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-53&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=66&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.234Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35337d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(62,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-54','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-54&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=67&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.235Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35347d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(63,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-55','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-55&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=68&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.239Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35357d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(64,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-56','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-56&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=69&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.241Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35367d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(65,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-57','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-57&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=70&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.251Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35377d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(66,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-58','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-58&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=71&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.255Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35387d',1798993042264,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(67,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-59','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-59&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=72&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.256Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35397d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(68,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-60','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-60&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=73&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.265Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36307d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(69,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-61','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-61&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=74&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.27Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36317d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(70,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-62','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-62&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=75&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.274Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36327d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(71,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-63','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-63&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=76&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.278Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36337d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(72,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-64','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-64&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=77&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.288Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36347d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(73,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-65','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-65&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=78&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.289Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36357d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(74,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-66','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-66&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=79&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.289Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36367d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(75,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-67','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-67&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=80&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.294Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36377d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(76,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-68','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-68&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=81&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.295Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36387d',1798993042302,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(77,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-69','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-69&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=82&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.296Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36397d',1798993042306,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(78,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-70','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-70&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=83&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.296Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a37307d',1798993042333,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(79,'kafka','images.shop','7497c5c61272a6bde3e9467e9bd13dbe','poison',0,1798993056981,'VWFHIGUWQ3A3ZHGJUNVQZH7WLP',1,'poison-2','03776033-3cd5-47d7-b6ef-fbbb0d43c294','sekali-attempt=1&sekali-claimed-at=2027-01-03T16%3A17%3A22.349Z&sekali-exchange=&sekali-first-failure=2027-01-03T16%3A17%3A22.349492727Z&sekali-first-id=03776033-3cd5-47d7-b6ef-fbbb0d43c294%2F&sekali-last-error=handle+images.shop%2F%22poison-2%22%3A+busy&sekali-queue=images.shop&sekali-retry-key=poison-2&sekali-routing-key=images&sekali_record_key=poison&sekali_record_offset=1&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.322Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22706f69736f6e222c2276657273696f6e223a327d',1798993042355,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(80,'kafka','images.shop','7497c5c61272a6bde3e9467e9bd13dbe','poison',1,NULL,'',0,'poison-3','','sekali-queue=images.shop&sekali-retry-key=poison-3&sekali-routing-key=images&sekali_record_key=poison&sekali_record_offset=2&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.324Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22706f69736f6e222c2276657273696f6e223a337d',1798993042357,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(81,'kafka','payments.shop.dlq','','',0,1798993057782,'2XYAJU4VSAR6E3USQ4YIQF7VR2',0,'uncollected-1','886b9530-8076-40bc-a7c0-bef06c814d49','sekali-attempt=1&sekali-claimed-at=2027-01-03T16%3A17%3A27.748Z&sekali-consumer=payments.shop&sekali-died-at=2027-01-03T16%3A17%3A27.756023916Z&sekali-exchange=&sekali-fingerprint=01c4e5b62a10753a3701b61cef56cc4d2b&sekali-first-failure=2027-01-03T16%3A17%3A27.755364712Z&sekali-first-id=886b9530-8076-40bc-a7c0-bef06c814d49%2F&sekali-letter-key=uncollected-1&sekali-queue=payments.shop&sekali-reason=handle+payments.shop%2F%22uncollected-1%22%3A+no+such+account&sekali-routing-key=payments&sekali_record_key=uncollected&sekali_record_offset=84&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A27.728Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22756e636f6c6c6563746564222c2276657273696f6e223a317d',1798993047780,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(82,'kafka','payments.shop','afe719e0526dbb9c3df110129b8133a2','redrives+of+redriven',0,1798993049365,'',0,'redriven-1','6c4e1b9f-317d-4dda-86b8-a1b76078cc43','sekali-first-id=6c4e1b9f-317d-4dda-86b8-a1b76078cc43%2F&sekali-history=2027-01-03T16%3A17%3A22Z+failed+%22payments.shop%22+1%0A&sekali-queue=payments.shop&sekali-redrive=2&sekali-routing-key=payments&sekali_record_key=redriven&sekali_record_offset=6&sekali_record_partition=0&sekali_record_time=2027-01-03T16%3A17%3A22.052Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22726564726976656e222c2276657273696f6e223a317d',1798993049365,NULL,0,NULL,NULL,NULL);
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
INSERT INTO sekali_offsets VALUES('kafka','payments.shop',0,'payments','0gqT3oXrxHIyigpbqbbecQ',2,85,'','',0,0,0,4,1798993048609,0,85,4,'',0,0,'sekali-payments-shop-omzf4vwpqfsgqqor',NULL);
INSERT INTO sekali_offsets VALUES('kafka','payments.shop',1,'payments','0gqT3oXrxHIyigpbqbbecQ',0,1,'records-deleted','0gqT3oXrxHIyigpbqbbecQ',1,2,4,3,1798993047680,0,1,3,'',0,0,'sekali-payments-shop-omzf4vwpqfsgqqor',NULL);
INSERT INTO sekali_offsets VALUES('kafka','images.shop',0,'images','8PwgG52SEGNr4cAjEJiAmQ',0,3,'','',0,0,0,2,1798993042987,0,3,2,'',0,0,'sekali-images-shop-vyz63qycjl2jgabp',NULL);
INSERT INTO sekali_offsets VALUES('kafka','images.shop',1,'images','8PwgG52SEGNr4cAjEJiAmQ',0,0,'','',0,0,0,1,1798993041967,0,0,1,'',0,0,'sekali-images-shop-vyz63qycjl2jgabp',NULL);
CREATE TABLE applied (name VARCHAR(50), version INTEGER, turn INTEGER);
INSERT INTO applied VALUES('stopped',1,0);
INSERT INTO applied VALUES('done',1,0);
INSERT INTO applied VALUES('done',2,1);
INSERT INTO applied VALUES('held',1,0);
INSERT INTO applied VALUES('blocked 100% ☕',1,0);
INSERT INTO applied VALUES('poison',1,0);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',2);
INSERT INTO sqlite_sequence VALUES('sekali_queued',82);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',3);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',5);
INSERT INTO sqlite_sequence VALUES('sekali_letter_actions',1);
CREATE INDEX sekali_outbox_later_at ON sekali_outbox_later (send_at, id);
CREATE INDEX sekali_outbox_later_name ON sekali_outbox_later (name);
CREATE INDEX sekali_calls_state ON sekali_calls (state, id) WHERE state <> 'done';
CREATE INDEX sekali_dead_letters_state ON "sekali_dead_letters" (state, id);
CREATE INDEX sekali_dead_letters_queue ON "sekali_dead_letters" (queue, state, id);
CREATE INDEX sekali_dead_letters_kind ON "sekali_dead_letters" (kind, id);
CREATE INDEX sekali_dead_letters_claim ON "sekali_dead_letters" (consumer_name, message_key);
CREATE INDEX sekali_dead_letters_run ON "sekali_dead_letters" (run_id, state, id);
CREATE INDEX sekali_dead_letters_count ON "sekali_dead_letters" (state, kind);
CREATE INDEX sekali_dead_letters_failed ON "sekali_dead_letters" (state, kind, failed_since);
CREATE INDEX sekali_dead_letters_dead ON "sekali_dead_letters" (state, kind, dead_since, id);
CREATE INDEX sekali_dead_letter_events_letter ON sekali_dead_letter_events (letter_id, id);
CREATE INDEX sekali_letter_originals_letter ON sekali_letter_originals (letter_id, id);
CREATE INDEX sekali_letter_links_link ON sekali_letter_links (link, letter_id);
CREATE INDEX sekali_letter_links_letter ON sekali_letter_links (letter_id);
CREATE INDEX sekali_dead_letters_linked ON "sekali_dead_letters" (linked);
CREATE INDEX sekali_dead_letters_key ON "sekali_dead_letters" (message_key);
CREATE INDEX sekali_letter_identities_letter ON sekali_letter_identities (letter_id);
CREATE INDEX sekali_letter_identities_key ON sekali_letter_identities (arrived_key);
CREATE INDEX sekali_letter_identities_arrived ON sekali_letter_identities (arrived_bucket);
CREATE INDEX sekali_letter_identities_sent ON sekali_letter_identities (sent_bucket);
CREATE INDEX sekali_letter_identities_claim ON sekali_letter_identities (sent_key);
CREATE INDEX sekali_dead_letters_changed ON "sekali_dead_letters" (changed_at);
CREATE INDEX sekali_order_held_key ON sekali_order_held (message_key);
CREATE INDEX sekali_responses_age ON sekali_responses (consumer, stored_at);
CREATE INDEX sekali_queued_due ON sekali_queued (topic, due_at, id);
CREATE INDEX sekali_queued_lane ON sekali_queued (topic, behind, lane, id);
COMMIT;
