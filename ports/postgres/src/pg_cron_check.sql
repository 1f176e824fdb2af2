-- Precedes pg_cron's script, which would only report an unknown setting.
DO $$ BEGIN
  IF pg_catalog.current_setting('backtab.cron_step', true) IS NULL THEN
    RAISE 'pg_cron is not preloaded; give the server the option "settings": {"shared_preload_libraries": "pg_cron"}'
      USING ERRCODE = 'object_not_in_prerequisite_state';
  END IF;
END $$;
