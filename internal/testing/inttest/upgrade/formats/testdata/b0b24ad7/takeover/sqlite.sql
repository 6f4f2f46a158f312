PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('payments.shop','edited-1',1799167882433,X'01b38f1d3e779998fbce07a7b38bab7458',X'010a6ac8087ac4e91e8c2bc684076dec5e81');
INSERT INTO processed_messages VALUES('payments.shop','erased-1',1799167882411,X'01392ac2b23ab233e13a4a0aaed50f09e4',X'01e1aab663857eefd8e347f5de4bbcaf3881');
INSERT INTO processed_messages VALUES('payments.shop','renewed-1',1799167882023,X'01909cee05437a9ebc3c8fb9c0132c65c8',NULL);
INSERT INTO processed_messages VALUES('payments.shop','renewed-1#redrive-77774d9a3f7b303eec47ca66',1799167883003,X'0174151f7be9c1f045d3bec6f94d4db913',X'014502fd768a558c68f2453d79006bd4f8');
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
INSERT INTO sekali_consumers VALUES('images.shop','shop','/kafka/images.shop','header:event_id, cloudevents, message-id','enforce',1799167876855,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["images.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}',NULL,'b7267d5fac245262 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}',NULL,1799167876855,NULL,NULL,NULL,NULL,1799167876890,NULL,NULL);
INSERT INTO sekali_consumers VALUES('payments.shop','shop','/kafka/payments.shop','header:event_id, cloudevents, message-id','enforce',1799167876820,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["payments.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}',NULL,'a4c8e3e66aa30293 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}',NULL,1799167876820,NULL,NULL,NULL,NULL,1799167883172,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799167876842,'sekali','registered','first-ordering','payments.shop','','off');
INSERT INTO sekali_actions VALUES(2,1799167876873,'sekali','registered','first-ordering','images.shop','','off');
INSERT INTO sekali_actions VALUES(3,1799167883250,'Dewi O''Neil','harga "salah" \ 100% ☕?','pause','payments.shop','','');
INSERT INTO sekali_actions VALUES(4,1799167883548,'Dewi O''Neil','harga "salah" \ 100% ☕?','set-offset','payments.shop','','partition 0 of topic "payments", offset 4 -> 5: 0 run again, 1 passed');
INSERT INTO sekali_actions VALUES(5,1799167883548,'Dewi O''Neil','harga "salah" \ 100% ☕?','set-offset','payments.shop','','partition 1 of topic "payments", offset 0 -> 0: 0 run again, 0 passed');
INSERT INTO sekali_actions VALUES(6,1799167883656,'Dewi O''Neil','harga "salah" \ 100% ☕?','resume','payments.shop','','paused since 2027-01-05T16:51:23Z by Dewi O''Neil: harga "salah" \ 100% ☕?');
INSERT INTO sekali_actions VALUES(7,1799167883963,'Dewi O''Neil','harga "salah" \ 100% ☕?','hand-back','images.shop','','topic images');
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('images.shop','vm/25844','ended',1799167888931,1799167888931);
INSERT INTO sekali_processes VALUES('payments.shop','vm/25844','ended',1799167888931,1799167888931);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('images.shop',X'00007b2277616974696e67223a302c226174223a22323032372d30312d30355431363a35313a32382e3831363638383037375a222c22636f6e73756d657273223a312c227065616b73223a5b7b7d2c7b7d5d7d','null',1799167888943);
INSERT INTO sekali_history VALUES('payments.shop',X'01d39aa60e040003030301cd9aa60e04000303037b2277616974696e67223a322c226174223a22323032372d30312d30355431363a35313a32382e38303731343933325a222c22636f6e73756d657273223a312c2273696e6365223a22323032372d30312d30355431363a35313a32312e3839353136383530355a222c227065616b73223a5b7b223239393836313331223a337d2c7b223239393836313235223a337d5d7d','[{"text":"no such account","cause":"rejected","count":3,"first":"2027-01-05T16:51:21.802020195Z","last":"2027-01-05T16:51:21.807438437Z"}]',1799167888943);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('W72URILMPCGKKLOEUNSZQGKTG3','shop','vm/25844',1,'null',1799167883173,NULL,'12c1e8262e7d9576','{"queues":{"images.shop":{"any type":"3471306ce0ed","tombstones":"-"},"payments.shop":{"any type":"3471306ce0ed","tombstones":"-"}},"lineage":["12c1e8262e7d9576"]}');
INSERT INTO sekali_instances VALUES('ZN7PFANMVQEIB2KFJWPSZAFZGA','shop','vm/25844',1,'null',1799167888943,NULL,'12c1e8262e7d9576','{"queues":{"images.shop":{"any type":"3471306ce0ed","tombstones":"-"},"payments.shop":{"any type":"3471306ce0ed","tombstones":"-"}},"lineage":["12c1e8262e7d9576"]}');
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
INSERT INTO sekali_outbox_relay VALUES(0,'2553AAC0F9085880151157F330AD51AB','',0,NULL,NULL);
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
, linked INTEGER);
INSERT INTO sekali_dead_letters VALUES(1,'sent',NULL,'payments.shop','kafka','payments.shop.dlq','payments.shop','renewed-1','',X'0174151f7be9c1f045d3bec6f94d4db913',0,X'0174151f7be9c1f045d3bec6f94d4db913','failed','handle payments.shop/"renewed-1": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1799167881802,1799167881802,1799167881801,1799167881808,1799167883004,1,1,'20270105-165122-e6458032','renewed-1#redrive-77774d9a3f7b303eec47ca66',1799167882974,0,0,30,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f6964530972656e657765642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30355431363a35313a32312e3830315a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30355431363a35313a32312e3830323230313830375a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303137343135316637626539633166303435643362656336663934643464623931331473656b616c692d66697273742d6661696c757265531e323032372d30312d30355431363a35313a32312e3830323136373935365a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b6579530972656e657765642d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e533168616e646c65207061796d656e74732e73686f702f2272656e657765642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b6579530772656e657765641473656b616c695f7265636f72645f6f66667365745301331773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30355431363a35313a32302e3736395a057472616365530600ff263d202b',X'7b226e616d65223a2272656e65776564222c2276657273696f6e223a317d',1);
INSERT INTO sekali_dead_letters VALUES(2,'sent',NULL,'payments.shop','kafka','payments.shop.dlq','payments.shop','edited-1','',X'01b38f1d3e779998fbce07a7b38bab7458',1,X'01b38f1d3e779998fbce07a7b38bab7458','failed','handle payments.shop/"edited-1": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1799167881806,1799167881806,1799167881806,1799167881831,1799167881974,1,1,'20270105-165121-de7d19ed','',NULL,0,0,29,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f696453086564697465642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30355431363a35313a32312e3830365a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30355431363a35313a32312e3830363731333632365a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303161616264643439373163353664623230336265663863396462353866333434381473656b616c692d66697273742d6661696c757265531e323032372d30312d30355431363a35313a32312e3830363639313033335a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b657953086564697465642d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e533068616e646c65207061796d656e74732e73686f702f226564697465642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b657953066564697465641473656b616c695f7265636f72645f6f66667365745301311773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30355431363a35313a32302e3736385a057472616365530600ff263d202b',X'7b226e616d65223a22656469746564222c2276657273696f6e223a397d',1);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799167881808,'collected','waiting','','','','handle payments.shop/"renewed-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(2,2,1799167881831,'collected','waiting','','','','handle payments.shop/"edited-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(4,2,1799167881891,'edited','waiting','','Dewi O''Neil','harga "salah" \ 100% ☕?','body of 29 bytes');
INSERT INTO sekali_dead_letter_events VALUES(6,2,1799167881973,'sending','sending','20270105-165121-de7d19ed','Dewi O''Neil','harga "salah" \ 100% ☕?','verdict: new');
INSERT INTO sekali_dead_letter_events VALUES(8,2,1799167881974,'sent','sent','20270105-165121-de7d19ed','','','');
INSERT INTO sekali_dead_letter_events VALUES(10,1,1799167882989,'sending','sending','20270105-165122-e6458032','Dewi O''Neil','harga "salah" \ 100% ☕?','verdict: conflict, under key renewed-1#redrive-77774d9a3f7b303eec47ca66');
INSERT INTO sekali_dead_letter_events VALUES(11,1,1799167883005,'sent','sent','20270105-165122-e6458032','','','');
CREATE TABLE sekali_runs (
    id         TEXT    NOT NULL PRIMARY KEY,
    state      TEXT    NOT NULL CHECK (state IN ('running', 'paused', 'done', 'cancelled')),
    details    TEXT    NOT NULL,
    begun_at   INTEGER NOT NULL,
    changed_at INTEGER NOT NULL
);
INSERT INTO sekali_runs VALUES('20270105-165121-de7d19ed','done','{"run":{"run":"20270105-165121-de7d19ed","state":"done","who":"Dewi O''Neil","why":"harga \"salah\" \\ 100% ☕?","queues":["payments.shop"],"looked":2,"sent":2,"resolved":0,"parked":0,"stayed":null,"failed":0,"unconfirmed":0,"fates":{"processed":0,"back":0,"open":2,"other":0}},"config":{"Filter":{"All":false,"IDs":[2,3],"States":null,"Queue":"","VirtualHost":"kafka","Consumer":"","Kind":"","Reason":"","Error":"","Key":"","MinAge":0,"MaxAge":0,"Headers":null,"Verdicts":null,"Run":"","UpTo":0,"Limit":0},"Rate":200,"Cap":3,"Batch":500,"AsNew":false,"AcceptUnknown":false,"TrustKey":false,"Ramp":false,"KeepGoing":false,"Lease":60000000000},"last":3,"newest":3,"bound":3,"note":{"Who":"Dewi O''Neil","Why":"harga \"salah\" \\ 100% ☕?","Stopped":false}}',1799167881914,1799167882022);
INSERT INTO sekali_runs VALUES('20270105-165122-e6458032','done','{"run":{"run":"20270105-165122-e6458032","state":"done","broker":"kafka","delegated":true,"who":"Dewi O''Neil","why":"harga \"salah\" \\ 100% ☕?","queues":["payments.shop"],"begun_at":"2027-01-05T16:51:22.317Z","changed_at":"2027-01-05T16:51:22.317Z","looked":1,"sent":1,"resolved":0,"parked":0,"stayed":null,"failed":0,"unconfirmed":0,"fates":{"processed":0,"back":0,"open":1,"other":0}},"config":{"Filter":{"All":false,"IDs":null,"States":null,"Queue":"","VirtualHost":"kafka","Consumer":"","Kind":"","Reason":"","Error":"","Key":"renewed-1","MinAge":0,"MaxAge":0,"Headers":null,"Verdicts":null,"Run":"","UpTo":3,"Limit":0},"Rate":200,"Cap":3,"Batch":500,"AsNew":true,"AcceptUnknown":false,"TrustKey":false,"Ramp":false,"KeepGoing":false,"Lease":60000000000},"last":1,"newest":1,"bound":3,"note":{"Who":"Dewi O''Neil","Why":"harga \"salah\" \\ 100% ☕?","Stopped":false}}',1799167882317,1799167883005);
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
INSERT INTO sekali_letter_actions VALUES(1,1799167881891,'Dewi O''Neil','harga "salah" \ 100% ☕?','edit',1,'key=edited-1: body of 29 bytes');
INSERT INTO sekali_letter_actions VALUES(2,1799167881896,'Dewi O''Neil','harga "salah" \ 100% ☕?','edit',1,'key=erased-1: body of 29 bytes');
INSERT INTO sekali_letter_actions VALUES(3,1799167881914,'Dewi O''Neil','harga "salah" \ 100% ☕?','redrive',0,'run 20270105-165121-de7d19ed: id=2 3');
INSERT INTO sekali_letter_actions VALUES(4,1799167882317,'Dewi O''Neil','harga "salah" \ 100% ☕?','redrive',0,'run 20270105-165122-e6458032: key=renewed-1');
INSERT INTO sekali_letter_actions VALUES(5,1799167883163,'Dewi O''Neil','harga "salah" \ 100% ☕?','erase',1,'key=erased-1');
CREATE TABLE sekali_letter_originals (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    letter_id   INTEGER NOT NULL,
    message_key TEXT    NOT NULL,
    queue       TEXT    NOT NULL,
    envelope    BLOB    NOT NULL,
    body        BLOB    NOT NULL
);
INSERT INTO sekali_letter_originals VALUES(1,2,'edited-1','payments.shop',X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f696453086564697465642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30355431363a35313a32312e3830365a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30355431363a35313a32312e3830363731333632365a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303161616264643439373163353664623230336265663863396462353866333434381473656b616c692d66697273742d6661696c757265531e323032372d30312d30355431363a35313a32312e3830363639313033335a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b657953086564697465642d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e533068616e646c65207061796d656e74732e73686f702f226564697465642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b657953066564697465641473656b616c695f7265636f72645f6f66667365745301311773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30355431363a35313a32302e3736385a057472616365530600ff263d202b',X'7b226e616d65223a22656469746564222c2276657273696f6e223a317d');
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
INSERT INTO sekali_letter_identities VALUES(1,2,1799167881831,'payments.shop','eb8f35cffa3b64d27fab54d9f2573050','9941fb44d7655b4f554e2f3013b673cb',X'01aabdd4971c56db203bef8c9db58f3448',X'018399ea61cb89fb1d1cb49df9dd4c9265','','edited-1','d18a6532d2d4b5b60209750cfef26223',X'01b38f1d3e779998fbce07a7b38bab7458',X'010a6ac8087ac4e91e8c2bc684076dec5e',1799167881973);
INSERT INTO sekali_letter_identities VALUES(2,3,1799167881842,'payments.shop','5d5b74ddabc0942c51ccd1627c3337e7','7a2b0c53a129de0ffefc629dd1643e64',X'0139388de5c642287c1f6fdc306ce7619b',X'0120308dc576fa534dec6a8f3669ac2002','','erased-1','792fd92ecf16457c474bcf91ebdae86c',X'01392ac2b23ab233e13a4a0aaed50f09e4',X'01e1aab663857eefd8e347f5de4bbcaf38',1799167881973);
INSERT INTO sekali_letter_identities VALUES(3,1,1799167881808,'payments.shop','1256d4f8af336d5b4b7eae7a926da400','05a2854fe162cc9e774b19b97064f923',X'0174151f7be9c1f045d3bec6f94d4db913',X'014502fd768a558c68f2453d79006bd4f8','renewed-1#redrive-77774d9a3f7b303eec47ca66','renewed-1#redrive-77774d9a3f7b303eec47ca66','05a2854fe162cc9e774b19b97064f923',X'0174151f7be9c1f045d3bec6f94d4db913',X'014502fd768a558c68f2453d79006bd4f8',1799167882988);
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
INSERT INTO sekali_offsets VALUES('kafka','images.shop',0,'images','nZQ3cBW3_cq5Pe3TdPGzyg',1,1,'handed-back','',0,0,0,3,1799167888714,0,1,3,'legacy',1,1,'sekali-images-shop-vyz63qycjl2jgabp',NULL);
INSERT INTO sekali_offsets VALUES('kafka','images.shop',1,'images','nZQ3cBW3_cq5Pe3TdPGzyg',0,0,'handed-back','',0,0,0,2,1799167888714,0,0,2,'legacy',0,1,'sekali-images-shop-vyz63qycjl2jgabp',NULL);
INSERT INTO sekali_offsets VALUES('kafka','payments.shop',0,'payments','2-ttsLpl4kW6Ize2NasgKg',1,5,'','',0,0,0,6,1799167888972,0,5,6,'legacy',1,0,'sekali-payments-shop-omzf4vwpqfsgqqor','{"version":6,"next":5,"until":8,"epoch":0,"millis":7258118400000,"open":[0],"keys":{"b1b886ce5f5750a0":6}}');
INSERT INTO sekali_offsets VALUES('kafka','payments.shop',1,'payments','2-ttsLpl4kW6Ize2NasgKg',0,0,'old-group-moved','2-ttsLpl4kW6Ize2NasgKg',1,0,2,3,1799167883882,0,0,3,'legacy',0,0,'sekali-payments-shop-omzf4vwpqfsgqqor',NULL);
CREATE TABLE sekali_turns (
    id      TEXT    NOT NULL,
    holder  TEXT    NOT NULL,
    ends_at INTEGER NOT NULL,
    PRIMARY KEY (id)
);
CREATE TABLE applied (name VARCHAR(50), version INTEGER, turn INTEGER);
INSERT INTO applied VALUES('erased',9,0);
INSERT INTO applied VALUES('edited',9,0);
INSERT INTO applied VALUES('renewed',1,0);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',7);
INSERT INTO sqlite_sequence VALUES('sekali_queued',6);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',3);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',11);
INSERT INTO sqlite_sequence VALUES('sekali_letter_originals',2);
INSERT INTO sqlite_sequence VALUES('sekali_letter_actions',5);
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
