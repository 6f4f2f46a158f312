CREATE TABLE `applied` (
  `name` varchar(50) DEFAULT NULL,
  `version` int(11) DEFAULT NULL,
  `turn` int(11) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`name`, `version`, `turn`) VALUES
('erased', '9', '0'),
('edited', '9', '0'),
('renewed', '1', '0');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('payments.shop', 'edited-1', '2027-01-09 18:19:53.702213', 0x01B38F1D3E779998FBCE07A7B38BAB7458, 0x010A6AC8087AC4E91E8C2BC684076DEC5E81),
('payments.shop', 'erased-1', '2027-01-09 18:19:53.699262', 0x01392AC2B23AB233E13A4A0AAED50F09E4, 0x01E1AAB663857EEFD8E347F5DE4BBCAF3881),
('payments.shop', 'renewed-1', '2027-01-09 18:19:53.061376', 0x01909CEE05437A9EBC3C8FB9C0132C65C8, NULL),
('payments.shop', 'renewed-1#redrive-3a26bc8c407550e36999c3db', '2027-01-09 18:19:54.790008', 0x0174151F7BE9C1F045D3BEC6F94D4DB913, 0x014502FD768A558C68F2453D79006BD4F8);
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
) ENGINE=InnoDB AUTO_INCREMENT=8 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:48.566190', 'sekali', 'registered', 'first-ordering', 'payments.shop', '', 'off', NULL, NULL),
('2', '2027-01-09 18:19:48.578603', 'sekali', 'registered', 'first-ordering', 'images.shop', '', 'off', NULL, NULL),
('3', '2027-01-09 18:19:55.168820', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'pause', 'payments.shop', '', '', NULL, NULL),
('4', '2027-01-09 18:19:55.434358', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'set-offset', 'payments.shop', '', 'partition 0 of topic "payments", offset 4 -> 5: 0 run again, 1 passed', NULL, NULL),
('5', '2027-01-09 18:19:55.438530', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'set-offset', 'payments.shop', '', 'partition 1 of topic "payments", offset 0 -> 0: 0 run again, 0 passed', NULL, NULL),
('6', '2027-01-09 18:19:55.506636', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'resume', 'payments.shop', '', 0x7061757365642073696E636520323032372D30312D30395431383A31393A35355A2062792044657769204F274E65696C3A206861726761202273616C616822205C203130302520E298953F, NULL, NULL),
('7', '2027-01-09 18:19:55.950888', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'hand-back', 'images.shop', '', 'topic images', NULL, NULL);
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
('images.shop', 'shop', '/kafka/images.shop', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:48.570490', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["images.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}', NULL, 'b7267d5fac245262 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}', NULL, '2027-01-09 18:19:48.570490', NULL, NULL, NULL, NULL, '2027-01-09 18:19:48.589733', NULL, NULL),
('payments.shop', 'shop', '/kafka/payments.shop', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:48.544662', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["payments.shop.dlq"],"retry_steps":[3600000000000],"broker":"kafka"}', NULL, 'a4c8e3e66aa30293 {"virtual_hosts":false,"wire_form":false,"retry_queues":false,"exact_queues":false,"database_queues":true,"log":true,"opaque_messages":false,"addresses":false,"scheme":"kafka"}', NULL, '2027-01-09 18:19:48.544662', NULL, NULL, NULL, NULL, '2027-01-09 18:19:55.051202', NULL, NULL);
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
) ENGINE=InnoDB AUTO_INCREMENT=12 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letter_events (`id`, `letter_id`, `at`, `what`, `state`, `run_id`, `who`, `why`, `note`) VALUES
('2', '2', '2027-01-09 18:19:52.705109', 'collected', 'waiting', '', '', '', 'handle payments.shop/"edited-1": no such account'),
('3', '3', '2027-01-09 18:19:52.705109', 'collected', 'waiting', '', '', '', 'handle payments.shop/"renewed-1": no such account'),
('4', '2', '2027-01-09 18:19:52.763931', 'edited', 'waiting', '', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'body of 29 bytes'),
('7', '2', '2027-01-09 18:19:53.000612', 'sending', 'sending', '20270109-181952-59a6e631', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'verdict: new'),
('9', '2', '2027-01-09 18:19:53.018206', 'sent', 'sent', '20270109-181952-59a6e631', '', '', ''),
('10', '3', '2027-01-09 18:19:54.777784', 'sending', 'sending', '20270109-181953-a7f6b350', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'verdict: conflict, under key renewed-1#redrive-3a26bc8c407550e36999c3db'),
('11', '3', '2027-01-09 18:19:54.807491', 'sent', 'sent', '20270109-181953-a7f6b350', '', '', '');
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
('2', 'sent', NULL, 'payments.shop', 'kafka', 'payments.shop.dlq', 'payments.shop', 'edited-1', '', 0x01B38F1D3E779998FBCE07A7B38BAB7458, '1', 0x01B38F1D3E779998FBCE07A7B38BAB7458, 'failed', 'handle payments.shop/"edited-1": no such account', '4824a1a9e613b968', 'handle payments.shop/"#": no such account', '1', '2027-01-09 18:19:52.575082', '2027-01-09 18:19:52.575099', '2027-01-09 18:19:52.572737', '2027-01-09 18:19:52.701402', '2027-01-09 18:19:53.017635', '1', '1', '20270109-181952-59a6e631', '', NULL, '0', '0', '29', '0', 0x0141105300530053005300530053005300530053005300530053004200420054FFFFFFF1886E09004612086576656E745F696453086564697465642D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A35322E3537323733375A0F73656B616C692D636F6E73756D6572530D7061796D656E74732E73686F700E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A35322E3537353039393930395A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303161616264643439373163353664623230336265663863396462353866333434381473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A35322E3537353038323839355A0F73656B616C692D66697273742D696453012F1173656B616C692D6C65747465722D6B657953086564697465642D310C73656B616C692D7175657565530D7061796D656E74732E73686F700D73656B616C692D726561736F6E533068616E646C65207061796D656E74732E73686F702F226564697465642D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953087061796D656E74731173656B616C695F7265636F72645F6B657953066564697465641473656B616C695F7265636F72645F6F66667365745301311773656B616C695F7265636F72645F706172746974696F6E5301301273656B616C695F7265636F72645F74696D655318323032372D30312D30395431383A31393A35322E3536355A057472616365530600FF263D202B, '{"name":"edited","version":9}', '1', NULL),
('3', 'sent', NULL, 'payments.shop', 'kafka', 'payments.shop.dlq', 'payments.shop', 'renewed-1', '', 0x0174151F7BE9C1F045D3BEC6F94D4DB913, '0', 0x0174151F7BE9C1F045D3BEC6F94D4DB913, 'failed', 'handle payments.shop/"renewed-1": no such account', '4824a1a9e613b968', 'handle payments.shop/"#": no such account', '1', '2027-01-09 18:19:52.575840', '2027-01-09 18:19:52.575854', '2027-01-09 18:19:52.574659', '2027-01-09 18:19:52.701402', '2027-01-09 18:19:54.797885', '1', '1', '20270109-181953-a7f6b350', 'renewed-1#redrive-3a26bc8c407550e36999c3db', '2027-01-09 18:19:54.749644', '0', '0', '30', '0', 0x0141105300530053005300530053005300530053005300530053004200420054FFFFFFF1886E09004612086576656E745F6964530972656E657765642D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A35322E3537343635395A0F73656B616C692D636F6E73756D6572530D7061796D656E74732E73686F700E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A35322E3537353835343934395A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303137343135316637626539633166303435643362656336663934643464623931331473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A35322E3537353834303132325A0F73656B616C692D66697273742D696453012F1173656B616C692D6C65747465722D6B6579530972656E657765642D310C73656B616C692D7175657565530D7061796D656E74732E73686F700D73656B616C692D726561736F6E533168616E646C65207061796D656E74732E73686F702F2272656E657765642D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953087061796D656E74731173656B616C695F7265636F72645F6B6579530772656E657765641473656B616C695F7265636F72645F6F66667365745301331773656B616C695F7265636F72645F706172746974696F6E5301301273656B616C695F7265636F72645F74696D655318323032372D30312D30395431383A31393A35322E3536355A057472616365530600FF263D202B, '{"name":"renewed","version":1}', '1', NULL);
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('images.shop', 0x00007B2277616974696E67223A302C226174223A22323032372D30312D30395431383A31393A35332E36333131373332315A222C22636F6E73756D657273223A312C227065616B73223A5B7B7D2C7B7D5D7D, 'null', '2027-01-09 18:19:54.367588'),
('payments.shop', 0x01ABC8A60E040003030301A7C8A60E04000303037B2277616974696E67223A322C226174223A22323032372D30312D30395431383A31393A35332E3633303735323039345A222C22636F6E73756D657273223A312C2273696E6365223A22323032372D30312D30395431383A31393A35332E3633303735323039345A222C227065616B73223A5B7B223239393931393739223A327D2C7B223239393931393735223A327D5D7D, '[{"text":"no such account","cause":"rejected","count":3,"first":"2027-01-09T18:19:52.573899628Z","last":"2027-01-09T18:19:52.575384757Z"}]', '2027-01-09 18:19:55.058106');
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
('S5XXYDIBLJIBVOFOF5Q7QZTZDW', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:55.058305', NULL, '3f5b2531a0b0da7e', '{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"},"payments.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e"]}'),
('WXNVCBLOISCQNKHPLC7ZVK3KY2', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:20:00.807644', NULL, '3f5b2531a0b0da7e', '{"queues":{"images.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"},"payments.shop":{"any type":"3471306ce0ed","stored retries":"-","tombstones":"-"}},"lineage":["3f5b2531a0b0da7e"]}');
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
) ENGINE=InnoDB AUTO_INCREMENT=6 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_letter_actions (`id`, `at`, `who`, `why`, `action`, `letters`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:52.768893', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'edit', '1', 'key=edited-1: body of 29 bytes', NULL, NULL),
('2', '2027-01-09 18:19:52.795468', 'Dewi O\'Neil', '(erased)', 'edit', '1', 'key=sha256:8838d08f3171b19f51b3e90f9e62bc27d696dacd34b59215802fd743cb9c6caa: body of 29 bytes', NULL, NULL),
('3', '2027-01-09 18:19:52.861744', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'redrive', '0', 'run 20270109-181952-59a6e631: id=2 1', NULL, NULL),
('4', '2027-01-09 18:19:53.746492', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'redrive', '0', 'run 20270109-181953-a7f6b350: key=renewed-1 verdict=conflict; overrides deduplication (as new)', NULL, NULL),
('5', '2027-01-09 18:19:55.043626', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'erase', '1', 'key=sha256:8838d08f3171b19f51b3e90f9e62bc27d696dacd34b59215802fd743cb9c6caa', NULL, NULL);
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
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_letter_identities (`id`, `letter_id`, `collected_at`, `consumer_name`, `arrived_key`, `arrived_bucket`, `arrived_fingerprint`, `arrived_content`, `given_key`, `sent_key`, `sent_bucket`, `sent_fingerprint`, `sent_content`, `sent_at`) VALUES
('1', '1', '2027-01-09 18:19:52.701402', 'payments.shop', '5d5b74ddabc0942c51ccd1627c3337e7', '7a2b0c53a129de0ffefc629dd1643e64', 0x0139388DE5C642287C1F6FDC306CE7619B, 0x0120308DC576FA534DEC6A8F3669AC2002, '', 'erased-1', '792fd92ecf16457c474bcf91ebdae86c', 0x01392AC2B23AB233E13A4A0AAED50F09E4, 0x01E1AAB663857EEFD8E347F5DE4BBCAF38, '2027-01-09 18:19:52.996695'),
('2', '2', '2027-01-09 18:19:52.701402', 'payments.shop', 'eb8f35cffa3b64d27fab54d9f2573050', '9941fb44d7655b4f554e2f3013b673cb', 0x01AABDD4971C56DB203BEF8C9DB58F3448, 0x018399EA61CB89FB1D1CB49DF9DD4C9265, '', 'edited-1', 'd18a6532d2d4b5b60209750cfef26223', 0x01B38F1D3E779998FBCE07A7B38BAB7458, 0x010A6AC8087AC4E91E8C2BC684076DEC5E, '2027-01-09 18:19:52.996959'),
('3', '3', '2027-01-09 18:19:52.701402', 'payments.shop', '1256d4f8af336d5b4b7eae7a926da400', '05a2854fe162cc9e774b19b97064f923', 0x0174151F7BE9C1F045D3BEC6F94D4DB913, 0x014502FD768A558C68F2453D79006BD4F8, 'renewed-1#redrive-3a26bc8c407550e36999c3db', 'renewed-1#redrive-3a26bc8c407550e36999c3db', '05a2854fe162cc9e774b19b97064f923', 0x0174151F7BE9C1F045D3BEC6F94D4DB913, 0x014502FD768A558C68F2453D79006BD4F8, '2027-01-09 18:19:54.776687');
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
) ENGINE=InnoDB AUTO_INCREMENT=3 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_letter_originals (`id`, `letter_id`, `message_key`, `queue`, `envelope`, `body`) VALUES
('1', '2', 'edited-1', 'payments.shop', 0x0141105300530053005300530053005300530053005300530053004200420054FFFFFFF1886E09004612086576656E745F696453086564697465642D310E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A35322E3537323733375A0F73656B616C692D636F6E73756D6572530D7061796D656E74732E73686F700E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A35322E3537353039393930395A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303161616264643439373163353664623230336265663863396462353866333434381473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A35322E3537353038323839355A0F73656B616C692D66697273742D696453012F1173656B616C692D6C65747465722D6B657953086564697465642D310C73656B616C692D7175657565530D7061796D656E74732E73686F700D73656B616C692D726561736F6E533068616E646C65207061796D656E74732E73686F702F226564697465642D31223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B657953087061796D656E74731173656B616C695F7265636F72645F6B657953066564697465641473656B616C695F7265636F72645F6F66667365745301311773656B616C695F7265636F72645F706172746974696F6E5301301273656B616C695F7265636F72645F74696D655318323032372D30312D30395431383A31393A35322E3536355A057472616365530600FF263D202B, '{"name":"edited","version":1}');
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
('kafka', 'images.shop', '0', 'images', 'w1H8hHeNLAmg_nmxUhJ3IQ', '1', '1', 'handed-back', '', '0', '0', '0', '3', '2027-01-09 18:20:00.705306', '0', '1', '3', 'legacy', '1', '1', 'sekali-images-shop-vyz63qycjl2jgabp', NULL),
('kafka', 'images.shop', '1', 'images', 'w1H8hHeNLAmg_nmxUhJ3IQ', '0', '0', 'handed-back', '', '0', '0', '0', '2', '2027-01-09 18:20:00.705715', '0', '0', '2', 'legacy', '0', '1', 'sekali-images-shop-vyz63qycjl2jgabp', NULL),
('kafka', 'payments.shop', '0', 'payments', 'VIVZ8mTkQgnEEv5EKXIExg', '1', '5', '', '', '0', '0', '0', '6', '2027-01-09 18:20:00.844660', '0', '5', '6', 'legacy', '1', '0', 'sekali-payments-shop-omzf4vwpqfsgqqor', '{"version":6,"next":5,"until":8,"epoch":0,"millis":7258118400000,"open":[0],"keys":{"b1b886ce5f5750a0":6}}'),
('kafka', 'payments.shop', '1', 'payments', 'VIVZ8mTkQgnEEv5EKXIExg', '0', '0', 'old-group-moved', 'VIVZ8mTkQgnEEv5EKXIExg', '1', '0', '2', '3', '2027-01-09 18:19:55.913513', '0', '0', '3', 'legacy', '0', '0', 'sekali-payments-shop-omzf4vwpqfsgqqor', NULL);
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
('-1', '{"database":"testwritetakeover_mysql_f263eff4fe","services":[{"service":"shop","servers":["vm:23839"],"brokers":["42ef57ee6234"]}]}', '', '2027-01-09 18:19:48.316351', NULL, NULL),
('0', '40b0c73f-0c59-11f2-9a0e-02fc00000001', '', '2027-01-09 18:19:47.885498', NULL, NULL);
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
('images.shop', 'vm/31658', 'ended', '2027-01-09 18:20:00.806556', '2027-01-09 18:20:00.806556'),
('payments.shop', 'vm/31658', 'ended', '2027-01-09 18:20:00.806556', '2027-01-09 18:20:00.806556');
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
) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
('20270109-181952-59a6e631', 'done', 0x7B2272756E223A7B2272756E223A2232303237303130392D3138313935322D3539613665363331222C227374617465223A22646F6E65222C2277686F223A2244657769204F274E65696C222C22776879223A226861726761205C2273616C61685C22205C5C203130302520E298953F222C22717565756573223A5B227061796D656E74732E73686F70225D2C22626567756E5F6174223A22323032372D30312D30395431383A31393A35322E3836393038335A222C226368616E6765645F6174223A22323032372D30312D30395431383A31393A35332E3035393430345A222C226C6F6F6B6564223A322C2273656E74223A322C227265736F6C766564223A302C227061726B6564223A302C22737461796564223A6E756C6C2C226661696C6564223A302C22756E636F6E6669726D6564223A302C226661746573223A7B2270726F636573736564223A302C226261636B223A302C226F70656E223A322C226F74686572223A307D7D2C22636F6E666967223A7B2246696C746572223A7B22416C6C223A66616C73652C22494473223A5B322C315D2C22537461746573223A6E756C6C2C225175657565223A22222C225669727475616C486F7374223A226B61666B61222C22436F6E73756D6572223A22222C224B696E64223A22222C22526561736F6E223A22222C224572726F72223A22222C224B6579223A22222C224D696E416765223A302C224D6178416765223A302C2248656164657273223A6E756C6C2C225665726469637473223A6E756C6C2C2252756E223A22222C225570546F223A302C224C696D6974223A307D2C2252617465223A3230302C22436170223A332C224261746368223A3530302C2241734E6577223A66616C73652C22416363657074556E6B6E6F776E223A66616C73652C2254727573744B6579223A66616C73652C2252616D70223A66616C73652C224B656570476F696E67223A66616C73652C224C65617365223A36303030303030303030307D2C226C617374223A322C226E6577657374223A322C22626F756E64223A332C226E6F7465223A7B2257686F223A2244657769204F274E65696C222C22576879223A226861726761205C2273616C61685C22205C5C203130302520E298953F222C2253746F70706564223A66616C73657D2C2263616E63656C6C65645F6C697665223A66616C73657D, '2027-01-09 18:19:52.869083', '2027-01-09 18:19:53.059404'),
('20270109-181953-a7f6b350', 'done', 0x7B2272756E223A7B2272756E223A2232303237303130392D3138313935332D6137663662333530222C227374617465223A22646F6E65222C2262726F6B6572223A226B61666B61222C2264656C656761746564223A747275652C2277686F223A2244657769204F274E65696C222C22776879223A226861726761205C2273616C61685C22205C5C203130302520E298953F222C22717565756573223A5B227061796D656E74732E73686F70225D2C22626567756E5F6174223A22323032372D30312D30395431383A31393A35332E3734363834375A222C226368616E6765645F6174223A22323032372D30312D30395431383A31393A35332E3734373732335A222C226C6F6F6B6564223A312C2273656E74223A312C227265736F6C766564223A302C227061726B6564223A302C22737461796564223A6E756C6C2C226661696C6564223A302C22756E636F6E6669726D6564223A302C226661746573223A7B2270726F636573736564223A302C226261636B223A302C226F70656E223A312C226F74686572223A307D7D2C22636F6E666967223A7B2246696C746572223A7B22416C6C223A66616C73652C22494473223A6E756C6C2C22537461746573223A6E756C6C2C225175657565223A22222C225669727475616C486F7374223A226B61666B61222C22436F6E73756D6572223A22222C224B696E64223A22222C22526561736F6E223A22222C224572726F72223A22222C224B6579223A2272656E657765642D31222C224D696E416765223A302C224D6178416765223A302C2248656164657273223A6E756C6C2C225665726469637473223A5B22636F6E666C696374225D2C2252756E223A22222C225570546F223A332C2241734F66223A22323032372D30312D30395431383A31393A35332E3237323931355A222C224C696D6974223A307D2C2252617465223A3230302C22436170223A332C224261746368223A3530302C2241734E6577223A747275652C22416363657074556E6B6E6F776E223A66616C73652C2254727573744B6579223A66616C73652C22506C616E6E6564223A312C2252616D70223A66616C73652C224B656570476F696E67223A66616C73652C224C65617365223A36303030303030303030307D2C226C617374223A332C226E6577657374223A332C22626F756E64223A332C226E6F7465223A7B2257686F223A2244657769204F274E65696C222C22576879223A226861726761205C2273616C61685C22205C5C203130302520E298953F222C2253746F70706564223A66616C73657D2C2263616E63656C6C65645F6C697665223A66616C73657D, '2027-01-09 18:19:53.746847', '2027-01-09 18:19:54.811532');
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
