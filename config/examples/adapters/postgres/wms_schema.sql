-- Staging schema between a WMS and the hub, for PostgreSQL 13 and later. See docs/integration/wms.md.
-- The WMS writes to wms_out and reads wms_in. The hub reads wms_out and writes to wms_in.
-- Run this file once as the database owner: psql -v ON_ERROR_STOP=1 -f wms_schema.sql
--
-- Each message is a row with a JSON document. These columns let the hub read every message exactly once:
--   xid         The transaction that last wrote the row. The hub reads in the order (xid, id), up to the oldest running transaction.
--               Reading by id alone would skip rows that commit late.
--   version     The number of edits of the row. An edit also updates xid, so the hub reads the row again.
--   message_id  The WMS's own ID for the message. It does not have to be unique here, because the hub drops duplicates.
begin;

create schema wms_out;
create schema wms_in;

create sequence wms_out.message_number;  -- shared by all tables, so that their rows have a single order

-- Marks an edited row as new, so that the hub reads it again.
create function wms_out.row_changed() returns trigger language plpgsql as $$
begin
  if new.document is distinct from old.document or new.message_id is distinct from old.message_id
     or new.subject is distinct from old.subject then
    new.xid := pg_current_xact_id();
    new.version := old.version + 1;
    new.consumed_at := null;
  end if;
  return new;
end $$;

-- Notifies the hub of new rows. If a notification is lost, the next poll finds the rows.
create function wms_out.wake() returns trigger language plpgsql as $$
begin
  perform pg_notify('wms_out', '');
  return null;
end $$;

do $$
declare name text;
begin
  foreach name in array array[
    'moves',      -- every stock change, with source and destination
    'shipments',  -- shipped order lines (945)
    'receipts',   -- goods received for an expected delivery (944)
    'counts',     -- cycle counts, each with the last move before the count
    'places',     -- the warehouse's locations, each with its type
    'answers'     -- acceptance or rejection of an order or an order change
  ] loop
    execute format($sql$
      create table wms_out.%1$I (
        id          bigint primary key default nextval('wms_out.message_number'),
        xid         xid8 not null default pg_current_xact_id(),
        message_id  text not null check (message_id <> ''),
        version     integer not null default 1,
        subject     text not null default '',
        document    jsonb not null,
        created_at  timestamptz not null default now(),
        consumed_at timestamptz);
      create index on wms_out.%1$I (xid, id);
      create index on wms_out.%1$I (xid, id) where consumed_at is null;
      create trigger row_changed before update on wms_out.%1$I
        for each row execute function wms_out.row_changed();
      create trigger wake after insert or update of document on wms_out.%1$I
        for each statement execute function wms_out.wake();
    $sql$, name);
  end loop;
end $$;

-- The current state of the WMS, for reconciliation. Keep these tables up to date, or replace them with views of the WMS's own tables.
create table wms_out.levels (
  item     text not null,
  lot      text not null default '',
  location text not null,
  quantity numeric not null,
  unit     text not null,
  primary key (item, lot, location));
create table wms_out.locations (
  code   text primary key,
  parent text references wms_out.locations,
  state  text not null default 'active' check (state in ('active', 'blocked', 'archived')));

-- Reports the opening stock as moves from SUPPLIER. Call it once, in the transaction from which the WMS starts to report its moves.
-- The hub drops a repeated move. If the repeated move has a different quantity, it becomes a dead letter.
-- With the time of the count, such as now(), the hub also recognizes the moves that the opening stock includes.
create function wms_out.tell_opening_stock(counted_at timestamptz default null) returns bigint language sql as $$
  with told as (
    insert into wms_out.moves (message_id, subject, document)
    select name, name, jsonb_strip_nulls(jsonb_build_object(
      'move', name, 'item', item, 'lot', nullif(lot, ''), 'from', 'SUPPLIER', 'to', location, 'quantity', quantity::text, 'unit', unit,
      'reason', 'opening', 'time', counted_at))
    from (select format('opening/%s/%s/%s', item, lot, location) as name, * from wms_out.levels where quantity > 0) as levels
    returning 1)
  select count(*) from told;
$$;

-- Requests from the hub to the WMS. message_id is the key of the outbound operation. Keep processed rows, because this unique key
-- prevents duplicates.
create function wms_in.wake() returns trigger language plpgsql as $$
begin
  perform pg_notify('wms_in', tg_table_name);
  return null;
end $$;

do $$
declare name text;
begin
  foreach name in array array[
    'orders',     -- shipping orders and their revisions (940)
    'changes',    -- changes and cancellations, each to be answered in wms_out.answers
    'deliveries', -- outbound deliveries that the ERP has created, and their revisions
    'receipts',   -- expected deliveries (856)
    'decisions',  -- approval or rejection of a cycle count
    'holds',      -- lots put on hold or released
    'items',      -- master data
    'locations'
  ] loop
    execute format($sql$
      create table wms_in.%1$I (
        id           bigserial primary key,
        message_id   text not null unique,
        subject      text not null default '',
        document     jsonb not null,
        created_at   timestamptz not null default now(),
        processed_at timestamptz);
      create index on wms_in.%1$I (id) where processed_at is null;
      create trigger wake after insert on wms_in.%1$I
        for each statement execute function wms_in.wake();
    $sql$, name);
  end loop;
end $$;

-- Grant this role to the hub's login: grant mainstay_wms to <login>.
-- Also grant pg_read_all_stats if the hub should log which transaction is delaying its reads.
do $$
begin
  if not exists (select from pg_roles where rolname = 'mainstay_wms') then
    create role mainstay_wms nologin;
  end if;
end $$;
grant usage on schema wms_out, wms_in to mainstay_wms;
grant select, update, delete on all tables in schema wms_out to mainstay_wms;
grant select, insert on all tables in schema wms_in to mainstay_wms;
grant usage on all sequences in schema wms_in to mainstay_wms;

commit;
