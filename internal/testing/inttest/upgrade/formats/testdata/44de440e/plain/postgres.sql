CREATE TABLE public.applied (
    id character varying(50),
    shipment character varying(50),
    invoice character varying(50)
);
CREATE TABLE public.processed_messages (
    consumer_name character varying(100) NOT NULL COLLATE pg_catalog."C",
    message_key character varying(200) NOT NULL COLLATE pg_catalog."C",
    processed_at timestamp with time zone DEFAULT CURRENT_TIMESTAMP NOT NULL,
    fingerprint bytea,
    content_print bytea
);
CREATE TABLE public.sekali_actions (
    id bigint NOT NULL,
    at timestamp with time zone NOT NULL,
    who text NOT NULL,
    why text NOT NULL,
    action text NOT NULL,
    consumer text NOT NULL,
    message_key text NOT NULL,
    detail text NOT NULL,
    action_id character varying(64) COLLATE pg_catalog."C",
    action_step character varying(64) COLLATE pg_catalog."C"
);
ALTER TABLE public.sekali_actions ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.sekali_actions_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.sekali_consumers (
    name character varying(100) NOT NULL COLLATE pg_catalog."C",
    service text NOT NULL,
    queue text NOT NULL,
    key_rule text NOT NULL,
    mode text NOT NULL,
    horizon timestamp with time zone DEFAULT CURRENT_TIMESTAMP NOT NULL,
    former_names text DEFAULT '[]'::text NOT NULL,
    paused_since timestamp with time zone,
    paused_by text DEFAULT ''::text NOT NULL,
    paused_why text DEFAULT ''::text NOT NULL,
    purger text,
    purger_until timestamp with time zone,
    queue_topology text,
    origin text,
    broker_traits text,
    retired_at timestamp with time zone,
    first_horizon timestamp with time zone,
    purged_at timestamp with time zone,
    purged_keep bigint,
    purge_reserved_until timestamp with time zone,
    topics text,
    worked_at timestamp with time zone,
    outages text,
    sources text,
    CONSTRAINT sekali_consumers_mode_check CHECK ((mode = ANY (ARRAY['enforce'::text, 'observe'::text])))
);
CREATE TABLE public.sekali_crashes (
    subject character varying(32) NOT NULL COLLATE pg_catalog."C",
    owner character varying(64) NOT NULL COLLATE pg_catalog."C",
    alone boolean NOT NULL,
    seen timestamp with time zone NOT NULL
);
CREATE TABLE public.sekali_history (
    consumer character varying(100) NOT NULL COLLATE pg_catalog."C",
    buckets bytea,
    errors text NOT NULL,
    seen timestamp with time zone NOT NULL
);
CREATE TABLE public.sekali_instances (
    id character varying(64) NOT NULL COLLATE pg_catalog."C",
    service text NOT NULL,
    process text NOT NULL,
    ended boolean NOT NULL,
    stalls text NOT NULL,
    seen timestamp with time zone NOT NULL,
    notices text,
    release_digest character varying(64) COLLATE pg_catalog."C",
    release_handlers text
);
CREATE TABLE public.sekali_processes (
    consumer character varying(100) NOT NULL COLLATE pg_catalog."C",
    process character varying(200) NOT NULL COLLATE pg_catalog."C",
    stopped text NOT NULL,
    since timestamp with time zone NOT NULL,
    seen timestamp with time zone NOT NULL
);
CREATE TABLE public.sekali_responses (
    message_key text NOT NULL COLLATE pg_catalog."C",
    consumer text NOT NULL COLLATE pg_catalog."C",
    fingerprint bytea NOT NULL,
    status integer NOT NULL,
    header bytea NOT NULL,
    body bytea NOT NULL,
    stored_at timestamp with time zone NOT NULL
);
CREATE TABLE public.sekali_schema (
    component character varying(32) NOT NULL,
    version integer NOT NULL,
    oldest_reader integer NOT NULL
);
INSERT INTO public.applied VALUES
	('sent', 'c27c92b6-ce0e-427d-96d7-bca359e3c521', 'ce534267-1697-4d7a-bc02-ed9c3a31c659'),
	('by-uuid', '6ef334ce-af54-4818-92ad-56c7e0b28723', 'fe47ad9e-35ab-41e6-94d3-3f182c8a16f0'),
	('silent', 'c7d6eae6-5711-4b05-a176-c7fc17fa175a', 'f570fe68-8dc1-4ba6-9348-a23f4278d207'),
	('failed', '560f864d-cf34-4443-9eea-2cf48ab1a934', 'd66f3081-5a0e-4bbf-910f-4cd61131704c'),
	('half-sent', '55128483-b1d1-4baa-80f7-16aeea67dd5b', 'be4e40fb-46aa-45a0-a3ae-f128b8bf7958'),
	('died', '459e5dcb-31b2-443d-9a0c-4546a4c5918c', '1c21daad-1ba4-4df6-9756-a104fb90404c');
