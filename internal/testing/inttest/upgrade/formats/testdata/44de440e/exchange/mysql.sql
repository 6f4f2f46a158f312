CREATE TABLE `applied` (
  `id` varchar(50) DEFAULT NULL,
  `attempt` int(11) DEFAULT NULL,
  `digest` varchar(64) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`id`, `attempt`, `digest`) VALUES
('cause', '1', 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855'),
('done', '1', 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('inbound', 'cause', '2027-01-09 18:19:31.675719', 0x0107965910241BF6FA49AFE4BA4DCB5DAA, 0x01035F0E624F4A4B2D359EF8D3496EC0A9056A7EF1ED9F15C2F50BC8311FB18ED54A3681),
('inbound', 'done', '2027-01-09 18:19:31.717691', 0x0162D3DF7A3B85DC42BAA1C0972AD308E5, 0x016C5D9FA6BB39474425F5C9B79711180C05A4C3ED04A95A3DA10B1BAA1F0E3C2B82EA81);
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
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:31.505372', 'sekali', 'registered', 'first-ordering', 'inbound', '', 'off', NULL, NULL),
('2', '2027-01-09 18:19:33.157085', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'pause', 'inbound', '', '', 'form that paused', '08044f076ecc94ae8df7f33e'),
('3', '2027-01-09 18:19:33.187259', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'resume', 'inbound', '', 0x7061757365642073696E636520323032372D30312D30395431383A31393A33335A2062792044657769204F274E65696C3A206861726761202273616C616822205C203130302520E298953F, NULL, NULL);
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
('inbound', 'shop', '/shop/inbound', 'json:/id, message-id', 'enforce', '2027-01-09 18:19:31.434511', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["inbound.dlq"],"retry_steps":[3600000000000]}', NULL, '5c6c5b08f63a5e64 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:31.434511', NULL, NULL, NULL, '["order.placed@events","order.*@events"]', '2027-01-09 18:19:33.033560', NULL, NULL);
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
('1', '1', '2027-01-09 18:19:31.824799', 'collected', 'waiting', '', '', '', 'handle inbound/"parked": no such account'),
('3', '3', '2027-01-09 18:19:31.938263', 'collected', 'waiting', '', '', '', 'handle inbound/"gzipped": no such account'),
('4', '4', '2027-01-09 18:19:31.938263', 'collected', 'waiting', '', '', '', 'handle inbound/"after cause": no such account'),
('5', '1', '2027-01-09 18:19:33.106260', 'parked', 'parked', '', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, ''),
('6', '1', '2027-01-09 18:19:33.145476', 'reopened', 'waiting', '', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, '');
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
('1', 'waiting', 'be7212bd0f5b6874bf2d9aee16437037b0f3b675c20c9a0b57917e80ff5e3ab6', 'inbound', 'shop', 'inbound.dlq', 'inbound', 'parked', '', 0x018F4D9B9464E087F2F6531C841554B36B, '0', 0x018874353DA38AB3778410808A05F47EA8, 'failed', 'handle inbound/"parked": no such account', 'a688c6be2bfe1915', 'handle inbound/"#": no such account', '1', '2027-01-09 18:19:31.780813', '2027-01-09 18:19:31.780854', '2027-01-09 18:19:31.771351', '2027-01-09 18:19:31.822894', '2027-01-09 18:19:33.144002', '1', '0', '', '', NULL, '0', '0', '15', '1', 0x01411053005300530B696E626F756E642E646C7153106170706C69636174696F6E2F6A736F6E530053005300530053005300530053004200420054FFFFFFF1886E0900460D086576656E745F696453067061726B6564046E616D6553067061726B65640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A33312E3737313335315A0F73656B616C692D636F6E73756D65725307696E626F756E640E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A33312E3738303835343436385A0F73656B616C692D65786368616E676553066576656E74731273656B616C692D66696E6765727072696E745322303138663464396239343634653038376632663635333163383431353534623336621473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A33312E3738303831333838345A1173656B616C692D6C65747465722D6B657953067061726B65640C73656B616C692D71756575655307696E626F756E640D73656B616C692D726561736F6E532868616E646C6520696E626F756E642F227061726B6564223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B6579530A6F726465722E70616964, '{"id":"parked"}', '1', 0x40C8DCEC2F52EE0AF89607C08129D0EF067061726B6564003120302066616C73652066616C7365),
('3', 'waiting', 'ef4be1e5811826032e83ba607aa0f7bead2d5182b92c8a00e9c304eff718c74c', 'inbound', 'shop', 'inbound.dlq', 'inbound', 'gzipped', '', 0x017861FF7D726B53E1FE7BC3C28FFDAA88, '0', 0x0184E2AEB02F6A4CDE2B9E345EDE6A6059, 'failed', 'handle inbound/"gzipped": no such account', 'a688c6be2bfe1915', 'handle inbound/"#": no such account', '1', '2027-01-09 18:19:31.817931', '2027-01-09 18:19:31.817967', '2027-01-09 18:19:31.814321', '2027-01-09 18:19:31.932781', '2027-01-09 18:19:31.932781', '1', '0', '', '', NULL, '0', '0', '39', '1', 0x0141105310616C696173206F6620677A69707065645300530B696E626F756E642E646C7153106170706C69636174696F6E2F6A736F6E5304677A69705300530053005310616C696173206F6620677A69707065645300530053004200420054FFFFFFF1886E0900460B0E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A33312E3831343332315A0F73656B616C692D636F6E73756D65725307696E626F756E640E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A33312E3831373936373835385A0F73656B616C692D65786368616E676553066576656E74731273656B616C692D66696E6765727072696E745322303137383631666637643732366235336531666537626333633238666664616138381473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A33312E3831373933313133315A1173656B616C692D6C65747465722D6B65795307677A69707065640C73656B616C692D71756575655307696E626F756E640D73656B616C692D726561736F6E532968616E646C6520696E626F756E642F22677A6970706564223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B6579530A6F726465722E70616964, 0x1F8B08000000000000FF011000EFFF7B226964223A22677A6970706564227D2CB38FF310000000, '1', 0xDCD665FAE414D5AD13F7A64412953E3007677A697070656410616C696173206F6620677A69707065643120322066616C73652066616C7365),
('4', 'waiting', '8cfc3b0e9144257479e8f584af82f72a3ea0e3e3d7592811e1da18916d0e236a', 'inbound', 'shop', 'inbound.dlq', 'inbound', 'after cause', '', 0x01F9C0B37B937785815A39B7047BC6D8AC, '0', 0x0125ED37A35FF43ADD498EEFD4D4AA3EDC, 'failed', 'handle inbound/"after cause": no such account', 'a688c6be2bfe1915', 'handle inbound/"#": no such account', '1', '2027-01-09 18:19:31.838690', '2027-01-09 18:19:31.838719', '2027-01-09 18:19:31.836026', '2027-01-09 18:19:31.932781', '2027-01-09 18:19:31.932781', '1', '0', '', '', NULL, '0', '0', '20', '1', 0x014110532465383237656231332D646337642D343766342D613362622D3261353061653738323234325300530B696E626F756E642E646C7153106170706C69636174696F6E2F6A736F6E5300530053005300532465383237656231332D646337642D343766342D613362622D3261353061653738323234325300530053004202420054000000006B427A334611175F77617465726D696C6C5F6D6573736167655F75756964532465383237656231332D646337642D343766342D613362622D3261353061653738323234320E636F7272656C6174696F6E5F696453056361757365086576656E745F6964532435636564623762642D373936322D386165622D626535302D3530383563336231313137610E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A33312E3833363032365A0F73656B616C692D636F6E73756D65725307696E626F756E640E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A33312E3833383731393839325A0F73656B616C692D65786368616E676553066576656E74731273656B616C692D66696E6765727072696E745322303166396330623337623933373738353831356133396237303437626336643861631473656B616C692D66697273742D6661696C757265531E323032372D30312D30395431383A31393A33312E3833383639303731335A1173656B616C692D6C65747465722D6B6579530B61667465722063617573650C73656B616C692D71756575655307696E626F756E640D73656B616C692D726561736F6E532D68616E646C6520696E626F756E642F226166746572206361757365223A206E6F2073756368206163636F756E741273656B616C692D726F7574696E672D6B6579530A6F726465722E706169641573656B616C695F63617573655F636F6E73756D65725307696E626F756E641073656B616C695F63617573655F6B6579530563617573651173656B616C695F66697273745F74696D655318323032372D30312D30395431383A31393A33312E3639325A, '{"id":"after cause"}', '1', 0x1F5425FDBAAC449768732555B975C4820B6166746572206361757365003120302066616C73652066616C7365);
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('inbound', 0x01ABC8A60E020008060401A7C8A60E02000806047B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A33332E3232353135355A227D, 'null', '2027-01-09 18:19:33.225549');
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
('GEECGRVUGMUIXZUD27QUYI3WFF', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:33.078358', NULL, 'cf914379c01f1fda', '{"queues":{"inbound":{"any type":"order.* ","stored retries":"-","type order.*":"af124be1c0a6","type order.placed":"af124be1c0a6"}},"lineage":["cf914379c01f1fda"]}');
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
) ENGINE=InnoDB AUTO_INCREMENT=5 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_letter_actions (`id`, `at`, `who`, `why`, `action`, `letters`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:33.107317', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'parked', '1', 'id=1', 'form that parked', 'bebf9e607ff528d6e58fce23'),
('2', '2027-01-09 18:19:33.147103', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'reopened', '1', 'id=1', NULL, NULL),
('3', '2027-01-09 18:19:33.211033', 'Dewi O\'Neil', '(erased)', 'parked', '1', 'key=sha256:1dd9fb612aac31eccdb1690a1ce14107cc79e9c70e2fc1485bf238b026c4f8dc', NULL, NULL),
('4', '2027-01-09 18:19:33.250830', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'erase', '1', 'key=sha256:1dd9fb612aac31eccdb1690a1ce14107cc79e9c70e2fc1485bf238b026c4f8dc', NULL, NULL);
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_letter_links (`id`, `link`, `letter_id`) VALUES
('1', '7673836817964450549', '4');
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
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
('-1', '{"database":"testwriteexchange_mysql_bf4bef0b70","services":[{"service":"shop","servers":["vm:23839"],"brokers":["1936a4114a7b"]}]}', '', '2027-01-09 18:19:30.864241', NULL, NULL),
('0', '3626e47c-0c59-11f2-9a0e-02fc00000001', '', '2027-01-09 18:19:30.204622', NULL, NULL);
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
('inbound', 'vm/31658+KeepSent', 'ended', '2027-01-09 18:19:33.055930', '2027-01-09 18:19:33.055930');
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
) ENGINE=InnoDB AUTO_INCREMENT=22 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_queued (`id`, `broker`, `topic`, `lane`, `lane_name`, `behind`, `due_at`, `holder`, `version`, `event_id`, `uuid`, `metadata`, `payload`, `created_at`, `may_probe`, `owner_part`, `held_for`, `held_key`, `held_print`) VALUES
('20', 'shop', 'inbound', '', '', '0', '2027-01-09 19:19:32.747625', '', '0', 'retried', '', 'amqp-content-type=application%2Fjson&amqp-exchange=events&amqp-routing-key=order.placed&name=retried&sekali-attempt=2&sekali-claimed-at=2027-01-09T18%3A19%3A32.742716Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAHL_gAYBAQdpbmJvdW5kAgdpbmJvdW5kAQEQYXBwbGljYXRpb24vanNvbgABAQV0YWJsZQMAAgIIZXZlbnRfaWQCBnN0cmluZwwJAAdyZXRyaWVkAgAABG5hbWUCBnN0cmluZwwJAAdyZXRyaWVkAgAAAAA&sekali-exchange=events&sekali-first-error=handle+inbound%2F%22retried%22%3A+the+first+error&sekali-first-failure=2027-01-09T18%3A19%3A31.706997515Z&sekali-last-error=handle+inbound%2F%22retried%22%3A+busy&sekali-queue=inbound&sekali-retry-key=retried&sekali-routing-key=order.placed&sekali-unspent=59m59s', '{"id":"retried"}', '2027-01-09 18:19:32.747625', NULL, NULL, NULL, NULL, NULL),
('21', 'shop', 'inbound', '', '', '0', '2027-01-09 19:19:32.780567', '', '0', 'failing+retried', '', 'amqp-content-type=application%2Fjson&amqp-exchange=events&amqp-routing-key=order.paid&name=failing+retried&sekali-attempt=2&sekali-claimed-at=2027-01-09T18%3A19%3A32.773942Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-C_4AGAQEHaW5ib3VuZAIHaW5ib3VuZAEBEGFwcGxpY2F0aW9uL2pzb24AAQEFdGFibGUDAAICBG5hbWUCBnN0cmluZwwRAA9mYWlsaW5nIHJldHJpZWQCAAAIZXZlbnRfaWQCBnN0cmluZwwRAA9mYWlsaW5nIHJldHJpZWQCAAAAAA&sekali-exchange=events&sekali-first-error=handle+inbound%2F%22failing+retried%22%3A+the+first+error&sekali-first-failure=2027-01-09T18%3A19%3A31.765316879Z&sekali-last-error=handle+inbound%2F%22failing+retried%22%3A+busy&sekali-queue=inbound&sekali-retry-key=failing+retried&sekali-routing-key=order.paid&sekali-unspent=59m59s', '{"id":"failing retried"}', '2027-01-09 18:19:32.780567', NULL, NULL, NULL, NULL, NULL);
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
INSERT INTO sekali_receipts (`consumer`, `event_id`, `message_key`, `skipped`, `retry_at`, `noted_at`) VALUES
('inbound', '5cedb7bd-7962-8aeb-be50-5085c3b1117a', '', '0', '2027-01-09 18:19:31.848231', '2027-01-09 18:19:31.921662'),
('inbound', 'erased', '', '0', '2027-01-09 18:19:31.815210', '2027-01-09 18:19:31.921662'),
('inbound', 'failing retried', '', '0', '2027-01-09 19:19:32.785058', '2027-01-09 18:19:32.956224'),
('inbound', 'parked', '', '0', '2027-01-09 18:19:31.791948', '2027-01-09 18:19:31.921662'),
('inbound', 'retried', '', '0', '2027-01-09 19:19:32.756069', '2027-01-09 18:19:32.956224');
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_sent (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `broker`, `sent_at`, `keep_until`) VALUES
('1', '5cedb7bd-7962-8aeb-be50-5085c3b1117a', 'order.paid', 'e827eb13-dc7d-47f4-a3bb-2a50ae782242', 'amqp-content-type=application%2Fjson&correlation_id=cause&sekali-keep=3153600000&sekali-send-exchange=events&sekali_cause_consumer=inbound&sekali_cause_key=cause&sekali_first_time=2027-01-09T18%3A19%3A31.692Z&sekali-unroutable=keep&sekali-route=7fd2cc48d16a&sekali-service=shop&', '{"id":"after cause"}', 'shop', '2027-01-09 18:19:31.752778', '2126-12-16 18:19:31.752778');
CREATE TABLE `sekali_subscriptions` (
  `consumer` varbinary(255) NOT NULL,
  `topic` varbinary(255) NOT NULL,
  `broker` blob NOT NULL,
  `outbox_owner` blob NOT NULL,
  `first_horizon` datetime(6) DEFAULT NULL,
  `derives_since` datetime(6) DEFAULT NULL,
  PRIMARY KEY (`consumer`,`topic`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_subscriptions (`consumer`, `topic`, `broker`, `outbox_owner`, `first_horizon`, `derives_since`) VALUES
('', '', '', '', NULL, NULL),
('inbound', '', 'shop', '', '2027-01-09 18:19:31.434511', '2000-01-01 00:00:00.000000'),
('inbound', 'order.*@events', 'shop', '', '2027-01-09 18:19:31.434511', '2000-01-01 00:00:00.000000'),
('inbound', 'order.placed@events', 'shop', '', '2027-01-09 18:19:31.434511', '2000-01-01 00:00:00.000000');
CREATE TABLE `sekali_turns` (
  `id` varbinary(32) NOT NULL,
  `holder` varbinary(32) NOT NULL,
  `ends_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
