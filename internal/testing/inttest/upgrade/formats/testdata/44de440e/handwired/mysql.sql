CREATE TABLE `applied` (
  `id` varchar(50) DEFAULT NULL,
  `attempt` int(11) DEFAULT NULL,
  `digest` varchar(64) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`id`, `attempt`, `digest`) VALUES
('by-router done', '1', 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855'),
('by-stack done', '1', 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855'),
('by-loop done', '1', 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855'),
('by-timers done', '1', 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('by-loop', 'by-loop done', '2027-01-09 18:19:56.002391', 0x0129AD37A4E2E12B090E4EFDE82CF63F59, 0x010CDA11B3D0FD89561E45AE8FB24A40820540B7CB7BEA23178C81),
('by-router', 'by-router done', '2027-01-09 18:19:55.680697', 0x01D42AE273945E62C3E73C4C9D5F4A877C, 0x018876C41E52922C8BAD49F0BEA3708D7105CABF1B11714AF18681),
('by-stack', 'by-stack done', '2027-01-09 18:19:55.881141', 0x014F28F30ED832EFB119A1C25BA91DBC71, 0x013A803BE1B763D8B45504CCDC394905EA05656CE3831180589281),
('by-timers', 'by-timers done', '2027-01-09 18:19:56.092449', 0x01CD81E3390DD702AD4C6D2B73A40B0C90, 0x0169E70A82A7E8E6AB2C4156EE3D9737CD056D041630FC9F37FB81);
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
) ENGINE=InnoDB AUTO_INCREMENT=5 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:55.642199', 'sekali', 'registered', 'first-ordering', 'by-loop', '', 'off', NULL, NULL),
('2', '2027-01-09 18:19:55.643924', 'sekali', 'registered', 'first-ordering', 'by-router', '', 'off', NULL, NULL),
('3', '2027-01-09 18:19:55.875227', 'sekali', 'registered', 'first-ordering', 'by-stack', '', 'off', NULL, NULL),
('4', '2027-01-09 18:19:56.091320', 'sekali', 'registered', 'first-ordering', 'by-timers', '', 'off', NULL, NULL);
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
('by-loop', 'shop', '/shop/by-loop', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:55.601295', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["by-loop.dlq"],"retry_steps":[3600000000000]}', NULL, 'd4fcaad633c6f97a ', NULL, '2027-01-09 18:19:55.601295', NULL, NULL, NULL, NULL, '2027-01-09 18:19:56.172785', NULL, NULL),
('by-router', 'shop', '/shop/by-router', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:55.612690', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["by-router.dlq"],"retry_steps":[3600000000000]}', NULL, '6cfa3c4d0ed20b94 ', NULL, '2027-01-09 18:19:55.612690', NULL, NULL, NULL, NULL, '2027-01-09 18:19:56.173178', NULL, NULL),
('by-stack', 'shop', '/shop/by-stack', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:55.826820', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["by-stack.dlq"],"retry_steps":[3600000000000]}', NULL, 'c7863f566b0c7e24 ', NULL, '2027-01-09 18:19:55.826820', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
('by-timers', 'shop', '/shop/by-timers', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:56.084701', '[]', NULL, '', '', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-09 18:19:56.084701', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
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
) ENGINE=InnoDB AUTO_INCREMENT=5 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letter_events (`id`, `letter_id`, `at`, `what`, `state`, `run_id`, `who`, `why`, `note`) VALUES
('1', '1', '2027-01-09 18:19:55.791392', 'collected', 'waiting', '', '', '', 'handle by-router/"by-router collected": no such account'),
('2', '2', '2027-01-09 18:19:55.978996', 'collected', 'waiting', '', '', '', 'handle by-stack/"by-stack collected": no such account'),
('3', '3', '2027-01-09 18:19:56.058406', 'collected', 'waiting', '', '', '', 'handle by-loop/"by-loop collected": no such account'),
('4', '4', '2027-01-09 18:19:56.152615', 'collected', 'waiting', '', '', '', 'handle by-timers/"by-timers collected": no such account');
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
('1', 'waiting', '27f0113af30b55c3b6e4a786ac08f2b291555a7d448864d6c38833be5f531907', 'by-router', 'shop', 'by-router.dlq', 'by-router', 'by-router collected', '', 0x01FFA818AEB4245C48292C6CE788FB7285, '0', 0x01FFA818AEB4245C48292C6CE788FB7285, 'failed', 'handle by-router/"by-router collected": no such account', 'a17eac6fb4ddb349', 'handle by-router/"#": no such account', '1', '2027-01-09 18:19:55.749443', '2027-01-09 18:19:55.749472', '2027-01-09 18:19:55.747796', '2027-01-09 18:19:55.790073', '2027-01-09 18:19:55.790073', '1', '0', '', '', NULL, '0', '0', '28', '1', 0x01411053005300530D62792D726F757465722E646C7153106170706C69636174696F6E2F6A736F6E530053005300530053005300530053004202420054FFFFFFF1886E0900460D086576656E745F6964531362792D726F7574657220636F6C6C6563746564046E616D65531362792D726F7574657220636F6C6C65637465640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A35352E3734373739365A0F73656B616C692D636F6E73756D6572530962792D726F757465720E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A35352E3734393437323538335A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303166666138313861656234323435633438323932633663653738386662373238351473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A35352E3734393434333237325A1173656B616C692D6C65747465722D6B6579531362792D726F7574657220636F6C6C65637465640C73656B616C692D7175657565530962792D726F757465720D73656B616C692D726561736F6E533768616E646C652062792D726F757465722F2262792D726F7574657220636F6C6C6563746564223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B6579530962792D726F75746572, '{"id":"by-router collected"}', '1', NULL),
('2', 'waiting', '9fad21ae2a409e2eb113f9c399a5479ecf1d54d9a99a10099c0b3ef724d1ad83', 'by-stack', 'shop', 'by-stack.dlq', 'by-stack', 'by-stack collected', '', 0x017795F8B96E4AA3E7D3D7C5022C072C45, '0', 0x017795F8B96E4AA3E7D3D7C5022C072C45, 'failed', 'handle by-stack/"by-stack collected": no such account', '7cc2e2d04d267af0', 'handle by-stack/"#": no such account', '1', '2027-01-09 18:19:55.949346', '2027-01-09 18:19:55.949422', '2027-01-09 18:19:55.946216', '2027-01-09 18:19:55.978241', '2027-01-09 18:19:55.978241', '1', '0', '', '', NULL, '0', '0', '27', '1', 0x01411053005300530C62792D737461636B2E646C7153106170706C69636174696F6E2F6A736F6E530053005300530053005300530053004202420054FFFFFFF1886E0900460D086576656E745F6964531262792D737461636B20636F6C6C6563746564046E616D65531262792D737461636B20636F6C6C65637465640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A35352E3934363231365A0F73656B616C692D636F6E73756D6572530862792D737461636B0E73656B616C692D646965642D6174531D323032372D30312D30395431383A31393A35352E39343934323230395A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303137373935663862393665346161336537643364376335303232633037326334351473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A35352E3934393334363931335A1173656B616C692D6C65747465722D6B6579531262792D737461636B20636F6C6C65637465640C73656B616C692D7175657565530862792D737461636B0D73656B616C692D726561736F6E533568616E646C652062792D737461636B2F2262792D737461636B20636F6C6C6563746564223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B6579530862792D737461636B, '{"id":"by-stack collected"}', '1', NULL),
('3', 'waiting', '897d5e2a9bd94e733afc50c7b6f519e18ae494b098cbf9e0349d013265501252', 'by-loop', 'shop', 'by-loop.dlq', 'by-loop', 'by-loop collected', '', 0x01502A1F1B73E2DCA2F1D4E23600D70E9D, '0', 0x01502A1F1B73E2DCA2F1D4E23600D70E9D, 'failed', 'handle by-loop/"by-loop collected": no such account', 'af372b49fb0a6272', 'handle by-loop/"#": no such account', '1', '2027-01-09 18:19:56.039298', '2027-01-09 18:19:56.039450', '2027-01-09 18:19:56.037719', '2027-01-09 18:19:56.056988', '2027-01-09 18:19:56.056988', '1', '0', '', '', NULL, '0', '0', '26', '1', 0x01411053005300530B62792D6C6F6F702E646C7153106170706C69636174696F6E2F6A736F6E530053005300530053005300530053004202420054FFFFFFF1886E0900460D086576656E745F6964531162792D6C6F6F7020636F6C6C6563746564046E616D65531162792D6C6F6F7020636F6C6C65637465640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A35362E3033373731395A0F73656B616C692D636F6E73756D6572530762792D6C6F6F700E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A35362E3033393435303730395A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303135303261316631623733653264636132663164346532333630306437306539641473656B616C692D66697273742D6661696C757265531D323032372D30312D30395431383A31393A35362E30333932393832365A1173656B616C692D6C65747465722D6B6579531162792D6C6F6F7020636F6C6C65637465640C73656B616C692D7175657565530762792D6C6F6F700D73656B616C692D726561736F6E533368616E646C652062792D6C6F6F702F2262792D6C6F6F7020636F6C6C6563746564223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B6579530762792D6C6F6F70, '{"id":"by-loop collected"}', '1', NULL),
('4', 'waiting', 'b6c92a2f38774db0420a017dcc4bdb4b63ca4ce87add376a947ba61f028c519c', 'by-timers', 'shop', 'by-timers.dlq', 'by-timers', 'by-timers collected', '', 0x01F947B7FF716FFC69D2E882399CBCB4B4, '0', 0x01F947B7FF716FFC69D2E882399CBCB4B4, 'failed', 'handle by-timers/"by-timers collected": no such account', '4bbbdaacebc32463', 'handle by-timers/"#": no such account', '1', '2027-01-09 18:19:56.130842', '2027-01-09 18:19:56.130885', '2027-01-09 18:19:56.130255', '2027-01-09 18:19:56.152119', '2027-01-09 18:19:56.152119', '1', '0', '', '', NULL, '0', '0', '28', '1', 0x01411053005300530D62792D74696D6572732E646C7153106170706C69636174696F6E2F6A736F6E530053005300530053005300530053004202420054FFFFFFF1886E0900460D086576656E745F6964531362792D74696D65727320636F6C6C6563746564046E616D65531362792D74696D65727320636F6C6C65637465640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A35362E3133303235355A0F73656B616C692D636F6E73756D6572530962792D74696D6572730E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A35362E3133303838353436395A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303166393437623766663731366666633639643265383832333939636263623462341473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A35362E3133303834323535335A1173656B616C692D6C65747465722D6B6579531362792D74696D65727320636F6C6C65637465640C73656B616C692D7175657565530962792D74696D6572730D73656B616C692D726561736F6E533768616E646C652062792D74696D6572732F2262792D74696D65727320636F6C6C6563746564223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B6579530962792D74696D657273, '{"id":"by-timers collected"}', '1', NULL);
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('by-loop', 0x01ABC8A60E010003030201A7C8A60E0100030302, '[{"text":"no such account","cause":"rejected","count":2,"first":"2027-01-09T18:19:56.039138544Z","last":"2027-01-09T18:19:56.06480715Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:56.020718168Z","last":"2027-01-09T18:19:56.020718168Z"}]', '2027-01-09 18:19:56.175376'),
('by-router', 0x01ABC8A60E010003030201A7C8A60E0100030302, '[{"text":"no such account","cause":"rejected","count":2,"first":"2027-01-09T18:19:55.7493024Z","last":"2027-01-09T18:19:55.800082989Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:55.730211232Z","last":"2027-01-09T18:19:55.730211232Z"}]', '2027-01-09 18:19:56.176350');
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
('C2ABGD2A4CJHCWLTOVU44GFT5E', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:56.175789', NULL, NULL, NULL),
('I6IK6EMILT76QVZGUOXLHQD5O2', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:56.176560', NULL, NULL, NULL);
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_later (`id`, `send_at`, `name`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `created_at`, `sekali_owner`) VALUES
('1', '2027-01-09 19:19:56.117504', 'sekali retry', 'by-timers+retried', 'by-timers', '', 'amqp-content-type=application%2Fjson&name=by-timers+retried&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A56.116366Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A56.117016924Z&sekali-last-error=handle+by-timers%2F%22by-timers+retried%22%3A+busy&sekali-not-before=2027-01-09T19%3A19%3A56.117021333Z&sekali-queue=by-timers&sekali-retry-key=by-timers+retried&sekali-routing-key=by-timers', '{"id":"by-timers retried"}', '2027-01-09 18:19:56.117504', NULL);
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
('0', '450795fa-0c59-11f2-9a0e-02fc00000001', '', '2027-01-09 18:19:55.165185', NULL, NULL);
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
('by-loop', 'vm/31658', 'ended', '2027-01-09 18:19:56.174453', '2027-01-09 18:19:56.174453'),
('by-router', 'vm/31658', 'ended', '2027-01-09 18:19:56.174602', '2027-01-09 18:19:56.174602');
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
('dlq', '9', '2'),
('inbox', '9', '2'),
('outbox', '9', '2');
