CREATE TABLE `applied` (
  `turn` int(11) NOT NULL,
  `name` varchar(50) NOT NULL,
  `version` int(11) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`turn`, `name`, `version`) VALUES
('1', 'printed', '0'),
('2', 'aliased', '0'),
('3', 'cloud', '0'),
('4', 'cart', '0'),
('5', 'gap', '1'),
('6', 'imported', '1'),
('7', 0x4B6F706920E298952025323001, '1'),
('8', 'counted', '1'),
('9', 'counted', '2');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('changes', '01a2fbac-cc4b-7c99-b5c8-a344bc12f74c', '2027-01-09 18:18:55.553346', 0x01BD95BAE16E4EAFFE8F90C941A9F50783, 0x01DF2273128E911328A4FD88647EDFEF1881),
('changes', '01a2fbac-cc54-7172-af60-6b1420243dc5', '2027-01-09 18:18:55.560648', 0x01A5DBEADE40826723E64756359E4C00E6, 0x01A8381DB41CAF2A29A2E150FFAAEFD81981),
('changes', 'gap/1', '2027-01-09 18:18:55.423954', 0x01C1F293B75C1F982EEEF60A6CE7B876DE, 0x01819AF2356DB7545F8659E10934A9936A81),
('changes', 'sha256:1e4d0031a4c76cc2b6689a1be3bdeaa78538a6daa226a27c1b6cf80a02acc1c7', '2027-01-09 18:18:55.488419', 0x01C8E6F5EF422F027E26E14848CECB389B, 0x01EC6ECBA0B1D08CE43B32FEE5A83F2D8581),
('charges', 'done', '2027-01-09 18:18:55.602096', 0x01256139FC054440976F2DAD9C286564FB, 0x01B5BCA3A54212839AA0AA08FC87BDEC8401268AD70EB5BC473781),
('checkouts', '/north|17', '2027-01-09 18:18:55.246601', 0x01A184604F8B68D154ACFDB723BE5C8F71, 0x011AB11EF5E3A5148B76EF521910013A3F82),
('checkouts', 'aliased', '2027-01-09 18:18:55.233055', 0x0114B5578C952511DCE85F28FA0822278B, 0x018C77E483DED8180F16CD00CC4CC84C8F81),
('checkouts', 'cart', '2027-01-09 18:18:55.249551', 0x010862C192EF5B50F617B9836AE47C6D83, 0x0141D9D9DDF0B8628B8FF1409B23ADB30901268AD70EB5BC473781),
('checkouts', 'printed', '2027-01-09 18:18:55.214745', 0x015302B22DB12E522E4785D4DC1A658F3B, 0x0119618B227A9F6E245DCDF8BE83729E8001268AD70EB5BC473781),
('imports', 'imported|1', '2027-01-09 18:18:55.436377', 0x01AE35902E2DE00E37136F49FDBD5D1B36, 0x01D597D9FD0AAEA26CB19971FA327D99B6);
CREATE TABLE `requests` (
  `body` varchar(50) NOT NULL,
  `sent_key` varchar(200) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO requests (`body`, `sent_key`) VALUES
('done: rent', 'de520ba8-0a75-46a9-997f-7d33f53aecc3'),
('key of the call: rent', 'abe2a045-51c9-4680-bc48-21f76d34f3d3'),
('steps of an SDK: deposit', 'QARQG4RUQGQI4XXIFB53B7Z37F'),
('key of an SDK: rent', '37UY5M6RJZFWIKWIC6DN3VR26G'),
('steps: deposit', 'ff6f6f0f-0176-50df-887a-8fc76be8a8d4'),
('two keys of an SDK: deposit', 'OHWR3QD2ZCQWUBMM3M6MLFISQM'),
('steps of an SDK: rent', 'NR67KW6EGMIILN36MHVPJS2KT2'),
('two keys of an SDK: rent', 'EPDZ3RAA44WF6JJEECRCUTCFZR'),
('steps: rent', '8936a699-4b03-57e9-9b8d-7bb3ad91cac7');
CREATE TABLE `sekali_actions` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `at` datetime(6) NOT NULL,
  `who` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `why` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `action` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `consumer` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `action_id` varbinary(64) DEFAULT NULL,
  `action_step` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `sekali_actions_claim` (`action_id`,`action_step`),
  KEY `sekali_actions_kind` (`action`,`consumer`)
) ENGINE=InnoDB AUTO_INCREMENT=9 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:18:54.654532', 'sekali', 'registered', 'first-ordering', 'changes', '', 'group header:sekali_group; number header:sekali_number', NULL, NULL),
('2', '2027-01-09 18:18:54.722182', 'sekali', 'registered', 'first-ordering', 'imports', '', 'group json:/name; number json:/version', NULL, NULL),
('3', '2027-01-09 18:18:54.788794', 'sekali', 'registered', 'first-ordering', 'checkouts', '', 'off', NULL, NULL),
('4', '2027-01-09 18:18:54.856161', 'sekali', 'registered', 'first-ordering', 'charges', '', 'off', NULL, NULL),
('5', '2027-01-09 18:18:54.910421', 'sekali', 'registered', 'first-ordering', 'mails', '', 'off', NULL, NULL),
('6', '2027-01-09 18:18:55.421445', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'order-start', 'changes', 'joined late', 'next number 1 -> 8', NULL, NULL),
('7', '2027-01-09 18:18:58.718206', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'calls resolve', 'mails', 'mail', 'made, with an answer of 15 bytes and metadata', NULL, NULL),
('8', '2027-01-09 18:18:59.041626', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'order-skip', 'changes', 'skipped', 'next number 1 -> 2', NULL, NULL);
CREATE TABLE `sekali_calls` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `consumer` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `fingerprint` varbinary(255) NOT NULL,
  `call_key` varbinary(36) NOT NULL,
  `requests` int(11) NOT NULL,
  `first_at` datetime(6) DEFAULT NULL,
  `key_until` datetime(6) DEFAULT NULL,
  `searchable` tinyint(1) NOT NULL,
  `until_at` datetime(6) NOT NULL,
  `ahead` bigint(20) NOT NULL,
  `state` varbinary(20) NOT NULL,
  `answer` longblob DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  `answer_metadata` longblob DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `message_key` (`message_key`,`consumer`),
  KEY `state` (`state`,`id`)
) ENGINE=InnoDB AUTO_INCREMENT=8 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_calls (`id`, `consumer`, `message_key`, `fingerprint`, `call_key`, `requests`, `first_at`, `key_until`, `searchable`, `until_at`, `ahead`, `state`, `answer`, `content_print`, `answer_metadata`) VALUES
('1', 'charges', 'done', 0x01256139FC054440976F2DAD9C286564FB, 'de520ba8-0a75-46a9-997f-7d33f53aecc3', '1', '2027-01-09 18:18:55.596059', '2126-12-16 18:18:55.596059', '0', '2027-01-09 18:18:55.604302', '-1625', 'done', NULL, 0x01B5BCA3A54212839AA0AA08FC87BDEC8401268AD70EB5BC473781, NULL),
('2', 'charges', 'key of the call', 0x01EC2C8F43678999AC2988CC24112190D9, 'abe2a045-51c9-4680-bc48-21f76d34f3d3', '1', '2027-01-09 18:18:55.624998', '2126-12-16 18:18:55.624998', '0', '2027-01-09 18:19:15.625364', '-773', 'open', '{"key":"abe2a045-51c9-4680-bc48-21f76d34f3d3","requests":1,"remembers":3153600000000000000,"keyed":true,"sent":[{"key":"abe2a045-51c9-4680-bc48-21f76d34f3d3","header":"Idempotency-Key","step":"abe2a045-51c9-4680-bc48-21f76d34f3d3","endpoint":"22541e89a9affa2df3addf3d","digest":"453eb440e6577e087230daae"}]}', 0x01B0ECC7497ED48D6788E1C6ED34CA02C801268AD70EB5BC473781, NULL),
('3', 'charges', 'steps', 0x014EC8EDE428FDE1161B6EBADE5FFCCC99, '6a631663-5740-457e-8bda-4fd8026bc6da', '1', '2027-01-09 18:18:55.630605', '2126-12-16 18:18:55.630605', '0', '2027-01-09 18:19:15.631746', '-697', 'open', '{"key":"6a631663-5740-457e-8bda-4fd8026bc6da","requests":1,"remembers":3153600000000000000,"keyed":true,"partial":true,"sent":[{"key":"ff6f6f0f-0176-50df-887a-8fc76be8a8d4","header":"Idempotency-Key","step":"ff6f6f0f-0176-50df-887a-8fc76be8a8d4","endpoint":"22541e89a9affa2df3addf3d","digest":"fd17c9803fa4bd53db129886"},{"key":"8936a699-4b03-57e9-9b8d-7bb3ad91cac7","header":"Idempotency-Key","step":"8936a699-4b03-57e9-9b8d-7bb3ad91cac7","endpoint":"22541e89a9affa2df3addf3d","digest":"2d57730f6fbfc585e932774a"}]}', 0x0132814AEE05E38A26F6A2A427C699B49E01268AD70EB5BC473781, NULL),
('4', 'charges', 'key of an SDK', 0x01487D21A0295544605805442FBEEE51AD, 'eea031b1-28db-4f00-957e-2433c608063a', '1', '2027-01-09 18:18:55.630527', '2126-12-16 18:18:55.630527', '0', '2027-01-09 18:19:15.632934', '-1627', 'open', '{"key":"eea031b1-28db-4f00-957e-2433c608063a","requests":1,"remembers":3153600000000000000,"keyed":true,"sent":[{"key":"37UY5M6RJZFWIKWIC6DN3VR26G","header":"Idempotency-Key","step":"eea031b1-28db-4f00-957e-2433c608063a","endpoint":"22541e89a9affa2df3addf3d","digest":"6a44572a33beb5ad09c456d8"}]}', 0x01C966C3E440BAFFC41A2A9695AA66933701268AD70EB5BC473781, NULL),
('5', 'charges', 'steps of an SDK', 0x01A9DBD3DA6CBDB7262AA53D166DAE03E1, '2007a19d-cdae-4da7-adb8-7622d8b58ac3', '1', '2027-01-09 18:18:55.632798', '2126-12-16 18:18:55.632798', '0', '2027-01-09 18:19:15.633364', '-2175', 'open', '{"key":"2007a19d-cdae-4da7-adb8-7622d8b58ac3","requests":1,"remembers":3153600000000000000,"keyed":true,"partial":true,"sent":[{"key":"QARQG4RUQGQI4XXIFB53B7Z37F","header":"Idempotency-Key","step":"8a48fa76-17bf-5400-af94-7db915b38a58","endpoint":"22541e89a9affa2df3addf3d","digest":"05b203cdde622eceff8442f2"},{"key":"NR67KW6EGMIILN36MHVPJS2KT2","header":"Idempotency-Key","step":"134beb38-6daa-5cff-bbd8-be6220f8679f","endpoint":"22541e89a9affa2df3addf3d","digest":"0a31856ccb310467ca38ba96"}]}', 0x018CC23DCF42E61C8BEFB246D278C4FB1901268AD70EB5BC473781, NULL),
('6', 'charges', 'two keys of an SDK', 0x013A7E31B33B31F304467EDA541F92F89B, 'f25fc0f9-4bbc-4696-84c2-6f9d9d1756e6', '1', '2027-01-09 18:18:55.632888', '2126-12-16 18:18:55.632888', '0', '2027-01-09 18:19:15.634556', '-2684', 'open', '{"key":"f25fc0f9-4bbc-4696-84c2-6f9d9d1756e6","requests":1,"remembers":3153600000000000000,"keyed":true,"partial":true,"sent":[{"key":"OHWR3QD2ZCQWUBMM3M6MLFISQM","header":"Idempotency-Key","step":"f25fc0f9-4bbc-4696-84c2-6f9d9d1756e6","endpoint":"22541e89a9affa2df3addf3d","digest":"612d90f4076c6bd7a6b05293"},{"key":"EPDZ3RAA44WF6JJEECRCUTCFZR","header":"Idempotency-Key","step":"f25fc0f9-4bbc-4696-84c2-6f9d9d1756e6","endpoint":"22541e89a9affa2df3addf3d","digest":"780dbd99cc2c01f1da9fe569"}]}', 0x0127DF992BDF1FA612F3C91BB2181AAC8C01268AD70EB5BC473781, NULL),
('7', 'mails', 'mail', 0x014A1865CFE7D0C0E89A1647CB5138C3DA, 'ecbcc6cd-3482-4ea8-ade5-472b3ef6f4bd', '1', '2027-01-09 18:18:55.708512', NULL, '0', '2027-01-09 18:18:56.709029', '-641', 'made', '{"name":"mail"}', 0x01787F93FE67C5BB83DE93C17CBA5FCB9D01268AD70EB5BC473781, 0x7B2272656365697074223A223130302520E29895227D);
CREATE TABLE `sekali_consumers` (
  `name` varbinary(100) NOT NULL,
  `service` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `queue` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `key_rule` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `mode` varchar(16) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL CHECK (`mode` in ('enforce','observe')),
  `horizon` datetime(6) NOT NULL,
  `former_names` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `paused_since` datetime(6) DEFAULT NULL,
  `paused_by` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL DEFAULT '',
  `paused_why` varchar(1000) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL DEFAULT '',
  `purger` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,
  `purger_until` datetime(6) DEFAULT NULL,
  `queue_topology` text DEFAULT NULL,
  `origin` text DEFAULT NULL,
  `broker_traits` text DEFAULT NULL,
  `retired_at` datetime(6) DEFAULT NULL,
  `first_horizon` datetime(6) DEFAULT NULL,
  `purged_at` datetime(6) DEFAULT NULL,
  `purged_keep` bigint(20) DEFAULT NULL,
  `purge_reserved_until` datetime(6) DEFAULT NULL,
  `topics` text DEFAULT NULL,
  `worked_at` datetime(6) DEFAULT NULL,
  `outages` text DEFAULT NULL,
  `sources` text DEFAULT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_consumers (`name`, `service`, `queue`, `key_rule`, `mode`, `horizon`, `former_names`, `paused_since`, `paused_by`, `paused_why`, `purger`, `purger_until`, `queue_topology`, `origin`, `broker_traits`, `retired_at`, `first_horizon`, `purged_at`, `purged_keep`, `purge_reserved_until`, `topics`, `worked_at`, `outages`, `sources`) VALUES
('changes', 'shop', '/shop/changes', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:18:54.627330', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["changes.dlq"],"retry_steps":[3600000000000]}', NULL, 'b3de17608a6fab8f {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:18:54.627330', NULL, NULL, NULL, NULL, '2027-01-09 18:18:58.938160', NULL, NULL),
('charges', 'shop', '/shop/charges', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:18:54.833350', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["charges.dlq"],"retry_steps":[3600000000000]}', NULL, 'c599ac4348b35d7c {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:18:54.833350', NULL, NULL, NULL, NULL, '2027-01-09 18:18:54.922070', NULL, NULL),
('checkouts', 'shop', '/shop/checkouts', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:18:54.774436', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["checkouts.dlq"],"retry_steps":[3600000000000]}', NULL, '38bf6cca0ff5e20d {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:18:54.774436', NULL, NULL, NULL, NULL, '2027-01-09 18:18:58.938160', NULL, NULL),
('imports', 'shop', '/shop/imports', 'join(json:/name, json:/version)', 'enforce', '2027-01-09 18:18:54.695750', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["imports.dlq"],"retry_steps":[3600000000000]}', NULL, 'c303c349a7f79632 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:18:54.695750', NULL, NULL, NULL, NULL, '2027-01-09 18:18:58.938160', NULL, NULL),
('mails', 'shop', '/shop/mails', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:18:54.885573', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["mails.dlq"],"retry_steps":[3600000000000]}', NULL, '86108f64135fdc32 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:18:54.885573', NULL, NULL, NULL, NULL, '2027-01-09 18:18:54.965367', NULL, NULL);
CREATE TABLE `sekali_crashes` (
  `subject` varbinary(32) NOT NULL,
  `owner` varbinary(64) NOT NULL,
  `alone` tinyint(1) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`subject`,`owner`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_dead_letter_events` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `letter_id` bigint(20) NOT NULL,
  `at` datetime(6) NOT NULL,
  `what` varbinary(16) NOT NULL,
  `state` varbinary(16) NOT NULL,
  `run_id` varbinary(64) NOT NULL,
  `who` mediumblob NOT NULL,
  `why` mediumblob NOT NULL,
  `note` mediumblob NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_dead_letter_events_letter` (`letter_id`,`id`)
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letter_events (`id`, `letter_id`, `at`, `what`, `state`, `run_id`, `who`, `why`, `note`) VALUES
('1', '1', '2027-01-09 18:18:55.332926', 'collected', 'waiting', '', '', '', 'handle changes/"01a2fbac-cb92-7373-9210-eb6b8ad09822": no such item (number 1 of group "broken by cart")'),
('2', '2', '2027-01-09 18:18:55.559270', 'collected', 'waiting', '', '', '', 'handle changes/"broken/1": no such item (number 1 of group "broken")'),
('3', '3', '2027-01-09 18:18:57.085063', 'collected', 'waiting', '', '', '', 'call mails/"mail": it is not known whether the call took effect: ask the other service for ecbcc6cd-3482-4ea8-ade5-472b3ef6f4bd (it may not have got this key: also search by the content of the message), then run: sekali calls resolve 7; earlier error: call mails/"mail": no answer');
CREATE TABLE `sekali_dead_letters` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `state` varbinary(16) NOT NULL CHECK (`state` in ('waiting','sending','sent','resolved','parked','discarded')),
  `identity` varbinary(64) DEFAULT NULL,
  `queue` varbinary(255) NOT NULL,
  `virtual_host` varbinary(255) NOT NULL,
  `source` varbinary(255) NOT NULL,
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `no_key` mediumblob NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `guessed` tinyint(1) NOT NULL,
  `body_print` varbinary(255) NOT NULL,
  `reason` varbinary(32) NOT NULL,
  `error_text` mediumblob NOT NULL,
  `kind` varbinary(16) NOT NULL,
  `shape` mediumblob NOT NULL,
  `attempts` bigint(20) NOT NULL,
  `first_failure` datetime(6) DEFAULT NULL,
  `died_at` datetime(6) DEFAULT NULL,
  `claimed_at` datetime(6) DEFAULT NULL,
  `collected_at` datetime(6) NOT NULL,
  `changed_at` datetime(6) NOT NULL,
  `seen` bigint(20) NOT NULL,
  `redrives` bigint(20) NOT NULL,
  `run_id` varbinary(64) NOT NULL,
  `sent_key` mediumblob NOT NULL,
  `sent_at` datetime(6) DEFAULT NULL,
  `copy_of` bigint(20) NOT NULL,
  `merged_into` bigint(20) NOT NULL,
  `size` bigint(20) NOT NULL,
  `amqp` tinyint(1) NOT NULL,
  `envelope` longblob NOT NULL,
  `body` longblob NOT NULL,
  `failed_since` datetime(6) GENERATED ALWAYS AS (coalesce(`first_failure`,`died_at`,`collected_at`)) STORED,
  `dead_since` datetime(6) GENERATED ALWAYS AS (coalesce(`died_at`,`collected_at`)) STORED,
  `linked` tinyint(1) DEFAULT NULL,
  `key_memo` blob DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `identity` (`identity`),
  KEY `sekali_dead_letters_state` (`state`,`id`),
  KEY `sekali_dead_letters_queue` (`queue`,`state`,`id`),
  KEY `sekali_dead_letters_kind` (`kind`,`id`),
  KEY `sekali_dead_letters_claim` (`consumer_name`,`message_key`),
  KEY `sekali_dead_letters_run` (`run_id`,`state`,`id`),
  KEY `sekali_dead_letters_count` (`state`,`kind`),
  KEY `sekali_dead_letters_failed` (`state`,`kind`,`failed_since`),
  KEY `sekali_dead_letters_dead` (`state`,`kind`,`dead_since`,`id`),
  KEY `sekali_dead_letters_linked` (`linked`),
  KEY `sekali_dead_letters_key` (`message_key`),
  KEY `sekali_dead_letters_changed` (`changed_at`)
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letters (`id`, `state`, `identity`, `queue`, `virtual_host`, `source`, `consumer_name`, `message_key`, `no_key`, `fingerprint`, `guessed`, `body_print`, `reason`, `error_text`, `kind`, `shape`, `attempts`, `first_failure`, `died_at`, `claimed_at`, `collected_at`, `changed_at`, `seen`, `redrives`, `run_id`, `sent_key`, `sent_at`, `copy_of`, `merged_into`, `size`, `amqp`, `envelope`, `body`, `linked`, `key_memo`) VALUES
('1', 'waiting', '4d908965d10e98361c4bc553cf0893f51253e9812fa51e7a9237e7b7c7753645', 'changes', 'shop', 'changes.dlq', 'changes', '01a2fbac-cb92-7373-9210-eb6b8ad09822', '', 0x01536060301C5D2B73D8CE1B3BC5CC299E, '0', 0x01536060301C5D2B73D8CE1B3BC5CC299E, 'failed', 'handle changes/"01a2fbac-cb92-7373-9210-eb6b8ad09822": no such item (number 1 of group "broken by cart")', 'f7f588d2b52bbe89', 'handle changes/"#": no such item (number # of group "#")', '1', '2027-01-09 18:18:55.289029', '2027-01-09 18:18:55.289066', '2027-01-09 18:18:55.282410', '2027-01-09 18:18:55.320003', '2027-01-09 18:18:55.320003', '1', '0', '', '', NULL, '0', '0', '37', '1', 0x014110532434643261646230392D383166362D346133612D383637342D3535396461356439666330335300530B6368616E6765732E646C7153106170706C69636174696F6E2F6A736F6E5300530053005300532434643261646230392D383166362D346133612D383637342D3535396461356439666330335300530053004202420054000000006B427A0F4614175F77617465726D696C6C5F6D6573736167655F75756964532434643261646230392D383166362D346133612D383637342D3535396461356439666330330E636F7272656C6174696F6E5F6964530D7669736974206F662063617274086576656E745F6964532430316132666261632D636239322D373337332D393231302D6562366238616430393832320E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531A323032372D30312D30395431383A31383A35352E32383234315A0F73656B616C692D636F6E73756D657253076368616E6765730E73656B616C692D646965642D6174531D323032372D30312D30395431383A31383A35352E32383930363639375A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303135333630363033303163356432623733643863653162336263356363323939651473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31383A35352E3238393032393832335A1173656B616C692D6C65747465722D6B6579532430316132666261632D636239322D373337332D393231302D6562366238616430393832320C73656B616C692D717565756553076368616E6765730D73656B616C692D726561736F6E536868616E646C65206368616E6765732F2230316132666261632D636239322D373337332D393231302D656236623861643039383232223A206E6F2073756368206974656D20286E756D6265722031206F662067726F7570202262726F6B656E206279206361727422291273656B616C692D726F7574696E672D6B657953076368616E6765731573656B616C695F63617573655F636F6E73756D65725309636865636B6F7574731073656B616C695F63617573655F6B65795304636172740E73656B616C695F636F756E746564532430316132666261632D636239322D373337332D393231302D6562366238616430393832320E73656B616C695F636F756E74657253186368616E6765734032303431646566392D306335392D31310C73656B616C695F67726F7570530E62726F6B656E20627920636172740D73656B616C695F6E756D626572530131, '{"name":"broken by cart","version":1}', '1', NULL),
('2', 'waiting', '81f231c6e909c44a5375df2fc435f2720e681d99b62cf7bbce95e989acf24b61', 'changes', 'shop', 'changes.dlq', 'changes', 'broken/1', '', 0x016FF4769561B369B5A0A385FC9741E95E, '0', 0x016FF4769561B369B5A0A385FC9741E95E, 'failed', 'handle changes/"broken/1": no such item (number 1 of group "broken")', 'f7f588d2b52bbe89', 'handle changes/"#": no such item (number # of group "#")', '1', '2027-01-09 18:18:55.541147', '2027-01-09 18:18:55.541186', '2027-01-09 18:18:55.536391', '2027-01-09 18:18:55.557824', '2027-01-09 18:18:55.557824', '1', '0', '', '', NULL, '0', '0', '29', '1', 0x01411053005300530B6368616E6765732E646C715300530053005300530053005300530053004200420054FFFFFFF1886E0900460E086576656E745F6964530862726F6B656E2F310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31383A35352E3533363339315A0F73656B616C692D636F6E73756D657253076368616E6765730E73656B616C692D646965642D6174531E323032372D30312D30395431383A31383A35352E3534313138363839335A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303136666634373639353631623336396235613061333835666339373431653935651473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31383A35352E3534313134373838345A1173656B616C692D6C65747465722D6B6579530862726F6B656E2F310C73656B616C692D717565756553076368616E6765730D73656B616C692D726561736F6E534468616E646C65206368616E6765732F2262726F6B656E2F31223A206E6F2073756368206974656D20286E756D6265722031206F662067726F7570202262726F6B656E22291273656B616C692D726F7574696E672D6B657953076368616E6765730C73656B616C695F67726F7570530662726F6B656E0D73656B616C695F6E756D626572530131, '{"name":"broken","version":1}', '1', NULL),
('3', 'waiting', '65b87c5c0b0afa581f46793f7f224a9ece00dfba90915e0c462b92fb89a9a17e', 'mails', 'shop', 'mails.dlq', 'mails', 'mail', '', 0x014A1865CFE7D0C0E89A1647CB5138C3DA, '0', 0x014A1865CFE7D0C0E89A1647CB5138C3DA, 'failed', 'call mails/"mail": it is not known whether the call took effect: ask the other service for ecbcc6cd-3482-4ea8-ade5-472b3ef6f4bd (it may not have got this key: also search by the content of the message), then run: sekali calls resolve 7; earlier error: call mails/"mail": no answer', '716b56b91e4f24f3', 'call #s/"#": it is not known whether the call took effect: ask the other service for # (it may not have got this key: also search by the content of the message), then run: sekali calls resolve #; earlier error: call #s/"#": no answer', '1', '2027-01-09 18:18:55.713889', '2027-01-09 18:18:57.044762', '2027-01-09 18:18:57.042227', '2027-01-09 18:18:57.079176', '2027-01-09 18:18:57.079176', '1', '0', '', '', NULL, '0', '0', '28', '1', 0x0141105300530053096D61696C732E646C71530053005300530053005300530470616964530053004200420054FFFFFFF1886E0900460D0E636F7272656C6174696F6E5F6964530D7669736974206F66206D61696C086576656E745F696453046D61696C0E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31383A35372E3034323232375A0F73656B616C692D636F6E73756D657253056D61696C730E73656B616C692D646965642D6174531E323032372D30312D30395431383A31383A35372E3034343736323034325A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303134613138363563666537643063306538396131363437636235313338633364611473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31383A35352E3731333838393934335A1173656B616C692D6C65747465722D6B657953046D61696C0C73656B616C692D717565756553056D61696C730D73656B616C692D726561736F6E53980263616C6C206D61696C732F226D61696C223A206974206973206E6F74206B6E6F776E2077686574686572207468652063616C6C20746F6F6B206566666563743A2061736B20746865206F74686572207365727669636520666F722065636263633663642D333438322D346561382D616465352D34373262336566366634626420286974206D6179206E6F74206861766520676F742074686973206B65793A20616C736F207365617263682062792074686520636F6E74656E74206F6620746865206D657373616765292C207468656E2072756E3A2073656B616C692063616C6C73207265736F6C766520373B206561726C696572206572726F723A2063616C6C206D61696C732F226D61696C223A206E6F20616E737765721273656B616C692D726F7574696E672D6B657953056D61696C73, '{"name":"mail","price":1.50}', '1', NULL);
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":2,"since":"2027-01-09T18:18:58.995219Z","seen":"2027-01-09T18:18:58.995219Z"},{"service":"shop","topic":"changes","broker":"shop","queue":"changes","waiting":1,"since":"2027-01-09T18:18:59.305053Z","seen":"2027-01-09T18:18:59.305053Z"}]', '2027-01-09 18:18:59.305416'),
('changes', 0x01AAC8A60E040003030201A7C8A60E0400030302, '[{"text":"no such item","cause":"rejected","count":2,"first":"2027-01-09T18:18:55.288835521Z","last":"2027-01-09T18:18:55.540932474Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:18:55.525810381Z","last":"2027-01-09T18:18:55.525810381Z"}]', '2027-01-09 18:18:56.443102'),
('charges', 0x01AAC8A60E010005050001A7C8A60E0100050500, '[{"text":"unexpected EOF","cause":"handler","count":5,"first":"2027-01-09T18:18:55.632574913Z","last":"2027-01-09T18:18:55.663772504Z"}]', '2027-01-09 18:18:56.443102'),
('checkouts', 0x01AAC8A60E040000000001A7C8A60E0400000000, 'null', '2027-01-09 18:18:56.443102'),
('imports', 0x01AAC8A60E010000000001A7C8A60E0100000000, 'null', '2027-01-09 18:18:56.443102'),
('mails', 0x01AAC8A60E000002010101A7C8A60E0000020101, '[{"text":"it is not known whether the call took effect: ask the other service for # (it may not have got this key: also search by the content of the message), then run: sekali calls resolve #; earlier error: call #s/\\"#\\": no answer","example":"it is not known whether the call took effect: ask the other service for # (it may not have got this key: also search by the content of the message), then run: sekali calls resolve 7; earlier error: call #s/\\"#\\": no answer","cause":"uncertain_call","count":1,"first":"2027-01-09T18:18:57.043655063Z","last":"2027-01-09T18:18:57.043655063Z"},{"text":"no answer","cause":"handler","count":1,"first":"2027-01-09T18:18:55.713683467Z","last":"2027-01-09T18:18:55.713683467Z"}]', '2027-01-09 18:18:58.956325');
CREATE TABLE `sekali_instances` (
  `id` varbinary(64) NOT NULL,
  `service` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `process` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `ended` tinyint(1) NOT NULL,
  `stalls` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  `notices` text DEFAULT NULL,
  `release_digest` varbinary(64) DEFAULT NULL,
  `release_handlers` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_instances (`id`, `service`, `process`, `ended`, `stalls`, `seen`, `notices`, `release_digest`, `release_handlers`) VALUES
('MYXDZZTIEWCHTXEEJZOO43W2KK', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:18:59.307010', NULL, NULL, NULL),
('Z5WRRZQMDNCDUA32SXT4KN7KAQ', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:18:58.995705', NULL, 'df04cf5efd1a508e', '{"queues":{"changes":{"any type":"3471306ce0ed","stored retries":"-"},"charges":{"any type":"3471306ce0ed","stored retries":"-"},"checkouts":{"any type":"3471306ce0ed","stored retries":"-"},"imports":{"any type":"3471306ce0ed","stored retries":"-"},"mails":{"any type":"3471306ce0ed","stored retries":"-"}},"lineage":["df04cf5efd1a508e"]}');
CREATE TABLE `sekali_lane_locks` (
  `id` int(11) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_lane_locks (`id`) VALUES
('383139');
CREATE TABLE `sekali_letter_actions` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `at` datetime(6) NOT NULL,
  `who` mediumblob NOT NULL,
  `why` mediumblob NOT NULL,
  `action` varbinary(32) NOT NULL,
  `letters` bigint(20) NOT NULL,
  `detail` mediumblob NOT NULL,
  `action_id` varbinary(64) DEFAULT NULL,
  `action_step` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `sekali_letter_actions_claim` (`action_id`,`action_step`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_letter_identities` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `letter_id` bigint(20) NOT NULL,
  `collected_at` datetime(6) NOT NULL,
  `consumer_name` varbinary(100) NOT NULL,
  `arrived_key` varbinary(32) NOT NULL,
  `arrived_bucket` varbinary(32) NOT NULL,
  `arrived_fingerprint` blob NOT NULL,
  `arrived_content` blob NOT NULL,
  `given_key` blob NOT NULL,
  `sent_key` varbinary(200) NOT NULL,
  `sent_bucket` varbinary(32) NOT NULL,
  `sent_fingerprint` blob NOT NULL,
  `sent_content` blob NOT NULL,
  `sent_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_letter_identities_letter` (`letter_id`),
  KEY `sekali_letter_identities_key` (`arrived_key`),
  KEY `sekali_letter_identities_arrived` (`arrived_bucket`),
  KEY `sekali_letter_identities_sent` (`sent_bucket`),
  KEY `sekali_letter_identities_claim` (`sent_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_letter_links` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `link` bigint(20) NOT NULL,
  `letter_id` bigint(20) NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_letter_links_link` (`link`,`letter_id`),
  KEY `sekali_letter_links_letter` (`letter_id`)
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_letter_links (`id`, `link`, `letter_id`) VALUES
('1', '2036433798905437221', '1'),
('3', '2594305151703698607', '3'),
('2', '5637400759333829384', '1');
CREATE TABLE `sekali_letter_originals` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `letter_id` bigint(20) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `queue` varbinary(255) NOT NULL,
  `envelope` longblob NOT NULL,
  `body` longblob NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_letter_originals_letter` (`letter_id`,`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_letter_parts` (
  `owner_id` bigint(20) NOT NULL,
  `digest` varbinary(32) NOT NULL,
  `number` int(11) NOT NULL,
  `content` mediumblob NOT NULL,
  PRIMARY KEY (`owner_id`,`digest`,`number`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_offsets` (
  `broker` varbinary(1024) NOT NULL,
  `queue` varbinary(1024) NOT NULL,
  `part` int(11) NOT NULL,
  `topic` varbinary(255) NOT NULL,
  `topic_id` varbinary(255) NOT NULL,
  `first_offset` bigint(20) NOT NULL,
  `next_offset` bigint(20) NOT NULL,
  `stopped` varbinary(255) NOT NULL,
  `found_topic_id` varbinary(255) NOT NULL,
  `found_group` bigint(20) NOT NULL,
  `found_start` bigint(20) NOT NULL,
  `found_end` bigint(20) NOT NULL,
  `version` bigint(20) NOT NULL,
  `updated_at` datetime(6) NOT NULL,
  `leader_epoch` int(11) DEFAULT NULL,
  `epoch_until` bigint(20) DEFAULT NULL,
  `epoch_version` bigint(20) DEFAULT NULL,
  `old_group` text DEFAULT NULL,
  `old_offset` bigint(20) DEFAULT NULL,
  `hand_back` smallint(6) DEFAULT NULL,
  `own_group` text DEFAULT NULL,
  `settled` longblob DEFAULT NULL,
  PRIMARY KEY (`broker`,`queue`,`part`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_order_groups` (
  `consumer` varbinary(255) NOT NULL,
  `group_key` varbinary(255) NOT NULL,
  `done` bigint(20) NOT NULL,
  `sweep_at` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`group_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_order_groups (`consumer`, `group_key`, `done`, `sweep_at`) VALUES
('changes', 0x01636F756E7465722F3338393539356134346463396463653764656536373366323433653830353234, '-2', '2027-01-09 18:18:59.041397'),
('changes', 0x01636F756E7465722F3838393865326138353532343932343735633031616136313839386665346361, '3771758550708732729', '2027-01-09 18:18:55.557242'),
('changes', 0x01636F756E7465722F6439663064633538306338653635343636306364356631316564333464376366, '-2', '2027-01-09 18:18:55.421136'),
('changes', 0x016661696C65642F6430636131313131356663653865396635333638653434356566303031376235, '1', '2027-01-09 18:18:55.525496'),
('changes', 0x016661696C65642F6437353766376234343930633365326238363233343432656336633739333230, '1', '2027-01-09 18:18:55.287936'),
('changes', 0x016661696C65642F6635323637393563393533393963656132376330353563383432633364366162, '1', '2027-01-09 18:18:55.540602'),
('changes', 0x016669727374, '1', '2027-01-09 18:18:54.666428'),
('changes', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-09 18:18:54.670477'),
('changes', 'counted', '2', '2027-01-09 18:18:56.066495'),
('changes', 'gap', '1', '2027-01-09 18:18:55.926286'),
('changes', 'joined late', '7', '2027-01-09 18:18:55.420628'),
('changes', 'sha256:39abd73e659e6667f260770a7b25bd4c837aa83a62cddfacd3343689666f1fb3', '1', '2027-01-09 18:18:55.991498'),
('changes', 'skipped', '1', '2027-01-09 18:18:59.040819'),
('imports', 0x016669727374, '1', '2027-01-09 18:18:54.731133'),
('imports', 0x0172756C65732F3030303067726F75703D6A736F6E2533412532466E616D65266E756D6265723D6A736F6E25334125324676657273696F6E, '0', '2027-01-09 18:18:54.733628'),
('imports', 'imported', '1', '2027-01-09 18:18:55.941734');
CREATE TABLE `sekali_order_held` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `consumer` varbinary(255) NOT NULL,
  `group_key` varbinary(255) NOT NULL,
  `number` bigint(20) NOT NULL,
  `digest` binary(32) NOT NULL,
  `message_key` varbinary(255) NOT NULL,
  `message` longblob NOT NULL,
  `held_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `consumer` (`consumer`,`group_key`,`number`,`digest`),
  KEY `sekali_order_held_key` (`message_key`)
) ENGINE=InnoDB AUTO_INCREMENT=10 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_order_held (`id`, `consumer`, `group_key`, `number`, `digest`, `message_key`, `message`, `held_at`) VALUES
('1', 'changes', 'gap', '4', 0x33F2C83DC35BCD45E1997CC15D910C3EDE70060BAA55A2AA661551B199B8BED3, 'gap/4', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FFE7FF800204086576656E745F6964056761702F340C73656B616C695F67726F7570036761700D73656B616C695F6E756D626572013410616D71702D726F7574696E672D6B6579076368616E676573011A7B226E616D65223A22676170222C2276657273696F6E223A347D030101076368616E67657302076368616E67657301000101057461626C6503000203086576656E745F69640206737472696E670C0700056761702F340200000C73656B616C695F67726F75700206737472696E670C0500036761700200000D73656B616C695F6E756D6265720206737472696E670C030001340200000000, '2027-01-09 18:18:55.443242'),
('2', 'imports', 'imported', '3', 0x562169F116721396574CB9A150F0A0FF9E2751B5ED1C31309DE2E83DBE9906BB, 'imported|3', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF88000062FF80020110616D71702D726F7574696E672D6B657907696D706F727473011F7B226E616D65223A22696D706F72746564222C2276657273696F6E223A337D03010107696D706F7274730207696D706F72747301000101057461626C65030002000000, '2027-01-09 18:18:55.463844'),
('3', 'changes', 'gap', '3', 0x11209D22789098699F8291D5075B5540AC5037B6054AF6E1BE8F17994BC09427, 'gap/3', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FFE7FF8002040D73656B616C695F6E756D6265720133086576656E745F6964056761702F3310616D71702D726F7574696E672D6B6579076368616E6765730C73656B616C695F67726F757003676170011A7B226E616D65223A22676170222C2276657273696F6E223A337D030101076368616E67657302076368616E67657301000101057461626C6503000203086576656E745F69640206737472696E670C0700056761702F330200000C73656B616C695F67726F75700206737472696E670C0500036761700200000D73656B616C695F6E756D6265720206737472696E670C030001330200000000, '2027-01-09 18:18:55.464684'),
('5', 'changes', 'sha256:39abd73e659e6667f260770a7b25bd4c837aa83a62cddfacd3343689666f1fb3', '3', 0x2F3BEB633F08C10ECF263E91E275EB9DED71FE01F3842CA9EDA2CF284786AF9F, 'sha256:543ef25ab9707d7c10bb39a3916ca374f7687c962017e62da9ed78a13b90e48f', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FE011EFF8002040C73656B616C695F67726F75700D4B6F706920E2989520253230010D73656B616C695F6E756D6265720133086576656E745F69640F4B6F706920E2989520253230012F3310616D71702D726F7574696E672D6B6579076368616E67657301297B226E616D65223A224B6F706920E29895202532305C7530303031222C2276657273696F6E223A337D030101076368616E67657302076368616E67657301000101057461626C6503000203086576656E745F69640206737472696E670C11000F4B6F706920E2989520253230012F330200000C73656B616C695F67726F75700206737472696E670C0F000D4B6F706920E2989520253230010200000D73656B616C695F6E756D6265720206737472696E670C030001330200000000, '2027-01-09 18:18:55.499905'),
('6', 'changes', 'typed', '2', 0x8FB3CD6F54EE9454BE3C9EF4360CA5883F6B1FD7F1D8F0D55B1007AE1D115201, 'typed/2', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FE0494FF8001036D2D31011B046E616D6505747970656410616D71702D726F7574696E672D6B6579076368616E67657305656D707479000474696D6514323032302D30322D30335430343A30353A30365A11616D71702D636F6E74656E742D74797065186170706C69636174696F6E2F6F637465742D73747265616D13616D71702D636F7272656C6174696F6E2D696403632D3107666C6F6174333203302E310D73656B616C695F6E756D626572013205696E743136032D313615616D71702D636F6E74656E742D656E636F64696E67086964656E746974790D616D71702D7265706C792D746F07616E737765727309616D71702D74797065056F7264657205696E743634133436313136383630313834323733383739303512616D71702D64656C69766572792D6D6F6465013204627974650332303004696E7438022D3805696E743332032D33320C73656B616C695F67726F75700574797065640F616D71702D6D6573736167652D6964036D2D310D616D71702D7072696F72697479013307646563696D616C062D31392E39390562797465730200FF04626F6F6C04747275650B616D71702D6170702D69640474696C6C07666C6F6174363403302E310E616D71702D74696D657374616D7014323032302D30322D30335430343A30353A30365A086576656E745F69640774797065642F32011C7B226E616D65223A227479706564222C2276657273696F6E223A327D030101076368616E67657302076368616E6765730101186170706C69636174696F6E2F6F637465742D73747265616D01086964656E74697479010201030103632D310107616E737765727302036D2D31010F010000000ED5C992F200000000000001056F72646572020474696C6C000101057461626C65030002130C73656B616C695F67726F75700206737472696E670C07000574797065640200000D73656B616C695F6E756D6265720206737472696E670C0300013202000005696E7431360205696E7431360402001F020000057461626C6501057461626C650300020105696E6E657201057461626C650300020104746578740206737472696E670C060004FFE2989502000000000462797465020575696E7438060300FFC802000005627974657302075B5D75696E74380A04000200FF02000004626F6F6C0204626F6F6C0202000102000007666C6F617433320207666C6F61743332080700FBA09999B93F02000004696E74380204696E74380402000F0200000474696D65010474696D65020F010000000ED5C992F200000000000001000007666C6F617436340207666C6F61743634080A00F89A9999999999B93F020000086576656E745F69640206737472696E670C09000774797065642F3202000005696E7436340205696E743634040A00F88000000000000002020000046E616D650206737472696E670C070005747970656402000005617272617901046C697374030001020206737472696E670C030001610200000205696E743332040200020200000005656D7074790206737472696E670C02000002000007646563696D616C0107646563696D616C03010201FE0F9D0000036E696C04000005696E7433320205696E7433320402003F0200000000, '2027-01-09 18:18:55.508906'),
('7', 'changes', 'skipped', '2', 0x3CA27732BAC33AF846981B9228A6C594D56B8E839A75DB6F09D6E6F38F584794, 'skipped/2', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FFFBFF8002040C73656B616C695F67726F757007736B69707065640D73656B616C695F6E756D626572013210616D71702D726F7574696E672D6B6579076368616E676573086576656E745F696409736B69707065642F32011E7B226E616D65223A22736B6970706564222C2276657273696F6E223A327D030101076368616E67657302076368616E67657301000101057461626C6503000203086576656E745F69640206737472696E670C0B0009736B69707065642F320200000C73656B616C695F67726F75700206737472696E670C090007736B69707065640200000D73656B616C695F6E756D6265720206737472696E670C030001320200000000, '2027-01-09 18:18:55.517863'),
('8', 'changes', 'retried', '2', 0x910E54B539511209033775F4C609ED0420D5F078DF718B115331023D14176549, 'retried/2', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FFFBFF8002040D73656B616C695F6E756D626572013210616D71702D726F7574696E672D6B6579076368616E676573086576656E745F696409726574726965642F320C73656B616C695F67726F75700772657472696564011E7B226E616D65223A2272657472696564222C2276657273696F6E223A327D030101076368616E67657302076368616E67657301000101057461626C65030002030C73656B616C695F67726F75700206737472696E670C090007726574726965640200000D73656B616C695F6E756D6265720206737472696E670C03000132020000086576656E745F69640206737472696E670C0B0009726574726965642F320200000000, '2027-01-09 18:18:55.533105'),
('9', 'changes', 'broken', '2', 0x859ED3D21AAE2CD1CDCA28FA0710AF303AB2965F99870ECC40FB990A90D8EEB9, 'broken/2', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FFF6FF8002040C73656B616C695F67726F75700662726F6B656E0D73656B616C695F6E756D6265720132086576656E745F69640862726F6B656E2F3210616D71702D726F7574696E672D6B6579076368616E676573011D7B226E616D65223A2262726F6B656E222C2276657273696F6E223A327D030101076368616E67657302076368616E67657301000101057461626C6503000203086576656E745F69640206737472696E670C0A000862726F6B656E2F320200000C73656B616C695F67726F75700206737472696E670C08000662726F6B656E0200000D73656B616C695F6E756D6265720206737472696E670C030001320200000000, '2027-01-09 18:18:55.548414');
CREATE TABLE `sekali_outbox` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `event_id` blob NOT NULL,
  `topic` blob NOT NULL,
  `uuid` blob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `created_at` datetime(6) NOT NULL DEFAULT utc_timestamp(6),
  `sekali_owner` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB AUTO_INCREMENT=9 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `created_at`, `sekali_owner`) VALUES
('7', '01a2fbac-db6c-7c78-a966-7d13324bc1ad', 'changes', '273abb76-e7b1-4d57-a758-c925ef13006d', 'amqp-content-type=application%2Fjson&sekali_counted=01a2fbac-db6c-7c78-a966-7d13324bc1ad&sekali_counter=changes%402041def9-0c59-11&sekali_group=counted&sekali_number=4', '{"name":"counted","version":4}', '2027-01-09 18:18:59.312275', 'shop'),
('8', 'event+billing+now', 'events', 'uuid-billing+now', 'a%26b%3Dc=100%25+%E2%98%95%2B%0A&name=billing+now', 0x62696C6C696E67206E6F7700FF275CE29895, '2027-01-09 18:18:59.320233', 'billing');
CREATE TABLE `sekali_outbox_aside` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `event_id` blob NOT NULL,
  `topic` blob NOT NULL,
  `uuid` blob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `created_at` datetime(6) NOT NULL,
  `refused_at` datetime(6) NOT NULL,
  `reason` blob NOT NULL,
  `sekali_owner` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_outbox_later` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `send_at` datetime(6) NOT NULL,
  `name` varbinary(255) NOT NULL,
  `event_id` blob NOT NULL,
  `topic` blob NOT NULL,
  `uuid` blob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `created_at` datetime(6) NOT NULL DEFAULT utc_timestamp(6),
  `sekali_owner` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_outbox_later_at` (`send_at`,`id`),
  KEY `sekali_outbox_later_name` (`name`)
) ENGINE=InnoDB AUTO_INCREMENT=5 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_later (`id`, `send_at`, `name`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `created_at`, `sekali_owner`) VALUES
('1', '2020-02-03 04:05:06.000000', 0x64756520E29895, 'event+shop+due', 'events', 'uuid-shop+due', 'a%26b%3Dc=100%25+%E2%98%95%2B%0A&name=shop+due', 0x73686F702064756500FF275CE29895, '2027-01-09 18:18:59.313361', 'shop'),
('2', '2220-02-03 04:05:06.000000', 0x6C6174657220E29895, 'event+shop+later', 'events', 'uuid-shop+later', 'a%26b%3Dc=100%25+%E2%98%95%2B%0A&name=shop+later', 0x73686F70206C6174657200FF275CE29895, '2027-01-09 18:18:59.317606', 'shop'),
('3', '2020-02-03 04:05:06.000000', 0x64756520E29895, 'event+billing+due', 'events', 'uuid-billing+due', 'a%26b%3Dc=100%25+%E2%98%95%2B%0A&name=billing+due', 0x62696C6C696E672064756500FF275CE29895, '2027-01-09 18:18:59.318530', 'billing'),
('4', '2220-02-03 04:05:06.000000', 0x6C6174657220E29895, 'event+billing+later', 'events', 'uuid-billing+later', 'a%26b%3Dc=100%25+%E2%98%95%2B%0A&name=billing+later', 0x62696C6C696E67206C6174657200FF275CE29895, '2027-01-09 18:18:59.319507', 'billing');
CREATE TABLE `sekali_outbox_numbers` (
  `counter` varbinary(255) NOT NULL,
  `last_number` bigint(20) NOT NULL,
  PRIMARY KEY (`counter`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_numbers (`counter`, `last_number`) VALUES
('0bd4fb7fffff096ca2f98f9a694b6a3592ad4206419e58b2e7953226e4a98658', '4'),
('60c4b82e41543dd93a217fed9ca9ec52e39b8854ced40c413ecda54c95713d0d', '1'),
('cc789d0991d1171279cb3f9cf5abf14f19f133275f65e759bb738e23dfbb4925', '1');
CREATE TABLE `sekali_outbox_relay` (
  `id` int(11) NOT NULL,
  `holder` blob NOT NULL,
  `target` blob NOT NULL,
  `until` datetime(6) NOT NULL,
  `environment_services` blob DEFAULT NULL,
  `environment` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_relay (`id`, `holder`, `target`, `until`, `environment_services`, `environment`) VALUES
('-1', '{"database":"testwriteservice_mysql_0589f92ea9","services":[{"service":"shop","servers":["vm:23839"],"brokers":["08fecde1658e"]}]}', '', '2027-01-09 18:18:53.961361', NULL, NULL),
('0', '2041def9-0c59-11f2-9a0e-02fc00000001', '', '2027-01-09 18:18:53.471496', NULL, NULL);
CREATE TABLE `sekali_outbox_topics` (
  `id` bigint(20) NOT NULL,
  `topic` blob NOT NULL,
  `sekali_owner` varbinary(64) DEFAULT NULL,
  `routed_at` datetime(6) DEFAULT NULL,
  `dropped` bigint(20) NOT NULL,
  `allowed` bigint(20) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_processes` (
  `consumer` varbinary(100) NOT NULL,
  `process` varbinary(200) NOT NULL,
  `stopped` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`process`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_processes (`consumer`, `process`, `stopped`, `since`, `seen`) VALUES
('changes', 'vm/31658', 'ended', '2027-01-09 18:18:58.951699', '2027-01-09 18:18:58.951699'),
('charges', 'vm/31658', 'ended', '2027-01-09 18:18:58.963411', '2027-01-09 18:18:58.963411'),
('checkouts', 'vm/31658', 'ended', '2027-01-09 18:18:58.951699', '2027-01-09 18:18:58.951699'),
('imports', 'vm/31658', 'ended', '2027-01-09 18:18:58.951699', '2027-01-09 18:18:58.951699'),
('mails', 'vm/31658', 'ended', '2027-01-09 18:18:58.975958', '2027-01-09 18:18:58.975958');
CREATE TABLE `sekali_queued` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `broker` varbinary(1024) NOT NULL,
  `topic` varbinary(1024) NOT NULL,
  `lane` varbinary(32) NOT NULL,
  `lane_name` longblob NOT NULL,
  `behind` smallint(6) NOT NULL,
  `due_at` datetime(6) DEFAULT NULL,
  `holder` varbinary(32) NOT NULL DEFAULT '',
  `version` bigint(20) NOT NULL DEFAULT 0,
  `event_id` longblob NOT NULL,
  `uuid` longblob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `created_at` datetime(6) NOT NULL,
  `may_probe` smallint(6) DEFAULT NULL,
  `owner_part` int(11) DEFAULT NULL,
  `held_for` bigint(20) DEFAULT NULL,
  `held_key` blob DEFAULT NULL,
  `held_print` blob DEFAULT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_queued_due` (`topic`,`due_at`,`id`),
  KEY `sekali_queued_lane` (`topic`,`behind`,`lane`,`id`)
) ENGINE=InnoDB AUTO_INCREMENT=76 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_queued (`id`, `broker`, `topic`, `lane`, `lane_name`, `behind`, `due_at`, `holder`, `version`, `event_id`, `uuid`, `metadata`, `payload`, `created_at`, `may_probe`, `owner_part`, `held_for`, `held_key`, `held_print`) VALUES
('67', 'shop', 'changes', '', '', '0', '2027-01-09 19:18:55.526727', '', '0', 'retried%2F1', '', 'amqp-routing-key=changes&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A18%3A55.521346Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-I_4AGAQEHY2hhbmdlcwIHY2hhbmdlcwEAAQEFdGFibGUDAAIDDHNla2FsaV9ncm91cAIGc3RyaW5nDAkAB3JldHJpZWQCAAAIZXZlbnRfaWQCBnN0cmluZwwLAAlyZXRyaWVkLzECAAANc2VrYWxpX251bWJlcgIGc3RyaW5nDAMAATECAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A18%3A55.526008978Z&sekali-last-error=handle+changes%2F%22retried%2F1%22%3A+busy&sekali-queue=changes&sekali-retry-key=retried%2F1&sekali-routing-key=changes&sekali_group=retried&sekali_number=1', '{"name":"retried","version":1}', '2027-01-09 18:18:55.526727', NULL, NULL, NULL, NULL, NULL),
('69', 'shop', 'charges', '', '', '0', '2027-01-09 19:18:55.635058', '', '0', 'key+of+the+call', '', 'amqp-routing-key=charges&amqp-type=paid&correlation_id=visit+of+key+of+the+call&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A18%3A55.624998Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-J_4AGAQEHY2hhcmdlcwIHY2hhcmdlcwEKBHBhaWQAAQEFdGFibGUDAAICDmNvcnJlbGF0aW9uX2lkAgZzdHJpbmcMGgAYdmlzaXQgb2Yga2V5IG9mIHRoZSBjYWxsAgAACGV2ZW50X2lkAgZzdHJpbmcMEQAPa2V5IG9mIHRoZSBjYWxsAgAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A18%3A55.632783047Z&sekali-last-error=call+charges%2F%22key+of+the+call%22%3A+unexpected+EOF&sekali-queue=charges&sekali-retry-key=key+of+the+call&sekali-routing-key=charges', '{"name":"key of the call","price":1.50}', '2027-01-09 18:18:55.635058', NULL, NULL, NULL, NULL, NULL),
('70', 'shop', 'charges', '', '', '0', '2027-01-09 19:18:55.654726', '', '0', 'key+of+an+SDK', '', 'amqp-routing-key=charges&amqp-type=paid&correlation_id=visit+of+key+of+an+SDK&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A18%3A55.630527Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-F_4AGAQEHY2hhcmdlcwIHY2hhcmdlcwEKBHBhaWQAAQEFdGFibGUDAAICCGV2ZW50X2lkAgZzdHJpbmcMDwANa2V5IG9mIGFuIFNESwIAAA5jb3JyZWxhdGlvbl9pZAIGc3RyaW5nDBgAFnZpc2l0IG9mIGtleSBvZiBhbiBTREsCAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A18%3A55.652773537Z&sekali-last-error=call+charges%2F%22key+of+an+SDK%22%3A+unexpected+EOF&sekali-queue=charges&sekali-retry-key=key+of+an+SDK&sekali-routing-key=charges', '{"name":"key of an SDK","price":1.50}', '2027-01-09 18:18:55.654726', NULL, NULL, NULL, NULL, NULL),
('71', 'shop', 'charges', '', '', '0', '2027-01-09 19:18:55.664992', '', '0', 'two+keys+of+an+SDK', '', 'amqp-routing-key=charges&amqp-type=paid&correlation_id=visit+of+two+keys+of+an+SDK&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A18%3A55.632888Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-P_4AGAQEHY2hhcmdlcwIHY2hhcmdlcwEKBHBhaWQAAQEFdGFibGUDAAICDmNvcnJlbGF0aW9uX2lkAgZzdHJpbmcMHQAbdmlzaXQgb2YgdHdvIGtleXMgb2YgYW4gU0RLAgAACGV2ZW50X2lkAgZzdHJpbmcMFAASdHdvIGtleXMgb2YgYW4gU0RLAgAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A18%3A55.659291642Z&sekali-last-error=call+charges%2F%22two+keys+of+an+SDK%22%3A+unexpected+EOF&sekali-queue=charges&sekali-retry-key=two+keys+of+an+SDK&sekali-routing-key=charges', '{"name":"two keys of an SDK","price":1.50}', '2027-01-09 18:18:55.664992', NULL, NULL, NULL, NULL, NULL),
('72', 'shop', 'charges', '', '', '0', '2027-01-09 19:18:55.666167', '', '0', 'steps+of+an+SDK', '', 'amqp-routing-key=charges&amqp-type=paid&correlation_id=visit+of+steps+of+an+SDK&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A18%3A55.632798Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-J_4AGAQEHY2hhcmdlcwIHY2hhcmdlcwEKBHBhaWQAAQEFdGFibGUDAAICDmNvcnJlbGF0aW9uX2lkAgZzdHJpbmcMGgAYdmlzaXQgb2Ygc3RlcHMgb2YgYW4gU0RLAgAACGV2ZW50X2lkAgZzdHJpbmcMEQAPc3RlcHMgb2YgYW4gU0RLAgAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A18%3A55.662801168Z&sekali-last-error=call+charges%2F%22steps+of+an+SDK%22%3A+unexpected+EOF&sekali-queue=charges&sekali-retry-key=steps+of+an+SDK&sekali-routing-key=charges', '{"name":"steps of an SDK","price":1.50}', '2027-01-09 18:18:55.666167', NULL, NULL, NULL, NULL, NULL),
('73', 'shop', 'charges', '', '', '0', '2027-01-09 19:18:55.667231', '', '0', 'steps', '', 'amqp-routing-key=charges&amqp-type=paid&correlation_id=visit+of+steps&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A18%3A55.630605Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAHX_gAYBAQdjaGFyZ2VzAgdjaGFyZ2VzAQoEcGFpZAABAQV0YWJsZQMAAgIIZXZlbnRfaWQCBnN0cmluZwwHAAVzdGVwcwIAAA5jb3JyZWxhdGlvbl9pZAIGc3RyaW5nDBAADnZpc2l0IG9mIHN0ZXBzAgAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A18%3A55.663973015Z&sekali-last-error=call+charges%2F%22steps%22%3A+unexpected+EOF&sekali-queue=charges&sekali-retry-key=steps&sekali-routing-key=charges', '{"name":"steps","price":1.50}', '2027-01-09 18:18:55.667231', NULL, NULL, NULL, NULL, NULL);
CREATE TABLE `sekali_queued_parts` (
  `owner_id` bigint(20) NOT NULL,
  `digest` varbinary(32) NOT NULL,
  `number` int(11) NOT NULL,
  `content` mediumblob NOT NULL,
  PRIMARY KEY (`owner_id`,`digest`,`number`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_receipts` (
  `consumer` varbinary(255) NOT NULL,
  `event_id` varbinary(255) NOT NULL,
  `message_key` varbinary(255) NOT NULL,
  `skipped` tinyint(1) NOT NULL,
  `retry_at` datetime(6) DEFAULT NULL,
  `noted_at` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`event_id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_responses` (
  `message_key` varbinary(255) NOT NULL,
  `consumer` varbinary(255) NOT NULL,
  `fingerprint` varbinary(255) NOT NULL,
  `status` int(11) NOT NULL,
  `header` longblob NOT NULL,
  `body` longblob NOT NULL,
  `stored_at` datetime(6) NOT NULL,
  PRIMARY KEY (`message_key`,`consumer`),
  KEY `sekali_responses_age` (`consumer`,`stored_at`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_restores` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `restored_at` datetime(6) NOT NULL,
  `phase` blob NOT NULL,
  `changed_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_run_leases` (
  `queue` varbinary(255) NOT NULL,
  `run_id` varbinary(64) NOT NULL,
  `owner` varbinary(64) NOT NULL,
  `until` datetime(6) NOT NULL,
  PRIMARY KEY (`queue`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_runs` (
  `id` varbinary(64) NOT NULL,
  `state` varbinary(16) NOT NULL CHECK (`state` in ('running','paused','done','cancelled')),
  `details` mediumblob NOT NULL,
  `begun_at` datetime(6) NOT NULL,
  `changed_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_schema` (
  `component` varchar(32) NOT NULL,
  `version` int(11) NOT NULL,
  `oldest_reader` int(11) NOT NULL,
  PRIMARY KEY (`component`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_schema (`component`, `version`, `oldest_reader`) VALUES
('calls', '9', '2'),
('dlq', '9', '2'),
('endpoint', '9', '2'),
('inbox', '9', '2'),
('order', '9', '2'),
('outbox', '9', '2'),
('queues', '9', '2'),
('replay', '9', '2');
CREATE TABLE `sekali_sent` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `event_id` blob NOT NULL,
  `topic` blob NOT NULL,
  `uuid` blob NOT NULL,
  `metadata` longblob NOT NULL,
  `payload` longblob NOT NULL,
  `broker` blob NOT NULL,
  `sent_at` datetime(6) NOT NULL,
  `keep_until` datetime(6) NOT NULL,
  PRIMARY KEY (`id`),
  KEY `sekali_sent_at` (`sent_at`,`id`),
  KEY `sekali_sent_until` (`keep_until`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_subscriptions` (
  `consumer` varbinary(255) NOT NULL,
  `topic` varbinary(255) NOT NULL,
  `broker` blob NOT NULL,
  `outbox_owner` blob NOT NULL,
  `first_horizon` datetime(6) DEFAULT NULL,
  `derives_since` datetime(6) DEFAULT NULL,
  PRIMARY KEY (`consumer`,`topic`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
CREATE TABLE `sekali_turns` (
  `id` varbinary(32) NOT NULL,
  `holder` varbinary(32) NOT NULL,
  `ends_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
