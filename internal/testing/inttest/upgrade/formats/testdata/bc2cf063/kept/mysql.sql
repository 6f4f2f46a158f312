CREATE TABLE `applied` (
  `name` varchar(50) NOT NULL,
  `version` int(11) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO applied (`name`, `version`) VALUES
('POST json', '0'),
('POST form', '0'),
('POST multipart', '0'),
('POST bytes', '0'),
('POST declined', '0'),
('POST erased', '0'),
('processed', '0'),
('from zero', '0'),
('parcel', '0'),
('moved', '1');
CREATE TABLE `processed_messages` (
  `consumer_name` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `processed_at` datetime(6) NOT NULL,
  `fingerprint` varbinary(255) DEFAULT NULL,
  `content_print` varbinary(255) DEFAULT NULL,
  PRIMARY KEY (`consumer_name`,`message_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO processed_messages (`consumer_name`, `message_key`, `processed_at`, `fingerprint`, `content_print`) VALUES
('moves', '01a2d580-9497-72e2-9fb8-058feb0142e4', '2027-01-02 08:25:03.473205', 0x01ED5D0ACDCF97A76B1CAB84616C2A2CE6, 0x018C3A0973B4ACD179370DABE054212CF981),
('parcels', 'parcel', '2027-01-02 08:25:03.462224', 0x0115459D607782C05092B87E29FE105A66, 0x019455E757BA031CB11FE6A2598BD50ACA),
('sales', 'processed', '2027-01-02 08:25:03.378216', 0x01B4687D9AA882B487FB5E2751D6B9E55A, 0x01D29138E5E2013E3814AEC20FEC5F0A6201A6FFFCCF2D95E20B08E04EB29020EAA96181),
('shop.http', 'north%2F100%25/bytes', '2027-01-02 08:25:03.318627', 0x01B9361466CBA3BE1B4706DEA2E591686C, 0x01B9361466CBA3BE1B4706DEA2E591686C),
('shop.http', 'north%2F100%25/declined', '2027-01-02 08:25:03.323454', 0x015488D0A428AADA4A80A0DEFEE3283C08, 0x015488D0A428AADA4A80A0DEFEE3283C08),
('shop.http', 'north%2F100%25/erased', '2027-01-02 08:25:03.325483', 0x010D15AD6343B576DC8CC38E91119BD418, 0x010D15AD6343B576DC8CC38E91119BD418),
('shop.http', 'north%2F100%25/form', '2027-01-02 08:25:03.312643', 0x01447E8041FCA042EAA184BD84DA139878, 0x01447E8041FCA042EAA184BD84DA139878),
('shop.http', 'north%2F100%25/json', '2027-01-02 08:25:03.303731', 0x01AE3B38117A1A432F42425959380A1AAE, 0x01AE3B38117A1A432F42425959380A1AAE),
('shop.http', 'north%2F100%25/multipart', '2027-01-02 08:25:03.316011', 0x01271EA0069C52FB8B2240A667B1680A9C, 0x01D4A25A54090FE6C43A8EB15245CE18EF),
('versions', 'from zero/0', '2027-01-02 08:25:03.389581', 0x0124C0106535DD038FC16C07FF211365D8, 0x0113B7FA488C69E7DCF2C2BE27025C553A81);
CREATE TABLE `requests` (
  `name` varchar(50) NOT NULL,
  `sent_key` varchar(200) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO requests (`name`, `sent_key`) VALUES
('may-repeat', 'EVUTZ6BDSOHMNGI7OGPDYTWOAI'),
('one-request', '22OD6J6VRGMLTZJR6UJTLC7M7D'),
('find-by', 'R7BZHFGQMDLQTJUYT7YIJWBBZ5');
CREATE TABLE `sekali_actions` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `at` datetime(6) NOT NULL,
  `who` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `why` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `action` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `consumer` varbinary(100) NOT NULL,
  `message_key` varbinary(200) NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB AUTO_INCREMENT=10 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`) VALUES
('1', '2027-01-02 08:25:01.924814', 'sekali', 'registered', 'first-ordering', 'sales', '', 'off'),
('2', '2027-01-02 08:25:02.110942', 'sekali', 'registered', 'first-ordering', 'parcels', '', 'off'),
('3', '2027-01-02 08:25:02.278538', 'sekali', 'registered', 'first-ordering', 'moves', '', 'group header:sekali_group; number header:sekali_number'),
('4', '2027-01-02 08:25:02.473688', 'sekali', 'registered', 'first-ordering', 'versions', '', 'group header:sekali_group; number header:sekali_number'),
('5', '2027-01-02 08:25:02.669879', 'sekali', 'registered', 'first-ordering', 'one-request', '', 'off'),
('6', '2027-01-02 08:25:02.736145', 'sekali', 'registered', 'first-ordering', 'may-repeat', '', 'off'),
('7', '2027-01-02 08:25:02.839409', 'sekali', 'registered', 'first-ordering', 'only-transport', '', 'off'),
('8', '2027-01-02 08:25:02.946413', 'sekali', 'registered', 'first-ordering', 'find-by', '', 'off'),
('9', '2027-01-02 08:25:03.351127', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'erase', '', 'north%2F100%25/erased', 'HTTP responses: 1');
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
) ENGINE=InnoDB AUTO_INCREMENT=5 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_calls (`id`, `consumer`, `message_key`, `fingerprint`, `call_key`, `requests`, `first_at`, `key_until`, `searchable`, `until_at`, `ahead`, `state`, `answer`, `content_print`, `answer_metadata`) VALUES
('1', 'may-repeat', 'may-repeat', 0x0133B08E5492FD4F4FFC5EA076B517FC6A, '2a7bd8e6-92b5-8aff-b335-e9fca838e99e', '1', '2027-01-02 08:25:03.417597', NULL, '0', '2027-01-02 08:25:03.433584', '-1343', 'open', '{"key":"2a7bd8e6-92b5-8aff-b335-e9fca838e99e","requests":1,"unkeyed":true}', 0x013E92634E1B00C433F32092808D0D897401268AD70EB5BC473781, NULL),
('2', 'one-request', 'one-request', 0x01DCD0638D93A68EA25D39D55FF32C98CE, '861def6f-20b1-8942-963a-151a0529b6e5', '1', '2027-01-02 08:25:03.424802', NULL, '0', '2027-01-02 08:25:23.431129', '-3680', 'open', '{"key":"861def6f-20b1-8942-963a-151a0529b6e5","requests":1,"remembers":3153600000000000000,"fenced":true,"keyed":true,"sent":[{"key":"22OD6J6VRGMLTZJR6UJTLC7M7D","header":"Idempotency-Key","step":"861def6f-20b1-8942-963a-151a0529b6e5","endpoint":"6b924ff588bf6a9a37fa363c","digest":"31cb2a09fd731fe74201affe"}]}', 0x01A74A67B54584C4F05FF070A354C064BA01268AD70EB5BC473781, NULL),
('3', 'only-transport', 'only-transport', 0x010C95BC72BAED537DE16E74F620F81E22, '929e6853-d0df-87db-ae1a-058744ff9856', '1', NULL, NULL, '0', '2027-01-02 08:25:03.440574', '-3001', 'open', NULL, 0x0171C4786AE7EA66B5F9DABEBE003736C901268AD70EB5BC473781, NULL),
('4', 'find-by', 'find-by', 0x01DD6D7AB4C513A6DD038F231938DB867D, '1e48acca-1c1d-898f-bb89-5065fd195e5c', '1', '2027-01-02 08:25:03.441069', NULL, '0', '2027-01-02 08:25:23.445923', '-3378', 'open', '{"key":"1e48acca-1c1d-898f-bb89-5065fd195e5c","requests":1,"unkeyed":true}', 0x016F834783E5072C9BF01656391B1AE04401268AD70EB5BC473781, NULL);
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
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_consumers (`name`, `service`, `queue`, `key_rule`, `mode`, `horizon`, `former_names`, `paused_since`, `paused_by`, `paused_why`, `purger`, `purger_until`, `queue_topology`, `origin`, `broker_traits`, `retired_at`, `first_horizon`) VALUES
('find-by', 'shop', '/shop/find-by', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-02 08:25:02.892855', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}', NULL, '25176c09b77e8b22 ', NULL, '2027-01-02 08:25:02.892855'),
('may-repeat', 'shop', '/shop/may-repeat', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-02 08:25:02.705456', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}', NULL, '9dd82929efaf6c51 ', NULL, '2027-01-02 08:25:02.705456'),
('moves', 'shop', '/shop/moves', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-02 08:25:02.172499', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}', NULL, '0b71963a66ef7587 ', NULL, '2027-01-02 08:25:02.172499'),
('one-request', 'shop', '/shop/one-request', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-02 08:25:02.555732', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}', NULL, 'ce02302b6e54ab43 ', NULL, '2027-01-02 08:25:02.555732'),
('only-transport', 'shop', '/shop/only-transport', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-02 08:25:02.785612', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}', NULL, 'd0f27b13fca10b66 ', NULL, '2027-01-02 08:25:02.785612'),
('parcels', 'shop', '/shop/parcels', 'func:name', 'enforce', '2027-01-02 08:25:02.039607', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}', NULL, '26100befcb9dd503 ', NULL, '2027-01-02 08:25:02.039607'),
('sales', 'shop', '/shop/sales', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-02 08:25:01.835043', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}', NULL, '7529321125907529 ', NULL, '2027-01-02 08:25:01.835043'),
('shop.http', 'shop', '', 'http:idempotency-key', 'enforce', '2027-01-02 08:25:01.705030', '[]', NULL, '', '', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-02 08:25:01.705030'),
('versions', 'shop', '/shop/versions', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-02 08:25:02.394880', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}', NULL, '9816d7abbd046fe1 ', NULL, '2027-01-02 08:25:02.394880');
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letter_events (`id`, `letter_id`, `at`, `what`, `state`, `run_id`, `who`, `why`, `note`) VALUES
('1', '1', '2027-01-02 08:25:03.451068', 'collected', 'waiting', '', '', '', 'handle sales/"dead": no such item');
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
  KEY `sekali_dead_letters_key` (`message_key`)
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letters (`id`, `state`, `identity`, `queue`, `virtual_host`, `source`, `consumer_name`, `message_key`, `no_key`, `fingerprint`, `guessed`, `body_print`, `reason`, `error_text`, `kind`, `shape`, `attempts`, `first_failure`, `died_at`, `claimed_at`, `collected_at`, `changed_at`, `seen`, `redrives`, `run_id`, `sent_key`, `sent_at`, `copy_of`, `merged_into`, `size`, `amqp`, `envelope`, `body`, `linked`) VALUES
('1', 'waiting', '03a69bd89f9bdd79c2f6b0628b4ba4262fbd2cdb8b76061c4e7d837f13c82564', 'sales', 'shop', 'sales.dlq', 'sales', 'dead', '', 0x010A3D2A4AAD431E7B452627A83AF41620, '0', 0x010A3D2A4AAD431E7B452627A83AF41620, 'failed', 'handle sales/"dead": no such item', 'f3c09dbb44b27ff6', 'handle sales/"#": no such item', '1', '2027-01-02 08:25:03.429040', '2027-01-02 08:25:03.429091', '2027-01-02 08:25:03.418158', '2027-01-02 08:25:03.447152', '2027-01-02 08:25:03.447152', '1', '0', '', '', NULL, '0', '0', '15', '1', 0x014110532462643237306230652D393939312D343564322D613637622D3663636338313431326465645300530973616C65732E646C7153106170706C69636174696F6E2F6A736F6E5300530053005300532462643237306230652D393939312D343564322D613637622D3663636338313431326465645304736F6C64530053004202420054000000006B38B45F4610175F77617465726D696C6C5F6D6573736167655F75756964532462643237306230652D393939312D343564322D613637622D366363633831343132646564086576656E745F69645304646561640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30325430383A32353A30332E3431383135385A0F73656B616C692D636F6E73756D6572530573616C65730E73656B616C692D646965642D6174531E323032372D30312D30325430383A32353A30332E3432393039313533345A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303130613364326134616164343331653762343532363237613833616634313632301473656B616C692D66697273742D6661696C757265531E323032372D30312D30325430383A32353A30332E3432393034303235325A1173656B616C692D6C65747465722D6B65795304646561640C73656B616C692D7175657565530573616C65730D73656B616C692D726561736F6E532168616E646C652073616C65732F2264656164223A206E6F2073756368206974656D1273656B616C692D726F7574696E672D6B6579530573616C65731173656B616C695F66697273745F74696D655318323032372D30312D30325430383A32353A30332E3337335A1073656B616C695F69645F746F70696373530E65643235343932342673616C65730674656E616E7453056E6F727468, '{"name":"dead"}', '1');
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":1,"since":"2027-01-02T08:25:03.690144Z","seen":"2027-01-02T08:25:03.690144Z"},{"service":"shop","topic":"moves","broker":"shop","queue":"moves","waiting":1,"since":"2027-01-02T08:25:04.275184Z","seen":"2027-01-02T08:25:04.275184Z"},{"service":"shop","topic":"sales","broker":"shop","queue":"sales","waiting":1,"since":"2027-01-02T08:25:04.275184Z","seen":"2027-01-02T08:25:04.275184Z"}]', '2027-01-02 08:25:04.275384'),
('find-by', 0x01F9F4A50E000001010001EFF4A50E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-02T08:25:03.465951065Z","last":"2027-01-02T08:25:03.465951065Z"}]', '2027-01-02 08:25:03.535412'),
('may-repeat', 0x01F9F4A50E000001010001EFF4A50E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-02T08:25:03.437800015Z","last":"2027-01-02T08:25:03.437800015Z"}]', '2027-01-02 08:25:03.535412'),
('moves', 0x01F9F4A50E010000000001EFF4A50E0100000000, 'null', '2027-01-02 08:25:03.535412'),
('one-request', 0x01F9F4A50E000001010001EFF4A50E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-02T08:25:03.445160965Z","last":"2027-01-02T08:25:03.445160965Z"}]', '2027-01-02 08:25:03.535412'),
('only-transport', 0x01F9F4A50E000001010001EFF4A50E0000010100, '[{"text":"failed before its request","cause":"handler","count":1,"first":"2027-01-02T08:25:03.442612458Z","last":"2027-01-02T08:25:03.442612458Z"}]', '2027-01-02 08:25:03.535412'),
('parcels', 0x01F9F4A50E010000000001EFF4A50E0100000000, 'null', '2027-01-02 08:25:03.535412'),
('sales', 0x01F9F4A50E020102020101EFF4A50E0201020201, '[{"text":"no such item","cause":"rejected","count":1,"first":"2027-01-02T08:25:03.428752115Z","last":"2027-01-02T08:25:03.428752115Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-02T08:25:03.407215107Z","last":"2027-01-02T08:25:03.407215107Z"}]', '2027-01-02 08:25:03.535412'),
('shop.http', 0x01F9F4A50E060000000001EFF4A50E0600000000, 'null', '2027-01-02 08:25:03.535412'),
('versions', 0x01F9F4A50E010000000001EFF4A50E0100000000, 'null', '2027-01-02 08:25:03.535412');
CREATE TABLE `sekali_instances` (
  `id` varbinary(64) NOT NULL,
  `service` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `process` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `ended` tinyint(1) NOT NULL,
  `stalls` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  `notices` text DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_instances (`id`, `service`, `process`, `ended`, `stalls`, `seen`, `notices`) VALUES
('JK4PRZTZNXZRMWK2ZXF25VVBPB', 'shop', 'vm/16665', '1', 'null', '2027-01-02 08:25:04.276988', NULL),
('ZAM2U5CLUUUJWPYBC4YXP6OFPI', 'shop', 'vm/16665', '0', 'null', '2027-01-02 08:25:03.711912', NULL);
CREATE TABLE `sekali_letter_actions` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `at` datetime(6) NOT NULL,
  `who` mediumblob NOT NULL,
  `why` mediumblob NOT NULL,
  `action` varbinary(32) NOT NULL,
  `letters` bigint(20) NOT NULL,
  `detail` mediumblob NOT NULL,
  PRIMARY KEY (`id`)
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
CREATE TABLE `sekali_order_groups` (
  `consumer` varbinary(255) NOT NULL,
  `group_key` varbinary(255) NOT NULL,
  `done` bigint(20) NOT NULL,
  `sweep_at` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`group_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_order_groups (`consumer`, `group_key`, `done`, `sweep_at`) VALUES
('moves', 0x01636F756E7465722F3565646431383332646632356532663161373235383563306565353563316535, '472815270143929091', '2027-01-02 08:25:03.478499'),
('moves', 0x016669727374, '1', '2027-01-02 08:25:02.310449'),
('moves', 0x016E616D65732F303638666336666261643466326230332F3030303073746F636B2B25453225393825393525343030303833646636612D303638362D3131, '472815270143929091', '2027-01-02 08:25:03.459890'),
('moves', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-02 08:25:02.329342'),
('moves', 'moved', '1', '2027-01-02 08:25:03.975734'),
('versions', 0x016669727374, '0', '2027-01-02 08:25:02.478246'),
('versions', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-02 08:25:02.491736'),
('versions', 'from zero', '0', '2027-01-02 08:25:03.898209');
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_order_held (`id`, `consumer`, `group_key`, `number`, `digest`, `message_key`, `message`, `held_at`) VALUES
('1', 'versions', 'from zero', '2', 0xA0691891A6CD064B3E09C6E8B85B87AAFE4726FD4694C09ADDE88A643EB7D134, 'from zero/2', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FE0108FF8002040D73656B616C695F6E756D6265720132086576656E745F69640B66726F6D207A65726F2F3210616D71702D726F7574696E672D6B65790876657273696F6E730C73656B616C695F67726F75700966726F6D207A65726F01207B226E616D65223A2266726F6D207A65726F222C2276657273696F6E223A327D0301010876657273696F6E73020876657273696F6E7301000101057461626C6503000203086576656E745F69640206737472696E670C0D000B66726F6D207A65726F2F320200000C73656B616C695F67726F75700206737472696E670C0B000966726F6D207A65726F0200000D73656B616C695F6E756D6265720206737472696E670C030001320200000000, '2027-01-02 08:25:03.430164');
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
) ENGINE=InnoDB AUTO_INCREMENT=13 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `created_at`, `sekali_owner`) VALUES
('11', '01a2d580-981b-71c7-a640-99ceaf65a283', 'moves', 'b64ad01b-8585-43d3-87a7-dc424b17d7d7', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2d580-981b-71c7-a640-99ceaf65a283&sekali_counter=stock+%E2%98%95%400083df6a-0686-11&sekali_first_time=2027-01-02T08%3A25%3A04.283Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=3', '{"name":"moved","version":3}', '2027-01-02 08:25:04.293685', NULL),
('12', 'unsent', 'sales', 'a403a9fd-7a0a-4b32-b0a3-32e0677ee7c1', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-02T08%3A25%3A04.295Z&sekali_id_topics=57af0148%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"unsent"}', '2027-01-02 08:25:04.295731', NULL);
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
('1', '2020-02-03 04:05:06.000000', 'due', 'due', 'sales', '3d5f866a-5e6f-4d72-9acb-02add08462ec', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-02T08%3A25%3A04.297Z&sekali_id_topics=df0fa28a%26sales&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"due"}', '2027-01-02 08:25:04.298674', NULL);
CREATE TABLE `sekali_outbox_numbers` (
  `counter` varbinary(255) NOT NULL,
  `last_number` bigint(20) NOT NULL,
  PRIMARY KEY (`counter`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_numbers (`counter`, `last_number`) VALUES
('213b10928ba3b162d18ae9d60e1887ed33e6a2f4a03e17f47e65750619b1798e', '3');
CREATE TABLE `sekali_outbox_relay` (
  `id` int(11) NOT NULL,
  `holder` blob NOT NULL,
  `target` blob NOT NULL,
  `until` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_relay (`id`, `holder`, `target`, `until`) VALUES
('0', '0083df6a-0686-11f2-bd82-02fc00000001', '', '2027-01-02 08:25:00.592852');
CREATE TABLE `sekali_processes` (
  `consumer` varbinary(100) NOT NULL,
  `process` varbinary(200) NOT NULL,
  `stopped` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`process`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_processes (`consumer`, `process`, `stopped`, `since`, `seen`) VALUES
('find-by', 'vm/16665+KeepSent', 'ended', '2027-01-02 08:25:03.662824', '2027-01-02 08:25:03.662824'),
('may-repeat', 'vm/16665+KeepSent', 'ended', '2027-01-02 08:25:03.650580', '2027-01-02 08:25:03.650580'),
('moves', 'vm/16665+KeepSent', 'ended', '2027-01-02 08:25:03.636472', '2027-01-02 08:25:03.636472'),
('one-request', 'vm/16665+KeepSent', 'ended', '2027-01-02 08:25:03.645619', '2027-01-02 08:25:03.645619'),
('only-transport', 'vm/16665+KeepSent', 'ended', '2027-01-02 08:25:03.656941', '2027-01-02 08:25:03.656941'),
('parcels', 'vm/16665+KeepSent', 'ended', '2027-01-02 08:25:03.636472', '2027-01-02 08:25:03.636472'),
('sales', 'vm/16665+KeepSent', 'ended', '2027-01-02 08:25:03.636472', '2027-01-02 08:25:03.636472'),
('shop.http', 'vm/16665', '', '2027-01-02 08:25:03.642129', '2027-01-02 08:25:03.642129'),
('versions', 'vm/16665+KeepSent', 'ended', '2027-01-02 08:25:03.636472', '2027-01-02 08:25:03.636472');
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
('find-by', 'find-by', '', '0', '2027-01-02 09:25:03.474503', '2027-01-02 08:25:03.613524'),
('may-repeat', 'may-repeat', '', '0', '2027-01-02 09:25:03.447375', '2027-01-02 08:25:03.613524'),
('one-request', 'one-request', '', '0', '2027-01-02 09:25:03.452010', '2027-01-02 08:25:03.613524'),
('only-transport', 'only-transport', '', '0', '2027-01-02 09:25:03.447222', '2027-01-02 08:25:03.613524'),
('parcels', '01a2d580-9495-7da8-a634-4fdb4da17a41', 'parcel', '0', NULL, '2027-01-02 08:25:03.613524'),
('sales', 'dead', '', '0', '2027-01-02 08:25:03.438415', '2027-01-02 08:25:03.613524'),
('sales', 'retried', '', '0', '2027-01-02 09:25:03.413141', '2027-01-02 08:25:03.613524'),
('sales', 'skipped', '', '1', NULL, '2027-01-02 08:25:03.613524');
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
INSERT INTO sekali_responses (`message_key`, `consumer`, `fingerprint`, `status`, `header`, `body`, `stored_at`) VALUES
('north%2F100%25/bytes', 'shop.http', 0x01B9361466CBA3BE1B4706DEA2E591686C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0xFF00275C, '2027-01-02 08:25:03.322521'),
('north%2F100%25/declined', 'shop.http', 0x015488D0A428AADA4A80A0DEFEE3283C08, '402', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'no money', '2027-01-02 08:25:03.324348'),
('north%2F100%25/form', 'shop.http', 0x01447E8041FCA042EAA184BD84DA139878, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'price=1.50&item=kopi', '2027-01-02 08:25:03.314733'),
('north%2F100%25/json', 'shop.http', 0x01AE3B38117A1A432F42425959380A1AAE, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x7B226974656D223A226B6F706920E29895222C227072696365223A312E35307D, '2027-01-02 08:25:03.311275'),
('north%2F100%25/multipart', 'shop.http', 0x01271EA0069C52FB8B2240A667B1680A9C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x2D2D620D0A436F6E74656E742D446973706F736974696F6E3A20666F726D2D646174613B206E616D653D660D0A0D0A6B6F70690D0A2D2D622D2D, '2027-01-02 08:25:03.316975');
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
('calls', '3', '2'),
('dlq', '4', '2'),
('endpoint', '2', '2'),
('inbox', '6', '2'),
('order', '2', '2'),
('outbox', '3', '2'),
('replay', '2', '2');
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
) ENGINE=InnoDB AUTO_INCREMENT=14 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_sent (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `broker`, `sent_at`, `keep_until`) VALUES
('1', 'processed', 'sales', '4eef95ab-63ca-45e5-aff1-893a10ecbfa9', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-02T08%3A25%3A03.358Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-02 08:25:03.376654', '2126-12-09 08:25:03.376654'),
('2', 'processed', 'sales', '3519a201-eb3f-4c39-87f3-7a80bba2c4bc', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-02T08%3A25%3A03.363Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-02 08:25:03.400225', '2126-12-09 08:25:03.400225'),
('3', 'retried', 'sales', '7084c6da-7a46-4bc1-9b19-ef5820948cd7', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-02T08%3A25%3A03.370Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"retried"}', 'shop', '2027-01-02 08:25:03.400225', '2126-12-09 08:25:03.400225'),
('4', 'dead', 'sales', 'bd270b0e-9991-45d2-a67b-6ccc81412ded', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-02T08%3A25%3A03.373Z&sekali_id_topics=ed254924%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"dead"}', 'shop', '2027-01-02 08:25:03.400225', '2126-12-09 08:25:03.400225'),
('5', 'skipped', 'sales', '23130ac6-f9db-4d44-8388-4c60b3c9cc93', 'amqp-content-type=application%2Fjson&amqp-type=refunded&sekali-keep=3153600000&sekali_first_time=2027-01-02T08%3A25%3A03.378Z&sekali_id_topics=db660d02%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"skipped"}', 'shop', '2027-01-02 08:25:03.400225', '2126-12-09 08:25:03.400225'),
('9', '01a2d580-9495-7da8-a634-4fdb4da17a41', 'parcels', 'f6068c59-498b-4d99-9b87-339f45a7b220', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_first_time=2027-01-02T08%3A25%3A03.381Z&tenant=north&sekali-unroutable=keep&sekali-route=9fccdf50cc2a&sekali-service=shop&', '{"name":"parcel"}', 'shop', '2027-01-02 08:25:03.466904', '2126-12-09 08:25:03.466904'),
('10', '01a2d580-9497-72e2-9fb8-058feb0142e4', 'moves', '59401481-128a-4f13-b811-5bc49b60cb77', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2d580-9497-72e2-9fb8-058feb0142e4&sekali_counter=stock+%E2%98%95%400083df6a-0686-11&sekali_first_time=2027-01-02T08%3A25%3A03.383Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=1', '{"name":"moved","version":1}', 'shop', '2027-01-02 08:25:03.466904', '2126-12-09 08:25:03.466904'),
('11', '2c293976-388e-83df-bdeb-5140bfe7e310', 'events', '48413129-53f6-4a65-b30a-5c24ed469e79', 'amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2027-01-02T08%3A25%3A03.358Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-02 08:25:03.466904', '2126-12-09 08:25:03.466904'),
('12', '01a2d580-97b5-7e81-ac37-25e4bb2c2fba', 'moves', 'dbe724ae-9e57-459e-91c4-df8d58e1ddce', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2d580-97b5-7e81-ac37-25e4bb2c2fba&sekali_counter=stock+%E2%98%95%400083df6a-0686-11&sekali_first_time=2027-01-02T08%3A25%3A04.181Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=2', '{"name":"moved","version":2}', 'shop', '2027-01-02 08:25:04.221432', '2126-12-09 08:25:04.221432'),
('13', 'lost', 'sales', 'b403521d-c32d-4dbd-bca2-3b8c054a9741', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-02T08%3A25%3A04.195Z&sekali_id_topics=404584aa%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"lost"}', 'shop', '2027-01-02 08:25:04.234280', '2126-12-09 08:25:04.234280');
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
('find-by', '', 'shop', '', '2027-01-02 08:25:02.892855', '2000-01-01 00:00:00.000000'),
('find-by', 'find-by', 'shop', '', '2027-01-02 08:25:02.892855', '2000-01-01 00:00:00.000000'),
('may-repeat', '', 'shop', '', '2027-01-02 08:25:02.705456', '2000-01-01 00:00:00.000000'),
('may-repeat', 'may-repeat', 'shop', '', '2027-01-02 08:25:02.705456', '2000-01-01 00:00:00.000000'),
('moves', '', 'shop', '', '2027-01-02 08:25:02.172499', '2000-01-01 00:00:00.000000'),
('moves', 'moves', 'shop', '', '2027-01-02 08:25:02.172499', '2000-01-01 00:00:00.000000'),
('one-request', '', 'shop', '', '2027-01-02 08:25:02.555732', '2000-01-01 00:00:00.000000'),
('one-request', 'one-request', 'shop', '', '2027-01-02 08:25:02.555732', '2000-01-01 00:00:00.000000'),
('only-transport', '', 'shop', '', '2027-01-02 08:25:02.785612', '2000-01-01 00:00:00.000000'),
('only-transport', 'only-transport', 'shop', '', '2027-01-02 08:25:02.785612', '2000-01-01 00:00:00.000000'),
('parcels', '', 'shop', '', '2027-01-02 08:25:02.039607', '2000-01-01 00:00:00.000000'),
('parcels', 'parcels', 'shop', '', '2027-01-02 08:25:02.039607', '2000-01-01 00:00:00.000000'),
('sales', '', 'shop', '', '2027-01-02 08:25:01.835043', '2000-01-01 00:00:00.000000'),
('sales', 'sales', 'shop', '', '2027-01-02 08:25:01.835043', '2000-01-01 00:00:00.000000'),
('versions', '', 'shop', '', '2027-01-02 08:25:02.394880', '2000-01-01 00:00:00.000000'),
('versions', 'versions', 'shop', '', '2027-01-02 08:25:02.394880', '2000-01-01 00:00:00.000000');