INSERT INTO public.processed_messages VALUES
	('stock', 'sent', '2027-01-09 18:19:25.43121+00', '\x017afbb3347fb7252e533d58d99d72d910', '\x017afbb3347fb7252e533d58d99d72d91081'),
	('stock', 'uuid of by-uuid', '2027-01-09 18:19:25.455093+00', '\x0188bbd0619d10a08d2ff9f2a94e02d1a2', '\x0188bbd0619d10a08d2ff9f2a94e02d1a283'),
	('stock', 'silent', '2027-01-09 18:19:25.484138+00', '\x015a9b9fc8e986cc2fc9439778b39f965e', '\x015a9b9fc8e986cc2fc9439778b39f965e81'),
	('stock', 'failed', '2027-01-09 18:19:26.091261+00', '\x015d28a90f4498a81461efbaf6f628a19d', '\x015d28a90f4498a81461efbaf6f628a19d81'),
	('stock', 'half-sent', '2027-01-09 18:19:26.281123+00', '\x01a30ef22384b7c815dcf32c0f6e656110', '\x01a30ef22384b7c815dcf32c0f6e65611081'),
	('stock', 'died', '2027-01-09 18:19:26.685074+00', '\x015ddf61f4d52f255942217bf9578854a3', '\x015ddf61f4d52f255942217bf9578854a381');
