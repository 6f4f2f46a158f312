CREATE TABLE `applied` (
  `name` varchar(50) DEFAULT NULL,
  `version` int(11) DEFAULT NULL,
  `turn` int(11) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`name`, `version`, `turn`) VALUES
('done', '1', '0'),
('stopped', '1', '0'),
('held', '1', '0'),
('done', '2', '1'),
(0x626C6F636B6564203130302520E29895, '1', '0'),
('poison', '1', '0');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('images.shop', 'poison-1', '2027-01-09 18:19:14.696959', 0x01BE62AE6213253C41E5677018594B797F, 0x01329114F633D2479462E00B253F5B8DEF81),
('payments.shop', 0x626C6F636B6564203130302520E298952D31, '2027-01-09 18:19:14.666980', 0x01C493DF521C8FC156A06564FDB96CD08E, 0x014D49DBC3C749D18DCD0BBE49C0C1730781),
('payments.shop', 'done-1', '2027-01-09 18:19:14.632276', 0x01161407C679EE922FAA65F00F52AF27B0, 0x0145704FA0661EB5D4DEE8D7EF8CDD7DB381),
('payments.shop', 'done-2', '2027-01-09 18:19:14.661720', 0x0174C211F41F5D2BE0DE653216D681336C, 0x010452E00E3EFD2F4156E1F916DBB62FAC81),
('payments.shop', 'held-1', '2027-01-09 18:19:14.652832', 0x015B5D393A7907F6872FCAF8603690617E, 0x010CE51995CF54CC48B2EB7015603BBBF981),
('payments.shop', 'stopped-1', '2027-01-09 18:19:14.629325', 0x01EA29A6D16C45502FA0E927EB117F79F7, 0x01A685451BCBB40757A3B3057C6A4A76D981);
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
) ENGINE=InnoDB AUTO_INCREMENT=3 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:14.509339', 'sekali', 'registered', 'first-ordering', 'payments.shop', '', 'off', NULL, NULL),
('2', '2027-01-09 18:19:14.581729', 'sekali', 'registered', 'first-ordering', 'images.shop', '', 'off', NULL, NULL);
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
('images.shop', 'shop', '/kafka/images.shop', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:14.544998', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["images.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}', NULL, 'b7267d5fac245262 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}', NULL, '2027-01-09 18:19:14.544998', NULL, NULL, NULL, NULL, '2027-01-09 18:19:15.664759', NULL, NULL),
('payments.shop', 'shop', '/kafka/payments.shop', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:14.489489', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["payments.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}', NULL, 'a4c8e3e66aa30293 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}', NULL, '2027-01-09 18:19:14.489489', NULL, NULL, NULL, NULL, '2027-01-09 18:19:15.664759', NULL, NULL);
CREATE TABLE `sekali_crashes` (
  `subject` varbinary(32) NOT NULL,
  `owner` varbinary(64) NOT NULL,
  `alone` tinyint(1) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`subject`,`owner`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_crashes (`subject`, `owner`, `alone`, `seen`) VALUES
('05c8b37331fa5a8efe250a9fe7ac2254', '2KKD72HIYFE5T4VTIA2PNKPPBV7KE4FRZ5OJLCISJ5OXGDMGAYIY', '0', '2027-01-09 18:19:17.761732'),
('05c8b37331fa5a8efe250a9fe7ac2254', '37UNWINT2ZBSGITRI3FOMELTTG42XX5U6352GPRQWELPNKQUCFGT', '0', '2027-01-09 18:19:18.639601'),
('05c8b37331fa5a8efe250a9fe7ac2254', 'D5RLTOVYB44BEWKZL75MJ7YAVGXQ2MVAU2DA3LUSCAUSQXJPPP63', '0', '2027-01-09 18:19:16.762755'),
('05c8b37331fa5a8efe250a9fe7ac2254', 'KZLB6ZNEZQY3SZJYC573PSEHBOJIVXYXYSBY2P7OL7E4VJ32C665', '0', '2027-01-09 18:19:16.305552'),
('05c8b37331fa5a8efe250a9fe7ac2254', 'RLXAYY6DH24SSZM6K6VTMK7HYU4IOUZX3TMQWYLE4BDLYJR77Y5V', '0', '2027-01-09 18:19:18.196861'),
('05c8b37331fa5a8efe250a9fe7ac2254', 'TLCMRYLL2HPZAA7BHB6TN7N5DC33XHAGAT4VRI67UR7P76AFVCZU', '0', '2027-01-09 18:19:17.294231'),
('9fcbb27b119584b26becd279562dc169', '37UNWINT2ZBSGITRI3FOMELTTG42XX5U6352GPRQWELPNKQUCFGT', '0', '2027-01-09 18:19:20.660445'),
('f91d414ba8c0f0223b8234383c1a65e5', '2KKD72HIYFE5T4VTIA2PNKPPBV7KE4FRZ5OJLCISJ5OXGDMGAYIY', '1', '2027-01-09 18:19:17.782161'),
('f91d414ba8c0f0223b8234383c1a65e5', 'D5RLTOVYB44BEWKZL75MJ7YAVGXQ2MVAU2DA3LUSCAUSQXJPPP63', '0', '2027-01-09 18:19:16.789432'),
('f91d414ba8c0f0223b8234383c1a65e5', 'RLXAYY6DH24SSZM6K6VTMK7HYU4IOUZX3TMQWYLE4BDLYJR77Y5V', '1', '2027-01-09 18:19:18.227220'),
('f91d414ba8c0f0223b8234383c1a65e5', 'TLCMRYLL2HPZAA7BHB6TN7N5DC33XHAGAT4VRI67UR7P76AFVCZU', '1', '2027-01-09 18:19:17.316711');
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
) ENGINE=InnoDB AUTO_INCREMENT=6 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letter_events (`id`, `letter_id`, `at`, `what`, `state`, `run_id`, `who`, `why`, `note`) VALUES
('1', '1', '2027-01-09 18:19:14.695281', 'collected', 'waiting', '', '', '', 'handle payments.shop/"dead-1": no such account'),
('2', '2', '2027-01-09 18:19:14.695281', 'collected', 'waiting', '', '', '', 'handle payments.shop/"redriven-1": no such account'),
('3', '3', '2027-01-09 18:19:14.778037', 'collected', 'waiting', '', '', '', 'handle payments.shop/"dead-2": no such account'),
('4', '2', '2027-01-09 18:19:20.707401', 'sending', 'sending', '20270109-181920-2e967eb0', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'verdict: new'),
('5', '2', '2027-01-09 18:19:20.711306', 'sent', 'sent', '20270109-181920-2e967eb0', '', '', '');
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
('1', 'waiting', 'de43f60cbe6356f7857d70c991af845dd657c374368925410dcb01fc8c38c3cf', 'payments.shop', 'kafka', 'payments.shop.dlq', 'payments.shop', 'dead-1', '', 0x0130C9B47845A27E065C666B6BFD593CA0, '0', 0x0130C9B47845A27E065C666B6BFD593CA0, 'failed', 'handle payments.shop/"dead-1": no such account', '4824a1a9e613b968', 'handle payments.shop/"#": no such account', '1', '2027-01-09 18:19:14.641936', '2027-01-09 18:19:14.641991', '2027-01-09 18:19:14.632111', '2027-01-09 18:19:14.684035', '2027-01-09 18:19:14.684035', '1', '0', '', '', NULL, '0', '0', '27', '0', 0x0141105300530053005300530053005300530053005300530053004200420054FFFFFFF1886E09004612086576656E745F69645306646561642D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A31342E3633323131315A0F73656B616C692D636F6E73756D6572530D7061796D656E74732E73686F700E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A31342E3634313939313638335A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303133306339623437383435613237653036356336363662366266643539336361301473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A31342E3634313933363735335A0F73656B616C692D66697273742D696453012F1173656B616C692D6C65747465722D6B65795306646561642D310C73656B616C692D7175657565530D7061796D656E74732E73686F700D73656B616C692D726561736F6E532E68616E646C65207061796D656E74732E73686F702F22646561642D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953087061796D656E74731173656B616C695F7265636F72645F6B65795304646561641473656B616C695F7265636F72645F6F66667365745301341773656B616C695F7265636F72645F706172746974696F6E5301301273656B616C695F7265636F72645F74696D655318323032372D30312D30395431383A31393A31342E3632385A057472616365530600FF263D202B, '{"name":"dead","version":1}', '1', NULL),
('2', 'sent', NULL, 'payments.shop', 'kafka', 'payments.shop.dlq', 'payments.shop', 'redriven-1', '', 0x01407CDE3BF3E455249861023888CF5A70, '0', 0x01407CDE3BF3E455249861023888CF5A70, 'failed', 'handle payments.shop/"redriven-1": no such account', '4824a1a9e613b968', 'handle payments.shop/"#": no such account', '1', '2027-01-09 18:19:14.648693', '2027-01-09 18:19:14.648713', '2027-01-09 18:19:14.646759', '2027-01-09 18:19:14.684035', '2027-01-09 18:19:20.710976', '1', '1', '20270109-181920-2e967eb0', '', NULL, '0', '0', '31', '0', 0x0141105300530053005300530053005300530053005300530053004200420054FFFFFFF1886E09004612086576656E745F6964530A726564726976656E2D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A31342E3634363735395A0F73656B616C692D636F6E73756D6572530D7061796D656E74732E73686F700E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A31342E3634383731333234355A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303134303763646533626633653435353234393836313032333838386366356137301473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A31342E3634383639333033355A0F73656B616C692D66697273742D696453012F1173656B616C692D6C65747465722D6B6579530A726564726976656E2D310C73656B616C692D7175657565530D7061796D656E74732E73686F700D73656B616C692D726561736F6E533268616E646C65207061796D656E74732E73686F702F22726564726976656E2D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953087061796D656E74731173656B616C695F7265636F72645F6B65795308726564726976656E1473656B616C695F7265636F72645F6F66667365745301361773656B616C695F7265636F72645F706172746974696F6E5301301273656B616C695F7265636F72645F74696D655318323032372D30312D30395431383A31393A31342E3633325A057472616365530600FF263D202B, '{"name":"redriven","version":1}', '1', NULL),
('3', 'waiting', 'f28835732a3367caf3a6bb21e8f40d46fe9ccb42fd9022a20829128e15fb901d', 'payments.shop', 'kafka', 'payments.shop.dlq', 'payments.shop', 'dead-2', '', 0x01EA6A944F35001312EFEB42602D8D7CED, '0', 0x01EA6A944F35001312EFEB42602D8D7CED, 'failed', 'handle payments.shop/"dead-2": no such account', '4824a1a9e613b968', 'handle payments.shop/"#": no such account', '1', '2027-01-09 18:19:14.667213', '2027-01-09 18:19:14.667235', '2027-01-09 18:19:14.664602', '2027-01-09 18:19:14.777602', '2027-01-09 18:19:14.777602', '1', '0', '', '', NULL, '0', '0', '27', '0', 0x0141105300530053005300530053005300530053005300530053004200420054FFFFFFF1886E09004612086576656E745F69645306646561642D320E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A31342E3636343630325A0F73656B616C692D636F6E73756D6572530D7061796D656E74732E73686F700E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A31342E3636373233353137345A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303165613661393434663335303031333132656665623432363032643864376365641473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A31342E3636373231333436335A0F73656B616C692D66697273742D696453012F1173656B616C692D6C65747465722D6B65795306646561642D320C73656B616C692D7175657565530D7061796D656E74732E73686F700D73656B616C692D726561736F6E532E68616E646C65207061796D656E74732E73686F702F22646561642D32223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953087061796D656E74731173656B616C695F7265636F72645F6B65795304646561641473656B616C695F7265636F72645F6F66667365745301351773656B616C695F7265636F72645F706172746974696F6E5301301273656B616C695F7265636F72645F74696D655318323032372D30312D30395431383A31393A31342E3632385A057472616365530600FF263D202B, '{"name":"dead","version":2}', '1', NULL);
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"mails","broker":"","queue":"mails","waiting":9,"since":"2027-01-09T18:19:20.718128Z","seen":"2027-01-09T18:19:20.718128Z"}]', '2027-01-09 18:19:20.718311'),
('images.shop', 0x01ABC8A60E010001010001A7C8A60E0100010100, '[{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:14.710086073Z","last":"2027-01-09T18:19:14.710086073Z"}]', '2027-01-09 18:19:15.675672'),
('payments.shop', 0x01ABC8A60E050007070401A7C8A60E05000707047B2277616974696E67223A3530302C226D61785F64656C6179223A36303030303030303030302C226174223A22323032372D30312D30395431383A31393A32302E3731353532333333385A222C2273696E6365223A22323032372D30312D30395431383A31393A32302E3731353532333333385A222C227065616B73223A5B7B223239393931393739223A3530307D2C7B223239393931393735223A3530307D5D7D, '[{"text":"no such account","cause":"rejected","count":4,"first":"2027-01-09T18:19:14.641671426Z","last":"2027-01-09T18:19:18.669576392Z"},{"text":"busy","cause":"handler","count":3,"first":"2027-01-09T18:19:14.649949412Z","last":"2027-01-09T18:19:14.681241587Z"}]', '2027-01-09 18:19:20.716426');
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
('3KYENTDAZZ46VFPGDADDROAWKA', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:20.718525', '[{"consumer":"payments.shop","text":"updates can be lost"}]', NULL, NULL),
('CDXT6R77DO7H46EAWAK6PYRKK2', 'shop', 'vm/32527', '0', 'null', '2027-01-09 18:19:18.199002', NULL, 'f58c616dc3ace38f', '{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}'),
('FVR4AXE626HCXHOABXYMY6QZGF', 'shop', 'vm/32544', '0', '[{"part":"broker","text":"Kafka, reading topic \\"payments\\" (partition:offset 0:85 1:1): partition 1 of topic \\"payments\\" is stopped at offset 1: Kafka has deleted offsets 1 to 1 unread; for the choices, run: sekali status","since":"2027-01-09T18:19:20.435833595Z"}]', '2027-01-09 18:19:20.438750', NULL, '3ab26ae1c9285100', '{"queues":{"payments.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f","3ab26ae1c9285100"]}'),
('KRBHZT72XULMLSSAZ7FBS7KJTX', 'shop', 'vm/32453', '0', 'null', '2027-01-09 18:19:16.764065', NULL, 'f58c616dc3ace38f', '{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}'),
('Q4QZUQYQQDPWFN2T76TPJTBXO2', 'shop', 'vm/32503', '0', 'null', '2027-01-09 18:19:17.764969', NULL, 'f58c616dc3ace38f', '{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}'),
('RPLBXO2MR5T2K2POMDSUCLYIVQ', 'shop', 'vm/32478', '0', 'null', '2027-01-09 18:19:17.295002', NULL, 'f58c616dc3ace38f', '{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}'),
('XD4D37P5QN272E57KUCIWUFLE4', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:15.678496', NULL, '3f5b2531a0b0da7e', '{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"},"payments.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e"]}'),
('XMUYZBCPBOBDKO75YUM6HKJD32', 'shop', 'vm/32423', '0', 'null', '2027-01-09 18:19:16.306238', NULL, 'f58c616dc3ace38f', '{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e","f58c616dc3ace38f"]}');
CREATE TABLE `sekali_lane_locks` (
  `id` int(11) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_letter_actions (`id`, `at`, `who`, `why`, `action`, `letters`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:20.690510', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'redrive', '0', 'run 20270109-181920-2e967eb0: id=2', NULL, NULL);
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
INSERT INTO sekali_offsets (`broker`, `queue`, `part`, `topic`, `topic_id`, `first_offset`, `next_offset`, `stopped`, `found_topic_id`, `found_group`, `found_start`, `found_end`, `version`, `updated_at`, `leader_epoch`, `epoch_until`, `epoch_version`, `old_group`, `old_offset`, `hand_back`, `own_group`, `settled`) VALUES
('kafka', 'images.shop', '0', 'images', 'qys6we1Y8vtydJ-JEomd6w', '0', '3', '', '', '0', '0', '0', '2', '2027-01-09 18:19:15.638459', '0', '3', '2', '', '0', '0', 'sekali-images-shop-vyz63qycjl2jgabp', NULL),
('kafka', 'images.shop', '1', 'images', 'qys6we1Y8vtydJ-JEomd6w', '0', '0', '', '', '0', '0', '0', '1', '2027-01-09 18:19:14.625732', '0', '0', '1', '', '0', '0', 'sekali-images-shop-vyz63qycjl2jgabp', NULL),
('kafka', 'payments.shop', '0', 'payments', 'c2iJAS9P2IpHgL6EvNTY3A', '2', '85', '', '', '0', '0', '0', '4', '2027-01-09 18:19:19.650777', '0', '85', '4', '', '0', '0', 'sekali-payments-shop-omzf4vwpqfsgqqor', NULL),
('kafka', 'payments.shop', '1', 'payments', 'c2iJAS9P2IpHgL6EvNTY3A', '0', '1', 'records-deleted', 'c2iJAS9P2IpHgL6EvNTY3A', '1', '2', '4', '3', '2027-01-09 18:19:18.660147', '0', '1', '3', '', '0', '0', 'sekali-payments-shop-omzf4vwpqfsgqqor', NULL);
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
('-1', '{"database":"testwritelanes_mysql_d6a89605da","services":[{"service":"shop","servers":["vm:23839"],"brokers":["41058c67f561"]}]}', '', '2027-01-09 18:19:14.282462', NULL, NULL),
('0', '2c7135f2-0c59-11f2-9a0e-02fc00000001', '', '2027-01-09 18:19:13.914477', NULL, NULL),
('1', 'id=4d7ec8aa-bf86-48cb-aab4-49f7627788c0&keeps=1&owners=1&service=shop', 'broker "kafka"', '2027-01-09 18:19:21.320573', NULL, NULL);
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
('images.shop', 'vm/31658', 'ended', '2027-01-09 18:19:15.666112', '2027-01-09 18:19:15.666112'),
('images.shop', 'vm/32423', '', '2027-01-09 18:19:16.309889', '2027-01-09 18:19:16.309889'),
('images.shop', 'vm/32453', '', '2027-01-09 18:19:16.769321', '2027-01-09 18:19:16.769321'),
('images.shop', 'vm/32478', '', '2027-01-09 18:19:17.297054', '2027-01-09 18:19:17.297054'),
('images.shop', 'vm/32503', '', '2027-01-09 18:19:17.767153', '2027-01-09 18:19:17.767153'),
('images.shop', 'vm/32527', '', '2027-01-09 18:19:18.201615', '2027-01-09 18:19:18.201615'),
('payments.shop', 'vm/31658', 'ended', '2027-01-09 18:19:15.666112', '2027-01-09 18:19:15.666112'),
('payments.shop', 'vm/32544', '', '2027-01-09 18:19:18.642342', '2027-01-09 18:19:18.642342');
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
) ENGINE=InnoDB AUTO_INCREMENT=83 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_queued (`id`, `broker`, `topic`, `lane`, `lane_name`, `behind`, `due_at`, `holder`, `version`, `event_id`, `uuid`, `metadata`, `payload`, `created_at`, `may_probe`, `owner_part`, `held_for`, `held_key`, `held_print`) VALUES
('3', 'kafka', 'payments.shop', '', '', '0', '2027-01-09 19:19:14.664962', '', '0', 'keyless-2', '8aa0c7ed-c0fd-4f81-b219-bc7bde30660d', 'sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A14.646344Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A14.650150333Z&sekali-first-id=8aa0c7ed-c0fd-4f81-b219-bc7bde30660d%2F&sekali-last-error=handle+payments.shop%2F%22keyless-2%22%3A+busy&sekali-queue=payments.shop&sekali-retry-key=keyless-2&sekali-routing-key=payments&sekali_record_offset=7&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.633Z&trace=%00%FF%26%3D+%2B', '{"name":"keyless","version":2}', '2027-01-09 18:19:14.664962', NULL, NULL, NULL, NULL, NULL),
('5', 'kafka', 'payments.shop', '0e9f884ce53b58979415f66d31142b37', 'held', '0', '2027-01-09 18:19:30.659655', 'BS4OVDVTJX3IQUPTJPK576ZGZS', '1', 'held-2', '650cdfd1-e190-45d0-a8b9-1d44ebc8383b', 'sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A14.668356Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A14.676924794Z&sekali-first-id=650cdfd1-e190-45d0-a8b9-1d44ebc8383b%2F&sekali-last-error=handle+payments.shop%2F%22held-2%22%3A+busy&sekali-queue=payments.shop&sekali-retry-key=held-2&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=9&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.642Z&trace=%00%FF%26%3D+%2B', '{"name":"held","version":2}', '2027-01-09 18:19:14.681861', NULL, NULL, NULL, NULL, NULL),
('6', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '0', '2027-01-09 19:19:14.683682', '', '1', 'blocked+100%25+%E2%98%95-2', '9545e180-104e-4aa5-b55d-8e97000fe352', 'sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A14.679503Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A14.681458824Z&sekali-first-id=9545e180-104e-4aa5-b55d-8e97000fe352%2F&sekali-last-error=handle+payments.shop%2F%22blocked+100%25+%E2%98%95-2%22%3A+busy&sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-2&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=15&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A327D, '2027-01-09 18:19:14.683682', NULL, NULL, NULL, NULL, NULL),
('7', 'kafka', 'payments.shop', '0e9f884ce53b58979415f66d31142b37', 'held', '1', NULL, '', '0', 'held-3', '', 'sekali-queue=payments.shop&sekali-retry-key=held-3&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=10&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.643Z&trace=%00%FF%26%3D+%2B', '{"name":"held","version":3}', '2027-01-09 18:19:14.707997', NULL, NULL, NULL, NULL, NULL),
('8', 'kafka', 'payments.shop', '0e9f884ce53b58979415f66d31142b37', 'held', '1', NULL, '', '0', 'held-3', '', 'sekali-queue=payments.shop&sekali-retry-key=held-3&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=11&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.647Z&trace=%00%FF%26%3D+%2B', '{"name":"held","version":3}', '2027-01-09 18:19:14.707997', NULL, NULL, NULL, NULL, NULL),
('9', 'kafka', 'payments.shop', '0e9f884ce53b58979415f66d31142b37', 'held', '1', NULL, '', '0', 'held-0', '', 'sekali-nil-payload=1&sekali-queue=payments.shop&sekali-retry-key=tombstone%7Cheld%7Cheld-0&sekali-routing-key=payments&sekali_record_key=held&sekali_record_null=true&sekali_record_offset=12&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&sekali_record_tombstone=true&trace=%00%FF%26%3D+%2B', '', '2027-01-09 18:19:14.707997', NULL, NULL, NULL, NULL, NULL),
('10', 'kafka', 'payments.shop', '0e9f884ce53b58979415f66d31142b37', 'held', '1', NULL, '', '0', 'held-4', '', 'sekali-queue=payments.shop&sekali-retry-key=held-4&sekali-routing-key=payments&sekali_record_key=held&sekali_record_offset=13&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&trace=%00%FF%26%3D+%2B', '{"name":"held","version":4}', '2027-01-09 18:19:14.707997', NULL, NULL, NULL, NULL, NULL),
('11', 'kafka', 'images.shop', '7497c5c61272a6bde3e9467e9bd13dbe', 'poison', '0', '2027-01-09 18:19:28.221626', 'VG4QXNZFKI7JMCUWXFMMZVQIS6', '1', 'poison-2', '2d834fe3-8cbf-4d84-8a6c-160d27a1c136', 'sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A14.709588Z&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A14.710305412Z&sekali-first-id=2d834fe3-8cbf-4d84-8a6c-160d27a1c136%2F&sekali-last-error=handle+images.shop%2F%22poison-2%22%3A+busy&sekali-queue=images.shop&sekali-retry-key=poison-2&sekali-routing-key=images&sekali_record_key=poison&sekali_record_offset=1&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.695Z&trace=%00%FF%26%3D+%2B', '{"name":"poison","version":2}', '2027-01-09 18:19:14.711129', NULL, NULL, NULL, NULL, NULL),
('12', 'kafka', 'images.shop', '7497c5c61272a6bde3e9467e9bd13dbe', 'poison', '1', NULL, '', '0', 'poison-3', '', 'sekali-queue=images.shop&sekali-retry-key=poison-3&sekali-routing-key=images&sekali_record_key=poison&sekali_record_offset=2&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.695Z&trace=%00%FF%26%3D+%2B', '{"name":"poison","version":3}', '2027-01-09 18:19:14.719361', NULL, NULL, NULL, NULL, NULL),
('13', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-3', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-3&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=16&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A337D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('14', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-4', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-4&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=17&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A347D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('15', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-5', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-5&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=18&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A357D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('16', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-6', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-6&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=19&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A367D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('17', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-7', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-7&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=20&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A377D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('18', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-8', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-8&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=21&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A387D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('19', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-9', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-9&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=22&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.65Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A397D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('20', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-10', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-10&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=23&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.651Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31307D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('21', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-11', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-11&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=24&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.657Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31317D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('22', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-12', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-12&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=25&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.657Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31327D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('23', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-13', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-13&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=26&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.657Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31337D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('24', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-14', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-14&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=27&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.657Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31347D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('25', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-15', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-15&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=28&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.658Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31357D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('26', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-16', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-16&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=29&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.658Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31367D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('27', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-17', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-17&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=30&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.658Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31377D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('28', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-18', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-18&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=31&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.659Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31387D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('29', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-19', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-19&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=32&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.66Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A31397D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('30', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-20', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-20&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=33&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.66Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32307D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('31', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-21', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-21&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=34&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.66Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32317D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('32', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-22', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-22&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=35&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.66Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32327D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('33', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-23', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-23&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=36&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.66Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32337D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('34', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-24', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-24&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=37&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32347D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('35', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-25', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-25&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=38&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32357D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('36', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-26', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-26&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=39&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32367D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('37', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-27', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-27&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=40&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32377D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('38', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-28', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-28&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=41&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32387D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('39', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-29', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-29&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=42&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A32397D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('40', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-30', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-30&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=43&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33307D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('41', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-31', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-31&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=44&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33317D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('42', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-32', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-32&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=45&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33327D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('43', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-33', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-33&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=46&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33337D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('44', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-34', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-34&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=47&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33347D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('45', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-35', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-35&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=48&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33357D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('46', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-36', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-36&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=49&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33367D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('47', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-37', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-37&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=50&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33377D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('48', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-38', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-38&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=51&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33387D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('49', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-39', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-39&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=52&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.661Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A33397D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('50', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-40', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-40&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=53&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.663Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34307D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('51', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-41', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-41&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=54&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.663Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34317D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('52', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-42', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-42&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=55&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.663Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34327D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('53', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-43', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-43&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=56&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.663Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34337D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('54', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-44', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-44&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=57&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.663Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34347D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('55', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-45', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-45&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=58&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.664Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34357D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('56', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-46', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-46&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=59&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.664Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34367D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('57', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-47', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-47&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=60&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.665Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34377D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('58', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-48', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-48&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=61&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.665Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34387D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('59', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-49', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-49&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=62&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.666Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A34397D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('60', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-50', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-50&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=63&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.667Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35307D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('61', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-51', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-51&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=64&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.667Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35317D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('62', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-52', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-52&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=65&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.668Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35327D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('63', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-53', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-53&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=66&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.669Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35337D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('64', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-54', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-54&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=67&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.67Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35347D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('65', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-55', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-55&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=68&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.67Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35357D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('66', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-56', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-56&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=69&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.67Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35367D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('67', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-57', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-57&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=70&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.679Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35377D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('68', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-58', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-58&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=71&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.679Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35387D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('69', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-59', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-59&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=72&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.68Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A35397D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('70', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-60', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-60&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=73&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.68Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36307D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('71', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-61', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-61&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=74&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.681Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36317D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('72', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-62', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-62&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=75&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.681Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36327D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('73', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-63', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-63&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=76&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.681Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36337D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('74', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-64', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-64&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=77&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.682Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36347D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('75', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-65', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-65&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=78&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.682Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36357D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('76', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-66', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-66&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=79&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.682Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36367D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('77', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-67', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-67&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=80&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.682Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36377D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('78', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-68', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-68&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=81&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.682Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36387D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('79', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-69', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-69&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=82&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.682Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A36397D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('80', 'kafka', 'payments.shop', '24bd6c6121ad14e2d95e7166ab269470', 'blocked+100%25+%E2%98%95', '1', NULL, '', '0', 'blocked+100%25+%E2%98%95-70', '', 'sekali-queue=payments.shop&sekali-retry-key=blocked+100%25+%E2%98%95-70&sekali-routing-key=payments&sekali_record_key=blocked+100%25+%E2%98%95&sekali_record_offset=83&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.683Z&trace=%00%FF%26%3D+%2B', 0x7B226E616D65223A22626C6F636B6564203130302520E29895222C2276657273696F6E223A37307D, '2027-01-09 18:19:14.725230', NULL, NULL, NULL, NULL, NULL),
('81', 'kafka', 'payments.shop.dlq', '', '', '0', '2027-01-09 18:19:28.671491', 'SMAFQZMS7HYRBYMQB7FDZAXQAW', '0', 'uncollected-1', '18939ff4-bf9c-41f0-97fb-0001d5767125', 'sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A18.6691Z&sekali-consumer=payments.shop&sekali-died-at=2027-01-09T18%3A19%3A18.670265419Z&sekali-exchange=&sekali-fingerprint=01c4e5b62a10753a3701b61cef56cc4d2b&sekali-first-failure=2027-01-09T18%3A19%3A18.669775396Z&sekali-first-id=18939ff4-bf9c-41f0-97fb-0001d5767125%2F&sekali-letter-key=uncollected-1&sekali-queue=payments.shop&sekali-reason=handle+payments.shop%2F%22uncollected-1%22%3A+no+such+account&sekali-routing-key=payments&sekali_record_key=uncollected&sekali_record_offset=84&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A18.663Z&trace=%00%FF%26%3D+%2B', '{"name":"uncollected","version":1}', '2027-01-09 18:19:18.670565', NULL, NULL, NULL, NULL, NULL),
('82', 'kafka', 'payments.shop', 'afe719e0526dbb9c3df110129b8133a2', 'redrives+of+redriven', '0', '2027-01-09 18:19:20.709396', '', '0', 'redriven-1', '0d3b6ff9-39e9-40a5-a267-a3b96f1242cf', 'sekali-first-id=0d3b6ff9-39e9-40a5-a267-a3b96f1242cf%2F&sekali-history=2027-01-09T18%3A19%3A14Z+failed+%22payments.shop%22+1%0A&sekali-queue=payments.shop&sekali-redrive=2&sekali-routing-key=payments&sekali_record_key=redriven&sekali_record_offset=6&sekali_record_partition=0&sekali_record_time=2027-01-09T18%3A19%3A14.632Z&trace=%00%FF%26%3D+%2B', '{"name":"redriven","version":1}', '2027-01-09 18:19:20.709396', NULL, '0', NULL, NULL, NULL);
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
('20270109-181920-2e967eb0', 'done', 0x7B2272756E223A7B2272756E223A2232303237303130392D3138313932302D3265393637656230222C227374617465223A22646F6E65222C2277686F223A2244657769204F274E65696C222C22776879223A226861726761205C2273616C61685C22205C5C203130302520E298953F222C22717565756573223A5B227061796D656E74732E73686F70225D2C226C6F6F6B6564223A312C2273656E74223A312C227265736F6C766564223A302C227061726B6564223A302C22737461796564223A6E756C6C2C226661696C6564223A302C22756E636F6E6669726D6564223A302C226661746573223A7B2270726F636573736564223A302C226261636B223A302C226F70656E223A312C226F74686572223A307D7D2C22636F6E666967223A7B2246696C746572223A7B22416C6C223A66616C73652C22494473223A5B325D2C22537461746573223A6E756C6C2C225175657565223A22222C225669727475616C486F7374223A226B61666B61222C22436F6E73756D6572223A22222C224B696E64223A22222C22526561736F6E223A22222C224572726F72223A22222C224B6579223A22222C224D696E416765223A302C224D6178416765223A302C2248656164657273223A6E756C6C2C225665726469637473223A6E756C6C2C2252756E223A22222C225570546F223A302C224C696D6974223A307D2C2252617465223A3230302C22436170223A332C224261746368223A3530302C2241734E6577223A66616C73652C22416363657074556E6B6E6F776E223A66616C73652C2254727573744B6579223A66616C73652C2252616D70223A66616C73652C224B656570476F696E67223A66616C73652C224C65617365223A36303030303030303030307D2C226C617374223A322C226E6577657374223A322C22626F756E64223A332C226E6F7465223A7B2257686F223A2244657769204F274E65696C222C22576879223A226861726761205C2273616C61685C22205C5C203130302520E298953F222C2253746F70706564223A66616C73657D2C2263616E63656C6C65645F6C697665223A66616C73657D, '2027-01-09 18:19:20.692082', '2027-01-09 18:19:20.715264');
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
