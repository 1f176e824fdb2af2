# shellcheck shell=bash
# needs: postgres-18
mkdir xml formatted goose
sql='CREATE TABLE notes AS SELECT 1 AS id;'
echo "$sql" >xml/1_notes.sql
echo '<databaseChangeLog><changeSet id="1" author="me"><sqlFile path="1_notes.sql"/></changeSet></databaseChangeLog>' >xml/master.xml
printf '%s\n' '--liquibase formatted sql' '--changeset me:1' '--precondition-sql-check expectedResult:1 SELECT 1' "$sql" >formatted/1_notes.sql
printf '%s\n' '-- +goose Up' '-- +goose ENVSUB ON' "$sql" >goose/1_notes.sql
node --input-type=module -e "import { start } from '@backtab/postgres-18';
  for (const folder of ['xml', 'formatted', 'goose']) {
    await using server = await start({ init: new URL('file://$PWD/' + folder) });
    process.stdout.write(await server.psql(['-Atc', 'SELECT count(*) FROM notes']));
  }"
