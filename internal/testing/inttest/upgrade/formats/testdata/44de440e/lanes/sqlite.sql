PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE processed_messages (
    consumer_name TEXT    NOT NULL,
    message_key   TEXT    NOT NULL,
    processed_at  INTEGER NOT NULL DEFAULT (CAST(round(unixepoch('subsec') * 1000) AS INTEGER)),
    fingerprint   BLOB, content_print BLOB,
    PRIMARY KEY (consumer_name, message_key)
) WITHOUT ROWID;
INSERT INTO processed_messages VALUES('images.shop','poison-1',1799518754043,X'01be62ae6213253c41e5677018594b797f',X'01329114f633d2479462e00b253f5b8def81');
INSERT INTO processed_messages VALUES('payments.shop','blocked 100% ☕-1',1799518754000,X'01c493df521c8fc156a06564fdb96cd08e',X'014d49dbc3c749d18dcd0bbe49c0c1730781');
INSERT INTO processed_messages VALUES('payments.shop','done-1',1799518754016,X'01161407c679ee922faa65f00f52af27b0',X'0145704fa0661eb5d4dee8d7ef8cdd7db381');
INSERT INTO processed_messages VALUES('payments.shop','done-2',1799518754017,X'0174c211f41f5d2be0de653216d681336c',X'010452e00e3efd2f4156e1f916dbb62fac81');
INSERT INTO processed_messages VALUES('payments.shop','held-1',1799518753991,X'015b5d393a7907f6872fcaf8603690617e',X'010ce51995cf54cc48b2eb7015603bbbf981');
INSERT INTO processed_messages VALUES('payments.shop','stopped-1',1799518754001,X'01ea29a6d16c45502fa0e927eb117f79f7',X'01a685451bcbb40757a3b3057c6a4a76d981');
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
INSERT INTO sekali_consumers VALUES('images.shop','shop','/kafka/images.shop','header:event_id, cloudevents, message-id','enforce',1799518753959,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["images.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}',NULL,'b7267d5fac245262 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}',NULL,1799518753959,NULL,NULL,NULL,NULL,1799518755017,NULL,NULL);
INSERT INTO sekali_consumers VALUES('payments.shop','shop','/kafka/payments.shop','header:event_id, cloudevents, message-id','enforce',1799518753957,'[]',NULL,'','',NULL,NULL,'{"dead_letter_queues":["payments.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}',NULL,'a4c8e3e66aa30293 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}',NULL,1799518753957,NULL,NULL,NULL,NULL,1799518755017,NULL,NULL);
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
INSERT INTO sekali_actions VALUES(1,1799518753958,'sekali','registered','first-ordering','payments.shop','','off',NULL,NULL);
INSERT INTO sekali_actions VALUES(2,1799518753960,'sekali','registered','first-ordering','images.shop','','off',NULL,NULL);
CREATE TABLE sekali_processes (
    consumer TEXT    NOT NULL,
    process  TEXT    NOT NULL,
    stopped  TEXT    NOT NULL,
    since    INTEGER NOT NULL,
    seen     INTEGER NOT NULL,
    PRIMARY KEY (consumer, process)
) WITHOUT ROWID;
INSERT INTO sekali_processes VALUES('images.shop','vm/31658','ended',1799518755018,1799518755018);
INSERT INTO sekali_processes VALUES('images.shop','vm/32369','',1799518755371,1799518755371);
INSERT INTO sekali_processes VALUES('images.shop','vm/32390','',1799518755734,1799518755734);
INSERT INTO sekali_processes VALUES('images.shop','vm/32417','',1799518756160,1799518756160);
INSERT INTO sekali_processes VALUES('images.shop','vm/32443','',1799518756540,1799518756540);
INSERT INTO sekali_processes VALUES('images.shop','vm/32463','',1799518756907,1799518756907);
INSERT INTO sekali_processes VALUES('payments.shop','vm/31658','ended',1799518755018,1799518755018);
INSERT INTO sekali_processes VALUES('payments.shop','vm/32484','',1799518757319,1799518757319);
CREATE TABLE sekali_history (
    consumer TEXT    NOT NULL PRIMARY KEY,
    buckets  BLOB,
    errors   TEXT    NOT NULL,
    seen     INTEGER NOT NULL
);
INSERT INTO sekali_history VALUES('images.shop',X'01abc8a60e010001010001a7c8a60e0100010100','[{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:14.044925064Z","last":"2027-01-09T18:19:14.044925064Z"}]',1799518755018);
INSERT INTO sekali_history VALUES('payments.shop',X'01abc8a60e050007070401a7c8a60e05000707047b2277616974696e67223a3530302c226d61785f64656c6179223a36303030303030303030302c226174223a22323032372d30312d30395431383a31393a31392e3336333533373334345a222c2273696e6365223a22323032372d30312d30395431383a31393a31392e3336333533373334345a222c227065616b73223a5b7b223239393931393739223a3530307d2c7b223239393931393735223a3530307d5d7d','[{"text":"no such account","cause":"rejected","count":4,"first":"2027-01-09T18:19:14.017294056Z","last":"2027-01-09T18:19:17.365738098Z"},{"text":"busy","cause":"handler","count":3,"first":"2027-01-09T18:19:13.990410394Z","last":"2027-01-09T18:19:14.001605701Z"}]',1799518759365);
INSERT INTO sekali_history VALUES('(sekali: unread queues)',NULL,'[{"service":"shop","topic":"mails","broker":"","queue":"mails","waiting":9,"since":"2027-01-09T18:19:19.365Z","seen":"2027-01-09T18:19:19.365Z"}]',1799518759368);
CREATE TABLE sekali_instances (
    id      TEXT    NOT NULL PRIMARY KEY,
    service TEXT    NOT NULL,
    process TEXT    NOT NULL,
    ended   INTEGER NOT NULL,
    stalls  TEXT    NOT NULL,
    seen    INTEGER NOT NULL
, notices TEXT, release_digest TEXT, release_handlers TEXT);
INSERT INTO sekali_instances VALUES('BZRKS2QINRPLMW2Y7HP5BZHENY','shop','vm/31658',1,'null',1799518755018,NULL,'3f5b2531a0b0da7e','{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"},"payments.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e"]}');
INSERT INTO sekali_instances VALUES('ENMIH36XAWAUA5YE33XAFPZ7NQ','shop','vm/32369',0,'null',1799518755370,NULL,'f58c616dc3ace38f','{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}');
INSERT INTO sekali_instances VALUES('PH25XIUMVQOE2CSLU75FTPMFSO','shop','vm/32390',0,'null',1799518755734,NULL,'f58c616dc3ace38f','{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}');
INSERT INTO sekali_instances VALUES('LZWSNMWSI6UVQUJZ4PERUJ6KG7','shop','vm/32417',0,'null',1799518756146,NULL,'f58c616dc3ace38f','{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}');
INSERT INTO sekali_instances VALUES('XEGM42JLN7KPLCS2WW6BASAMLP','shop','vm/32443',0,'null',1799518756539,NULL,'f58c616dc3ace38f','{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}');
INSERT INTO sekali_instances VALUES('PSGP7QGLVCCCT2VMSAEHXWV4EW','shop','vm/32463',0,'null',1799518756906,NULL,'f58c616dc3ace38f','{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}');
INSERT INTO sekali_instances VALUES('VKSEIPWHRCPOSWITRFV3K6KKKY','shop','vm/32484',0,'[{"part":"broker","text":"Kafka, reading topic \"payments\" (partition:offset 0:85 1:1): partition 1 of topic \"payments\" is stopped at offset 1: Kafka has deleted offsets 1 to 1 unread; for the choices, run: sekali status","since":"2027-01-09T18:19:19.118483152Z"}]',1799518759119,NULL,'3ab26ae1c9285100','{"queues":{"payments.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f","3ab26ae1c9285100"]}');
INSERT INTO sekali_instances VALUES('6MNRT42K44PWBXZJQVDDA4COLE','shop','vm/31658',1,'null',1799518759368,'[{"consumer":"payments.shop","text":"updates can be lost"}]',NULL,NULL);
CREATE TABLE sekali_crashes (
    subject TEXT NOT NULL,
    owner   TEXT NOT NULL,
    alone   INTEGER NOT NULL,
    seen    INTEGER NOT NULL,
    PRIMARY KEY (subject, owner)
) WITHOUT ROWID;
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','6WZQNOFWB723DJK4GSCVTI44EYJVX7RFYC2L2W5GPJ2AH6I76BNS',0,1799518755734);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','F26YRZRIJJCMMTK6JXESKGCJESUMNXJNCKG2VGNZDTDQY2AVJXUY',0,1799518757318);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','G3RNNXW74ZFNU7YOHYOXQHRNPMIGY3TFTL5AGICPH6A2HDDYOH3D',0,1799518755370);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','LGKWGI7VLTBTVMQK7OKGVSTL4K4XTMQZJ7HZNBKOARNEQPNB2RRX',0,1799518756539);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','TBU5DKODGGJV7XCJRAQV7LKWRSMMEA4RQEA5BMPK5SUYX5LKUKCM',0,1799518756905);
INSERT INTO sekali_crashes VALUES('05c8b37331fa5a8efe250a9fe7ac2254','V5BSDLL2VZUUL664PD2KDPYD63MIAFPGYXLUUBAR2VS3KIUVZJZH',0,1799518756146);
INSERT INTO sekali_crashes VALUES('9fcbb27b119584b26becd279562dc169','F26YRZRIJJCMMTK6JXESKGCJESUMNXJNCKG2VGNZDTDQY2AVJXUY',0,1799518759337);
INSERT INTO sekali_crashes VALUES('f91d414ba8c0f0223b8234383c1a65e5','6WZQNOFWB723DJK4GSCVTI44EYJVX7RFYC2L2W5GPJ2AH6I76BNS',0,1799518755758);
INSERT INTO sekali_crashes VALUES('f91d414ba8c0f0223b8234383c1a65e5','LGKWGI7VLTBTVMQK7OKGVSTL4K4XTMQZJ7HZNBKOARNEQPNB2RRX',1,1799518756549);
INSERT INTO sekali_crashes VALUES('f91d414ba8c0f0223b8234383c1a65e5','TBU5DKODGGJV7XCJRAQV7LKWRSMMEA4RQEA5BMPK5SUYX5LKUKCM',1,1799518756921);
INSERT INTO sekali_crashes VALUES('f91d414ba8c0f0223b8234383c1a65e5','V5BSDLL2VZUUL664PD2KDPYD63MIAFPGYXLUUBAR2VS3KIUVZJZH',1,1799518756186);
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
INSERT INTO sekali_outbox_relay VALUES(0,'A296319F70DF53B274526D31BB913326','',0,NULL,NULL);
INSERT INTO sekali_outbox_relay VALUES(1,'id=8b9b2d68-4e58-4684-9aa1-2da92e68f4f6&keeps=1&owners=1&service=shop','broker "kafka"',1799518760378,NULL,NULL);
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
, linked INTEGER, key_memo BLOB);
INSERT INTO sekali_dead_letters VALUES(1,'waiting','de43f60cbe6356f7857d70c991af845dd657c374368925410dcb01fc8c38c3cf','payments.shop','kafka','payments.shop.dlq','payments.shop','dead-1','',X'0130c9b47845a27e065c666b6bfd593ca0',0,X'0130c9b47845a27e065c666b6bfd593ca0','failed','handle payments.shop/"dead-1": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1799518754018,1799518754018,1799518754017,1799518754032,1799518754032,1,0,'','',NULL,0,0,27,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f69645306646561642d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a31342e3031375a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a31342e3031383037363135365a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303133306339623437383435613237653036356336363662366266643539336361301473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a31342e3031383035373834355a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b65795306646561642d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e532e68616e646c65207061796d656e74732e73686f702f22646561642d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b65795304646561641473656b616c695f7265636f72645f6f66667365745301341773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30395431383a31393a31332e3938375a057472616365530600ff263d202b',X'7b226e616d65223a2264656164222c2276657273696f6e223a317d',1,NULL);
INSERT INTO sekali_dead_letters VALUES(2,'waiting','f28835732a3367caf3a6bb21e8f40d46fe9ccb42fd9022a20829128e15fb901d','payments.shop','kafka','payments.shop.dlq','payments.shop','dead-2','',X'01ea6a944f35001312efeb42602d8d7ced',0,X'01ea6a944f35001312efeb42602d8d7ced','failed','handle payments.shop/"dead-2": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1799518754021,1799518754021,1799518754020,1799518754123,1799518754123,1,0,'','',NULL,0,0,27,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f69645306646561642d320e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745317323032372d30312d30395431383a31393a31342e30325a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531e323032372d30312d30395431383a31393a31342e3032313033313331345a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303165613661393434663335303031333132656665623432363032643864376365641473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a31342e3032313031303431325a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b65795306646561642d320c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e532e68616e646c65207061796d656e74732e73686f702f22646561642d32223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b65795304646561641473656b616c695f7265636f72645f6f66667365745301351773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30395431383a31393a31332e3938375a057472616365530600ff263d202b',X'7b226e616d65223a2264656164222c2276657273696f6e223a327d',1,NULL);
INSERT INTO sekali_dead_letters VALUES(3,'sent',NULL,'payments.shop','kafka','payments.shop.dlq','payments.shop','redriven-1','',X'01407cde3bf3e455249861023888cf5a70',0,X'01407cde3bf3e455249861023888cf5a70','failed','handle payments.shop/"redriven-1": no such account','4824a1a9e613b968','handle payments.shop/"#": no such account',1,1799518754027,1799518754028,1799518754027,1799518754123,1799518759361,1,1,'20270109-181919-67e70631','',NULL,0,0,31,0,X'0141105300530053005300530053005300530053005300530053004200420054fffffff1886e09004612086576656e745f6964530a726564726976656e2d310e73656b616c692d617474656d70745301311173656b616c692d636c61696d65642d61745318323032372d30312d30395431383a31393a31342e3032375a0f73656b616c692d636f6e73756d6572530d7061796d656e74732e73686f700e73656b616c692d646965642d6174531d323032372d30312d30395431383a31393a31342e30323830323031365a0f73656b616c692d65786368616e676553001273656b616c692d66696e6765727072696e745322303134303763646533626633653435353234393836313032333838386366356137301473656b616c692d66697273742d6661696c757265531e323032372d30312d30395431383a31393a31342e3032373938303136365a0f73656b616c692d66697273742d696453012f1173656b616c692d6c65747465722d6b6579530a726564726976656e2d310c73656b616c692d7175657565530d7061796d656e74732e73686f700d73656b616c692d726561736f6e533268616e646c65207061796d656e74732e73686f702f22726564726976656e2d31223a206e6f2073756368206163636f756e741273656b616c692d726f7574696e672d6b657953087061796d656e74731173656b616c695f7265636f72645f6b65795308726564726976656e1473656b616c695f7265636f72645f6f66667365745301361773656b616c695f7265636f72645f706172746974696f6e5301301273656b616c695f7265636f72645f74696d655318323032372d30312d30395431383a31393a31332e3938375a057472616365530600ff263d202b',X'7b226e616d65223a22726564726976656e222c2276657273696f6e223a317d',1,NULL);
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
INSERT INTO sekali_dead_letter_events VALUES(1,1,1799518754032,'collected','waiting','','','','handle payments.shop/"dead-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(2,2,1799518754124,'collected','waiting','','','','handle payments.shop/"dead-2": no such account');
INSERT INTO sekali_dead_letter_events VALUES(3,3,1799518754124,'collected','waiting','','','','handle payments.shop/"redriven-1": no such account');
INSERT INTO sekali_dead_letter_events VALUES(4,3,1799518759356,'sending','sending','20270109-181919-67e70631','Dewi O''Neil','harga "salah" \ 100% ☕?','verdict: new');
INSERT INTO sekali_dead_letter_events VALUES(5,3,1799518759361,'sent','sent','20270109-181919-67e70631','','','');
CREATE TABLE sekali_runs (
    id         TEXT    NOT NULL PRIMARY KEY,
    state      TEXT    NOT NULL CHECK (state IN ('running', 'paused', 'done', 'cancelled')),
    details    TEXT    NOT NULL,
    begun_at   INTEGER NOT NULL,
    changed_at INTEGER NOT NULL
);
INSERT INTO sekali_runs VALUES('20270109-181919-67e70631','done','{"run":{"run":"20270109-181919-67e70631","state":"done","who":"Dewi O''Neil","why":"harga \"salah\" \\ 100% ☕?","queues":["payments.shop"],"looked":1,"sent":1,"resolved":0,"parked":0,"stayed":null,"failed":0,"unconfirmed":0,"fates":{"processed":0,"back":0,"open":1,"other":0}},"config":{"Filter":{"All":false,"IDs":[3],"States":null,"Queue":"","VirtualHost":"kafka","Consumer":"","Kind":"","Reason":"","Error":"","Key":"","MinAge":0,"MaxAge":0,"Headers":null,"Verdicts":null,"Run":"","UpTo":0,"Limit":0},"Rate":200,"Cap":3,"Batch":500,"AsNew":false,"AcceptUnknown":false,"TrustKey":false,"Ramp":false,"KeepGoing":false,"Lease":60000000000},"last":3,"newest":3,"bound":3,"note":{"Who":"Dewi O''Neil","Why":"harga \"salah\" \\ 100% ☕?","Stopped":false},"cancelled_live":false}',1799518759353,1799518759364);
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
INSERT INTO sekali_letter_actions VALUES(1,1799518759353,'Dewi O''Neil','harga "salah" \ 100% ☕?','redrive',0,'run 20270109-181919-67e70631: id=3',NULL,NULL);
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
INSERT INTO sekali_queued VALUES(1,'kafka','payments.shop','','',0,1799522353991,'',0,'keyless-2','c2b64ff4-0e1a-4b75-8cb9-e7f3f571ee16','sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A13.99Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A13.99115182Z&sekali-first-id=c2b64ff4-0e1a-4b75-8cb9-e7f3f571ee16%2F&sekali-last-error=handle+payments.shop%2F%22keyless-2%22%3A+busy&sekali-queue=payments.shop&sekali-retry-key=keyless-2&sekali-routing-key=payments&sekali_record_offset=7&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.987Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a226b65796c657373222c2276657273696f6e223a327d',1799518753991,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(2,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',0,1799518769336,'4Y62XVRQPBG2ENRIXMIYYKNZRV',1,'held-2','c6c34858-2a12-4ef1-9e76-723716879cc7','sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A14.001Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A14.001864821Z&sekali-first-id=c6c34858-2a12-4ef1-9e76-723716879cc7%2F&sekali-last-error=handle+payments.shop%2F%22held-2%22%3A+busy&sekali-queue=payments.shop&sekali-retry-key=held-2&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=9&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.987Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a2268656c64222c2276657273696f6e223a327d',1799518754001,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(3,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',0,1799522354008,'',2,'blocked+100%25+%E2%98%95-2','4be9caa5-c5a7-4fab-a96d-3517aa9641ef','sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A14.002Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A14.002333748Z&sekali-first-id=4be9caa5-c5a7-4fab-a96d-3517aa9641ef%2F&sekali-last-error=handle+payments.shop%2F%22blocked+100%25+%E2%98%95-2%22%3A+busy&sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-2&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=15&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.988Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a327d',1799518754008,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(4,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-3','','sekali-queue=payments.shop&sekali-retry-key=held-3&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=10&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.987Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a2268656c64222c2276657273696f6e223a337d',1799518754010,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(5,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-3','','sekali-queue=payments.shop&sekali-retry-key=held-3&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=11&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.987Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a2268656c64222c2276657273696f6e223a337d',1799518754010,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(6,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-0','','sekali-nil-payload=1&sekali-queue=payments.shop&sekali-retry-key=tombstone%7Cheld%7Cheld-0&sekali-routing-key=payments&sekali_record_key=held&sekali_record_null=true&sekali_record_offset=12&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.987Z&sekali_record_tombstone=true&trace=%00%FF%26%3D+%2B',X'',1799518754010,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(7,'kafka','payments.shop','0e9f884ce53b58979415f66d31142b37','held',1,NULL,'',0,'held-4','','sekali-queue=payments.shop&sekali-retry-key=held-4&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=13&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.988Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a2268656c64222c2276657273696f6e223a347d',1799518754010,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(11,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-3','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-3&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=16&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.988Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a337d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(12,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-4','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-4&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=17&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.989Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a347d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(13,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-5','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-5&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=18&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.989Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a357d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(14,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-6','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-6&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=19&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.989Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a367d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(15,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-7','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-7&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=20&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.989Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a377d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(16,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-8','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-8&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=21&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.99Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a387d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(17,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-9','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-9&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=22&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.99Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a397d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(18,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-10','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-10&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=23&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.99Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31307d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(19,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-11','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-11&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=24&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.995Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31317d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(20,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-12','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-12&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=25&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.995Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31327d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(21,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-13','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-13&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=26&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.996Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31337d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(22,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-14','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-14&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=27&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.996Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31347d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(23,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-15','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-15&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=28&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.996Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31357d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(24,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-16','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-16&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=29&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.997Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31367d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(25,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-17','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-17&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=30&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.997Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31377d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(26,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-18','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-18&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=31&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.997Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31387d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(27,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-19','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-19&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=32&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.997Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a31397d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(28,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-20','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-20&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=33&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.998Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32307d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(29,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-21','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-21&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=34&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.002Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32317d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(30,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-22','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-22&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=35&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.003Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32327d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(31,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-23','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-23&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=36&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.003Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32337d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(32,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-24','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-24&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=37&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.003Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32347d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(33,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-25','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-25&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=38&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.003Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32357d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(34,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-26','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-26&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=39&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.003Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32367d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(35,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-27','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-27&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=40&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.003Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32377d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(36,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-28','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-28&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=41&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.004Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32387d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(37,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-29','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-29&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=42&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.004Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a32397d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(38,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-30','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-30&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=43&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.004Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33307d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(39,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-31','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-31&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=44&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.004Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33317d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(40,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-32','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-32&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=45&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.008Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33327d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(41,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-33','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-33&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=46&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.009Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33337d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(42,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-34','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-34&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=47&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.009Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33347d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(43,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-35','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-35&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=48&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.009Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33357d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(44,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-36','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-36&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=49&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.009Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33367d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(45,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-37','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-37&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=50&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.009Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33377d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(46,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-38','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-38&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=51&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.011Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33387d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(47,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-39','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-39&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=52&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.011Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a33397d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(48,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-40','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-40&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=53&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.011Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34307d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(49,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-41','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-41&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=54&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.011Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34317d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(50,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-42','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-42&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=55&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.011Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34327d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(51,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-43','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-43&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=56&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.012Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34337d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(52,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-44','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-44&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=57&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.012Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34347d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(53,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-45','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-45&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=58&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.018Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34357d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(54,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-46','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-46&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=59&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.019Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34367d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(55,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-47','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-47&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=60&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.019Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34377d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(56,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-48','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-48&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=61&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.019Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34387d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(57,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-49','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-49&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=62&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.019Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a34397d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(58,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-50','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-50&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=63&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.02Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35307d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(59,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-51','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-51&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=64&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.02Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35317d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(60,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-52','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-52&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=65&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.021Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35327d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(61,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-53','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-53&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=66&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.021Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35337d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(62,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-54','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-54&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=67&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.021Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35347d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(63,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-55','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-55&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=68&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.021Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35357d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(64,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-56','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-56&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=69&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.021Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35367d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(65,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-57','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-57&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=70&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.022Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35377d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(66,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-58','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-58&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=71&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.022Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35387d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(67,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-59','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-59&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=72&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.022Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a35397d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(68,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-60','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-60&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=73&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.022Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36307d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(69,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-61','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-61&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=74&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.022Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36317d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(70,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-62','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-62&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=75&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.022Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36327d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(71,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-63','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-63&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=76&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.022Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36337d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(72,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-64','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-64&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=77&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.022Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36347d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(73,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-65','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-65&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=78&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.023Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36357d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(74,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-66','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-66&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=79&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.023Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36367d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(75,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-67','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-67&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=80&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.023Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36377d',1799518754030,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(76,'kafka','images.shop','7497c5c61272a6bde3e9467e9bd13dbe','poison',0,1799518766920,'LH6TESFSEZA6BXSU3TZNP56TMH',1,'poison-2','b6beda83-a4e0-499e-b72b-6cc3f8db7795','sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A14.045Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A14.045668116Z&sekali-first-id=b6beda83-a4e0-499e-b72b-6cc3f8db7795%2F&sekali-last-error=handle+images.shop%2F%22poison-2%22%3A+busy&sekali-queue=images.shop&sekali-retry-key=poison-2&sekali-routing-key=images&sekali_record_key=poison&sekali_record_offset=1&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.044Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22706f69736f6e222c2276657273696f6e223a327d',1799518754045,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(77,'kafka','images.shop','7497c5c61272a6bde3e9467e9bd13dbe','poison',1,NULL,'',0,'poison-3','','sekali-queue=images.shop&sekali-retry-key=poison-3&sekali-routing-key=images&sekali_record_key=poison&sekali_record_offset=2&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.044Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22706f69736f6e222c2276657273696f6e223a337d',1799518754046,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(78,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-68','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-68&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=81&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.023Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36387d',1799518754049,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(79,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-69','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-69&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=82&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.023Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a36397d',1799518754049,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(80,'kafka','payments.shop','24bd6c6121ad14e2d95e7166ab269470','blocked+100%25+%E2%98%95',1,NULL,'',0,'blocked+100%25+%E2%98%95-70','','sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-70&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=83&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.031Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22626c6f636b6564203130302520e29895222c2276657273696f6e223a37307d',1799518754049,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(81,'kafka','payments.shop.dlq','','',0,1799518767369,'QTUSL7W45PXUUIQZ6ZRBAU4LXQ',0,'uncollected-1','39b3bddb-5e14-4d53-8457-bfb7b5791a08','sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A17.365Z&sekali-consumer=payments.shop&sekali-died-at=2027-01-09T18%3A19%3A17.366654525Z&sekali-exchange=&sekali-fingerprint=01c4e5b62a10753a3701b61cef56cc4d2b&sekali-first-failure=2027-01-09T18%3A19%3A17.366492382Z&sekali-first-id=39b3bddb-5e14-4d53-8457-bfb7b5791a08%2F&sekali-letter-key=uncollected-1&sekali-queue=payments.shop&sekali-reason=handle+payments.shop%2F%22uncollected-1%22%3A+no+such+account&sekali-routing-key=payments&sekali_record_key=uncollected&sekali_record_offset=84&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A17.363Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22756e636f6c6c6563746564222c2276657273696f6e223a317d',1799518757368,NULL,NULL,NULL,NULL,NULL);
INSERT INTO sekali_queued VALUES(82,'kafka','payments.shop','afe719e0526dbb9c3df110129b8133a2','redrives+of+redriven',0,1799518759359,'',0,'redriven-1','463abe47-4a63-4f1b-a43e-90adfeb06cc3','sekali-first-id=463abe47-4a63-4f1b-a43e-90adfeb06cc3%2F&sekali-history=2027-01-09T18%3A19%3A14Z+failed+%22payments.shop%22+1%0A&sekali-queue=payments.shop&sekali-redrive=3&sekali-routing-key=payments&sekali_record_key=redriven&sekali_record_offset=6&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A13.987Z&trace=%00%FF%26%3D+%2B',X'7b226e616d65223a22726564726976656e222c2276657273696f6e223a317d',1799518759359,NULL,0,NULL,NULL,NULL);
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
INSERT INTO sekali_offsets VALUES('kafka','payments.shop',0,'payments','p6n6Fg6B7LBOouLtuhFLVg',2,85,'','',0,0,0,4,1799518758332,0,85,4,'',0,0,'sekali-payments-shop-omzf4vwpqfsgqqor',NULL);
INSERT INTO sekali_offsets VALUES('kafka','payments.shop',1,'payments','p6n6Fg6B7LBOouLtuhFLVg',0,1,'records-deleted','p6n6Fg6B7LBOouLtuhFLVg',1,2,4,3,1799518757335,0,1,3,'',0,0,'sekali-payments-shop-omzf4vwpqfsgqqor',NULL);
INSERT INTO sekali_offsets VALUES('kafka','images.shop',0,'images','KgNwlvp23PEL2BYeSU0TQg',0,3,'','',0,0,0,2,1799518754979,0,3,2,'',0,0,'sekali-images-shop-vyz63qycjl2jgabp',NULL);
INSERT INTO sekali_offsets VALUES('kafka','images.shop',1,'images','KgNwlvp23PEL2BYeSU0TQg',0,0,'','',0,0,0,1,1799518753978,0,0,1,'',0,0,'sekali-images-shop-vyz63qycjl2jgabp',NULL);
CREATE TABLE sekali_turns (
    id      TEXT    NOT NULL,
    holder  TEXT    NOT NULL,
    ends_at INTEGER NOT NULL,
    PRIMARY KEY (id)
);
CREATE TABLE applied (name VARCHAR(50), version INTEGER, turn INTEGER);
INSERT INTO applied VALUES('held',1,0);
INSERT INTO applied VALUES('blocked 100% ☕',1,0);
INSERT INTO applied VALUES('stopped',1,0);
INSERT INTO applied VALUES('done',1,0);
INSERT INTO applied VALUES('done',2,1);
INSERT INTO applied VALUES('poison',1,0);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('sekali_actions',2);
INSERT INTO sqlite_sequence VALUES('sekali_queued',82);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letters',3);
INSERT INTO sqlite_sequence VALUES('sekali_dead_letter_events',5);
INSERT INTO sqlite_sequence VALUES('sekali_letter_actions',1);
CREATE UNIQUE INDEX sekali_actions_claim ON sekali_actions (action_id, action_step);
CREATE INDEX sekali_actions_kind ON sekali_actions (action, consumer);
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
CREATE UNIQUE INDEX sekali_letter_actions_claim ON sekali_letter_actions (action_id, action_step);
CREATE INDEX sekali_order_held_key ON sekali_order_held (message_key);
CREATE INDEX sekali_responses_age ON sekali_responses (consumer, stored_at);
CREATE INDEX sekali_sent_at ON sekali_sent (sent_at, id);
CREATE INDEX sekali_sent_until ON sekali_sent (keep_until);
CREATE INDEX sekali_queued_due ON sekali_queued (topic, due_at, id);
CREATE INDEX sekali_queued_lane ON sekali_queued (topic, behind, lane, id);
COMMIT;
