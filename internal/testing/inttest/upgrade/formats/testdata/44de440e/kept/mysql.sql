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
('moves', '01a2fbac-e7f5-7ba3-bf63-f087d001870d', '2027-01-09 18:19:02.562018', 0x01ED5D0ACDCF97A76B1CAB84616C2A2CE6, 0x018C3A0973B4ACD179370DABE054212CF981),
('parcels', 'parcel', '2027-01-09 18:19:02.546373', 0x0115459D607782C05092B87E29FE105A66, 0x019455E757BA031CB11FE6A2598BD50ACA),
('sales', 'processed', '2027-01-09 18:19:02.519392', 0x01B4687D9AA882B487FB5E2751D6B9E55A, 0x01D29138E5E2013E3814AEC20FEC5F0A6201A6FFFCCF2D95E20B08E04EB29020EAA96181),
('shop.http', 'north%2F100%25/bytes', '2027-01-09 18:19:02.456932', 0x01B9361466CBA3BE1B4706DEA2E591686C, 0x01B9361466CBA3BE1B4706DEA2E591686C),
('shop.http', 'north%2F100%25/declined', '2027-01-09 18:19:02.459506', 0x015488D0A428AADA4A80A0DEFEE3283C08, 0x015488D0A428AADA4A80A0DEFEE3283C08),
('shop.http', 'north%2F100%25/erased', '2027-01-09 18:19:02.462510', 0x010D15AD6343B576DC8CC38E91119BD418, 0x010D15AD6343B576DC8CC38E91119BD418),
('shop.http', 'north%2F100%25/form', '2027-01-09 18:19:02.450534', 0x01447E8041FCA042EAA184BD84DA139878, 0x01447E8041FCA042EAA184BD84DA139878),
('shop.http', 'north%2F100%25/json', '2027-01-09 18:19:02.432774', 0x01AE3B38117A1A432F42425959380A1AAE, 0x01AE3B38117A1A432F42425959380A1AAE),
('shop.http', 'north%2F100%25/multipart', '2027-01-09 18:19:02.454195', 0x01271EA0069C52FB8B2240A667B1680A9C, 0x01D4A25A54090FE6C43A8EB15245CE18EF),
('versions', 'from zero/0', '2027-01-09 18:19:02.522059', 0x0124C0106535DD038FC16C07FF211365D8, 0x0113B7FA488C69E7DCF2C2BE27025C553A81);
CREATE TABLE `requests` (
  `name` varchar(50) NOT NULL,
  `sent_key` varchar(200) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO requests (`name`, `sent_key`) VALUES
('may-repeat', 'JBIVY2YEVVZENPRGEZ6BVQ2FIL'),
('one-request', 'NWJSOOAD5ZX5WDCRFR263NIVQF'),
('find-by', '3FDJYAYFJ7PI2453ATZ7ALCAZX');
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
) ENGINE=InnoDB AUTO_INCREMENT=10 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_actions (`id`, `at`, `who`, `why`, `action`, `consumer`, `message_key`, `detail`, `action_id`, `action_step`) VALUES
('1', '2027-01-09 18:19:01.253363', 'sekali', 'registered', 'first-ordering', 'sales', '', 'off', NULL, NULL),
('2', '2027-01-09 18:19:01.325067', 'sekali', 'registered', 'first-ordering', 'parcels', '', 'off', NULL, NULL),
('3', '2027-01-09 18:19:01.422386', 'sekali', 'registered', 'first-ordering', 'moves', '', 'group header:sekali_group; number header:sekali_number', NULL, NULL),
('4', '2027-01-09 18:19:01.515948', 'sekali', 'registered', 'first-ordering', 'versions', '', 'group header:sekali_group; number header:sekali_number', NULL, NULL),
('5', '2027-01-09 18:19:01.636666', 'sekali', 'registered', 'first-ordering', 'one-request', '', 'off', NULL, NULL),
('6', '2027-01-09 18:19:01.742488', 'sekali', 'registered', 'first-ordering', 'may-repeat', '', 'off', NULL, NULL),
('7', '2027-01-09 18:19:01.847706', 'sekali', 'registered', 'first-ordering', 'only-transport', '', 'off', NULL, NULL),
('8', '2027-01-09 18:19:02.004400', 'sekali', 'registered', 'first-ordering', 'find-by', '', 'off', NULL, NULL),
('9', '2027-01-09 18:19:02.495940', 'Dewi O\'Neil', 0x6861726761202273616C616822205C203130302520E298953F, 'erase', '', 'sha256:0fad2c311c36bd10c49f869d3339cbc345107c9292f51bcf29096482103ab011', 'HTTP responses: 1', NULL, NULL);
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
('1', 'may-repeat', 'may-repeat', 0x0133B08E5492FD4F4FFC5EA076B517FC6A, '079ef119-04fb-8b4a-8126-a8150dec0f1b', '1', '2027-01-09 18:19:02.531941', NULL, '0', '2027-01-09 18:19:02.538425', '-1581', 'open', '{"key":"079ef119-04fb-8b4a-8126-a8150dec0f1b","requests":1,"unkeyed":true}', 0x013E92634E1B00C433F32092808D0D897401268AD70EB5BC473781, NULL),
('2', 'one-request', 'one-request', 0x01DCD0638D93A68EA25D39D55FF32C98CE, '70c863ab-f5b5-804c-9b0f-239d8d50e3d2', '1', '2027-01-09 18:19:02.539467', '2126-12-16 18:19:02.539467', '0', '2027-01-09 18:19:22.548772', '-5332', 'open', '{"key":"70c863ab-f5b5-804c-9b0f-239d8d50e3d2","requests":1,"remembers":3153600000000000000,"keyed":true,"sent":[{"key":"NWJSOOAD5ZX5WDCRFR263NIVQF","header":"Idempotency-Key","step":"70c863ab-f5b5-804c-9b0f-239d8d50e3d2","endpoint":"6b924ff588bf6a9a37fa363c","digest":"678e68f8d77e6d75c1536b97"}]}', 0x01A74A67B54584C4F05FF070A354C064BA01268AD70EB5BC473781, NULL),
('3', 'find-by', 'find-by', 0x01DD6D7AB4C513A6DD038F231938DB867D, 'e6338c09-5787-8f20-87a6-9952b5ef601c', '1', '2027-01-09 18:19:02.546581', NULL, '0', '2027-01-09 18:19:22.556846', '-9701', 'open', '{"key":"e6338c09-5787-8f20-87a6-9952b5ef601c","requests":1,"unkeyed":true}', 0x016F834783E5072C9BF01656391B1AE04401268AD70EB5BC473781, NULL),
('4', 'only-transport', 'only-transport', 0x010C95BC72BAED537DE16E74F620F81E22, '5e1d31a4-f76f-8060-ad6c-88cce832d5fd', '1', NULL, NULL, '0', '2027-01-09 18:19:02.566577', '-1538', 'open', NULL, 0x0171C4786AE7EA66B5F9DABEBE003736C901268AD70EB5BC473781, NULL);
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
('find-by', 'shop', '/shop/find-by', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:01.947736', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["find-by.dlq"],"retry_steps":[3600000000000]}', NULL, '25176c09b77e8b22 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:01.947736', NULL, NULL, NULL, NULL, '2027-01-09 18:19:02.106191', NULL, NULL),
('may-repeat', 'shop', '/shop/may-repeat', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:01.718176', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["may-repeat.dlq"],"retry_steps":[3600000000000]}', NULL, '9dd82929efaf6c51 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:01.718176', NULL, NULL, NULL, NULL, '2027-01-09 18:19:02.075782', NULL, NULL),
('moves', 'shop', '/shop/moves', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:01.379037', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["moves.dlq"],"retry_steps":[3600000000000]}', NULL, '0b71963a66ef7587 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:01.379037', NULL, NULL, NULL, NULL, '2027-01-09 18:19:02.987340', NULL, NULL),
('one-request', 'shop', '/shop/one-request', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:01.601114', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["one-request.dlq"],"retry_steps":[3600000000000]}', NULL, 'ce02302b6e54ab43 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:01.601114', NULL, NULL, NULL, NULL, '2027-01-09 18:19:02.059699', NULL, NULL),
('only-transport', 'shop', '/shop/only-transport', 'call header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:01.807021', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["only-transport.dlq"],"retry_steps":[3600000000000]}', NULL, 'd0f27b13fca10b66 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:01.807021', NULL, NULL, NULL, NULL, '2027-01-09 18:19:02.090316', NULL, NULL),
('parcels', 'shop', '/shop/parcels', 'func:name', 'enforce', '2027-01-09 18:19:01.309642', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["parcels.dlq"],"retry_steps":[3600000000000]}', NULL, '26100befcb9dd503 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:01.309642', NULL, NULL, NULL, NULL, '2027-01-09 18:19:02.987340', NULL, NULL),
('sales', 'shop', '/shop/sales', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:01.236577', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["sales.dlq"],"retry_steps":[3600000000000]}', NULL, '7529321125907529 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:01.236577', NULL, NULL, NULL, NULL, '2027-01-09 18:19:02.987340', NULL, NULL),
('shop.http', 'shop', '', 'http:idempotency-key', 'enforce', '2027-01-09 18:19:01.192996', '[]', NULL, '', '', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-09 18:19:01.192996', NULL, NULL, NULL, NULL, '2027-01-09 18:19:02.987340', NULL, NULL),
('versions', 'shop', '/shop/versions', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:01.472223', '[]', NULL, '', '', NULL, NULL, '{"dead_letter_queues":["versions.dlq"],"retry_steps":[3600000000000]}', NULL, '9816d7abbd046fe1 {"virtual_hosts":true,"wire_form":true,"retry_queues":false,"exact_queues":true,"database_queues":true,"locked_lanes":true,"log":false,"opaque_messages":false,"addresses":false,"scheme":"amqp"}', NULL, '2027-01-09 18:19:01.472223', NULL, NULL, NULL, NULL, '2027-01-09 18:19:02.987340', NULL, NULL);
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
('1', '1', '2027-01-09 18:19:02.593344', 'collected', 'waiting', '', '', '', 'handle sales/"dead": no such item');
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
) ENGINE=InnoDB AUTO_INCREMENT=2 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_dead_letters (`id`, `state`, `identity`, `queue`, `virtual_host`, `source`, `consumer_name`, `message_key`, `no_key`, `fingerprint`, `guessed`, `body_print`, `reason`, `error_text`, `kind`, `shape`, `attempts`, `first_failure`, `died_at`, `claimed_at`, `collected_at`, `changed_at`, `seen`, `redrives`, `run_id`, `sent_key`, `sent_at`, `copy_of`, `merged_into`, `size`, `amqp`, `envelope`, `body`, `linked`, `key_memo`) VALUES
('1', 'waiting', '03a69bd89f9bdd79c2f6b0628b4ba4262fbd2cdb8b76061c4e7d837f13c82564', 'sales', 'shop', 'sales.dlq', 'sales', 'dead', '', 0x010A3D2A4AAD431E7B452627A83AF41620, '0', 0x010A3D2A4AAD431E7B452627A83AF41620, 'failed', 'handle sales/"dead": no such item', 'f3c09dbb44b27ff6', 'handle sales/"#": no such item', '1', '2027-01-09 18:19:02.552118', '2027-01-09 18:19:02.552140', '2027-01-09 18:19:02.551543', '2027-01-09 18:19:02.591876', '2027-01-09 18:19:02.591876', '1', '0', '', '', NULL, '0', '0', '15', '1', 0x014110532432353930306639392D613864342D343736652D383566362D3833373331346639366436655300530973616C65732E646C7153106170706C69636174696F6E2F6A736F6E5300530053005300532432353930306639392D613864342D343736652D383566362D3833373331346639366436655304736F6C64530053004202420054000000006B427A164610175F77617465726D696C6C5F6D6573736167655F75756964532432353930306639392D613864342D343736652D383566362D383337333134663936643665086576656E745F69645304646561640E73656B616C692D617474656D70745301311173656B616C692D636C61696D65642D6174531B323032372D30312D30395431383A31393A30322E3535313534335A0F73656B616C692D636F6E73756D6572530573616C65730E73656B616C692D646965642D6174531E323032372D30312D30395431383A31393A30322E3535323134303133345A0F73656B616C692D65786368616E676553001273656B616C692D66696E6765727072696E745322303130613364326134616164343331653762343532363237613833616634313632301473656B616C692D66697273742D6661696C757265531C323032372D30312D30395431383A31393A30322E353532313138345A1173656B616C692D6C65747465722D6B65795304646561640C73656B616C692D7175657565530573616C65730D73656B616C692D726561736F6E532168616E646C652073616C65732F2264656164223A206E6F2073756368206974656D1273656B616C692D726F7574696E672D6B6579530573616C65731173656B616C695F66697273745F74696D655318323032372D30312D30395431383A31393A30322E3531315A1073656B616C695F69645F746F70696373530E65643235343932342673616C65730674656E616E7453056E6F727468, '{"name":"dead"}', '1', NULL);
CREATE TABLE `sekali_history` (
  `consumer` varbinary(100) NOT NULL,
  `buckets` blob DEFAULT NULL,
  `errors` text CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  `seen` datetime(6) NOT NULL,
  PRIMARY KEY (`consumer`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_history (`consumer`, `buckets`, `errors`, `seen`) VALUES
('(sekali: unread queues)', NULL, '[{"service":"shop","topic":"events","broker":"shop","queue":"events","waiting":1,"since":"2027-01-09T18:19:03.030884Z","seen":"2027-01-09T18:19:03.030884Z"},{"service":"shop","topic":"moves","broker":"shop","queue":"moves","waiting":1,"since":"2027-01-09T18:19:03.298884Z","seen":"2027-01-09T18:19:03.298884Z"},{"service":"shop","topic":"sales","broker":"shop","queue":"sales","waiting":1,"since":"2027-01-09T18:19:03.298884Z","seen":"2027-01-09T18:19:03.298884Z"}]', '2027-01-09 18:19:03.299164'),
('find-by', 0x01ABC8A60E000001010001A7C8A60E00000101007B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A30322E3439333132315A227D, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-09T18:19:02.581141749Z","last":"2027-01-09T18:19:02.581141749Z"}]', '2027-01-09 18:19:02.995846'),
('may-repeat', 0x01ABC8A60E000001010001A7C8A60E00000101007B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A30322E3439333132315A227D, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-09T18:19:02.545409385Z","last":"2027-01-09T18:19:02.545409385Z"}]', '2027-01-09 18:19:02.995846'),
('moves', 0x01ABC8A60E010000000001A7C8A60E01000000007B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A30322E3439333132315A227D, 'null', '2027-01-09 18:19:02.995846'),
('one-request', 0x01ABC8A60E000001010001A7C8A60E00000101007B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A30322E3439333132315A227D, '[{"text":"unexpected EOF","cause":"handler","count":1,"first":"2027-01-09T18:19:02.567862974Z","last":"2027-01-09T18:19:02.567862974Z"}]', '2027-01-09 18:19:02.995846'),
('only-transport', 0x01ABC8A60E000001010001A7C8A60E00000101007B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A30322E3439333132315A227D, '[{"text":"failed before its request","cause":"handler","count":1,"first":"2027-01-09T18:19:02.572863606Z","last":"2027-01-09T18:19:02.572863606Z"}]', '2027-01-09 18:19:02.995846'),
('parcels', 0x01ABC8A60E010000000001A7C8A60E01000000007B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A30322E3439333132315A227D, 'null', '2027-01-09 18:19:02.995846'),
('sales', 0x01ABC8A60E020102020101A7C8A60E02010202017B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A30322E3439333132315A227D, '[{"text":"no such item","cause":"rejected","count":1,"first":"2027-01-09T18:19:02.551812299Z","last":"2027-01-09T18:19:02.551812299Z"},{"text":"busy","cause":"handler","count":1,"first":"2027-01-09T18:19:02.549745599Z","last":"2027-01-09T18:19:02.549745599Z"}]', '2027-01-09 18:19:02.995846'),
('shop.http', 0x01ABC8A60E060000000001A7C8A60E06000000007B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A30322E3439333132315A227D, 'null', '2027-01-09 18:19:02.995846'),
('versions', 0x01ABC8A60E010000000001A7C8A60E01000000007B2277616974696E67223A302C226174223A22303030312D30312D30315430303A30303A30305A222C227065616B73223A5B6E756C6C2C6E756C6C5D2C226572617365645F6174223A22323032372D30312D30395431383A31393A30322E3439333132315A227D, 'null', '2027-01-09 18:19:02.995846');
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
('HW5UANHXQ254B2GNAOVECP5LJO', 'shop', 'vm/31658', '0', 'null', '2027-01-09 18:19:03.035554', NULL, '3d649706ed558efb', '{"queues":{"find-by":{"any type":"3471306ce0ed","stored retries":"-"},"may-repeat":{"any type":"3471306ce0ed","stored retries":"-"},"moves":{"any type":"3471306ce0ed","stored retries":"-"},"one-request":{"any type":"3471306ce0ed","stored retries":"-"},"only-transport":{"any type":"3471306ce0ed","stored retries":"-"},"parcels":{"any type":"3471306ce0ed","stored retries":"-"},"sales":{"stored retries":"-","type sold":"3471306ce0ed"},"versions":{"any type":"3471306ce0ed","stored retries":"-"}},"lineage":["3d649706ed558efb"]}'),
('P5AVYT3UVVA6CUIKIN6ZI5YPL2', 'shop', 'vm/31658', '1', 'null', '2027-01-09 18:19:03.305309', NULL, NULL, NULL);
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
INSERT INTO sekali_order_groups (`consumer`, `group_key`, `done`, `sweep_at`) VALUES
('moves', 0x01636F756E7465722F3565646431383332646632356532663161373235383563306565353563316535, '2525621964287683695', '2027-01-09 18:19:02.573429'),
('moves', 0x016669727374, '1', '2027-01-09 18:19:01.430708'),
('moves', 0x016E616D65732F323330636366636239323461616336662F3030303073746F636B2B25453225393825393525343032343239333963382D306335392D3131, '2525621964287683695', '2027-01-09 18:19:02.558278'),
('moves', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-09 18:19:01.434436'),
('moves', 'moved', '1', '2027-01-09 18:19:03.068403'),
('versions', 0x016669727374, '0', '2027-01-09 18:19:01.537862'),
('versions', 0x0172756C65732F3030303067726F75703D68656164657225334173656B616C695F67726F7570266E756D6265723D68656164657225334173656B616C695F6E756D626572, '0', '2027-01-09 18:19:01.541462'),
('versions', 'from zero', '0', '2027-01-09 18:19:03.024713');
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
('1', 'versions', 'from zero', '2', 0xA0691891A6CD064B3E09C6E8B85B87AAFE4726FD4694C09ADDE88A643EB7D134, 'from zero/2', 0xFFB17F0301010673746F72656401FF8000010D010455554944010C0001084D6574616461746101FF820001075061796C6F6164010A000105456D70747901020001094475706C69636174650102000104414D515001020001055175657565010C00010845786368616E6765010C00010A526F7574696E674B6579010C00010A50726F7065727469657301FF840001074865616465727301FF88000104426F6479010A000109436F6E766572746564010200000021FF81040101116D61705B737472696E675D737472696E6701FF8200010C010C0000FFC2FF830301010A50726F7065727469657301FF8400010C010B436F6E74656E7454797065010C00010F436F6E74656E74456E636F64696E67010C00010C44656C69766572794D6F646501060001085072696F72697479010600010D436F7272656C6174696F6E4944010C0001075265706C79546F010C00010A45787069726174696F6E010C0001094D6573736167654944010C00010954696D657374616D7001FF8600010454797065010C000106557365724944010C0001054170704944010C00000010FF850501010454696D6501FF8600000052FF870301010576616C756501FF8800010601044B696E64010C0001054261736963011000010454696D6501FF86000107446563696D616C01FF8A0001044C69737401FF8C0001055461626C6501FF8E00000029FF8903010107446563696D616C01FF8A00010201055363616C65010600010556616C756501040000001DFF8B0201010E5B5D6C65747465722E76616C756501FF8C0001FF88000028FF8D040101176D61705B737472696E675D6C65747465722E76616C756501FF8E00010C01FF880000FE0108FF8002040C73656B616C695F67726F75700966726F6D207A65726F10616D71702D726F7574696E672D6B65790876657273696F6E730D73656B616C695F6E756D6265720132086576656E745F69640B66726F6D207A65726F2F3201207B226E616D65223A2266726F6D207A65726F222C2276657273696F6E223A327D0301010876657273696F6E73020876657273696F6E7301000101057461626C6503000203086576656E745F69640206737472696E670C0D000B66726F6D207A65726F2F320200000C73656B616C695F67726F75700206737472696E670C0B000966726F6D207A65726F0200000D73656B616C695F6E756D6265720206737472696E670C030001320200000000, '2027-01-09 18:19:02.546119');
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
('11', '01a2fbac-eb11-772b-a975-d034bc9bdf9d', 'moves', 'd0ecd797-b5a0-4351-b72c-f87395f27a4b', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2fbac-eb11-772b-a975-d034bc9bdf9d&sekali_counter=stock+%E2%98%95%40242939c8-0c59-11&sekali_first_time=2027-01-09T18%3A19%3A03.313Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=3', '{"name":"moved","version":3}', '2027-01-09 18:19:03.314964', NULL),
('12', 'unsent', 'sales', 'ec135e80-4432-4b3a-8186-3da58f213524', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A03.317Z&sekali_id_topics=57af0148%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"unsent"}', '2027-01-09 18:19:03.318367', NULL);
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
('1', '2020-02-03 04:05:06.000000', 'due', 'due', 'sales', '88aa0997-3474-4c35-b1fe-847d510f35b0', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A03.322Z&sekali_id_topics=df0fa28a%26sales&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"due"}', '2027-01-09 18:19:03.325019', NULL);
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
('-1', '{"database":"testwritekept_mysql_36b80067fe","services":[{"service":"shop","servers":["vm:23839"],"brokers":["94923a3df20f"]}]}', '', '2027-01-09 18:19:00.643627', NULL, NULL),
('0', '242939c8-0c59-11f2-9a0e-02fc00000001', '', '2027-01-09 18:19:00.020873', NULL, NULL);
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
('find-by', 'vm/31658+KeepSent', 'ended', '2027-01-09 18:19:03.013581', '2027-01-09 18:19:03.013581'),
('may-repeat', 'vm/31658+KeepSent', 'ended', '2027-01-09 18:19:03.004316', '2027-01-09 18:19:03.004316'),
('moves', 'vm/31658+KeepSent', 'ended', '2027-01-09 18:19:02.990544', '2027-01-09 18:19:02.990544'),
('one-request', 'vm/31658+KeepSent', 'ended', '2027-01-09 18:19:02.998248', '2027-01-09 18:19:02.998248'),
('only-transport', 'vm/31658+KeepSent', 'ended', '2027-01-09 18:19:03.011191', '2027-01-09 18:19:03.011191'),
('parcels', 'vm/31658+KeepSent', 'ended', '2027-01-09 18:19:02.990544', '2027-01-09 18:19:02.990544'),
('sales', 'vm/31658+KeepSent', 'ended', '2027-01-09 18:19:02.990544', '2027-01-09 18:19:02.990544'),
('shop.http', 'vm/31658', '', '2027-01-09 18:19:02.057710', '2027-01-09 18:19:02.992668'),
('versions', 'vm/31658+KeepSent', 'ended', '2027-01-09 18:19:02.990544', '2027-01-09 18:19:02.990544');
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
) ENGINE=InnoDB AUTO_INCREMENT=111 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_queued (`id`, `broker`, `topic`, `lane`, `lane_name`, `behind`, `due_at`, `holder`, `version`, `event_id`, `uuid`, `metadata`, `payload`, `created_at`, `may_probe`, `owner_part`, `held_for`, `held_key`, `held_print`) VALUES
('105', 'shop', 'may-repeat', '', '', '0', '2027-01-09 19:19:02.547197', '', '0', 'may-repeat', '', 'amqp-routing-key=may-repeat&amqp-type=paid&correlation_id=visit+of+may-repeat&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A02.531941Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-F_4AGAQEKbWF5LXJlcGVhdAIKbWF5LXJlcGVhdAEKBHBhaWQAAQEFdGFibGUDAAICCGV2ZW50X2lkAgZzdHJpbmcMDAAKbWF5LXJlcGVhdAIAAA5jb3JyZWxhdGlvbl9pZAIGc3RyaW5nDBUAE3Zpc2l0IG9mIG1heS1yZXBlYXQCAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A02.545655752Z&sekali-last-error=call+may-repeat%2F%22may-repeat%22%3A+unexpected+EOF&sekali-queue=may-repeat&sekali-retry-key=may-repeat&sekali-routing-key=may-repeat', '{"name":"may-repeat","price":1.50}', '2027-01-09 18:19:02.547197', NULL, NULL, NULL, NULL, NULL),
('106', 'shop', 'sales', '', '', '0', '2027-01-09 19:19:02.550419', '', '0', 'retried', '0439322b-d694-4851-b93d-4fcb6fce6879', 'amqp-content-type=application%2Fjson&amqp-delivery-mode=2&amqp-message-id=0439322b-d694-4851-b93d-4fcb6fce6879&amqp-routing-key=sales&amqp-timestamp=2027-01-09T18%3A19%3A02Z&amqp-type=sold&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A02.549198Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP4BX_-ABgEBBXNhbGVzAgVzYWxlcwEBEGFwcGxpY2F0aW9uL2pzb24CAgUkMDQzOTMyMmItZDY5NC00ODUxLWI5M2QtNGZjYjZmY2U2ODc5AQ8BAAAADuLUcRYAAAAAAAABBHNvbGQAAQEFdGFibGUDAAIFF193YXRlcm1pbGxfbWVzc2FnZV91dWlkAgZzdHJpbmcMJgAkMDQzOTMyMmItZDY5NC00ODUxLWI5M2QtNGZjYjZmY2U2ODc5AgAAEXNla2FsaV9maXJzdF90aW1lAgZzdHJpbmcMGgAYMjAyNy0wMS0wOVQxODoxOTowMi41MDhaAgAACGV2ZW50X2lkAgZzdHJpbmcMCQAHcmV0cmllZAIAABBzZWthbGlfaWRfdG9waWNzAgZzdHJpbmcMEAAONjY5NTY0ODEmc2FsZXMCAAAGdGVuYW50AgZzdHJpbmcMBwAFbm9ydGgCAAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A02.549895661Z&sekali-last-error=handle+sales%2F%22retried%22%3A+busy&sekali-queue=sales&sekali-retry-key=retried&sekali-routing-key=sales&sekali_first_time=2027-01-09T18%3A19%3A02.508Z&sekali_id_topics=66956481%26sales&tenant=north', '{"name":"retried"}', '2027-01-09 18:19:02.550419', NULL, NULL, NULL, NULL, NULL),
('108', 'shop', 'one-request', '', '', '0', '2027-01-09 19:19:02.573350', '', '0', 'one-request', '', 'amqp-routing-key=one-request&amqp-type=paid&correlation_id=visit+of+one-request&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A02.539467Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-J_4AGAQELb25lLXJlcXVlc3QCC29uZS1yZXF1ZXN0AQoEcGFpZAABAQV0YWJsZQMAAgIOY29ycmVsYXRpb25faWQCBnN0cmluZwwWABR2aXNpdCBvZiBvbmUtcmVxdWVzdAIAAAhldmVudF9pZAIGc3RyaW5nDA0AC29uZS1yZXF1ZXN0AgAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A02.568109171Z&sekali-last-error=call+one-request%2F%22one-request%22%3A+unexpected+EOF&sekali-queue=one-request&sekali-retry-key=one-request&sekali-routing-key=one-request', '{"name":"one-request","price":1.50}', '2027-01-09 18:19:02.573350', NULL, NULL, NULL, NULL, NULL),
('109', 'shop', 'only-transport', '', '', '0', '2027-01-09 19:19:02.582791', '', '0', 'only-transport', '', 'amqp-routing-key=only-transport&amqp-type=paid&correlation_id=visit+of+only-transport&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A02.54889Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAP-V_4AGAQEOb25seS10cmFuc3BvcnQCDm9ubHktdHJhbnNwb3J0AQoEcGFpZAABAQV0YWJsZQMAAgIIZXZlbnRfaWQCBnN0cmluZwwQAA5vbmx5LXRyYW5zcG9ydAIAAA5jb3JyZWxhdGlvbl9pZAIGc3RyaW5nDBkAF3Zpc2l0IG9mIG9ubHktdHJhbnNwb3J0AgAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A02.57307003Z&sekali-last-error=call+only-transport%2F%22only-transport%22%3A+failed+before+its+request&sekali-queue=only-transport&sekali-retry-key=only-transport&sekali-routing-key=only-transport', '{"name":"only-transport","price":1.50}', '2027-01-09 18:19:02.582791', NULL, NULL, NULL, NULL, NULL),
('110', 'shop', 'find-by', '', '', '0', '2027-01-09 19:19:02.585157', '', '0', 'find-by', '', 'amqp-routing-key=find-by&amqp-type=paid&correlation_id=visit+of+find-by&sekali-attempt=1&sekali-claimed-at=2027-01-09T18%3A19%3A02.546581Z&sekali-delivery-secret=_7F_AwEBBnN0b3JlZAH_gAABDQEEVVVJRAEMAAEITWV0YWRhdGEB_4IAAQdQYXlsb2FkAQoAAQVFbXB0eQECAAEJRHVwbGljYXRlAQIAAQRBTVFQAQIAAQVRdWV1ZQEMAAEIRXhjaGFuZ2UBDAABClJvdXRpbmdLZXkBDAABClByb3BlcnRpZXMB_4QAAQdIZWFkZXJzAf-IAAEEQm9keQEKAAEJQ29udmVydGVkAQIAAAAh_4EEAQERbWFwW3N0cmluZ11zdHJpbmcB_4IAAQwBDAAA_8L_gwMBAQpQcm9wZXJ0aWVzAf-EAAEMAQtDb250ZW50VHlwZQEMAAEPQ29udGVudEVuY29kaW5nAQwAAQxEZWxpdmVyeU1vZGUBBgABCFByaW9yaXR5AQYAAQ1Db3JyZWxhdGlvbklEAQwAAQdSZXBseVRvAQwAAQpFeHBpcmF0aW9uAQwAAQlNZXNzYWdlSUQBDAABCVRpbWVzdGFtcAH_hgABBFR5cGUBDAABBlVzZXJJRAEMAAEFQXBwSUQBDAAAABD_hQUBAQRUaW1lAf-GAAAAUv-HAwEBBXZhbHVlAf-IAAEGAQRLaW5kAQwAAQVCYXNpYwEQAAEEVGltZQH_hgABB0RlY2ltYWwB_4oAAQRMaXN0Af-MAAEFVGFibGUB_44AAAAp_4kDAQEHRGVjaW1hbAH_igABAgEFU2NhbGUBBgABBVZhbHVlAQQAAAAd_4sCAQEOW11sZXR0ZXIudmFsdWUB_4wAAf-IAAAo_40EAQEXbWFwW3N0cmluZ11sZXR0ZXIudmFsdWUB_44AAQwB_4gAAHn_gAYBAQdmaW5kLWJ5AgdmaW5kLWJ5AQoEcGFpZAABAQV0YWJsZQMAAgIOY29ycmVsYXRpb25faWQCBnN0cmluZwwSABB2aXNpdCBvZiBmaW5kLWJ5AgAACGV2ZW50X2lkAgZzdHJpbmcMCQAHZmluZC1ieQIAAAAA&sekali-exchange=&sekali-first-failure=2027-01-09T18%3A19%3A02.581308058Z&sekali-last-error=call+find-by%2F%22find-by%22%3A+unexpected+EOF&sekali-queue=find-by&sekali-retry-key=find-by&sekali-routing-key=find-by', '{"name":"find-by","price":1.50}', '2027-01-09 18:19:02.585157', NULL, NULL, NULL, NULL, NULL);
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
('find-by', 'find-by', '', '0', '2027-01-09 19:19:02.589933', '2027-01-09 18:19:02.756102'),
('may-repeat', 'may-repeat', '', '0', '2027-01-09 19:19:02.552787', '2027-01-09 18:19:02.756102'),
('one-request', 'one-request', '', '0', '2027-01-09 19:19:02.585451', '2027-01-09 18:19:02.756102'),
('only-transport', 'only-transport', '', '0', '2027-01-09 19:19:02.589212', '2027-01-09 18:19:02.756102'),
('parcels', '01a2fbac-e7f4-7e32-a459-ef6fd739efcb', 'parcel', '0', NULL, '2027-01-09 18:19:02.756102'),
('sales', 'dead', '', '0', '2027-01-09 18:19:02.568566', '2027-01-09 18:19:02.756102'),
('sales', 'retried', '', '0', '2027-01-09 19:19:02.554079', '2027-01-09 18:19:02.756102'),
('sales', 'skipped', '', '1', NULL, '2027-01-09 18:19:02.756102');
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
('north%2F100%25/bytes', 'shop.http', 0x01B9361466CBA3BE1B4706DEA2E591686C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0xFF00275C, '2027-01-09 18:19:02.459001'),
('north%2F100%25/declined', 'shop.http', 0x015488D0A428AADA4A80A0DEFEE3283C08, '402', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'no money', '2027-01-09 18:19:02.460294'),
('north%2F100%25/form', 'shop.http', 0x01447E8041FCA042EAA184BD84DA139878, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 'price=1.50&item=kopi', '2027-01-09 18:19:02.453114'),
('north%2F100%25/json', 'shop.http', 0x01AE3B38117A1A432F42425959380A1AAE, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x7B226974656D223A226B6F706920E29895222C227072696365223A312E35307D, '2027-01-09 18:19:02.448569'),
('north%2F100%25/multipart', 'shop.http', 0x01271EA0069C52FB8B2240A667B1680A9C, '201', 0x304C696E6B3D0A2B4C696E6B3D25334366697273742533450A2B4C696E6B3D2533437365636F6E642B2545322539382539352533450A304C6F636174696F6E3D0A2B4C6F636174696F6E3D2532466F7264657273253246312533466125334425323532300A, 0x2D2D620D0A436F6E74656E742D446973706F736974696F6E3A20666F726D2D646174613B206E616D653D660D0A0D0A6B6F70690D0A2D2D622D2D, '2027-01-09 18:19:02.455489');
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
) ENGINE=InnoDB AUTO_INCREMENT=12 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
INSERT INTO sekali_sent (`id`, `event_id`, `topic`, `uuid`, `metadata`, `payload`, `broker`, `sent_at`, `keep_until`) VALUES
('1', 'processed', 'sales', 'a87e7b7d-7359-496f-b4c3-6966f493ad92', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A02.500Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-09 18:19:02.521885', '2126-12-16 18:19:02.521885'),
('2', 'processed', 'sales', '6b90efc5-3c62-43d5-9d57-bc3aa466ba05', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A02.506Z&sekali_id_topics=27fb1b8b%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-09 18:19:02.548703', '2126-12-16 18:19:02.548703'),
('3', 'retried', 'sales', '0439322b-d694-4851-b93d-4fcb6fce6879', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A02.508Z&sekali_id_topics=66956481%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"retried"}', 'shop', '2027-01-09 18:19:02.548703', '2126-12-16 18:19:02.548703'),
('4', 'dead', 'sales', '25900f99-a8d4-476e-85f6-837314f96d6e', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A02.511Z&sekali_id_topics=ed254924%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"dead"}', 'shop', '2027-01-09 18:19:02.548703', '2126-12-16 18:19:02.548703'),
('5', 'skipped', 'sales', '9477df8d-3286-4d7c-9b80-01706e1c778c', 'amqp-content-type=application%2Fjson&amqp-type=refunded&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A02.514Z&sekali_id_topics=db660d02%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"skipped"}', 'shop', '2027-01-09 18:19:02.548703', '2126-12-16 18:19:02.548703'),
('6', '01a2fbac-e7f4-7e32-a459-ef6fd739efcb', 'parcels', '13db262b-9e08-44a1-b2c5-3c30e558ea88', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A02.516Z&tenant=north&sekali-unroutable=keep&sekali-route=9fccdf50cc2a&sekali-service=shop&', '{"name":"parcel"}', 'shop', '2027-01-09 18:19:02.548703', '2126-12-16 18:19:02.548703'),
('7', '01a2fbac-e7f5-7ba3-bf63-f087d001870d', 'moves', '16a6febc-73d8-43d3-8def-884acfa66d2f', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2fbac-e7f5-7ba3-bf63-f087d001870d&sekali_counter=stock+%E2%98%95%40242939c8-0c59-11&sekali_first_time=2027-01-09T18%3A19%3A02.517Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=1', '{"name":"moved","version":1}', 'shop', '2027-01-09 18:19:02.548703', '2126-12-16 18:19:02.548703'),
('9', '2c293976-388e-83df-bdeb-5140bfe7e310', 'events', '0330f1c3-1b47-4e2f-9f31-4112266d578a', 'amqp-content-type=application%2Fjson&correlation_id=processed&sekali-keep=3153600000&sekali_cause_consumer=sales&sekali_cause_key=processed&sekali_first_time=2027-01-09T18%3A19%3A02.500Z&tenant=north&sekali-unroutable=keep&sekali-route=e03f19f4f071&sekali-service=shop&', '{"name":"processed"}', 'shop', '2027-01-09 18:19:02.571277', '2126-12-16 18:19:02.571277'),
('10', '01a2fbac-eac5-757c-bf85-8d61a04ef06a', 'moves', 'f93c2e6d-716b-482c-b226-7d5072a30b64', 'amqp-content-type=application%2Fjson&sekali-keep=3153600000&sekali_counted=01a2fbac-eac5-757c-bf85-8d61a04ef06a&sekali_counter=stock+%E2%98%95%40242939c8-0c59-11&sekali_first_time=2027-01-09T18%3A19%3A03.237Z&sekali_group=moved&tenant=north&sekali-unroutable=keep&sekali-route=c1c26d0ccb4c&sekali-service=shop&&sekali_number=2', '{"name":"moved","version":2}', 'shop', '2027-01-09 18:19:03.257704', '2126-12-16 18:19:03.257704'),
('11', 'lost', 'sales', 'b147a32f-3089-4543-9e34-0797cd360433', 'amqp-content-type=application%2Fjson&amqp-type=sold&sekali-keep=3153600000&sekali_first_time=2027-01-09T18%3A19%3A03.240Z&sekali_id_topics=404584aa%26sales&tenant=north&sekali-unroutable=keep&sekali-route=c66686d3d0d5&sekali-service=shop&', '{"name":"lost"}', 'shop', '2027-01-09 18:19:03.265705', '2126-12-16 18:19:03.265705');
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
('find-by', '', 'shop', '', '2027-01-09 18:19:01.947736', '2000-01-01 00:00:00.000000'),
('find-by', 'find-by', 'shop', '', '2027-01-09 18:19:01.947736', '2000-01-01 00:00:00.000000'),
('may-repeat', '', 'shop', '', '2027-01-09 18:19:01.718176', '2000-01-01 00:00:00.000000'),
('may-repeat', 'may-repeat', 'shop', '', '2027-01-09 18:19:01.718176', '2000-01-01 00:00:00.000000'),
('moves', '', 'shop', '', '2027-01-09 18:19:01.379037', '2000-01-01 00:00:00.000000'),
('moves', 'moves', 'shop', '', '2027-01-09 18:19:01.379037', '2000-01-01 00:00:00.000000'),
('one-request', '', 'shop', '', '2027-01-09 18:19:01.601114', '2000-01-01 00:00:00.000000'),
('one-request', 'one-request', 'shop', '', '2027-01-09 18:19:01.601114', '2000-01-01 00:00:00.000000'),
('only-transport', '', 'shop', '', '2027-01-09 18:19:01.807021', '2000-01-01 00:00:00.000000'),
('only-transport', 'only-transport', 'shop', '', '2027-01-09 18:19:01.807021', '2000-01-01 00:00:00.000000'),
('parcels', '', 'shop', '', '2027-01-09 18:19:01.309642', '2000-01-01 00:00:00.000000'),
('parcels', 'parcels', 'shop', '', '2027-01-09 18:19:01.309642', '2000-01-01 00:00:00.000000'),
('sales', '', 'shop', '', '2027-01-09 18:19:01.236577', '2000-01-01 00:00:00.000000'),
('sales', 'sales', 'shop', '', '2027-01-09 18:19:01.236577', '2000-01-01 00:00:00.000000'),
('versions', '', 'shop', '', '2027-01-09 18:19:01.472223', '2000-01-01 00:00:00.000000'),
('versions', 'versions', 'shop', '', '2027-01-09 18:19:01.472223', '2000-01-01 00:00:00.000000');
CREATE TABLE `sekali_turns` (
  `id` varbinary(32) NOT NULL,
  `holder` varbinary(32) NOT NULL,
  `ends_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
