-- This follows the scripts of mariadb-install-db. Clients are on other nodes, so root may come from any host.
DELETE FROM global_priv WHERE user = 'root' AND host <> 'localhost';
INSERT INTO global_priv SELECT '%', user, priv FROM global_priv WHERE user = 'root';
DELETE FROM proxies_priv WHERE host <> 'localhost';
INSERT INTO proxies_priv VALUES ('%', 'root', '', '', TRUE, '', NOW());

-- Many drivers set this zone when they connect.
INSERT INTO time_zone VALUES (1, 'N');
INSERT INTO time_zone_name VALUES ('UTC', 1), ('Etc/UTC', 1), ('GMT', 1);
INSERT INTO time_zone_transition_type VALUES (1, 0, 0, 0, 'UTC');
