CREATE FUNCTION current_tenant() RETURNS text STABLE LANGUAGE plpgsql AS $$
BEGIN
	IF coalesce(current_setting('app.tenant', true), '') = '' THEN
		RAISE 'app.tenant is not set';
	END IF;
	RETURN current_setting('app.tenant');
END $$;

ALTER TABLE stock ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY of_tenant ON stock USING (tenant = current_tenant());