INSERT INTO public.sekali_actions OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-09 18:19:25.429291+00', 'sekali', 'registered', 'first-ordering', 'stock', '', 'off', NULL, NULL);
INSERT INTO public.sekali_consumers VALUES
	('stock', 'shop', 'purchases', 'header:event_id, cloudevents, message-id', 'enforce', '2027-01-09 18:19:25.394221+00', '[]', NULL, '', '', NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-09 18:19:25.394221+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO public.sekali_responses VALUES
	('sent', 'stock', '\x', 0, '\x', '\x5b7b227075626c6973686572223a226576656e7473222c22746f706963223a22696e766f69636573222c2275756964223a2263653533343236372d313639372d346437612d626330322d656439633361333163363539222c226d65746164617461223a7b22615c7530303236623d63223a224d5441774a5344696d4a557243673d3d222c226576656e745f6964223a225a585a6c626e51676332567564413d3d222c226e616d65223a226332567564413d3d227d2c227061796c6f6164223a22633256756441442f4a317a696d4a553d227d2c7b2272657475726e6564223a747275652c2275756964223a2263323763393262362d636530652d343237642d393664372d626361333539653363353231222c226d65746164617461223a7b2274656e616e74223a22626d39796447676734706956227d2c227061796c6f6164223a226332567564413d3d227d5d', '2027-01-09 18:19:25.435314+00'),
	('uuid of by-uuid', 'stock', '\x', 0, '\x', '\x5b7b227075626c6973686572223a226576656e7473222c22746f706963223a22696e766f69636573222c2275756964223a2266653437616439652d333561622d343165362d393464332d336631383263386131366630222c226d65746164617461223a7b22615c7530303236623d63223a224d5441774a5344696d4a557243673d3d222c226576656e745f6964223a225a585a6c626e5167596e6b74645856705a413d3d222c226e616d65223a22596e6b74645856705a413d3d227d2c227061796c6f6164223a22596e6b74645856705a41442f4a317a696d4a553d227d2c7b2272657475726e6564223a747275652c2275756964223a2236656633333463652d616635342d343831382d393261642d353663376530623238373233222c226d65746164617461223a7b2274656e616e74223a22626d39796447676734706956227d2c227061796c6f6164223a22596e6b74645856705a413d3d227d5d', '2027-01-09 18:19:25.465599+00'),
	('failed', 'stock', '\x', 0, '\x', '\x5b7b227075626c6973686572223a226576656e7473222c22746f706963223a22696e766f69636573222c2275756964223a2264363666333038312d356130652d346262662d393130662d346364363131333137303463222c226d65746164617461223a7b22615c7530303236623d63223a224d5441774a5344696d4a557243673d3d222c226576656e745f6964223a225a585a6c626e51675a6d46706247566b222c226e616d65223a225a6d46706247566b227d2c227061796c6f6164223a225a6d46706247566b4150386e584f4b596c513d3d227d2c7b2272657475726e6564223a747275652c2275756964223a2235363066383634642d636633342d343434332d396565612d326366343861623161393334222c226d65746164617461223a7b2274656e616e74223a22626d39796447676734706956227d2c227061796c6f6164223a225a6d46706247566b227d5d', '2027-01-09 18:19:26.093868+00'),
	('half-sent', 'stock', '\x', 0, '\x', '\x5b7b227075626c6973686572223a226576656e7473222c22746f706963223a22696e766f69636573222c2275756964223a2262653465343066622d343661612d343561302d613361652d663132386238626637393538222c226d65746164617461223a7b22615c7530303236623d63223a224d5441774a5344696d4a557243673d3d222c226576656e745f6964223a225a585a6c626e5167614746735a69317a5a573530222c226e616d65223a22614746735a69317a5a573530227d2c227061796c6f6164223a22614746735a69317a5a5735304150386e584f4b596c513d3d227d2c7b2272657475726e6564223a747275652c2275756964223a2235353132383438332d623164312d346261612d383066372d313661656561363764643562222c226d65746164617461223a7b2274656e616e74223a22626d39796447676734706956227d2c227061796c6f6164223a22614746735a69317a5a573530227d5d', '2027-01-09 18:19:26.289659+00'),
	('died', 'stock', '\x', 0, '\x', '\x5b7b227075626c6973686572223a226576656e7473222c22746f706963223a22696e766f69636573222c2275756964223a2231633231646161642d316261342d346466362d393735362d613130346662393034303463222c226d65746164617461223a7b22615c7530303236623d63223a224d5441774a5344696d4a557243673d3d222c226576656e745f6964223a225a585a6c626e51675a476c6c5a413d3d222c226e616d65223a225a476c6c5a413d3d227d2c227061796c6f6164223a225a476c6c5a41442f4a317a696d4a553d227d2c7b2272657475726e6564223a747275652c2275756964223a2234353965356463622d333162322d343433642d396130632d343534366134633539313863222c226d65746164617461223a7b2274656e616e74223a22626d39796447676734706956227d2c227061796c6f6164223a225a476c6c5a413d3d227d5d', '2027-01-09 18:19:26.692784+00');
INSERT INTO public.sekali_schema VALUES
	('inbox', 9, 2),
	('endpoint', 9, 2);
SELECT pg_catalog.setval('public.sekali_actions_id_seq', 1, true);
ALTER TABLE ONLY public.processed_messages
    ADD CONSTRAINT processed_messages_pkey PRIMARY KEY (consumer_name, message_key);
ALTER TABLE ONLY public.sekali_actions
    ADD CONSTRAINT sekali_actions_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.sekali_consumers
    ADD CONSTRAINT sekali_consumers_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.sekali_crashes
    ADD CONSTRAINT sekali_crashes_pkey PRIMARY KEY (subject, owner);
ALTER TABLE ONLY public.sekali_history
    ADD CONSTRAINT sekali_history_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY public.sekali_instances
    ADD CONSTRAINT sekali_instances_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.sekali_processes
    ADD CONSTRAINT sekali_processes_pkey PRIMARY KEY (consumer, process);
ALTER TABLE ONLY public.sekali_responses
    ADD CONSTRAINT sekali_responses_pkey PRIMARY KEY (message_key, consumer);
ALTER TABLE ONLY public.sekali_schema
    ADD CONSTRAINT sekali_schema_pkey PRIMARY KEY (component);
CREATE UNIQUE INDEX sekali_actions_claim ON public.sekali_actions USING btree (action_id, action_step);
CREATE INDEX sekali_actions_kind ON public.sekali_actions USING btree (action, consumer);
CREATE INDEX sekali_responses_age ON public.sekali_responses USING btree (consumer, stored_at);
