CREATE TABLE `applied` (
  `account` varchar(50) DEFAULT NULL,
  `id` varchar(50) DEFAULT NULL,
  `turn` int(11) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`account`, `id`, `turn`) VALUES
('done', 'done-1', '0'),
('order-7', 'paid', '0');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('billing', 'order-7', '2027-01-09 18:19:48.546829', 0x01A8014DF4CA0F32EC1F755F7C582EC4C8, 0x026E25C7BC6EF308F5D4FEFB75692463A3013E75DCC0DC4D5F76ECF80C37AC60C8D105FB81B961AF456E5E0A0000000000000000),
('stock', 'done-1', '2027-01-09 18:19:48.388776', 0x0144136FA355B3678A1146AD16F7E8649E, 0x0145136FA355B3678A1146AD16F7E8649E81);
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
) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:48.099069', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'environment', '', '', '"" -> "eu/production"', NULL, NULL),
('2', '2027-01-09 18:19:48.333645', 'sekali', 'registered', 'first-ordering', 'billing', '', 'off', NULL, NULL),
('3', '2027-01-09 18:19:48.339235', 'sekali', 'registered', 'first-ordering', 'stock', '', 'off', NULL, NULL),
('4', '2027-01-09 18:19:48.956663', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'timer run', '', 'early', 'timer 1 named "", to "reminders", was due at 2150-01-01T00:00:00Z', NULL, NULL),
('5', '2027-01-09 18:19:49.114430', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'timer cancel', '', 'cancelled', 'timer 2 named "", to "reminders", was due at 2150-01-01T00:00:00Z', NULL, NULL),
('6', '2027-01-09 18:19:49.262182', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'retry run', 'stock', 'retried-1', 'retry 8 in queue "stock", attempt 2, was due at 2027-01-09T19:19:48Z', NULL, NULL);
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
('billing', 'shop', '/watermill/billing', 'json:/order', 'enforce', '2027-01-09 18:19:48.322369', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["billing.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', NULL, 'b6f634ab843a6bea {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', NULL, '2027-01-09 18:19:48.322369', '2027-01-09 18:19:48.377491', '630720000', NULL, '["billing"]', '2027-01-09 18:19:48.605908', NULL, NULL),
('stock', 'shop', '/watermill/stock', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:48.335470', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["stock.dlq"],"retry_steps":[5000000000,30000000000,120000000000,600000000000,3600000000000],"broker":"watermill"}', NULL, 'a0dec96fb4e430e9 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"opaque_pubsubs":true,"scheme":""}', NULL, '2027-01-09 18:19:48.335470', '2027-01-09 18:19:48.377491', '630720000', '2027-01-09 18:20:48.654143', '["orders"]', '2027-01-09 18:19:48.605908', NULL, NULL);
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
) ENGINE=InnoDB AUTO_INCREMENT=8 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letter_events (`id`, `letter_id`, `at`, `what`, `state`, `run_id`, `who`, `why`, `note`) VALUES
('1', '1', '2027-01-09 18:19:48.418692', 'collected', 'waiting', '', '', '', 'handle stock/"held-1": no such account'),
('2', '2', '2027-01-09 18:19:48.457256', 'collected', 'waiting', '', '', '', 'handle stock/"redriven-1": no such account'),
('3', '3', '2027-01-09 18:19:48.486895', 'collected', 'waiting', '', '', '', 'handle stock/"discarded-1": no such account'),
('4', '4', '2027-01-09 18:19:48.582338', 'collected', 'waiting', '', '', '', 'claim billing/"order-7": key was processed before with other content: the producer used one key for two messages: the message type differs; give each event its own id, or join the type to the key; if the header type, name or __TypeId__ differs between copies, set Fingerprint (not in a CQRS processor)'),
('5', '3', '2027-01-09 18:19:49.441596', 'discarded', 'discarded', '', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, ''),
('6', '2', '2027-01-09 18:19:49.492508', 'sending', 'sending', '20270109-181949-4cdf3019', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'verdict: new'),
('7', '2', '2027-01-09 18:19:49.501124', 'sent', 'sent', '20270109-181949-4cdf3019', '', '', '');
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
) ENGINE=InnoDB AUTO_INCREMENT=5 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letters (`id`, `state`, `identity`, `queue`, `virtual_host`, `source`, `consumer_name`, `message_key`, `no_key`, `fingerprint`, `guessed`, `body_print`, `reason`, `error_text`, `kind`, `shape`, `attempts`, `first_failure`, `died_at`, `claimed_at`, `collected_at`, `changed_at`, `seen`, `redrives`, `run_id`, `sent_key`, `sent_at`, `copy_of`, `merged_into`, `size`, `amqp`, `envelope`, `body`, `linked`, `key_memo`) VALUES
('1', 'waiting', '9c1b4959b00fecbfbe99e47b2bd5edba20182d07e3fdd8db10f0d77cd7c2482f', 'stock', 'watermill', 'stock.dlq', 'stock', 'held-1', '', 0x0144136FA355B3678A1146AD16F7E8649E, '0', 0x0144136FA355B3678A1146AD16F7E8649E, 'failed', 'handle stock/"held-1": no such account', '6a7e5165bcb44b51', 'handle stock/"#": no such account', '1', '2027-01-09 18:19:48.414222', '2027-01-09 18:19:48.414247', '2027-01-09 18:19:48.412903', '2027-01-09 18:19:48.418071', '2027-01-09 18:19:48.418071', '1', '0', '', '', NULL, '0', '0', '2', '0', 0x014110530668656C642D31530053005300530053005300530053005300530053004200420054FFFFFFF1886E09004610076163636F756E74530468656C64086576656E745F6964530668656C642D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A34382E3431323930335A0F73656B616C692D636F6E73756D6572530573746F636B0E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A34382E3431343234373138315A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303134343133366661333535623336373861313134366164313666376538363439651473656B616C692D66697273742D6661696C757265531D323032372D30312D30395431383A31393A34382E34313432323236395A0F73656B616C692D66697273742D696453072F68656C642D310B73656B616C692D6C616E65530468656C641273656B616C692D6C616E652D76616C75657353FC02666F726D6174372E7265636F72644B6579253238302532393D737472696E672533416B6F70692B2532362533442533412B25453225393825393526666F726D6174372E7265636F72644B6579253238312532393D627974657325334125303025464626666F726D6174372E7265636F72644B6579253238322532393D6E6F627974657325334126666F726D6174372E7265636F72644B6579253238332532393D626F6F6C2533417472756526666F726D6174372E7265636F72644B6579253238342532393D696E742533412D3126666F726D6174372E7265636F72644B6579253238352532393D696E7433322533412D3226666F726D6174372E7265636F72644B6579253238362532393D696E7436342533412D3326666F726D6174372E7265636F72644B6579253238372532393D75696E7436342533413426666F726D6174372E7265636F72644B6579253238382532393D74696D65253341323030312D30322D3033543034253341303525334130362E3030303030303030375A1173656B616C692D6C65747465722D6B6579530668656C642D310C73656B616C692D7175657565530573746F636B0D73656B616C692D726561736F6E532668616E646C652073746F636B2F2268656C642D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953066F7264657273, '{}', '1', NULL),
('2', 'sent', NULL, 'stock', 'watermill', 'stock.dlq', 'stock', 'redriven-1', '', 0x0144136FA355B3678A1146AD16F7E8649E, '0', 0x0144136FA355B3678A1146AD16F7E8649E, 'failed', 'handle stock/"redriven-1": no such account', '6a7e5165bcb44b51', 'handle stock/"#": no such account', '1', '2027-01-09 18:19:48.451502', '2027-01-09 18:19:48.451528', '2027-01-09 18:19:48.448910', '2027-01-09 18:19:48.456768', '2027-01-09 18:19:49.500778', '1', '1', '20270109-181949-4cdf3019', '', NULL, '0', '0', '2', '0', 0x014110530A726564726976656E2D31530053005300530053005300530053005300530053004200420054FFFFFFF1886E09004610076163636F756E745308726564726976656E086576656E745F6964530A726564726976656E2D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531A323032372D30312D30395431383A31393A34382E34343839315A0F73656B616C692D636F6E73756D6572530573746F636B0E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A34382E3435313532383335395A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303134343133366661333535623336373861313134366164313666376538363439651473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A34382E3435313530323532345A0F73656B616C692D66697273742D6964530B2F726564726976656E2D310B73656B616C692D6C616E655308726564726976656E1273656B616C692D6C616E652D76616C75657353FC02666F726D6174372E7265636F72644B6579253238302532393D737472696E672533416B6F70692B2532362533442533412B25453225393825393526666F726D6174372E7265636F72644B6579253238312532393D627974657325334125303025464626666F726D6174372E7265636F72644B6579253238322532393D6E6F627974657325334126666F726D6174372E7265636F72644B6579253238332532393D626F6F6C2533417472756526666F726D6174372E7265636F72644B6579253238342532393D696E742533412D3126666F726D6174372E7265636F72644B6579253238352532393D696E7433322533412D3226666F726D6174372E7265636F72644B6579253238362532393D696E7436342533412D3326666F726D6174372E7265636F72644B6579253238372532393D75696E7436342533413426666F726D6174372E7265636F72644B6579253238382532393D74696D65253341323030312D30322D3033543034253341303525334130362E3030303030303030375A1173656B616C692D6C65747465722D6B6579530A726564726976656E2D310C73656B616C692D7175657565530573746F636B0D73656B616C692D726561736F6E532A68616E646C652073746F636B2F22726564726976656E2D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953066F7264657273, '{}', '1', NULL),
('3', 'discarded', NULL, 'stock', 'watermill', 'stock.dlq', 'stock', 'discarded-1', '', 0x0144136FA355B3678A1146AD16F7E8649E, '0', 0x0144136FA355B3678A1146AD16F7E8649E, 'failed', 'handle stock/"discarded-1": no such account', '6a7e5165bcb44b51', 'handle stock/"#": no such account', '1', '2027-01-09 18:19:48.478481', '2027-01-09 18:19:48.478511', '2027-01-09 18:19:48.474506', '2027-01-09 18:19:48.480953', '2027-01-09 18:19:49.441161', '1', '0', '', '', NULL, '0', '0', '2', '0', 0x014110530B6469736361726465642D31530053005300530053005300530053005300530053004200420054FFFFFFF1886E09004610076163636F756E745309646973636172646564086576656E745F6964530B6469736361726465642D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A34382E3437343530365A0F73656B616C692D636F6E73756D6572530573746F636B0E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A34382E3437383531313130375A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303134343133366661333535623336373861313134366164313666376538363439651473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A34382E3437383438313932355A0F73656B616C692D66697273742D6964530C2F6469736361726465642D310B73656B616C692D6C616E6553096469736361726465641273656B616C692D6C616E652D76616C75657353FC02666F726D6174372E7265636F72644B6579253238302532393D737472696E672533416B6F70692B2532362533442533412B25453225393825393526666F726D6174372E7265636F72644B6579253238312532393D627974657325334125303025464626666F726D6174372E7265636F72644B6579253238322532393D6E6F627974657325334126666F726D6174372E7265636F72644B6579253238332532393D626F6F6C2533417472756526666F726D6174372E7265636F72644B6579253238342532393D696E742533412D3126666F726D6174372E7265636F72644B6579253238352532393D696E7433322533412D3226666F726D6174372E7265636F72644B6579253238362532393D696E7436342533412D3326666F726D6174372E7265636F72644B6579253238372532393D75696E7436342533413426666F726D6174372E7265636F72644B6579253238382532393D74696D65253341323030312D30322D3033543034253341303525334130362E3030303030303030375A1173656B616C692D6C65747465722D6B6579530B6469736361726465642D310C73656B616C692D7175657565530573746F636B0D73656B616C692D726561736F6E532B68616E646C652073746F636B2F226469736361726465642D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953066F7264657273, '{}', '1', NULL),
('4', 'waiting', '68191c16c0f7d0d34878b06a4cf52f885245f1b835f457c31f76693aa60f3018', 'billing', 'watermill', 'billing.dlq', 'billing', 'order-7', '', 0x01A8014DF4CA0F32EC1F755F7C582EC4C8, '0', 0x013E75DCC0DC4D5F76ECF80C37AC60C8D1, 'failed', 'claim billing/"order-7": key was processed before with other content: the producer used one key for two messages: the message type differs; give each event its own id, or join the type to the key; if the header type, name or __TypeId__ differs between copies, set Fingerprint (not in a CQRS processor)', '958c6e41358aac1b', 'claim billing/"#": key was processed before with other content: the producer used one key for two messages: the message type differs; give each event its own id, or join the type to the key; if the header type, name or __TypeId__ differs between copies, set Fingerprint (not in a CQRS processor)', '0', '2027-01-09 18:19:48.554099', '2027-01-09 18:19:48.554170', NULL, '2027-01-09 18:19:48.581829', '2027-01-09 18:19:48.581829', '1', '0', '', '', NULL, '0', '0', '19', '0', 0x014110532431306362333463632D333561312D346138362D616266382D373238313135643032623865530053005300530053005300530053005300530053004200420054FFFFFFF1886E0900460C046E616D655308526566756E6465640E73656B616C692D617474656D70745301300F73656B616C692D636F6E73756D6572530762696C6C696E670E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A34382E3535343137303431375A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303161383031346466346361306633326563316637353566376335383265633463381473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A34382E3535343039393036375A0F73656B616C692D66697273742D696453252F31306362333463632D333561312D346138362D616266382D3732383131356430326238651173656B616C692D6C65747465722D6B657953076F726465722D370C73656B616C692D7175657565530762696C6C696E670D73656B616C692D726561736F6E53AD02636C61696D2062696C6C696E672F226F726465722D37223A206B6579207761732070726F636573736564206265666F72652077697468206F7468657220636F6E74656E743A207468652070726F64756365722075736564206F6E65206B657920666F722074776F206D657373616765733A20746865206D657373616765207479706520646966666572733B20676976652065616368206576656E7420697473206F776E2069642C206F72206A6F696E20746865207479706520746F20746865206B65793B206966207468652068656164657220747970652C206E616D65206F72205F5F5479706549645F5F2064696666657273206265747765656E20636F706965732C207365742046696E6765727072696E7420286E6F7420696E206120435152532070726F636573736F72291273656B616C692D726F7574696E672D6B6579530762696C6C696E67, '{"order":"order-7"}', '1', 0x39A30A7BC9304D3A6BFE679225BA29C4);
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('billing', 0x01ABC8A60E010001010101A7C8A60E0100010101, '[{"text":"key was processed before with other content: the producer used one key for two messages: the message type differs; give each event its own id, or join the type to the key; if the header type, name or __TypeId__ differs between copies, set Fingerprint (not in a CQRS processor)","cause":"conflict","count":1,"first":"2027-01-09T18:19:48.553350723Z","last":"2027-01-09T18:19:48.553350723Z"}]', '2027-01-09 18:19:48.612101'),
('stock', 0x01ABC8A60E010004040301A7C8A60E0100040403, '[{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:48.527481977Z","last":"2027-01-09T18:19:48.527481977Z"},{"text":"no such account","cause":"rejected","count":3,"first":"2027-01-09T18:19:48.414047332Z","last":"2027-01-09T18:19:48.478296843Z"}]', '2027-01-09 18:19:48.612101');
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
('6JSF5I5UT7B5W3H6TLH6I7YN3B', 'shop', 'vm/31658', '0', '[{"part":"purge","text":"last at 2027-01-09 18:19:55Z: permission denied","since":"2027-01-09T18:19:49.515846594Z","recurs":true},{"part":"writes","text":"last at 2027-01-09 18:19:49Z: no transaction","since":"2027-01-09T18:19:49.515839909Z","recurs":true}]', '2027-01-09 18:19:55.556880', '[{"consumer":"stock","text":"updates can be lost: no lock. To fix it, lock the row. Read: SELECT. Write: UPDATE"}]', NULL, NULL),
('SXVHMKXQWDUNNFGZGD2FB6BTKY', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:48.612374', NULL, 'fd98da4591e042fd', '{"queues":{"billing":{"any type":"4fc93d6a1da6","stored retries":"-","topic billing":"-","type Paid":"b9d3b020ca34","type Refunded":"1936003e129b"},"stock":{"any type":"4fc93d6a1da6","stored retries":"-","topic orders":"-"}},"lineage":["fd98da4591e042fd"]}');
CREATE TABLE `sekali_lane_locks` (
  `id` int(11) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_lane_locks (`id`) VALUES
('173662'),
('670993');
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
) ENGINE=InnoDB AUTO_INCREMENT=3 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_letter_actions (`id`, `at`, `who`, `why`, `action`, `letters`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:49.441912', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'discarded', '1', 'key=discarded-1', NULL, NULL),
('2', '2027-01-09 18:19:49.476704', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'redrive', '0', 'run 20270109-181949-4cdf3019: key=redriven-1', NULL, NULL);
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_later (`id`, `send_at`, `name`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `created_at`, `sekali_owner`) VALUES
('1', '2027-01-09 18:19:48.954735', '', 'early', 'reminders', 'early', '_watermill_delayed_for=1077989h40m11.442523361s&_watermill_delayed_until=2027-01-09T18%3A19%3A48Z&sekali-send-publisher=partner&sekali-service=shop&', 'early', '2027-01-09 18:19:48.558794', NULL),
('3', '2150-01-01 00:00:00.000000', '', 'later', 'reminders', 'later', '_watermill_delayed_for=1077989h40m11.431628965s&_watermill_delayed_until=2150-01-01T00%3A00%3A00Z&sekali-send-publisher=partner&sekali-service=shop&', 'later', '2027-01-09 18:19:48.577236', NULL);
CREATE TABLE `sekali_outbox_numbers` (
  `counter` varbinary(255) NOT NULL,
  `last_number` bigint(20) NOT NULL,
  PRIMARY KEY (`counter`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
('-1', '{"database":"testwriteholds_mysql_db244910d7"}', '', '2027-01-09 18:19:47.950015', NULL, NULL),
('0', '406b1e72-0c59-11f2-9a0e-02fc00000001', '', '2027-01-09 18:19:47.428899', 'shop', 'eu/production'),
('1', 'id=40262b76-80aa-424f-b574-c003790bc595&keeps=1&owners=1&publishers=.e3b0c442.7f3fa48c.&service=shop&yielded=1', 'broker "watermill"', '2027-01-09 18:19:48.653557', NULL, NULL);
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
('billing', 'vm/31658', 'ended', '2027-01-09 18:19:48.607428', '2027-01-09 18:19:48.607428'),
('stock', 'vm/31658', 'ended', '2027-01-09 18:19:48.607428', '2027-01-09 18:19:48.607428');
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
) ENGINE=InnoDB AUTO_INCREMENT=12 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_queued (`id`, `broker`, `topic`, `lane`, `lane_name`, `behind`, `due_at`, `holder`, `version`, `event_id`, `uuid`, `metadata`, `payload`, `created_at`, `may_probe`, `owner_part`, `held_for`, `held_key`, `held_print`) VALUES
('1', 'watermill', 'stock', '0e9f884ce53b58979415f66d31142b37', 'held', '0', '2200-01-01 00:00:00.000000', '', '1', '', 'dead+letter+1', 'sekali-reason=hold', '', '2027-01-09 18:19:48.428702', NULL, NULL, '1', 'held-1', 'f54410417cf7dc264fec6e77bdd662fe056f44011cd7a987ecc4c9cfbf4e6441'),
('2', 'watermill', 'stock', '0e9f884ce53b58979415f66d31142b37', 'held', '1', NULL, '', '0', 'held-2', 'held-2', 'account=held&sekali-lane=held&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=held-2&sekali-routing-key=orders', '{}', '2027-01-09 18:19:48.447027', NULL, NULL, NULL, NULL, NULL),
('3', 'watermill', 'stock', 'a106f09b356bd425706d5314221ffc12', 'redriven', '0', '2200-01-01 00:00:00.000000', '', '1', '', 'dead+letter+2', 'sekali-reason=hold', '', '2027-01-09 18:19:48.465903', NULL, NULL, '2', 'redriven-1', 'f54410417cf7dc264fec6e77bdd662fe056f44011cd7a987ecc4c9cfbf4e6441'),
('4', 'watermill', 'stock', 'a106f09b356bd425706d5314221ffc12', 'redriven', '1', NULL, '', '0', 'redriven-2', 'redriven-2', 'account=redriven&sekali-lane=redriven&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=redriven-2&sekali-routing-key=orders', '{}', '2027-01-09 18:19:48.472619', NULL, NULL, NULL, NULL, NULL),
('5', 'watermill', 'stock', 'db4399dd4f2eb29bed66ddc6506d5fd5', 'discarded', '0', '2200-01-01 00:00:00.000000', '', '2', '', 'dead+letter+3', 'sekali-reason=hold', '', '2027-01-09 18:19:48.507582', NULL, NULL, '3', 'discarded-1', 'f54410417cf7dc264fec6e77bdd662fe056f44011cd7a987ecc4c9cfbf4e6441'),
('6', 'watermill', 'stock', 'db4399dd4f2eb29bed66ddc6506d5fd5', 'discarded', '1', NULL, '', '0', 'discarded-1', 'discarded-1', 'account=discarded&sekali-lane=discarded&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=discarded-1&sekali-routing-key=orders', '{}', '2027-01-09 18:19:48.514637', NULL, NULL, NULL, NULL, NULL),
('7', 'watermill', 'stock', 'db4399dd4f2eb29bed66ddc6506d5fd5', 'discarded', '1', NULL, '', '0', 'discarded-2', 'discarded-2', 'account=discarded&sekali-lane=discarded&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=discarded-2&sekali-routing-key=orders', '{}', '2027-01-09 18:19:48.525879', NULL, NULL, NULL, NULL, NULL),
('8', 'watermill', 'stock', '42b16d1167c4d8139af1ebb6daab333f', 'retried', '0', '2027-01-09 18:19:49.261765', '', '1', 'retried-1', '86c7e9df-a4df-48ba-bc6e-53c408cec352', 'account=retried&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A48.526844Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A48.527654296Z&sekali-first-id=86c7e9df-a4df-48ba-bc6e-53c408cec352%2Fretried-1&sekali-lane=retried&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-last-error=handle+stock%2F%22retried-1%22%3A+busy&sekali-queue=stock&sekali-retry-key=retried-1&sekali-routing-key=orders', '{}', '2027-01-09 18:19:48.533047', NULL, NULL, NULL, NULL, NULL),
('9', 'watermill', 'stock', '42b16d1167c4d8139af1ebb6daab333f', 'retried', '1', NULL, '', '0', 'retried-2', 'retried-2', 'account=retried&sekali-lane=retried&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-retry-key=retried-2&sekali-routing-key=orders', '{}', '2027-01-09 18:19:48.545604', NULL, NULL, NULL, NULL, NULL),
('11', 'watermill', 'stock', 'afe719e0526dbb9c3df110129b8133a2', 'redrives+of+redriven', '0', '2027-01-09 18:19:49.496656', '', '0', 'redriven-1', '8252052c-004f-44bc-8562-3eb771bb948d', 'account=redriven&sekali-first-id=8252052c-004f-44bc-8562-3eb771bb948d%2Fredriven-1&sekali-history=2027-01-09T18%3A19%3A48Z+failed+%22stock%22+1%0A&sekali-lane=redriven&sekali-lane-values=format7.recordKey%25280%2529%3Dstring%253Akopi%2B%2526%253D%253A%2B%25E2%2598%2595%26format7.recordKey%25281%2529%3Dbytes%253A%2500%25FF%26format7.recordKey%25282%2529%3Dnobytes%253A%26format7.recordKey%25283%2529%3Dbool%253Atrue%26format7.recordKey%25284%2529%3Dint%253A-1%26format7.recordKey%25285%2529%3Dint32%253A-2%26format7.recordKey%25286%2529%3Dint64%253A-3%26format7.recordKey%25287%2529%3Duint64%253A4%26format7.recordKey%25288%2529%3Dtime%253A2001-02-03T04%253A05%253A06.000000007Z&sekali-queue=stock&sekali-redrive=2&sekali-routing-key=orders', '{}', '2027-01-09 18:19:49.496656', NULL, NULL, NULL, NULL, NULL);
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
INSERT INTO sekali_runs (`id`, `state`, `details`, `begun_at`, `changed_at`) VALUES
('20270109-181949-4cdf3019', 'done', 0x7B2272756E223A7B2272756E223A2232303237303130392D3138313934392D3463646633303139222C227374617465223A22646F6E65222C2277686F223A2244657769204F274E65696C222C22776879223A226861726761205C2273616C61685C22205C5C203130302520E298953F222C22717565756573223A5B2273746F636B225D2C226C6F6F6B6564223A312C2273656E74223A312C227265736F6C766564223A302C227061726B6564223A302C22737461796564223A6E756C6C2C226661696C6564223A302C22756E636F6E6669726D6564223A302C226661746573223A7B2270726F636573736564223A302C226261636B223A302C226F70656E223A312C226F74686572223A307D7D2C22636F6E666967223A7B2246696C746572223A7B22416C6C223A66616C73652C22494473223A6E756C6C2C22537461746573223A6E756C6C2C225175657565223A22222C225669727475616C486F7374223A22222C22436F6E73756D6572223A22222C224B696E64223A22222C22526561736F6E223A22222C224572726F72223A22222C224B6579223A22726564726976656E2D31222C224D696E416765223A302C224D6178416765223A302C2248656164657273223A6E756C6C2C225665726469637473223A6E756C6C2C2252756E223A22222C225570546F223A302C224C696D6974223A307D2C2252617465223A3230302C22436170223A332C224261746368223A3530302C2241734E6577223A66616C73652C22416363657074556E6B6E6F776E223A66616C73652C2254727573744B6579223A66616C73652C2252616D70223A66616C73652C224B656570476F696E67223A66616C73652C224C65617365223A36303030303030303030307D2C226C617374223A322C226E6577657374223A322C22626F756E64223A342C226E6F7465223A7B2257686F223A2244657769204F274E65696C222C22576879223A226861726761205C2273616C61685C22205C5C203130302520E298953F222C2253746F70706564223A66616C73657D2C2263616E63656C6C65645F6C697665223A66616C73657D, '2027-01-09 18:19:49.477237', '2027-01-09 18:19:49.515420');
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
