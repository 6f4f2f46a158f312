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
('moves', '01a2dc56-fdc3-79c0-9a60-6d0d4f9f49d7', '2027-01-03 16:16:58.391743', 0x01ED5D0ACDCF97A76B1CAB84616C2A2CE6, 0x018C3A0973B4ACD179370DABE054212CF981),
('parcels', 'parcel', '2027-01-03 16:16:58.376078', 0x0115459D607782C05092B87E29FE105A66, 0x019455E757BA031CB11FE6A2598BD50ACA),
('sales', 'processed', '2027-01-03 16:16:58.303782', 0x01B4687D9AA882B487FB5E2751D6B9E55A, 0x01D29138E5E2013E3814AEC20FEC5F0A6201A6FFFCCF2D95E20B08E04EB29020EAA96181),
('shop.http', 'north%2F100%25/bytes', '2027-01-03 16:16:58.245984', 0x01B9361466CBA3BE1B4706DEA2E591686C, 0x01B9361466CBA3BE1B4706DEA2E591686C),
('shop.http', 'north%2F100%25/declined', '2027-01-03 16:16:58.248482', 0x015488D0A428AADA4A80A0DEFEE3283C08, 0x015488D0A428AADA4A80A0DEFEE3283C08),
('shop.http', 'north%2F100%25/erased', '2027-01-03 16:16:58.251995', 0x010D15AD6343B576DC8CC38E91119BD418, 0x010D15AD6343B576DC8CC38E91119BD418),
('shop.http', 'north%2F100%25/form', '2027-01-03 16:16:58.239446', 0x01447E8041FCA042EAA184BD84DA139878, 0x01447E8041FCA042EAA184BD84DA139878),
('shop.http', 'north%2F100%25/json', '2027-01-03 16:16:58.232851', 0x01AE3B38117A1A432F42425959380A1AAE, 0x01AE3B38117A1A432F42425959380A1AAE),
('shop.http', 'north%2F100%25/multipart', '2027-01-03 16:16:58.242914', 0x01271EA0069C52FB8B2240A667B1680A9C, 0x01D4A25A54090FE6C43A8EB15245CE18EF),
('versions', 'from zero/0', '2027-01-03 16:16:58.319764', 0x0124C0106535DD038FC16C07FF211365D8, 0x0113B7FA488C69E7DCF2C2BE27025C553A81);
CREATE TABLE `requests` (
  `name` varchar(50) NOT NULL,
  `sent_key` varchar(200) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO requests (`name`, `sent_key`) VALUES
('may-repeat', 'CWHBNYCAB7VZX6VXTJAWJFDTOD'),
('find-by', 'QYUMPJP6KYSS6P5OA5MZSVFEFZ'),
('one-request', 'QJUHTWYBKHTMKCI3L7BN2R65D4');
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
('1', '2027-01-03 16:16:56.748942', 'sekali', 'registered', 'first-ordering', 'sales', '', 'off'),
('2', '2027-01-03 16:16:57.088624', 'sekali', 'registered', 'first-ordering', 'parcels', '', 'off'),
('3', '2027-01-03 16:16:57.392482', 'sekali', 'registered', 'first-ordering', 'moves', '', 'group header:sekali_group; number header:sekali_number'),
('4', '2027-01-03 16:16:57.569200', 'sekali', 'registered', 'first-ordering', 'versions', '', 'group header:sekali_group; number header:sekali_number'),
('5', '2027-01-03 16:16:57.691035', 'sekali', 'registered', 'first-ordering', 'one-request', '', 'off'),
('6', '2027-01-03 16:16:57.785842', 'sekali', 'registered', 'first-ordering', 'may-repeat', '', 'off'),
('7', '2027-01-03 16:16:57.905416', 'sekali', 'registered', 'first-ordering', 'only-transport', '', 'off'),
('8', '2027-01-03 16:16:58.018858', 'sekali', 'registered', 'first-ordering', 'find-by', '', 'off'),
('9', '2027-01-03 16:16:58.279620', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'erase', '', 'north%2F100%25/erased', 'HTTP responses: 1');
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
('1', 'one-request', 'one-request', 0x01DCD0638D93A68EA25D39D55FF32C98CE, 'e93bf672-6653-895c-b734-8cf14c84c6bc', '1', '2027-01-03 16:16:58.348092', NULL, '0', '2027-01-03 16:17:18.358764', '-4501', 'open', '{"key":"e93bf672-6653-895c-b734-8cf14c84c6bc","requests":1,"remembers":3153600000000000000,"fenced":true,"keyed":true,"sent":[{"key":"QJUHTWYBKHTMKCI3L7BN2R65D4","header":"Idempotency-Key","step":"e93bf672-6653-895c-b734-8cf14c84c6bc","endpoint":"6b924ff588bf6a9a37fa363c","digest":"29905f93fb0e4fc626ad0287"}]}', 0x01A74A67B54584C4F05FF070A354C064BA01268AD70EB5BC473781, NULL),
('2', 'may-repeat', 'may-repeat', 0x0133B08E5492FD4F4FFC5EA076B517FC6A, 'd8f4e14b-a9dd-83a4-b08b-28d10890a202', '1', '2027-01-03 16:16:58.353481', NULL, '0', '2027-01-03 16:16:58.418280', '-3337', 'open', '{"key":"d8f4e14b-a9dd-83a4-b08b-28d10890a202","requests":1,"unkeyed":true}', 0x013E92634E1B00C433F32092808D0D897401268AD70EB5BC473781, NULL),
('3', 'find-by', 'find-by', 0x01DD6D7AB4C513A6DD038F231938DB867D, '27271105-96be-836e-ae02-ce91d0346aac', '1', '2027-01-03 16:16:58.364492', NULL, '0', '2027-01-03 16:17:18.370098', '-10463', 'open', '{"key":"27271105-96be-836e-ae02-ce91d0346aac","requests":1,"unkeyed":true}', 0x016F834783E5072C9BF01656391B1AE04401268AD70EB5BC473781, NULL),
('4', 'only-transport', 'only-transport', 0x010C95BC72BAED537DE16E74F620F81E22, '0c1bc6da-5ed4-8f69-8a8d-1148b509a99c', '1', NULL, NULL, '0', '2027-01-03 16:16:58.396666', '-6307', 'open', NULL, 0x0171C4786AE7EA66B5F9DABEBE003736C901268AD70EB5BC473781, NULL);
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
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_consumers (`name`, `service`, `queue`, `key_rule`, `mode`, `horizon`, `former_names`, `paused_since`, `paused_by`, `paused_why`, `purger`, `purger_until`, `queue_topology`, `origin`, `broker_traits`, `retired_at`, `first_horizon`, `purged_at`, `purged_keep`, `purge_reserved_until`, `topics`) VALUES
('find-by', 'shop', '/shop/find-by', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-03 16:16:57.985581', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}', NULL, '25176c09b77e8b22 ', NULL, '2027-01-03 16:16:57.985581', NULL, NULL, NULL, NULL),
('may-repeat', 'shop', '/shop/may-repeat', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-03 16:16:57.752386', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}', NULL, '9dd82929efaf6c51 ', NULL, '2027-01-03 16:16:57.752386', NULL, NULL, NULL, NULL),
('moves', 'shop', '/shop/moves', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-03 16:16:57.234774', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}', NULL, '0b71963a66ef7587 ', NULL, '2027-01-03 16:16:57.234774', NULL, NULL, NULL, NULL),
('one-request', 'shop', '/shop/one-request', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-03 16:16:57.647608', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}', NULL, 'ce02302b6e54ab43 ', NULL, '2027-01-03 16:16:57.647608', NULL, NULL, NULL, NULL),
('only-transport', 'shop', '/shop/only-transport', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-03 16:16:57.858365', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}', NULL, 'd0f27b13fca10b66 ', NULL, '2027-01-03 16:16:57.858365', NULL, NULL, NULL, NULL),
('parcels', 'shop', '/shop/parcels', 'func:name', 'enforce', '2027-01-03 16:16:56.858178', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}', NULL, '26100befcb9dd503 ', NULL, '2027-01-03 16:16:56.858178', NULL, NULL, NULL, NULL),
('sales', 'shop', '/shop/sales', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-03 16:16:56.668635', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}', NULL, '7529321125907529 ', NULL, '2027-01-03 16:16:56.668635', NULL, NULL, NULL, NULL),
('shop.http', 'shop', '', 'http:idempotency-key', 'enforce', '2027-01-03 16:16:56.488042', '[]', NULL, '', '', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-03 16:16:56.488042', NULL, NULL, NULL, NULL),
('versions', 'shop', '/shop/versions', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-03 16:16:57.493399', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}', NULL, '9816d7abbd046fe1 ', NULL, '2027-01-03 16:16:57.493399', NULL, NULL, NULL, NULL);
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
('1', '1', '2027-01-03 16:16:58.437624', 'collected', 'waiting', '', '', '', 'handle sales/"dead": no such item');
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
  KEY `sekali_dead_letters_key` (`message_key`),
  KEY `sekali_dead_letters_changed` (`changed_at`)
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letters (`id`, `state`, `identity`, `queue`, `virtual_host`, `source`, `consumer_name`, `message_key`, `no_key`, `fingerprint`, `guessed`, `body_print`, `reason`, `error_text`, `kind`, `shape`, `attempts`, `first_failure`, `died_at`, `claimed_at`, `collected_at`, `changed_at`, `seen`, `redrives`, `run_id`, `sent_key`, `sent_at`, `copy_of`, `merged_into`, `size`, `amqp`, `envelope`, `body`, `linked`) VALUES
('1', 'waiting', '03a69bd89f9bdd79c2f6b0628b4ba4262fbd2cdb8b76061c4e7d837f13c82564', 'sales', 'shop', 'sales.dlq', 'sales', 'dead', '', 0x010A3D2A4AAD431E7B452627A83AF41620, '0', 0x010A3D2A4AAD431E7B452627A83AF41620, 'failed', 'handle sales/"dead": no such item', 'f3c09dbb44b27ff6', 'handle sales/"#": no such item', '1', '2027-01-03 16:16:58.403667', '2027-01-03 16:16:58.403711', '2027-01-03 16:16:58.401331', '2027-01-03 16:16:58.432151', '2027-01-03 16:16:58.432151', '1', '0', '', '', NULL, '0', '0', '15', '1', 0x014110532464336135336130622D616164342D343536632D396638302D3661336431336233313964325300530973616C65732E646C7153106170706C69636174696F6E2F6A736F6E5300530053005300532464336135336130622D616164342D343536632D396638302D3661336431336233313964325304736F6C64530053004202420054000000006B3A747A4610175F77617465726D696C6C5F6D6573736167655F75756964532464336135336130622D616164342D343536632D396638302D366133643133623331396432086576656E745F69645304646561640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30335431363A31363A35382E3430313333315A0F73656B616C692D636F6E73756D6572530573616C65730E73656B616C692D646965642D6174531E323032372D30312D30335431363A31363A35382E3430333731313633355A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303130613364326134616164343331653762343532363237613833616634313632301473656B616C692D66697273742D6661696C757265531E323032372D30312D30335431363A31363A35382E3430333636373339325A1173656B616C692D6C65747465722D6B65795304646561640C73656B616C692D7175657565530573616C65730D73656B616C692D726561736F6E532168616E646C652073616C65732F2264656164223A206E6F2073756368206974656D1273656B616C692D726F7574696E672D6B6579530573616C65731173656B616C695F66697273745F74696D655318323032372D30312D30335431363A31363A35382E3330305A1073656B616C695F69645F746F70696373530E65643235343932342673616C65730674656E616E7453056E6F727468, '{"name":"dead"}', '1');
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":1,"since":"2027-01-03T16:16:58.638318Z","seen":"2027-01-03T16:16:58.638318Z"},{"service":"shop","topic":"moves","broker":"shop","queue":"moves","waiting":1,"since":"2027-01-03T16:16:58.992701Z","seen":"2027-01-03T16:16:58.992701Z"},{"service":"shop","topic":"sales","broker":"shop","queue":"sales","waiting":1,"since":"2027-01-03T16:16:58.992701Z","seen":"2027-01-03T16:16:58.992701Z"}]', '2027-01-03 16:16:58.993179'),
('find-by', 0x01F083A60E000001010001EF83A60E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-03T16:16:58.404170143Z","last":"2027-01-03T16:16:58.404170143Z"}]', '2027-01-03 16:16:58.609439'),
('may-repeat', 0x01F083A60E000001010001EF83A60E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-03T16:16:58.426633602Z","last":"2027-01-03T16:16:58.426633602Z"}]', '2027-01-03 16:16:58.609439'),
('moves', 0x01F083A60E010000000001EF83A60E0100000000, 'null', '2027-01-03 16:16:58.609439'),
('one-request', 0x01F083A60E000001010001EF83A60E0000010100, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-03T16:16:58.402797849Z","last":"2027-01-03T16:16:58.402797849Z"}]', '2027-01-03 16:16:58.609439'),
('only-transport', 0x01F083A60E000001010001EF83A60E0000010100, '[{"text":"failed before its request","cause":"handler","count":1,"first":"2027-01-03T16:16:58.40450568Z","last":"2027-01-03T16:16:58.40450568Z"}]', '2027-01-03 16:16:58.609439'),
('parcels', 0x01F083A60E010000000001EF83A60E0100000000, 'null', '2027-01-03 16:16:58.609439'),
('sales', 0x01F083A60E020102020101EF83A60E0201020201, '[{"text":"no such item","cause":"rejected","count":1,"first":"2027-01-03T16:16:58.403441251Z","last":"2027-01-03T16:16:58.403441251Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-03T16:16:58.388156652Z","last":"2027-01-03T16:16:58.388156652Z"}]', '2027-01-03 16:16:58.609439'),
('shop.http', 0x01F083A60E060000000001EF83A60E0600000000, 'null', '2027-01-03 16:16:58.345762'),
('versions', 0x01F083A60E010000000001EF83A60E0100000000, 'null', '2027-01-03 16:16:58.345762');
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
('TJCT4MLGTZGHC2NR2GXCUBFCA5', 'shop', 'vm/26610', '1', 'null', '2027-01-03 16:16:59.013327', NULL),
('VZT4OFPX6MUBH6EC33KY3TCHES', 'shop', 'vm/26610', '0', 'null', '2027-01-03 16:16:58.643696', NULL);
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
('moves', 0x01636F756E7465722F3565646431383332646632356532663161373235383563306565353563316535, '5877545950349164019', '2027-01-03 16:16:58.413561'),
('moves', 0x016669727374, '1', '2027-01-03 16:16:57.411939'),
('moves', 0x016E616D65732F353139313363653662393938666466332F3030303073746F636B2B25453225393825393525343031373964386564342D303739312D3131, '5877545950349164019', '2027-01-03 16:16:58.379207'),
('moves', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-03 16:16:57.420850'),
('moves', 'moved', '1', '2027-01-03 16:16:58.903842'),
('versions', 0x016669727374, '0', '2027-01-03 16:16:57.587174'),
('versions', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-03 16:16:57.594417'),
('versions', 'from zero', '0', '2027-01-03 16:16:58.826087');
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
('1', 'versions', 'from zero', '2', 0xA0691891A6CD064B3E09C6E8B85B87AAFE4726FD4694C09ADDE88A643EB7D134, 'from zero/2', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FE0108FF80020410616D71702D726F7574696E672D6B65790876657273696F6E73086576656E745F69640B66726F6D207A65726F2F320C73656B616C695F67726F75700966726F6D207A65726F0D73656B616C695F6E756D626572013201207B226E616D65223A2266726F6D207A65726F222C2276657273696F6E223A327D0301010876657273696F6E73020876657273696F6E7301000101057461626C6503000203086576656E745F69640206737472696E670C0D000B66726F6D207A65726F2F320200000C73656B616C695F67726F75700206737472696E670C0B000966726F6D207A65726F0200000D73656B616C695F6E756D6265720206737472696E670C030001320200000000, '2027-01-03 16:16:58.353663');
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
('11', '01a2dc57-0096-7243-a0b3-9721a7b86259', 'moves', '4c3b4c20-5ecb-4515-a441-01eefc6244a3', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2dc57-0096-7243-a0b3-9721a7b86259&sekali_counter=stock+%E2%98%95%40179d8ed4-0791-11&sekali_first_time=2027-01-03T16%3A16%3A59.030Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=3', '{"name":"moved","version":3}', '2027-01-03 16:16:59.038283', NULL),
('12', 'unsent', 'sales', 'cbc2b92a-a6b6-4870-b026-e6013912fa44', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-03T16%3A16%3A59.047Z&sekali_id_topics=57af0148%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"unsent"}', '2027-01-03 16:16:59.050205', NULL);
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
('1', '2020-02-03 04:05:06.000000', 'due', 'due', 'sales', '135841cd-2c13-4a97-984d-eeebdda65674', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-03T16%3A16%3A59.055Z&sekali_id_topics=df0fa28a%26sales&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"due"}', '2027-01-03 16:16:59.057968', NULL);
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
  `environment_services` blob DEFAULT NULL,
  `environment` varbinary(64) DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_outbox_relay (`id`, `holder`, `target`, `until`, `environment_services`, `environment`) VALUES
('0', '179d8ed4-0791-11f2-9d99-02fc00000001', '', '2027-01-03 16:16:54.975776', NULL, NULL);
CREATE TABLE `sekali_processes` (
  `consumer` varbinary(100) NOT NULL,
  `process` varbinary(200) NOT NULL,
  `stopped` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`,`process`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_processes (`consumer`, `process`, `stopped`, `since`, `seen`) VALUES
('find-by', 'vm/26610+KeepSent', 'ended', '2027-01-03 16:16:58.622771', '2027-01-03 16:16:58.622771'),
('may-repeat', 'vm/26610+KeepSent', 'ended', '2027-01-03 16:16:58.615085', '2027-01-03 16:16:58.615085'),
('moves', 'vm/26610+KeepSent', 'ended', '2027-01-03 16:16:58.602806', '2027-01-03 16:16:58.602806'),
('one-request', 'vm/26610+KeepSent', 'ended', '2027-01-03 16:16:58.612361', '2027-01-03 16:16:58.612361'),
('only-transport', 'vm/26610+KeepSent', 'ended', '2027-01-03 16:16:58.618127', '2027-01-03 16:16:58.618127'),
('parcels', 'vm/26610+KeepSent', 'ended', '2027-01-03 16:16:58.602806', '2027-01-03 16:16:58.602806'),
('sales', 'vm/26610+KeepSent', 'ended', '2027-01-03 16:16:58.602806', '2027-01-03 16:16:58.602806'),
('shop.http', 'vm/26610', '', '2027-01-03 16:16:58.605332', '2027-01-03 16:16:58.605332'),
('versions', 'vm/26610+KeepSent', 'ended', '2027-01-03 16:16:58.602806', '2027-01-03 16:16:58.602806');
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
('find-by', 'find-by', '', '0', '2027-01-03 17:16:58.412021', '2027-01-03 16:16:58.591544'),
('may-repeat', 'may-repeat', '', '0', '2027-01-03 17:16:58.439929', '2027-01-03 16:16:58.591544'),
('one-request', 'one-request', '', '0', '2027-01-03 17:16:58.412062', '2027-01-03 16:16:58.591544'),
('only-transport', 'only-transport', '', '0', '2027-01-03 17:16:58.412090', '2027-01-03 16:16:58.591544'),
('parcels', '01a2dc56-fdc1-7a8f-b9c0-31bd08d8dae0', 'parcel', '0', NULL, '2027-01-03 16:16:58.591544'),
('sales', 'dead', '', '0', '2027-01-03 16:16:58.411570', '2027-01-03 16:16:58.591544'),
('sales', 'retried', '', '0', '2027-01-03 17:16:58.394394', '2027-01-03 16:16:58.591544'),
('sales', 'skipped', '', '1', NULL, '2027-01-03 16:16:58.591544');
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
('north%2F100%25/bytes', 'shop.http', 0x01B9361466CBA3BE1B4706DEA2E591686C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0xFF00275C, '2027-01-03 16:16:58.247224'),
('north%2F100%25/declined', 'shop.http', 0x015488D0A428AADA4A80A0DEFEE3283C08, '402', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'no money', '2027-01-03 16:16:58.249742'),
('north%2F100%25/form', 'shop.http', 0x01447E8041FCA042EAA184BD84DA139878, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'price=1.50&item=kopi', '2027-01-03 16:16:58.240854'),
('north%2F100%25/json', 'shop.http', 0x01AE3B38117A1A432F42425959380A1AAE, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x7B226974656D223A226B6F706920E29895222C227072696365223A312E35307D, '2027-01-03 16:16:58.237378'),
('north%2F100%25/multipart', 'shop.http', 0x01271EA0069C52FB8B2240A667B1680A9C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x2D2D620D0A436F6E74656E742D446973706F736974696F6E3A20666F726D2D646174613B206E616D653D660D0A0D0A6B6F70690D0A2D2D622D2D, '2027-01-03 16:16:58.244480');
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
('dlq', '5', '2'),
('endpoint', '2', '2'),
('inbox', '7', '2'),
('order', '2', '2'),
('outbox', '4', '2'),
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
) ENGINE=InnoDB AUTO_INCREMENT=12 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_sent (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `broker`, `sent_at`, `keep_until`) VALUES
('1', 'processed', 'sales', '9c2af3d9-fa11-4adf-8c09-9bca7af7f237', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-03T16%3A16%3A58.287Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-03 16:16:58.306263', '2126-12-10 16:16:58.306263'),
('2', 'processed', 'sales', '8f58e92e-88b2-4086-9491-c13ab227b086', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-03T16%3A16%3A58.291Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-03 16:16:58.376433', '2126-12-10 16:16:58.376433'),
('3', 'retried', 'sales', '09b14451-aa9a-47dd-9e24-b25f92be40f9', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-03T16%3A16%3A58.296Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"retried"}', 'shop', '2027-01-03 16:16:58.376433', '2126-12-10 16:16:58.376433'),
('4', 'dead', 'sales', 'd3a53a0b-aad4-456c-9f80-6a3d13b319d2', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-03T16%3A16%3A58.300Z&sekali_id_topics=ed254924%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"dead"}', 'shop', '2027-01-03 16:16:58.376433', '2126-12-10 16:16:58.376433'),
('5', 'skipped', 'sales', '8608c33a-c426-4950-932b-720342e9733f', 'amqp-content-type=application%2Fjson&amqp-type=refunded&sekali-keep=3153600000&sekali_first_time=2027-01-03T16%3A16%3A58.303Z&sekali_id_topics=db660d02%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"skipped"}', 'shop', '2027-01-03 16:16:58.376433', '2126-12-10 16:16:58.376433'),
('6', '01a2dc56-fdc1-7a8f-b9c0-31bd08d8dae0', 'parcels', '0db467d3-ce87-437b-a5ab-f1cf3f0f04a0', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_first_time=2027-01-03T16%3A16%3A58.305Z&tenant=north&sekali-unroutable=keep&sekali-route=9fccdf50cc2a&sekali-service=shop&', '{"name":"parcel"}', 'shop', '2027-01-03 16:16:58.376433', '2126-12-10 16:16:58.376433'),
('7', '01a2dc56-fdc3-79c0-9a60-6d0d4f9f49d7', 'moves', '8398b765-e67d-4d98-8f2c-014a41b2e717', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2dc56-fdc3-79c0-9a60-6d0d4f9f49d7&sekali_counter=stock+%E2%98%95%40179d8ed4-0791-11&sekali_first_time=2027-01-03T16%3A16%3A58.307Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=1', '{"name":"moved","version":1}', 'shop', '2027-01-03 16:16:58.376433', '2126-12-10 16:16:58.376433'),
('8', '2c293976-388e-83df-bdeb-5140bfe7e310', 'events', 'bd8a8ee6-305f-4c3e-9dac-8228058c86a0', 'amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2027-01-03T16%3A16%3A58.287Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-03 16:16:58.376433', '2126-12-10 16:16:58.376433'),
('9', '01a2dc57-0025-7cf9-9a00-4b8b45ce517e', 'moves', '471c7cd6-053f-46eb-8391-1847113a950f', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2dc57-0025-7cf9-9a00-4b8b45ce517e&sekali_counter=stock+%E2%98%95%40179d8ed4-0791-11&sekali_first_time=2027-01-03T16%3A16%3A58.917Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=2', '{"name":"moved","version":2}', 'shop', '2027-01-03 16:16:58.941599', '2126-12-10 16:16:58.941599'),
('10', 'lost', 'sales', '22681126-9812-4261-98a0-2f7155f68240', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-03T16%3A16%3A58.920Z&sekali_id_topics=404584aa%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"lost"}', 'shop', '2027-01-03 16:16:58.941599', '2126-12-10 16:16:58.941599');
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
('find-by', '', 'shop', '', '2027-01-03 16:16:57.985581', '2000-01-01 00:00:00.000000'),
('find-by', 'find-by', 'shop', '', '2027-01-03 16:16:57.985581', '2000-01-01 00:00:00.000000'),
('may-repeat', '', 'shop', '', '2027-01-03 16:16:57.752386', '2000-01-01 00:00:00.000000'),
('may-repeat', 'may-repeat', 'shop', '', '2027-01-03 16:16:57.752386', '2000-01-01 00:00:00.000000'),
('moves', '', 'shop', '', '2027-01-03 16:16:57.234774', '2000-01-01 00:00:00.000000'),
('moves', 'moves', 'shop', '', '2027-01-03 16:16:57.234774', '2000-01-01 00:00:00.000000'),
('one-request', '', 'shop', '', '2027-01-03 16:16:57.647608', '2000-01-01 00:00:00.000000'),
('one-request', 'one-request', 'shop', '', '2027-01-03 16:16:57.647608', '2000-01-01 00:00:00.000000'),
('only-transport', '', 'shop', '', '2027-01-03 16:16:57.858365', '2000-01-01 00:00:00.000000'),
('only-transport', 'only-transport', 'shop', '', '2027-01-03 16:16:57.858365', '2000-01-01 00:00:00.000000'),
('parcels', '', 'shop', '', '2027-01-03 16:16:56.858178', '2000-01-01 00:00:00.000000'),
('parcels', 'parcels', 'shop', '', '2027-01-03 16:16:56.858178', '2000-01-01 00:00:00.000000'),
('sales', '', 'shop', '', '2027-01-03 16:16:56.668635', '2000-01-01 00:00:00.000000'),
('sales', 'sales', 'shop', '', '2027-01-03 16:16:56.668635', '2000-01-01 00:00:00.000000'),
('versions', '', 'shop', '', '2027-01-03 16:16:57.493399', '2000-01-01 00:00:00.000000'),
('versions', 'versions', 'shop', '', '2027-01-03 16:16:57.493399', '2000-01-01 00:00:00.000000');
